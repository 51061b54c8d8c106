/** The refusal of a change that must be sent to the leader's control socket. */
import { advised, type Advised, leaderByRow, ovnha } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../plan/plan.ts";
import { changeUnderWay, type Judged } from "../survey/conditions.ts";
import { whyNoCluster } from "../survey/unclustered.ts";

/**
 * Returns why no member reports that it leads, if the database works nevertheless. `doctor` and `recover` would find no fault
 * then, so a refusal must not refer to them.
 */
export function whyNoLeaderStatus(judged: Judged): Pick<PlanFinding, "text" | "remedy" | "advice"> | undefined {
  if (judged.view.leader !== undefined) return undefined;
  const layout = whyNoCluster(judged);
  if (layout !== undefined)
    return {
      text: layout,
      ...advised("this command applies only to Raft clusters. Use the tool that manages the server"),
    };
  const leader = leaderByRow(judged.view);
  // A leader whose status was read has only just been elected or deposed.
  if (leader === undefined || leader.status !== undefined) return undefined;
  const { status } = leader.seen;
  const text = `ovnha cannot reach the control socket of the leader, ${leader.member}`;
  return status?.ok === false
    ? { text: `${text} (${status.error.message})`, ...advised("restore access to that socket, then try again") }
    : {
        text,
        ...advised([
          "set up host access.",
          { text: "{command} shows the required settings", command: ovnha("init", "--print", "--ssh", "USER@HOST") },
        ]),
      };
}

/** The remedy of a blocker whose cause the planner does not know. */
export const FIND_CAUSE: Advised = advised({ text: "run {command} to find the cause", command: ovnha("doctor") });

/** Returns why the leader cannot commit a configuration change now. `consequence` says what is impossible without a leader. */
export function changeBlockers(judged: Judged, consequence: string): PlanFinding[] {
  const { view, verdict } = judged;
  const blockers: PlanFinding[] = [];
  const { state } = verdict.quorum;
  if (view.leader === undefined)
    blockers.push({
      code: "NO_LEADER",
      text: `the cluster has no leader, so ${consequence}`,
      ...FIND_CAUSE,
      ...whyNoLeaderStatus(judged),
    });
  else if (state !== "yes" && state !== "presumed")
    blockers.push({
      code: "NO_QUORUM",
      text: `this change needs a confirmed quorum (quorum: ${state})`,
      ...FIND_CAUSE,
    });
  const change = changeUnderWay(view);
  if (change !== undefined)
    blockers.push({
      code: "CHANGE_UNDER_WAY",
      text: `another change is in progress (${change}). Wait for it to finish, then try again`,
    });
  return blockers;
}
