/** What `kick` and `leave` have in common: when a cluster can do without one of its servers. */
import { changeUnderWay, type JudgeOptions, type Judged } from "../survey/conditions.ts";
import type { PlanFinding } from "../plan/plan.ts";

export type RemoveOptions = JudgeOptions & {
  /** Schema name, such as `OVN_Southbound`. */
  readonly database: string;
  /** Full server ids by `short@address`, from a file or from earlier observations, if no live member reports them. */
  readonly serverIds?: Readonly<Record<string, string>> | undefined;
  /** How long the removal may take to be committed, in ms. Default: 60,000. */
  readonly withinMs?: number | undefined;
};

export interface QuorumAfter {
  readonly configured: number;
  readonly needed: number;
  readonly live: number;
}

export function removalBlockers({ view, verdict }: Judged, after: QuorumAfter): PlanFinding[] {
  const blockers: PlanFinding[] = [];
  const { state } = verdict.quorum;
  if (view.leader === undefined)
    blockers.push({ code: "NO_LEADER", text: "without a leader, no server can be removed" });
  else if (state !== "yes" && state !== "presumed") blockers.push({ code: "NO_QUORUM", text: `quorum: ${state}` });
  if (after.configured === 0) blockers.push({ code: "LAST_MEMBER", text: "it is the only member" });
  else if (after.live < after.needed)
    blockers.push({
      code: "QUORUM_AFTER",
      text: `of the ${after.configured} servers that remain, ${after.live} are live, and ${after.needed} are needed`,
    });
  const change = changeUnderWay(view);
  if (change !== undefined) blockers.push({ code: "CHANGE_UNDER_WAY", text: `${change}; wait until it is done` });
  return blockers;
}

export function sizeWarnings({ configured, live, needed }: QuorumAfter): PlanFinding[] {
  const warnings: PlanFinding[] = [];
  if (configured % 2 === 0)
    warnings.push({
      code: "MEMBER_COUNT",
      text: `${configured} members remain, an even number; add or remove one more afterwards`,
    });
  if (live - needed < 1)
    warnings.push({ code: "NO_TOLERANCE", text: "the next failure stops the database until a member has joined" });
  return warnings;
}
