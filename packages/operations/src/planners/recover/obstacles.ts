/** Adapts the decisions of a recovery to rejected pods, and to a leader checker that deletes database files. */
import type { Site } from "@ovnha/cluster/core";
import type { UnsafeLeaderChecker } from "@ovnha/cluster/internal";
import { podsRejected, tooFewServers } from "../../plan/obstacles.ts";
import type { PlanFinding } from "../../plan/plan.ts";
import type { Decision } from "../../steps/decision.ts";
import type { Listed } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";

/**
 * Returns whether a cluster without a leader lists too few servers for the leader checker. Starting it would elect a leader, whose
 * file would be deleted before another member can join. A rebuild is safe, because its files list all members from the start.
 */
export function isUnsafeToStart({ platform }: Site, { leader, listed }: Situation): boolean {
  return leader === undefined && listed.length < (platform?.leaderChecker?.serversMin ?? 0);
}

/**
 * Returns whether a database without a leader should be rebuilt together with the other one, although it has enough files. Its
 * own repair is either refused, or would start the pod of a removed member. That member's outdated file of the other database
 * could then win an election, because Kube-OVN lets a member without a file rejoin under its old ID.
 */
export function followsRebuild({ platform }: Site, { listed, servers }: Situation, own: Decision): boolean {
  if (platform === undefined || own.works || own.repair === undefined) return false;
  return listed.length < servers.length || own.questions.some(({ code }) => code === "LEADER_CHECKER");
}

/** Replaces the parts of a decision that would trigger the leader checker with questions. The other repairs still happen. */
export function avoidLeaderChecker(
  { platform }: Site,
  situation: Situation,
  decision: Partial<Decision>,
): Partial<Decision> {
  const checker = platform?.leaderChecker;
  if (checker === undefined) return decision;
  const { rebuild } = decision;
  if (rebuild !== undefined && rebuild.members.length < checker.serversMin)
    return { questions: [tooFewServers(checker, "the rebuild", rebuild.members.length)] };
  return withoutUnsafeRemovals(checker, situation, decision);
}

function withoutUnsafeRemovals(
  checker: UnsafeLeaderChecker,
  { listed }: Situation,
  decision: Partial<Decision>,
): Partial<Decision> {
  const { repair, proved = [], questions = [] } = decision;
  if (repair === undefined) return decision;
  const refusals: PlanFinding[] = [];
  let count = listed.length;
  const allows = (change: string, ids: readonly Listed[], joins: number): boolean => {
    const left = count - listed.filter((line) => ids.some(({ id }) => id === line.id)).length;
    const isSafe = left === count || left >= checker.serversMin;
    if (isSafe) count = left + joins;
    else refusals.push(tooFewServers(checker, change, left));
    return isSafe;
  };
  const ghosts = repair.ghosts.filter((line) => allows(`removing server ${line.id.slice(0, 4)}`, [line], 0));
  const renewals = repair.renewals.filter(({ server, ids }) => allows(`replacing ${server.name}`, ids, 1));
  const skipped = repair.renewals.filter((one) => !renewals.includes(one)).map(({ server }) => server.name);
  return {
    ...decision,
    repair: { ...repair, ghosts, renewals },
    proved: proved.filter((name) => !skipped.includes(name)),
    questions: [...refusals, ...questions],
  };
}

/**
 * Returns whether a postponed renewal leaves another Northbound cluster in a pod that Southbound needs. Starting that pod for
 * Southbound would start the other cluster too.
 */
export function keepsOtherNorthbound([north, south]: readonly Decision[]): boolean {
  if (north?.key !== "nb" || !north.questions.some(({ code }) => code === "LEADER_CHECKER")) return false;
  return (north.givenUp ?? []).some(({ name }) => !north.proved?.includes(name) && south?.proved?.includes(name));
}

/**
 * Makes the API server's answer the only question if it rejects the pods that the recovery needs. Any other conclusion was drawn
 * without all disks, and could tell the operator to discard the wrong cluster.
 */
export function unlessPodsRejected(site: Site, decisions: Decision[]): Decision[] {
  const rejected = podsRejected(site);
  if (rejected === undefined || !decisions.some(needsPods)) return decisions;
  return decisions.map(({ key, database, clusterId, servers, works, timerMs }) => ({
    key,
    database,
    clusterId,
    servers,
    works,
    timerMs,
    isOpen: true,
    problems: ["a repair is needed, but the Kubernetes API server rejects ovnha's helper pods"],
    losses: [],
    questions: [rejected],
  }));
}

/** Stale server IDs are removed through the running servers, so that repair alone needs no pod. */
function needsPods({ repair, rebuild, questions }: Decision): boolean {
  const { first = [], later = [], renewals = [] } = repair ?? {};
  return rebuild !== undefined || questions.length + first.length + later.length + renewals.length > 0;
}
