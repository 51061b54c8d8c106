/**
 * Kube-OVN's start script exits if either database file is damaged. Such a pod runs neither server, so no plan may count on the vote
 * of its intact database until the damaged file is replaced.
 */
import type { Site } from "@ovnha/cluster/internal/core";
import type { PlanFinding } from "../../plan/plan.ts";
import { changesOf, type Decision, isRebuilt, type Outcome, startedBy } from "../../steps/decision.ts";
import { isInPod } from "../../steps/members.ts";
import { namesOf, type Server } from "../../survey/server.ts";
import { neededForElection } from "./pods.ts";

/** Returns whether a database can get a leader only through a rebuild, because no rejoin frees the pods that it needs. */
export function isStuckOnDamagedPods(site: Site, decisions: readonly Decision[], decision: Decision): boolean {
  const rejoining = decisions
    .filter((other) => missingVoters(site, decisions, other).length === 0)
    .flatMap((other) => changesOf(other).rejoins.map(({ server }) => server.name));
  return missingVoters(site, decisions, decision).some(({ name }) => !rejoining.includes(name));
}

/**
 * Leaves a database to the next run if its election needs a damaged pod, and otherwise leaves out the starts that would fail.
 * `all` includes the database that the operator has not selected, because its file stops a pod just the same.
 */
export function fitDamagedPods(site: Site, decisions: readonly Decision[], all: readonly Decision[]): Decision[] {
  const corrupt = damagedServers(all).filter(({ file }) => file?.isTorn !== true);
  const renewed = decisions.flatMap((decision) =>
    isRebuilt(decision) ? decision.outcome.members : changesOf(decision).rejoins.map(({ server }) => server),
  );

  function outcomeOf(decision: Decision): Outcome {
    const { outcome } = decision;
    if (outcome.kind !== "repair") return outcome;
    const missing = missingVoters(site, all, decision);
    if (missing.length > 0) {
      const question = afterRejoin(missing, decisions.length === all.length);
      return { kind: "needs-operator", questions: [...outcome.questions, question] };
    }
    const blocking = corrupt.filter((server) => isInPod(site, decision, server));
    const canStart = ({ name }: Server): boolean => !blocking.some((server) => server.name === name);
    const staysDown = blocking.filter((server) => !renewed.includes(server)).map(({ name }) => name);
    return {
      ...outcome,
      startFirst: outcome.startFirst.filter(canStart),
      startLater: outcome.startLater.filter(canStart),
      connected: outcome.connected.filter((name) => !staysDown.includes(name)),
    };
  }

  return decisions.map((decision) => ({ ...decision, outcome: outcomeOf(decision) }));
}

/** The script replaces a file with a torn last record by itself, but only while the other members have a quorum. */
function damagedServers(decisions: readonly Decision[]): Server[] {
  return decisions.flatMap(({ servers, works }) =>
    servers.filter(({ state, file }) => state === "stopped" && file?.damage !== undefined && !(file.isTorn && works)),
  );
}

/** Returns the servers without which a database cannot elect a leader, and whose pods cannot start. */
function missingVoters(site: Site, decisions: readonly Decision[], decision: Decision): Server[] {
  const damaged = damagedServers(decisions).map(({ name }) => name);
  const blocked = startedBy(decision).filter(
    (server) => damaged.includes(server.name) && isInPod(site, decision, server),
  );
  return neededForElection(decision, blocked);
}

function afterRejoin(servers: readonly Server[], isOtherSelected: boolean): PlanFinding {
  return {
    code: "NOT_HEALTHY",
    text: `the election needs ${namesOf(servers)}, whose pod cannot start until the other database has a new file there`,
    remedy: isOtherSelected ? "run the recovery again when this one has finished" : "run the command without --db",
  };
}
