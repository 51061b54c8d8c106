/**
 * Several raft groups on the same hosts, such as OVN's Northbound and Southbound: each is a world of its own with its own
 * timer, release, database size and random numbers. What happens to a host happens to all groups at the same time. The
 * service is up only while every group takes writes, so its outages are the union of theirs.
 */
import { OUTAGE_MIN_US } from "../world/clients.ts";
import { finish, prepareWorld, type SimulateOptions } from "./run.ts";
import type { Scenario, Step } from "../scenario/scenario.ts";
import type { GroupSpec } from "../scenario/types.ts";
import { NO_RECOVERY, type Checkpoint, type MemberEnd, type Outage, type Run, type TraceEvent } from "./trace.ts";
import { perform } from "../verbs/perform.ts";
import { holds } from "../world/conditions.ts";
import type { World } from "../world/world.ts";

/** Time between two checks of a condition, as in a world without groups. */
const LOOK_MS = 50;

/** The scenario of one group alone: its settings in place of those of all. */
export function scenarioOf(scenario: Scenario, group: GroupSpec): Scenario {
  const { cluster, models, clients } = scenario;
  return {
    ...scenario,
    name: `${scenario.name}-${group.name}`,
    groups: [],
    cluster: {
      ...cluster,
      electionTimerMs: group.electionTimerMs ?? cluster.electionTimerMs,
      profile: group.profile ?? cluster.profile,
    },
    models: { ...models, snapshotMs: group.snapshotMs ?? models.snapshotMs },
    clients:
      group.perSecond === undefined ? clients : clients.map((each) => ({ ...each, perSecond: group.perSecond! })),
  };
}

/** Runs all groups of a scenario, and gives one run: members are called `nb-m1` and so on. */
export function simulateGroups(scenario: Scenario, options: SimulateOptions): Run {
  const { groups, steps } = scenario;
  const timed = steps.filter((step) => "at" in step);
  const waiting = steps.filter((step) => "when" in step);
  const worlds = groups.map((group, i) =>
    prepareWorld({ ...scenarioOf(scenario, group), steps: timed }, { ...options, seed: seedOf(options.seed ?? 1, i) }),
  );
  if (waiting.length === 0) runTo(worlds, scenario.forMs);
  else follow(worlds, waiting, scenario.forMs);
  return merge(scenario, options.seed ?? 1, worlds.map(finish));
}

/** Each group has random numbers of its own. The first group has those that it would have alone. */
function seedOf(seed: number, group: number): number {
  return seed + group * 1_000_003;
}

function runTo(worlds: readonly World[], ms: number): void {
  for (const world of worlds) world.run(world.trace.zeroUs + ms * 1000);
}

/** A step begins in all groups when its condition holds in every group. */
function follow(
  worlds: readonly World[],
  steps: readonly Extract<Step, { readonly when: unknown }>[],
  forMs: number,
): void {
  let at = 0;
  let sinceMs = 0;
  let gaveUp = false;
  for (let ms = 0; ms <= forMs; ms += LOOK_MS) {
    runTo(worlds, ms);
    const step = steps[at];
    if (step === undefined || gaveUp) break;
    if (ms < sinceMs) continue;
    const { condition, afterMs, withinMs } = step.when;
    if (!worlds.every((world) => holds(world, condition))) {
      if (ms - sinceMs < withinMs) continue;
      gaveUp = true;
      for (const world of worlds) {
        world.fault(
          `the condition "${condition.is}" was not met within ${withinMs / 1000} s; the rest of the schedule is skipped`,
          [],
          step.line,
        );
        world.gaveUp = true;
      }
      continue;
    }
    for (const world of worlds) world.later(afterMs, () => perform(world, step));
    sinceMs = ms + afterMs + ("downMs" in step.action ? step.action.downMs : 0) + 1;
    at++;
  }
  runTo(worlds, forMs);
}

const WORDS = ["safe", "brief", "outage", "permanent", "violation"] as const;

function merge(scenario: Scenario, seed: number, runs: readonly Run[]): Run {
  const names = scenario.groups.map(({ name }) => name);
  const [first] = runs;
  if (first === undefined) throw new RangeError("the scenario's groups list is empty; add at least one group");
  const tagged = <T>(each: (run: Run, tag: string) => readonly T[]): T[] =>
    runs.flatMap((run, i) => each(run, names[i] ?? ""));
  const sum = (each: (run: Run) => number): number => runs.reduce((total, run) => total + each(run), 0);
  const outages = union(
    tagged(({ outages: list }, tag) => list.map((each) => ({ ...each, cause: `${tag}: ${each.cause}` }))),
  );
  const worst = runs.reduce((a, b) => (WORDS.indexOf(b.verdict.word) > WORDS.indexOf(a.verdict.word) ? b : a));
  const tightest = runs.reduce((a, b) => (b.quorum.alive - b.quorum.needed < a.quorum.alive - a.quorum.needed ? b : a));
  const longestOutageUs = Math.max(0, ...outages.map(({ fromUs, toUs }) => toUs - fromUs));
  return {
    ...first,
    scenario: scenario.name,
    seed,
    events: sum(({ events }) => events),
    traceHash: runs.map(({ traceHash }) => traceHash).reduce(mix),
    trace: interleave(runs, names),
    isTraceCut: runs.some(({ isTraceCut }) => isTraceCut),
    violations: tagged(({ violations }, tag) => violations.map((each) => ({ ...each, text: `${tag}: ${each.text}` }))),
    checkpoints: checkpointsOf(runs, names),
    outages,
    acked: sum(({ acked }) => acked),
    ackedLost: sum(({ ackedLost }) => ackedLost),
    unknown: sum(({ unknown }) => unknown),
    refused: sum(({ refused }) => refused),
    earlyAcks: sum(({ earlyAcks }) => earlyAcks),
    staleReads: sum(({ staleReads }) => staleReads),
    duplicates: sum(({ duplicates }) => duplicates),
    elections: sum(({ elections }) => elections),
    leaderChanges: sum(({ leaderChanges }) => leaderChanges),
    gaveUp: runs.some(({ gaveUp }) => gaveUp),
    clusters: Math.max(...runs.map(({ clusters }) => clusters)),
    verdict: verdictOf(scenario, runs, names, worst, longestOutageUs),
    quorum: tightest.quorum,
    leader: runs.every(({ leader }) => leader !== undefined)
      ? runs.map(({ leader }, i) => `${names[i]}-${leader}`).join(", ")
      : undefined,
    writes: tagged(({ writes }, tag) => writes.map((each) => ({ ...each, member: `${tag}-${each.member}` }))),
    configuration: tagged(({ configuration }, tag) =>
      configuration.map((each) => ({ ...each, member: each.member && `${tag}-${each.member}` })),
    ),
    members: tagged(({ members }, tag) => members.map((each): MemberEnd => ({ ...each, name: `${tag}-${each.name}` }))),
    longestOutageUs,
    unavailableUs: outages.reduce((total, { fromUs, toUs }) => total + toUs - fromUs, 0),
  };
}

