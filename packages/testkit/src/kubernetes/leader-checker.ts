/** Trials for Kube-OVN's leader checker, which connects to a Raft port and in four versions deletes database files. */
import { rmSync, writeFileSync } from "node:fs";
import { RECOVER } from "../lab/interruptions.ts";
import { mustBeRefused, mustHaveCode } from "../lab/json-report.ts";
import { KEYS } from "../lab/server.ts";
import { textOf } from "../processes.ts";
import { NAMESPACE } from "./api.ts";
import type { KubernetesLab } from "./lab.ts";
import { IMAGE, manifest } from "./manifests.ts";
import type { Trial } from "./trial.ts";

/** Files of `image/watch-leaders.sh` on each node. */
const SUSPENDED = "var/log/ovn/checker-suspended";
const DELETIONS = "var/log/ovn/checker-deletions";
/** A command that should refuse, and runs its plan instead, is ended after this time. */
const REFUSAL_LIMIT_S = 150;
const FIXED_IN = "v1.15.11";

export const LEADER_CHECKER: Readonly<Record<string, Trial>> = {
  "checker-dial": {
    about: "two rolling restarts in a row do not take the leader checker's connections for a flapping link",
    variants: ["v1.15.10"],
    async act(lab) {
      for (const round of ["first", "second"]) {
        const { output } = await lab.operator.must("restart", "--yes");
        if (output.includes("link-flapping")) throw new Error(`the ${round} restart has waited for link-flapping`);
      }
      const server = lab.server("master1", "nb");
      await lab.until("master1 to count the checker's connections", async () =>
        /Disconnections: \d\d/.test(await server.control("cluster/status", server.database)),
      );
    },
  },
  "checker-refusals": {
    about: "on Kube-OVN v1.15.10, replace and leave refuse and name the upgrade, and doctor warns",
    variants: ["v1.15.10"],
    async act(lab) {
      for (const command of [
        ["replace", "master3", "--yes", "--accept", "still-alive"],
        ["leave", "nb", "master3", "--yes"],
      ]) {
        const ran = await lab.operator.ovnha([...command, "--json"], undefined, REFUSAL_LIMIT_S);
        mustHaveNoDeletions(lab);
        mustBeRefused(ran, "LEADER_CHECKER", FIXED_IN);
      }
      mustHaveCode(await lab.operator.ovnha(["doctor", "--json"]), "leader-checker-unsafe", "warning", FIXED_IN);
    },
  },
  "checker-aftermath": {
    about: "on Kube-OVN v1.15.10, master3 was removed, master2 has lost its Northbound file, and no server runs",
    variants: ["v1.15.10"],
    async damage(lab) {
      using _suspended = suspendDeletions(lab);
      await hold(lab, ["master3"]);
      await lab.moreWrites();
      for (const key of KEYS) {
        const server = lab.server("master1", key);
        await lab.until(`master3 to be removed from ${key}`, async () => {
          const status = await server.control("cluster/status", server.database);
          const line = status.split("\n").find((each) => each.includes(` at tcp:${lab.raftHost(lab.node("master3"))}`));
          if (line !== undefined) await server.control("cluster/kick", server.database, line.trim().slice(0, 4));
          return line === undefined;
        });
      }
      await lab.moreWrites();
      await hold(lab, ["master1", "master2"]);
      rmSync(lab.node("master2").path(`${lab.hostFolder}/ovnnb_db.db`));
    },
    async act(lab) {
      await lab.operator.must(...RECOVER);
      mustHaveNoDeletions(lab);
    },
  },
};

/** Keeps the leader checker from deleting files until the result is disposed. */
export function suspendDeletions({ nodes }: KubernetesLab): Disposable {
  for (const node of nodes) writeFileSync(node.path(SUSPENDED), "");
  return {
    [Symbol.dispose](): void {
      for (const node of nodes) rmSync(node.path(SUSPENDED));
    },
  };
}

function mustHaveNoDeletions(lab: KubernetesLab): void {
  const deletions = lab.nodes.map((node) => textOf(node.path(DELETIONS))).join("");
  if (deletions !== "") throw new Error(`the leader checker has deleted database files:\n${deletions}`);
}

/** Stops the database pods of these nodes and keeps them Pending, as an interrupted plan does. */
async function hold(lab: KubernetesLab, nodes: readonly string[]): Promise<void> {
  const term = { labelSelector: { matchLabels: { app: "ovn-central" } }, topologyKey: "kubernetes.io/hostname" };
  const pods = nodes.map((nodeName) => {
    const name = `ovnha-hold-${nodeName}`;
    return manifest("v1", "Pod", name, {
      metadata: { name, namespace: NAMESPACE, labels: { app: "ovnha-hold" } },
      spec: {
        nodeName,
        hostNetwork: true,
        // The scheduler would preempt a pod with a lower priority than ovn-central.
        priorityClassName: "system-cluster-critical",
        terminationGracePeriodSeconds: 0,
        containers: [{ name: "ovnha", image: IMAGE, command: ["sleep", "infinity"] }],
        affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
      },
    });
  });
  await lab.apply(pods);
  await Promise.all(
    nodes.map((node) =>
      lab.kubectl("delete", "pod", "--selector=app=ovn-central", `--field-selector=spec.nodeName=${node}`),
    ),
  );
}
