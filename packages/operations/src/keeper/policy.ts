/** What a keeper does next: one pure function. The command `ovnha keep` and the proof in the simulator both call it. */
import { elapsedBetween, type KeeperRight, type Observation, type Site } from "@ovnha/cluster/core";
import type { Plan } from "../plan/plan.ts";
import { decide } from "../planners/recover/decide.ts";
import type { RecoveryFacts } from "../planners/recover/plan.ts";
import { summarize } from "../planners/recover/summary.ts";
import type { Decision } from "../steps/decision.ts";
import { unfinishedRecords } from "../plan/record.ts";
import { CONTAIN, doubtAboutAccident, proposeContainment, RESUME } from "./contain.ts";
import { proposeRebuild, REBUILD } from "./rebuild.ts";
import type { Volumes } from "./volumes.ts";
import { reasonForPerson, retiredAddresses, stillListed, wantedRepairs } from "./wanted.ts";
import { mayDo, type Proposal, proposeHandOvers, proposeRepair, unsurveyed } from "./proposal.ts";

export const DAY_MS = 86_400_000;
const USUALLY = { evidenceSeconds: 300, actionsPerDay: 6 } as const;
const SIGHTINGS_MIN = 3;
/** Each boot of a wiped member starts its accidental cluster again, so that action may be needed more than once a day. */
const CONTAINMENTS_MAX = 3;
/** Of an interrupted action, with those that were refused. */
const TRIES_MAX = 4;
/** A longer time without an observation is no evidence, in ms. */
const GAP_MS_MAX = 60_000;
/** A problem that outlasts its evidence by this time without a decision is one for a person, in ms. A hold of the gate ends sooner. */
const UNDECIDED_MS_MAX = 20 * 60_000;

/** An action of any keeper of this cluster. `begun`: it runs, or was interrupted. `refused`: a check stopped it before any change. */
export interface PastAction {
  /** That of its plan. */
  readonly id?: string | undefined;
  readonly key: string;
  readonly outcome: "begun" | "done" | "failed" | "refused";
  readonly ageMs: number;
}

export type KeeperFacts = Omit<RecoveryFacts, "hosts"> & {
  /** From `surveyRecovery`. Without it, the plan of a decision can be read and simulated, but not executed. */
  readonly hosts?: RecoveryFacts["hosts"] | undefined;
  readonly actions: readonly PastAction[];
  /** What holds the operation lock or the gate, in words. */
  readonly otherOperation?: string | undefined;
  /** The keepers' plans whose claim says that they have moved files and not finished. They do not count as another operation. */
  readonly halfDone?: readonly string[] | undefined;
  /** Without them, an empty folder may be a disk that is not mounted yet, and the keeper does not rebuild. */
  readonly volumes?: Volumes | undefined;
};

type Facts = RecoveryFacts & KeeperFacts;
type Examined = { readonly proposals: readonly Proposal[]; readonly problem?: string };

/** For how long each need has been seen in a row. It is not stored: a keeper that starts collects its own evidence. */
export interface KeeperEvidence {
  readonly last: Observation;
  /** Since the last observation in which nothing was wrong. */
  readonly wrongMs: number;
  readonly seen: ReadonlyMap<string, { readonly forMs: number; readonly sightings: number }>;
}

export type KeeperDecision = { readonly text: string } & (
  | { readonly state: "idle" | "waiting" | "stopped" | "needs-person" }
  | { readonly state: "proposing" | "acting"; readonly right: KeeperRight; readonly key: string; readonly plan: Plan }
);

export function limitsOf({ keeper }: Site): Readonly<Record<keyof typeof USUALLY, number>> {
  return {
    evidenceSeconds: keeper?.evidenceSeconds ?? USUALLY.evidenceSeconds,
    actionsPerDay: keeper?.actionsPerDay ?? USUALLY.actionsPerDay,
  };
}

/**
 * Decides what a keeper does after one observation, which needs the extras `disk` and `log`. The site has the wanted members and
 * the limits. `contain` and `rebuild` need all the facts of `surveyRecovery`. Returns the evidence for the next call too.
 */