function verdictOf(
  scenario: Scenario,
  runs: readonly Run[],
  names: readonly string[],
  worst: Run,
  longestUs: number,
): Run["verdict"] {
  const tag = names[runs.indexOf(worst)] ?? "";
  const recoveries = runs.flatMap(({ verdict }, i) =>
    verdict.recovery === NO_RECOVERY ? [] : [`${names[i]}: ${verdict.recovery}`],
  );
  const recovery = recoveries.length === 0 ? NO_RECOVERY : recoveries.join("; ");
  const { word } = worst.verdict;
  if (word === "permanent" || word === "violation" || worst.leader === undefined)
    return { word, text: `${tag}: ${worst.verdict.text}`, recovery };
  if (worst.verdict.isJudged === false) return { ...worst.verdict, recovery };
  if (longestUs === 0) return { word: "safe", text: "writes were never interrupted in any database", recovery };
  const timerMs = Math.max(...scenario.groups.map((group) => scenarioOf(scenario, group).cluster.electionTimerMs));
  const isBrief = longestUs / 1000 <= 2 * (timerMs + 1000);
  const seconds = (longestUs / 1e6).toFixed(longestUs < 1e7 ? 2 : 0);
  return {
    word: isBrief ? "brief" : "outage",
    text: `writes to one or more databases stopped for at most ${seconds} s${isBrief ? "" : ", then the cluster recovered"}`,
    recovery,
  };
}

/** Times in which at least one group took no writes. The cause is that of the outage that began first. */
export function union(outages: readonly Outage[]): Outage[] {
  const merged: Outage[] = [];
  for (const each of [...outages].sort((a, b) => a.fromUs - b.fromUs)) {
    const last = merged.at(-1);
    // A pause between two outages that is shorter than an outage does not count as service.
    if (last === undefined || each.fromUs > last.toUs + OUTAGE_MIN_US) merged.push(each);
    else
      merged[merged.length - 1] = {
        ...last,
        toUs: Math.max(last.toUs, each.toUs),
        healed: each.toUs > last.toUs ? each.healed && last.healed : last.healed,
      };
  }
  return merged;
}

function checkpointsOf(runs: readonly Run[], names: readonly string[]): Checkpoint[] {
  const [first] = runs;
  return (first?.checkpoints ?? []).map((checkpoint, i) => {
    const all = runs.map(({ checkpoints }) => checkpoints[i]).filter((each) => each !== undefined);
    const isLed = all.length === runs.length && all.every(({ leader }) => leader !== undefined);
    return {
      ...checkpoint,
      leader: isLed ? all.map(({ leader }, k) => `${names[k]}-${leader}`).join(", ") : undefined,
      clusters: Math.max(...all.map(({ clusters }) => clusters)),
      failed: all.flatMap(({ failed }, k) => failed.map((text) => `${names[k]}: ${text}`)),
    };
  });
}

/** All traces in order of time. A fault of the hosts appears once. */
function interleave(runs: readonly Run[], names: readonly string[]): TraceEvent[] {
  const all = runs.flatMap(({ trace }, i) =>
    trace.flatMap((event) => (event.type === "fault" && i > 0 ? [] : [rename(event, names[i] ?? "")])),
  );
  return all.sort((a, b) => a.atUs - b.atUs);
}

function rename(event: TraceEvent, tag: string): TraceEvent {
  if (event.type === "fault") return event;
  const out: Record<string, unknown> = { ...event };
  for (const key of ["member", "from", "to", "client"]) {
    const value = out[key];
    if (typeof value === "string" && value !== "") out[key] = `${tag}-${value}`;
  }
  if (event.type === "servers") out["servers"] = event.servers.map((name) => `${tag}-${name}`);
  if (event.type === "state") out["cutTo"] = event.cutTo.map((name) => `${tag}-${name}`);
  if (event.type === "violation" || event.type === "mark") out["text"] = `${tag}: ${event.text}`;
  return out as TraceEvent;
}

/** Two hashes of 16 digits to one. */
function mix(a: string, b: string): string {
  const [x, y] = [BigInt(`0x${a}`), BigInt(`0x${b}`)];
  return BigInt.asUintN(64, (x * 0x9e3779b97f4a7c15n) ^ y)
    .toString(16)
    .padStart(16, "0");
}
