/** Describes a fault that no action of the keeper can repair. */
import { folderOf, weightOf } from "@ovnha/cluster/internal/core";
import { checkTasks } from "../planners/check-advice.ts";
import { restoredBackup } from "../planners/recover/continuous.ts";
import { summarize } from "../planners/recover/summary.ts";
import { type Decision, hasQuestion, isInDoubt, isRebuilt } from "../steps/decision.ts";
import { ALWAYS } from "./actions.ts";
import type { KeeperContext } from "./context.ts";
import { membersVisible } from "./preconditions/absent-hosts.ts";
import { isReinstalled, sameInstallation } from "./preconditions/installation.ts";
import { firstViolation } from "./preconditions/precondition.ts";
import { REPAIRABLE } from "./preconditions/repair.ts";
import type { KeeperDecision, KeeperFacts, Refusal } from "./types.ts";
import { connectionCause, doubtCode, doubtText, replacementStep } from "@ovnha/cluster/internal";

export type Problem = Refusal &
  Pick<KeeperDecision, "nextCommand" | "backups" | "tasks" | "isTaskInText" | "isSplitBrain">;

/** Returns what is wrong, or undefined if the keeper may be idle. `refusal` is the failed precondition of a proposed repair. */
export function findProblem(context: KeeperContext, refusal: Refusal | undefined): Problem | undefined {
  const { replacement } = context;
  const step = replacement?.isOnlyFault === true ? replacementStep(replacement, replacement.obstacles) : undefined;
  if (step !== undefined) {
    const reason = replacement?.stage === "remove" ? refusal : undefined;
    const other = criticalFault({ notices: context.facts.notices });
    return (
      other ?? { code: "master-replacement", text: `${step.text} ${step.remedy}`, ...reason, nextCommand: "doctor" }
    );
  }
  const reinstallation = firstViolation([sameInstallation], context, undefined);
  if (reinstallation !== undefined) return { ...reinstallation, ...adviceFor(context) };
  const problem = describeProblem(context, refusal);
  const cause = connectionCause(context.facts.verdict?.databases.flatMap(({ findings }) => findings) ?? []);
  if (problem === undefined || cause === undefined) return problem;
  return { ...problem, text: `${cause.title} (${cause.members.join(", ")}); ${problem.text}` };
}

function describeProblem(context: KeeperContext, refusal: Refusal | undefined): Problem | undefined {
  const reason = refusal ?? firstViolation([...ALWAYS, membersVisible, ...REPAIRABLE], context, undefined);
  const symptoms = summarize(context.recovery).problems.join("; ");
  const [doubt] = context.facts.doubts ?? [];
  if (doubt !== undefined && symptoms === "") {
    return criticalFault(context.facts) ?? { code: doubtCode(doubt), text: doubtText(doubt), nextCommand: "doctor" };
  }
  const [question] = context.recovery.flatMap(({ outcome }) => outcome.questions);
  const isTaskInText = question !== undefined && question.text === reason?.text;
  const advice = { ...adviceFor(context), ...(isTaskInText && { isTaskInText }) };
  if (reason !== undefined && !repeatsSymptom(context, reason, symptoms))
    return {
      code: reason.code,
      text: symptoms === "" ? reason.text : `${reason.text}. Symptoms: ${symptoms}`,
      ...advice,
    };
  if (symptoms !== "")
    return {
      code: reason?.code ?? "no-action",
      text: `the keeper cannot repair this automatically: ${symptoms}`,
      ...advice,
    };
  return criticalFault(context.facts);
}

/** Returns whether a refusal says only what the symptoms already say, such as `m2: disk full`. */
function repeatsSymptom({ recovery }: KeeperContext, { text }: Refusal, symptoms: string): boolean {
  const subject = recovery.flatMap(({ outcome }) => outcome.questions).find((one) => one.text === text)?.subject;
  return subject !== undefined && symptoms.includes(`: ${subject.cause}`);
}

/** Returns the command for the operator, and what the recovery planner needs before it would accept that command. */
export function adviceFor(context: KeeperContext): Pick<Problem, "nextCommand" | "backups" | "tasks"> {
  // A recovery would bring back the earlier installation.
  if (isReinstalled(context)) return { nextCommand: "doctor" };
  const { site, recovery, facts } = context;
  const { actions, questions } = summarize(recovery);
  // A keeper that may not survey the hosts has questions that the operator's own survey would answer.
  const isRefused = facts.hosts.members.length > 0 && actions.length === 0 && questions.length > 0;
  const { observation, history } = facts;
  const tasks = isRefused ? { tasks: checkTasks(questions, { site, observation, history }) } : {};
  // Southbound is left open for as long as Northbound has no source.
  const isLost = recovery.some(needsBackup) && recovery.every((one) => needsBackup(one) || isInDoubt(one));
  const backup = facts.backups?.find(({ kind }) => kind === "backup");
  return isLost
    ? { nextCommand: "restore", backups: backup && folderOf(backup.path), ...tasks }
    : { nextCommand: "recover", ...tasks };
}

function needsBackup(decision: Decision): boolean {
  return isRebuilt(decision) ? restoredBackup(decision)?.kind === "backup" : hasQuestion(decision, "NO_FILE");
}

/** Returns the first critical result of the examination, so that the keeper is never idle while `ovnha doctor` exits with 2. */
function criticalFault({ notices = [], verdict }: Pick<KeeperFacts, "notices" | "verdict">): Problem | undefined {
  const notice = notices.find(({ severity }) => severity === "critical");
  if (notice !== undefined)
    return { code: notice.code, text: notice.text, nextCommand: notice.isRecoverable === true ? "recover" : "doctor" };
  const finding = verdict?.databases.flatMap(({ findings }) => findings).find((one) => weightOf(one) === "critical");
  return finding && { code: finding.code, text: finding.title, nextCommand: "doctor" };
}
