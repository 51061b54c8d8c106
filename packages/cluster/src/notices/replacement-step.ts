/** Describes each stage in the replacement of a Kube-OVN master, and says whether Kube-OVN's upgrade is safe in it. */
import { type Advised, advised, ovnha, type Sentences } from "../advice/advice.ts";
import type { RepairObstacles } from "../site/site.ts";
import type { MasterComparison } from "./compare-masters.ts";

export interface ReplacementStep extends Advised {
  /** What was found, in whole sentences. */
  readonly text: string;
  readonly command: readonly string[];
}

const NOT_YET = "Do not upgrade Kube-OVN or change NODE_IPS yet.";
const DOCTOR = ["ovnha", "doctor"];
const LIST_NODES = ["kubectl", "get", "nodes", "--output=wide"];
const RECOVER = ["ovnha", "recover"];

/** Returns the one next step, or undefined if no master is being replaced. */
export function replacementStep(comparison: MasterComparison, obstacles: RepairObstacles): ReplacementStep | undefined {
  const { stage, retiredVoters, faulty } = comparison;
  const { leaderChecker, masters } = obstacles;
  const [old = ""] = retiredVoters;
  const step = (state: string, remedy: Sentences, command: readonly string[] = DOCTOR): ReplacementStep => ({
    text: [...differencesOf(comparison), state].join(" "),
    ...advised(remedy),
    command,
  });
  // On these versions, the old voter can be removed only after its successor has joined.
  const mustKeepVoter = stage === "drain" || (stage === "remove" && masters?.nodeIps.includes(old) === true);
  if (leaderChecker !== undefined && mustKeepVoter)
    return step(
      `Kube-OVN ${leaderChecker.version} would delete database files if the old voter were removed now.`,
      `Take a backup, then upgrade Kube-OVN to ${leaderChecker.fixedIn} without increasing the number of addresses in NODE_IPS. Writes may pause during the rollout.`,
    );

  switch (stage) {
    case undefined:
      return undefined;
    case "restore-quorum":
      return step(
        "A database has no confirmed quorum, so a new master could bootstrap an empty cluster.",
        masters?.isRollingOut === true
          ? "Wait for the restarting ovn-central pod. If the quorum does not return, run a recovery."
          : `Restore the quorum first. ${NOT_YET}`,
        RECOVER,
      );
    case "repair":
      if (faulty.length === 0)
        return step("A database has a stale server ID or a critical finding.", `Repair it first. ${NOT_YET}`, RECOVER);
      return step(
        `No working voter runs at ${faulty.join(", ")}.`,
        `If that master is permanently gone, delete its Node or remove its master label. Otherwise, repair it first. ${NOT_YET}`,
        RECOVER,
      );
    case "relabel":
      return step(
        "Replacing several masters at once can lose the quorum.",
        `Give the master label back to running masters until only one master is being replaced. ${NOT_YET}`,
      );
    case "grow":
      return step(
        "With fewer than three voters, stopping this master would lose the quorum.",
        `Do not drain the node at ${old}. Give it the master label back, and grow the cluster to three masters first.`,
        LIST_NODES,
      );
    case "label":
      return step(
        "A successor is missing or not Ready.",
        `Give the master label to a new node and wait until it is Ready, or restore the old node's label. ${NOT_YET}`,
      );
    case "unlabel":
      return step(
        "Upgrading Kube-OVN now would enlarge the cluster.",
        "To replace a master, remove the master label from the old node first. Do not restart an ovn-central pod meanwhile: it could move to the new node, where it cannot start.",
        LIST_NODES,
      );
    case "drain":
      return step("The old master's servers are still running.", `Drain the node at ${old}. ${NOT_YET}`, LIST_NODES);
    case "remove":
      return step(
        `${old} is down but still counts toward the quorum, so restarting another member can stop all writes.`,
        masters?.nodeIps.includes(old) === true ? `Remove the old voter. ${NOT_YET}` : "Remove the old voter.",
        ["ovnha", "kick", "all", old],
      );
    case "upgrade":
      return step(
        "The old voter has been removed. If the new master needs more than 30 s to join, writes can pause during the upgrade.",
        `Upgrade Kube-OVN now, so that NODE_IPS and OVN_DB_IPS list ${masters?.labelled?.map(({ addresses }) => addresses[0]).join(", ")}.`,
      );
    case "await-rollout":
      return step("Some ovn-central pods still have the previous NODE_IPS.", [
        "Wait for the rollout before you drain a master or upgrade again.",
        { text: "If it stalls, run {command}.", command: ovnha("recover") },
      ]);
  }
}

function differencesOf({ retired, waiting }: MasterComparison): string[] {
  return [
    ...retired.map((host) => `The node at ${host} was deleted or has lost its master label.`),
    ...waiting.map(({ name, addresses }) => `${name} (${addresses[0]}) has the master label, but is not in NODE_IPS.`),
  ];
}
