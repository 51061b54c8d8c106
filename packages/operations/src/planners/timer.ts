/** Changes the election timer: through the leader, at most by a factor of two at a time, each change committed first. */
import type { Observation } from "@ovnha/cluster/core";
import { ELECTION_TIMER_MAX_MS, ELECTION_TIMER_MIN_MS, type Site } from "@ovnha/cluster/internal/core";
import { timerLadder } from "@ovnha/simulator/internal/core";
import { checkOptions } from "../safety.ts";
import { expectedBy, judge, type JudgeOptions } from "../survey/conditions.ts";
import { makePlan, type Plan, type PlanFinding } from "../plan/plan.ts";
import { appctl } from "../plan/site.ts";
import { observed, type Step, step } from "../plan/step.ts";
import { changeBlockers } from "./no-leader.ts";

export type TimerOptions = JudgeOptions & {
  /** Schema name, such as `OVN_Southbound`. */
  readonly database: string;
  /** How long each change may take until all members have it, in ms. Default: 30,000. */
  readonly withinMs?: number | undefined;
};

/** Plans to set the election timer of one database to `toMs`. */
export function planTimer(site: Site, seen: Observation, toMs: number, options: TimerOptions): Plan {
  checkOptions("planTimer", options);
  const { database } = options;
  const base = {
    kind: "timer",
    title: `Set the ${database} election timer to ${toMs} ms`,
    databases: [database],
  } as const;
  const refuse = (code: PlanFinding["code"], text: string): Plan =>
    makePlan(seen, { ...base, blockers: [{ code, text }] });
  if (!Number.isInteger(toMs) || toMs < ELECTION_TIMER_MIN_MS || toMs > ELECTION_TIMER_MAX_MS)
    return refuse(
      "OUT_OF_RANGE",
      `the election timer must be between ${ELECTION_TIMER_MIN_MS} and ${ELECTION_TIMER_MAX_MS} ms, not ${toMs} ms`,
    );
  const judged = judge(seen, expectedBy(site, options)).get(database);
  if (judged === undefined) return refuse("NOT_FOUND", `no status was collected for ${database}`);
  const blockers = changeBlockers(judged, "the election timer cannot be changed");
  const { leader } = judged.view;
  if (leader === undefined) return makePlan(seen, { ...base, blockers });
  const fromMs = leader.status?.electionTimer?.ms;
  if (fromMs === undefined)
    return refuse(
      "OUT_OF_RANGE",
      `${leader.member} does not report an election timer. Changing the timer requires Open vSwitch 2.12 or later`,
    );
  const rungs = timerLadder(fromMs, toMs);
  const set = (ms: number) => appctl(site, leader.member, database, "cluster/change-election-timer", database, `${ms}`);
  const effects = (ms: number) => [{ type: "timer", database, member: leader.member, ms } as const];
  const leads = observed({ type: "leads", database, member: leader.member }, { type: "no-change-under-way", database });
  return makePlan(seen, {
    ...base,
    title: `Change the ${database} election timer from ${fromMs} to ${toMs} ms`,
    blockers,
    warnings:
      toMs < fromMs
        ? [
            {
              code: "SHORT_TIMER",
              text: "a shorter election timer detects a failed leader sooner, but causes more unnecessary elections",
            },
          ]
        : [],
    steps: rungs.map((ms, index): Step => {
      const beforeMs = rungs[index - 1] ?? fromMs;
      return step({
        id: `timer.${ms}`,
        phase: "change",
        title: `Set the election timer to ${ms} ms on the leader`,
        database,
        member: leader.member,
        before: [...observed({ type: "one-leader", database }), ...leads],
        do: [set(ms)],
        effects: effects(ms),
        after: observed({ type: "timer", database, ms }),
        waitMs: options.withinMs ?? 30_000,
        undo: {
          kind: "actions",
          title: `Set the election timer back to ${beforeMs} ms`,
          before: leads,
          actions: [set(beforeMs)],
          effects: effects(beforeMs),
        },
      });
    }),
    isDone: rungs.length === 0 && blockers.length === 0,
  });
}
