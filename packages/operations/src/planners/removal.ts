/** What `kick` and `leave` have in common: when a cluster can do without one of its servers. */
import { advised, ovnha } from "@ovnha/cluster/internal";
import { plural } from "@ovnha/client/util/plural";
import type { JudgeOptions, Judged } from "../survey/conditions.ts";
import type { PlanFinding } from "../plan/plan.ts";
import { changeBlockers } from "./no-leader.ts";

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

export function removalBlockers(judged: Judged, after: QuorumAfter): PlanFinding[] {
  const blockers = changeBlockers(judged, "no server can be removed");
  if (after.configured === 0)
    blockers.push({
      code: "LAST_MEMBER",
      text: "the only member of a cluster cannot be removed",
      ...advised({ text: "first add another member with {command}", command: ovnha("join", "MEMBER") }),
    });
  else if (after.live < after.needed)
    blockers.push({
      code: "QUORUM_AFTER",
      text:
        "the removal would leave no quorum, " +
        `with ${after.live} of ${plural(after.configured, "server")} up and ${after.needed} needed`,
      ...advised({ text: "bring the other members back first with {command}", command: ovnha("recover") }),
    });
  return blockers;
}

export function sizeWarnings({ configured, live, needed }: QuorumAfter): PlanFinding[] {
  const warnings: PlanFinding[] = [];
  if (configured % 2 === 0)
    warnings.push({
      code: "MEMBER_COUNT",
      text: `the cluster will have an even number of members (${configured}). Add or remove one more afterwards`,
    });
  if (live - needed < 1)
    warnings.push({
      code: "NO_TOLERANCE",
      text: "after this removal, the cluster tolerates no failures until another member joins or comes back",
    });
  return warnings;
}
