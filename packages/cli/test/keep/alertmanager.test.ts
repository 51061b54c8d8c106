/** The keeper's alerts against a real Alertmanager, if one is on the PATH. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { waitFor } from "@ovnha/testkit";
import { expect, onTestFinished, test } from "vitest";
import { Alertmanager } from "../../src/keep/alertmanager.ts";
import { Outbox } from "../../src/keep/outbox.ts";
import { postTo } from "../../src/keep/post.ts";
import { Receiver } from "../../src/keep/receiver.ts";

const PROGRAM = "prometheus-alertmanager";

async function startAlertmanager() {
  const folder = mkdtempSync(join(tmpdir(), "ovnha-alertmanager-"));
  writeFileSync(join(folder, "alertmanager.yml"), "route: { receiver: none }\nreceivers: [{ name: none }]\n");
  const flags = ["--config.file=alertmanager.yml", "--storage.path=data", "--cluster.listen-address="];
  const child = spawn(PROGRAM, [...flags, "--web.listen-address=127.0.0.1:0"], { cwd: folder });
  const ended = once(child, "exit");
  onTestFinished(async () => {
    child.kill();
    await ended;
    rmSync(folder, { recursive: true });
  });
  let log = "";
  child.stderr.on("data", (text) => {
    log += text;
  });
  const find = () => /Listening on.*address=(127\.0\.0\.1:[1-9]\d*)/.exec(log)?.[1];
  return `http://${await waitFor(find, { what: "Alertmanager to listen" })}`;
}

test.skipIf(spawnSync(PROGRAM, ["--version"]).status !== 0)("an alert fires until it is ended", async () => {
  const url = await startAlertmanager();
  const firing = async () => {
    const alerts = (await (await fetch(`${url}/api/v2/alerts`)).json()) as { labels: Record<string, string> }[];
    return alerts.map(({ labels }) => `${labels["alertname"]} ${labels["database"]} ${labels["site"]}`).sort();
  };
  const failures: string[] = [];
  const receiver = new Receiver("alertmanager", {}, [{ receiver: "alertmanager", sinceMs: 0, text: "earlier" }]);
  const alerts = new Alertmanager(receiver, (text) => failures.push(text));
  // An earlier failure ends even while no alert fires.
  await alerts.flush(url, "m1,m2");
  expect(receiver.failure).toBeUndefined();

  for (const database of ["nb", "sb"]) alerts.set({ alertname: "OvnClusterNoQuorum", database }, "no quorum");
  await alerts.flush(url, "m1,m2");
  expect(await firing()).toEqual(["OvnClusterNoQuorum nb m1,m2", "OvnClusterNoQuorum sb m1,m2"]);

  alerts.set({ alertname: "OvnClusterNoQuorum", database: "nb" }, undefined);
  await alerts.flush(`${url}/api/v2/alerts`, "m1,m2");
  expect(await firing()).toEqual(["OvnClusterNoQuorum sb m1,m2"]);
  expect(failures).toEqual([]);

  // Alertmanager never accepts an event of the webhook, so that is dropped after one try.
  const send = postTo(`${url}/api/v2/alerts`, "webhook", {});
  const webhook = new Outbox<object>((text) => failures.push(text));
  webhook.add({ event: "idle" });
  await webhook.flush(send);
  await webhook.flush(send);
  expect(failures).toEqual([expect.stringContaining("status 400")]);
});