export function decideKeeper(
  site: Site,
  facts: KeeperFacts,
  before?: KeeperEvidence,
): { readonly decision: KeeperDecision; readonly evidence: KeeperEvidence } {
  const all = { ...facts, hosts: facts.hosts ?? unsurveyed(site) };
  const { proposals, problem } = examine(site, all);
  const needs = [...proposals.map(needOf), ...(problem === undefined ? [] : [PERSON])];
  // What looks broken may be the work of that operation.
  const evidence = collect(before, facts.observation, needs, facts.otherOperation === undefined);
  const isProved = (key: string): boolean => {
    const { forMs = 0, sightings = 0 } = evidence.seen.get(key) ?? {};
    return sightings >= SIGHTINGS_MIN && forMs >= 1_000 * limitsOf(site).evidenceSeconds;
  };
  const conclude = (): KeeperDecision => {
    if (needs.length === 0) return { state: "idle", text: "nothing to repair" };
    if (facts.otherOperation !== undefined) return { state: "waiting", text: facts.otherOperation };
    if (problem !== undefined && proposals.length === 0)
      return { state: isProved(PERSON) ? "needs-person" : "waiting", text: problem };
    return choose(site, proposals, withOpenRebuilds(all), isProved);
  };
  const decision = conclude();
  const isOverdue = evidence.wrongMs > 1_000 * limitsOf(site).evidenceSeconds + UNDECIDED_MS_MAX;
  if (decision.state !== "waiting" || !isOverdue) return { decision, evidence };
  return {
    decision: { state: "needs-person", text: `a problem lasts, and the keeper still waits: ${decision.text}` },
    evidence,
  };
}

const PERSON = "person";

/** Evidence is collected for each set of databases, because the title names them. */
const needOf = ({ key, plan }: Proposal): string => `${key}: ${plan.title}`;

/** Returns what the keeper could do, the most urgent first, and a problem that is not for a keeper. */
function examine(site: Site, facts: Facts): Examined {
  if (!mayDo(site, CONTAIN) && !mayDo(site, REBUILD)) return examineRepairs(site, facts);
  const { actions } = facts;
  const decisions = decide(site, facts.observation, facts);
  const [doubt] = decisions.flatMap((decision) => doubtAboutAccident(decision, facts) ?? []);
  if (doubt !== undefined) return forPerson(decisions, doubt);
  const rest = examineRebuild(site, facts, decisions) ?? examineRepairs(site, facts, decisions);
  if (!mayDo(site, CONTAIN)) return rest;
  const wanted = proposeContainment(site, facts, decisions, ownsPause(facts));
  const first = wanted.filter(
    ({ key }) => actions.filter((past) => past.key === key && past.ageMs < DAY_MS).length < CONTAINMENTS_MAX,
  );
  if (first.length === 0 && wanted[0]?.key === RESUME && rest.proposals.length === 0)
    return forPerson(decisions, "ovn-northd is still paused after the tries of this day");
  // An interrupted rebuild has stopped what it gives up, and resumes ovn-northd in its own time.
  return interruptedRebuilds(facts).length > 0 ? rest : { ...rest, proposals: [...first, ...rest.proposals] };
}

/** Whether a paused ovn-northd is the work of a containment that nothing has ended, and not that of a person. */
function ownsPause({ actions, hosts }: Facts): boolean {
  const newestMs = (some: readonly PastAction[]): number => Math.min(...some.map(({ ageMs }) => ageMs));
  const containedMs = newestMs(actions.filter(({ key }) => key.startsWith(CONTAIN)));
  const endedMs = newestMs(actions.filter(({ key, outcome }) => [RESUME, REBUILD].includes(key) && outcome === "done"));
  const isOthers = unfinishedRecords(hosts.records ?? []).some(({ plan }) => !actions.some(({ id }) => id === plan));
  return containedMs < Math.min(endedMs, 7 * DAY_MS) && !isOthers;
}

function interruptedRebuilds({ actions, hosts, halfDone = [] }: Facts): string[] {
  const open = [...halfDone, ...unfinishedRecords(hosts.records ?? []).map(({ plan }) => plan)];
  return actions.flatMap(({ key, id = "" }) => (key === REBUILD && open.includes(id) ? id : []));
}

/** A rebuild that a fault has stopped half-way has left no server running, so it counts as interrupted. */
function withOpenRebuilds(facts: Facts): PastAction[] {
  const open = interruptedRebuilds(facts);
  return facts.actions.map((past) =>
    past.outcome === "failed" && open.includes(past.id ?? "") ? { ...past, outcome: "begun" } : past,
  );
}

function examineRebuild(site: Site, facts: Facts, decisions: readonly Decision[]): Examined | undefined {
  const interrupted = interruptedRebuilds(facts);
  const isNeeded = interrupted.length > 0 || decisions.some(({ rebuild }) => rebuild !== undefined);
  if (!isNeeded || !mayDo(site, REBUILD)) return undefined;
  const ownPlans = facts.actions.flatMap(({ id }) => id ?? []);
  const found = proposeRebuild(site, facts, decisions, { interrupted, ownPlans, volumes: facts.volumes ?? {} });
  return typeof found === "string" ? forPerson(decisions, found) : { proposals: [found] };
}

