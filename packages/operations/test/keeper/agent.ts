/** The keeper as an agent of the simulator: the policy and the plans of `ovnha keep`, with the checks of every step. */
import { diskOf, type History, type Observation, serverRowOf, type Site, statusOf, track } from "@ovnha/cluster/core";
import type { Agent, AgentAction } from "@ovnha/simulator/core";
import { checkCondition } from "../../src/survey/conditions.ts";
import { decideKeeper, type KeeperEvidence, type PastAction } from "../../src/keeper/policy.ts";
import type { StepEffect } from "../../src/plan/effect.ts";
import type { Plan } from "../../src/plan/plan.ts";
import { type Check, PATIENCE_MS } from "../../src/plan/step.ts";

export interface AgentOptions {
  /** The site file at a time of the run. */
  readonly siteAt: (nowMs: number) => Site;
  /** The member on whose host it runs. */
  readonly on?: string | undefined;
  /** Its process is killed and started again at this time. */
  readonly killedAtMs?: number | undefined;
  /** Replaces the policy, to plant a bug. */
  readonly decide?: typeof decideKeeper | undefined;
}

type Outcome = PastAction["outcome"];
type Work<T> = Generator<readonly AgentAction[], T, Observation>;
type Ledger = { key: string; outcome: Outcome; atMs: number }[];

/** Each step takes 5 s, which is slower than `execute` and gives faults more time to strike in between. */
export function keeperAgent(options: AgentOptions): Agent {
  return {
    name: "keeper",
    everyMs: 5_000,
    on: options.on,
    readsHosts: true,
    start: () => {
      const ledger: Ledger = [];
      let work: Work<never> | undefined;
      let { killedAtMs = Number.POSITIVE_INFINITY } = options;
      return (all) => {
        if (all.endedMs >= killedAtMs) [work, killedAtMs] = [undefined, Number.POSITIVE_INFINITY];
        const seen = onlyMembers(all, options.siteAt(all.endedMs));
        work ??= keep(options, ledger, seen);
        return work.next(seen).value;
      };
    },
  };
}

function onlyMembers(seen: Observation, site: Site): Observation {
  const databases = seen.databases.map(({ database, members }) => ({
    database,
    members: members.filter(({ member }) => site.members.some(({ name }) => name === member)),
  }));
  return { ...seen, databases };
}

function* keep({ siteAt, decide = decideKeeper }: AgentOptions, ledger: Ledger, first: Observation): Work<never> {
  let history: History | undefined;
  let evidence: KeeperEvidence | undefined;
  for (let observation = first; ; observation = yield* nextRound()) {
    const nowMs = observation.endedMs;
    const actions = ledger.map((entry) => ({ ...entry, ageMs: nowMs - entry.atMs }));
    const next = decide(siteAt(nowMs), { observation, history, rows: { nb: rowsOf(observation) }, actions }, evidence);
    history = track(history, observation).history;
    evidence = next.evidence;
    if (next.decision.state !== "acting") continue;
    const entry = { key: next.decision.key, outcome: "begun" as Outcome, atMs: nowMs };
    ledger.push(entry);
    evidence = undefined;
    entry.outcome = yield* carryOut(next.decision.plan, yield [], history);
  }
}

/** The keeper observes every 10 s, and more often while it acts. */
function* nextRound(): Work<Observation> {
  yield [];
  return yield [];
}

/** Simulated files list their entries with data. */
function entriesOf(file: object | undefined): number {
  return (file as { readonly entries?: readonly number[] } | undefined)?.entries?.length ?? 0;
}

function rowsOf({ databases }: Observation): Record<string, number> {
  const rows: Record<string, number> = {};
  for (const { file } of (databases[0]?.members ?? []).flatMap((member) => diskOf(member) ?? []))
    if (file?.clusterId !== undefined) rows[file.clusterId] = Math.max(rows[file.clusterId] ?? 0, entriesOf(file));
  return rows;
}

function* carryOut(plan: Plan, first: Observation, history: History): Work<Outcome> {
  let seen = first;
  let hasChanged = false;
  let via: readonly string[] | undefined;
  const hold = (checks: readonly Check[]): boolean => checks.every((check) => holds(check, seen, plan, history));
  for (const step of plan.steps) {
    const { effects = [], before, after, patienceMs = PATIENCE_MS, waitMs, repeatMs = waitMs } = step;
    if (step.ifDone === "skip" && after.length > 0 && hold(after)) continue;
    for (const endMs = seen.endedMs + patienceMs; !hold(before); seen = yield [])
      if (seen.endedMs >= endMs) return hasChanged ? "failed" : "refused";
    via = effects.find((effect) => effect.type === "join")?.through ?? via;
    // A command reaches only a host that answers.
    const actions = (): AgentAction[] =>
      effects.filter(({ member }) => diskAt(seen, member) !== undefined).flatMap((effect) => actionsOf(effect, via));
    hasChanged ||= effects.length > 0;
    const startMs = seen.endedMs;
    if (effects.length > 0) seen = yield actions();
    for (let againMs = startMs + repeatMs; !hold(after); ) {
      if (seen.endedMs >= startMs + waitMs) return "failed";
      const isDue = seen.endedMs >= againMs && hold(before);
      if (isDue) againMs = seen.endedMs + repeatMs;
      seen = yield isDue ? actions() : [];
    }
  }
  return "done";
}

function actionsOf(effect: StepEffect, via: readonly string[] | undefined): AgentAction[] {
  const target = effect.member;
  switch (effect.type) {
    case "start":
      return [{ do: "start", target, boot: "join", via }];
    case "stop":
      return [{ do: "stop", target, how: "exit" }];
    case "take file":
      return [{ do: "wipe", target, what: "all" }];
    case "kick":
      return [{ do: "remove-id", through: target, serverId: effect.serverId }];
    case "hand over":
      return [{ do: "transfer" }];
    case "join":
      // The start makes the file.
      return [];
    default:
      throw new Error(`a keeper must never do this: ${effect.type}`);
  }
}

const memberAt = ({ databases }: Observation, name: string) =>
  databases[0]?.members.find(({ member }) => member === name);

function diskAt(seen: Observation, name: string): ReturnType<typeof diskOf> {
  const member = memberAt(seen, name);
  return member && diskOf(member);
}

function holds(check: Check, seen: Observation, { clusterIds }: Plan, history: History): boolean {
  switch (check.kind) {
    case "observed":
      return checkCondition(check.condition, seen, { history, expected: clusterIds && { clusterIds } }).isHeld;
    case "unlocked":
    case "placed":
      return diskAt(seen, check.at)?.process === "stopped";
    case "no rows":
      return diskAt(seen, check.at) !== undefined && entriesOf(diskAt(seen, check.at)?.file) === 0;
    case "silent":
    case "connected": {
      const member = memberAt(seen, check.server.member);
      if (member === undefined) return false;
      return check.kind === "silent" ? statusOf(member) === undefined : serverRowOf(member)?.connected === true;
    }
    default:
      throw new Error(`the check "${check.kind}" is not simulated`);
  }
}
