/** Builds the plans that keep wiped members down until a rebuild or restore, and that let them run again if none can follow. */
import { HERE } from "@ovnha/cluster/internal/core";
import { step } from "../plan/step.ts";
import { repairContext } from "../planners/recover/steps.ts";
import { control, controlEffects, run, type Target } from "../steps/context.ts";
import type { Decision } from "../steps/decision.ts";
import { clustersOf } from "../survey/clusters.ts";
import { namesOf, type Server } from "../survey/server.ts";
import { DAY_MS, KEYS } from "./attempts.ts";
import type { KeeperContext } from "./context.ts";
import { endangersOriginal, possibleOriginals } from "./originals.ts";
import { keeperPlan } from "./repair-plans.ts";
import type { Candidate, PastAction } from "./types.ts";

/**
 * Proposes to keep the pods of wiped members from starting. Kubernetes restarts them by itself, and the first one would bootstrap
 * a cluster that the controller refills while the keeper collects its evidence. A disk guard already prevents that.
 */
export function proposeHold(context: KeeperContext): Candidate[] {
  const { site, facts, recovery } = context;
  const { platform } = site;
  if (platform === undefined || platform.hasDiskGuard === true) return [];
  const spared = recovery.flatMap((decision) => possibleOriginals(decision, context)).map(({ name }) => name);
  const wiped = targetsOf(
    recovery,
    ({ name, member }) =>
      member.databases.nb.keepAway !== undefined && !spared.includes(name) && !platform.held.includes(name),
  );
  const members = [...new Set(wiped.map(({ member }) => member))];
  if (members.length === 0) return [];
  const title = `keep ${namesOf(members)} from bootstrapping an empty cluster`;
  const hold = step({
    id: "keep-away",
    phase: "stop",
    title: `Keep the database pods off ${namesOf(members)}`,
    do: members.flatMap(({ databases }) => (databases.nb.keepAway ?? []).map((command) => run(HERE, command))),
    effects: controlEffects(repairContext(site, facts.hosts, []), wiped, "stop"),
  });
  const plan = keeperPlan(context, recovery.map(unchanged), title, { steps: [hold] });
  return [{ action: "hold", key: `${KEYS.hold} ${namesOf(members)}`, plan, decisions: [] }];
}

/**
 * Proposes to start what the keeper has stopped or held for a restore, if no member has the original data.
 *
 * Keeping a new cluster down then protects nothing, and a site that its controller can refill is better than none. For example, the
 * backup's disk fails while the keeper waits for its evidence.
 */
export function proposeRelease(context: KeeperContext): Candidate[] {
  const { site, facts, recovery } = context;
  const hasStopped = hasStoppedServers(context);
  const isKeptDown = ({ name, state, file }: Server): boolean =>
    site.platform?.held.includes(name) === true || (hasStopped && state === "stopped" && file !== undefined);
  const affected = recovery.filter(({ servers }) => servers.some(isKeptDown));
  const isUnsafe = (decision: Decision): boolean =>
    endangersOriginal(decision, context) || clustersOf(decision.servers).size > 1;
  if (affected.length === 0 || affected.some(isUnsafe)) return [];

  const targets = targetsOf(affected, isKeptDown);
  const members = namesOf([...new Set(targets.map(({ member }) => member))]);
  const planContext = repairContext(site, facts.hosts, []);
  const start = step({
    id: "start",
    phase: "start",
    title: `Let the database servers on ${members} start again`,
    do: control(planContext, targets, "start"),
    effects: controlEffects(planContext, targets, "start"),
  });
  const title = `release ${members}, because the keeper cannot restore the lost data`;
  const plan = keeperPlan(context, recovery.map(unchanged), title, { steps: [start] });
  // These records are the consent to discard the cluster, which must not cover what clients write from now on.
  const supersedes = (facts.hosts.records ?? []).flatMap(({ plan: id, accidental = [] }) =>
    accidental.length > 0 ? id : [],
  );
  return [{ action: "release", key: KEYS.release, plan: { ...plan, supersedes }, decisions: [] }];
}

/** Returns whether the keeper has stopped servers that have not run since. Any other stopped server is an operator's. */
function hasStoppedServers({ attempts, facts: { endedStops = [] } }: KeeperContext): boolean {
  const endsStop = ({ key, outcome }: PastAction): boolean =>
    outcome === "done" && (key === KEYS.release || key === KEYS.rebuild);
  const endedMs = Math.min(DAY_MS, ...attempts.filter(endsStop).map(({ ageMs }) => ageMs));
  // Even a refused restore leaves a new cluster stopped.
  const mayHaveStopped = ({ key, outcome }: PastAction): boolean =>
    key === KEYS.rebuild || (key.startsWith(KEYS.contain) && outcome !== "refused");
  return attempts.some((past) => past.ageMs < endedMs && mayHaveStopped(past) && !endedStops.includes(past.id ?? ""));
}

function targetsOf(decisions: readonly Decision[], isTarget: (server: Server) => boolean): Target[] {
  return decisions.flatMap(({ key, servers }) => servers.filter(isTarget).map(({ member }) => ({ member, key })));
}

/** These plans discard nothing, so they record no verdict about a cluster. */
function unchanged(decision: Decision): Decision {
  return { ...decision, outcome: { kind: "undecided", questions: [] } };
}
