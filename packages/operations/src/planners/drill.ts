/** Plans a drill: each leader hands over, and one member may be restarted. The gate must open before and after each of these. */
import type { Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { advised } from "@ovnha/cluster/internal";
import { checkOptions } from "../safety.ts";
import { FIND_CAUSE } from "./no-leader.ts";
import { withSiteFileHints } from "../plan/site-file-advice.ts";
import { CONVERT_TO_CLUSTER } from "../survey/unclustered.ts";
import { expectedBy, judge, type JudgeOptions } from "../survey/conditions.ts";
import { settleTimeOf } from "../survey/settle-time.ts";
import { makePlan, type Plan, type PlanFinding } from "../plan/plan.ts";
import { isByHand, PATIENCE_MS, type Step, step } from "../plan/step.ts";
import { handOverBlockers, handOverStep } from "../steps/hand-over.ts";
import { gateCheck, restartBlockers, restartStep } from "./restart.ts";

export type PlanDrillOptions = JudgeOptions & {
  /** The member to restart after the hand-overs. Default: none. */
  readonly restart?: string | undefined;
  /** A longer pause fails the drill, in ms. Default: four election timers, and at least 10,000. */
  readonly pauseMsMax?: number | undefined;
  /** Warnings that do not shut the gate, as in `gate`. */
  readonly accept?: readonly string[] | undefined;
};

export type DrillPlan = Plan & { readonly pauseMsMax: number };

/** How long the cluster may take to be healthy again, in ms. */
const RECOVER_MS = 120_000;

/** Plans a drill of all observed databases that are clustered. It is refused unless each is healthy and could lose a member. */
export function planDrill(site: Site, seen: Observation, options: PlanDrillOptions = {}): DrillPlan {
  checkOptions("planDrill", options);
  const { restart, accept, pauseMsMax = Math.max(10_000, 2 * settleTimeOf(seen)) } = options;
  const judged = judge(seen, expectedBy(site, options));
  const databases = [...judged].flatMap(([name, { verdict }]) => (verdict.health === "not-applicable" ? [] : [name]));
  const restarted = restart === undefined ? [] : [restart];
  const blockers: PlanFinding[] = restartBlockers(site, seen, judged, restarted, accept);
  if (databases.length === 0)
    blockers.push({
      code: "NO_LEADER",
      text: "there is no clustered database, so there is no failover to test",
      remedy: CONVERT_TO_CLUSTER,
    });
  const faults: Step[] = [];
  for (const database of databases) {
    const leader = judged.get(database)?.view.leader?.member;
    if (leader === undefined) blockers.push({ code: "NO_LEADER", text: `${database} has no leader`, ...FIND_CAUSE });
    else {
      blockers.push(...handOverBlockers(site, database, leader));
      faults.push(handOverStep(site, database, leader));
    }
  }
  // After the hand-overs, other members lead than now. A restart has a gate of its own.
  const restarts = restarted.map((name) => {
    const served = databases.filter((database) =>
      judged.get(database)?.view.members.some(({ member }) => member === name),
    );
    return restartStep(site, name, [], served, RECOVER_MS, accept);
  });
  if (restarts.some(isByHand))
    blockers.push({
      code: "NO_COMMANDS",
      text: `the site file has no command that restarts ${restart}`,
      ...advised({
        text: 'add a "restart" command to the member\'s databases in the site file, or run the drill without a restart',
        needs: "site-file",
      }),
    });
  const steps = [
    ...faults.flatMap((fault, index) => [gateStep(fault, index === 0 ? PATIENCE_MS : RECOVER_MS, accept), fault]),
    ...restarts,
    ...[...faults, ...restarts].slice(-1).map((last) => gateStep(last, RECOVER_MS, accept)),
  ];
  const title = `Test the failover of ${databases.join(" and ") || "no database"}`;
  return {
    ...makePlan(seen, { kind: "drill", title, databases, blockers: withSiteFileHints(site, blockers), steps }),
    pauseMsMax,
  };
}

/** A step of its own, because a leader may hand over for a snapshot while the gate waits. Its hand-over is skipped then. */
function gateStep({ member = "" }: Step, patienceMs: number, accept: readonly string[] | undefined): Step {
  return step({
    id: "gate",
    phase: "look",
    title: "Wait until all databases have been healthy for a while",
    before: [{ ...gateCheck(member, accept), staysUp: true }],
    patienceMs,
    acts: false,
  });
}