function forPerson(decisions: readonly Decision[], reason: string): Examined {
  const wrong = summarize(decisions).problems.join("; ");
  return { proposals: [], problem: wrong.includes(reason) ? wrong : [wrong, reason].filter(Boolean).join("; ") };
}

/** `whole`: the decisions from all facts, if they are at hand. */
function examineRepairs(site: Site, facts: Facts, whole?: readonly Decision[]): Examined {
  const { observation, history, rows, hosts, actions, volumes = {} } = facts;
  const retired = retiredAddresses(site, observation);
  // Without the births of clusters, one with rows is never taken for an accident, so only `contain` gives up rows.
  const evidence = mayDo(site, CONTAIN) ? facts : { history, rows, hosts };
  const reused = evidence === facts && retired.length === 0 ? whole : undefined;
  const decisions = reused ?? decide(site, observation, { ...evidence, stopped: retired });
  const [reason] = decisions.flatMap(
    (decision) =>
      reasonForPerson(decision, (key) => triesOf(key, actions) === "unfinished", volumes) ??
      stillListed(decision, retired) ??
      [],
  );
  if (reason !== undefined) return forPerson(decisions, reason);
  const wrong = summarize(decisions).problems.join("; ");
  if (wrong === "") return { proposals: proposeHandOvers(site, facts, decisions) };
  const all = wantedRepairs(decisions).map((wanted) => proposeRepair(site, facts, decisions, wanted));
  const proposals = all.filter(({ plan }) => plan.blockers.length === 0);
  if (proposals.length > 0) return { proposals };
  return { proposals, problem: [wrong, ...all.flatMap(({ plan }) => plan.blockers[0]?.text ?? [])].join("; ") };
}

function collect(
  before: KeeperEvidence | undefined,
  observation: Observation,
  needs: readonly string[],
  isEvidence: boolean,
): KeeperEvidence {
  const gapMs = before === undefined ? 0 : elapsedBetween(before.last, observation);
  const seen = (isEvidence ? needs : []).map((key) => {
    const past = gapMs > GAP_MS_MAX ? undefined : before?.seen.get(key);
    return [
      key,
      past ? { forMs: past.forMs + gapMs, sightings: past.sightings + 1 } : { forMs: 0, sightings: 1 },
    ] as const;
  });
  const wrongMs = needs.length === 0 ? 0 : (before?.wrongMs ?? 0) + Math.min(gapMs, GAP_MS_MAX);
  return { last: { ...observation, databases: [] }, wrongMs, seen: new Map(seen) };
}

function choose(
  site: Site,
  proposals: readonly Proposal[],
  actions: readonly PastAction[],
  isProved: (key: string) => boolean,
): KeeperDecision {
  const today = actions.filter(({ ageMs }) => ageMs < DAY_MS);
  const urgent = proposals.find(({ right }) => right === CONTAIN);
  const inVain = urgent ? undefined : proposals.find(({ key }) => triesOf(key, actions) === "tried");
  const next = urgent ?? inVain ?? proposals.find(({ right }) => mayDo(site, right)) ?? proposals[0];
  if (next === undefined) throw new Error("unreachable: no proposal");
  const { title } = next.plan;
  if (urgent === undefined && !isProved(needOf(next)))
    return { state: "waiting", text: `collecting evidence for: ${title}` };
  if (inVain !== undefined) return { state: "stopped", text: `this was tried today, and is needed again: ${title}` };
  if (!mayDo(site, next.right)) return { ...next, state: "proposing", text: title };
  // The end of the budget must not leave ovn-northd paused.
  const isOwed = next.key === RESUME || triesOf(next.key, actions) === "unfinished";
  if (today.length >= limitsOf(site).actionsPerDay && !isOwed)
    return { state: "stopped", text: `the ${today.length} actions of a day are used up, and this is needed: ${title}` };
  return { ...next, state: "acting", text: title };
}

/** An action that was interrupted gets a second try, whatever the budget, so that a restart leaves nothing half done. */
function triesOf(key: string, actions: readonly PastAction[]): "none" | "unfinished" | "tried" {
  const tries = actions.filter((action) => action.key === key && action.ageMs < DAY_MS);
  const [first, second] = tries.filter(({ outcome }) => outcome !== "refused");
  if (first === undefined) return "none";
  // A second try that was refused has changed nothing, and the work is still half done.
  return second === undefined && first.outcome === "begun" && tries.length < TRIES_MAX ? "unfinished" : "tried";
}
