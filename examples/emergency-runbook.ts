/** Two of three masters are down and one disk was wiped. What has to be done, step by step? */
import { rename } from "node:fs/promises";
import { observe, track } from "@ovnha/cluster";
import { renderRunbook, runbook } from "@ovnha/operations";
import { inLab } from "./lab.ts";

await inLab({ about: "Prints a runbook with the ids, paths and commands of this cluster." }, async (lab) => {
  const { site } = lab;
  const expected = { members: site.members.length };
  const healthy = track(undefined, await observe(site), { expected });
  for (const key of ["nb", "sb"] as const) {
    for (const name of ["master2", "master3"]) await lab.kill(name, key);
    await rename(lab.file("master3", key), `${lab.file("master3", key)}.wiped`);
  }

  const observation = await observe(site, { timeoutMs: 2000, extras: ["disk"] });
  const { history, verdict } = track(healthy.history, observation, { expected });
  const looks = [
    {
      title: "Ping the gateway of the join network from a pinger pod",
      at: "here",
      command: [
        "kubectl",
        "--namespace=kube-system",
        "exec",
        "daemonset/kube-ovn-pinger",
        "--",
        "ping",
        "-c3",
        "100.64.0.1",
      ],
    },
  ] as const;
  const book = runbook(site, verdict, { observation, expected, history, lost: ["master3"], looks });
  console.log(renderRunbook(book, "markdown"));
});
