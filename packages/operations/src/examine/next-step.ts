/** What `ovnha recover` would do about the problems that an examination has found. */
import type { Finding, FoundNotice, Verdict } from "@ovnha/cluster/core";
import { DATABASE_NAMES, type FindingCause, groupByCause, type Site, weightOf } from "@ovnha/cluster/internal/core";
import { adviceWithout, recommends, urgentRemedy } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../plan/plan.ts";
import { NEEDS_HOST_ACCESS } from "../plan/site-file-advice.ts";
import type { RecoveryPlan } from "../planners/recover/plan.ts";
import type { RecoverySummary } from "../planners/recover/summary.ts";

/** The recovery planner's answer for the present state. */
export interface NextStep {
  /**
   * `ready`: a recovery would run. `refused`: it needs `tasks` first. `nothing`: it would change nothing.
   * `unplanned`: no helper pods were started, or planning took too long, so the other fields are an estimate from the running servers.
   */
  readonly state: "ready" | "refused" | "nothing" | "unplanned";
  /** What must be fixed for a server to start. A recovery starts servers, but does not remove such obstacles. */
  readonly prerequisites: readonly string[];
  /** Small chores that a start may need too, such as deleting a stale PID file. They matter less than the repair. */
  readonly chores?: readonly string[] | undefined;
  readonly actions: readonly string[];
  readonly losses: readonly string[];
  /** What only an operator can repair or decide. If the state is `ready`, these remain after the recovery. */
  readonly tasks: readonly PlanFinding[];
  /** The `mass-deletion` notice, if that deletion explains a loss. Its command keeps later writes, so it comes before all of the above. */
  readonly undelete?: FoundNotice | undefined;
}

/** Returns the next step with the command that restores deleted rows, if their loss is one of the problems. */
export function withUndelete(step: NextStep | undefined, notices: readonly FoundNotice[]): NextStep | undefined {
  const undelete = notices.find(({ code, leadsTo }) => code === "mass-deletion" && leadsTo !== undefined);
  if (undelete === undefined) return step;
  return { state: "nothing", prerequisites: [], actions: [], losses: [], tasks: [], ...step, undelete };
}

const START_OBSTACLES = ["file-locked", "file-forbidden", "crash-loop", "server-crashed"] as const;
/** A recovery replaces such a file, so a server that has refused it needs nothing first. */
const REPLACED_FILES: readonly string[] = ["file-damaged", "file-missing"];
const RECOVERABLE: readonly string[] = [DATABASE_NAMES.nb, DATABASE_NAMES.sb];

/** Returns whether a recovery is worth planning. On a healthy site it is not, so that the advice costs nothing there. */
export function mayNeedRecovery(verdict: Verdict, notices: readonly FoundNotice[], outline: RecoverySummary): boolean {
  const mayHaveProblems = outline.problems.length > 0 || outline.questions.includes(NEEDS_HOST_ACCESS);
  const faults = withoutWrongAddresses(faultsOf(verdict));
  return (
    faults.some((finding) => mayHaveProblems || recommends(finding, "recover")) ||
    notices.some(({ severity, command }) => severity !== "info" && command.join(" ") === "ovnha recover")
  );
}

/** Leaves out the findings that only follow from querying a running server at its Raft port, or with the wrong protocol. */
function withoutWrongAddresses(faults: readonly Finding[]): Finding[] {
  const misaddressed = faults.filter(({ code }) => code === "client-on-raft-port" || code === "wrong-protocol");
  return faults.filter(({ database, members, evidence }) => {
    const names = misaddressed.flatMap((finding) => (finding.database === database ? finding.members : []));
    const isUnanswered = evidence.some(({ source }) => source === "observer");
    return !(isUnanswered && members.length > 0 && members.every((member) => names.includes(member)));
  });
}

/** Returns the next step for a simulated plan. */
export function plannedStep(
  verdict: Verdict,
  { blockers, questions, isDone, actions, losses }: RecoveryPlan,
): NextStep {
  if (blockers.length > 0) return refusedStep(verdict, [...new Set([...blockers, ...questions])]);
  const prerequisites = prerequisitesOf(verdict);
  return { state: isDone ? "nothing" : "ready", prerequisites, actions, losses, tasks: questions };
}

/** Returns the next step if a recovery cannot begin. */
export function refusedStep(verdict: Verdict, tasks: readonly PlanFinding[]): NextStep {
  return { state: "refused", prerequisites: prerequisitesOf(verdict), actions: [], losses: [], tasks };
}

/** Returns the next step without a plan. Of the outline's questions, only a full disk is certain before the files are read. */
export function unplannedStep(verdict: Verdict, { actions, losses, questions }: RecoverySummary): NextStep {
  const fullDisks = questions.filter(({ code }) => code === "SPACE").map(({ text, remedy }) => `${text}: ${remedy}`);
  return { state: "unplanned", prerequisites: [...prerequisitesOf(verdict), ...fullDisks], actions, losses, tasks: [] };
}

/** Returns the chores for a start. A PID from a container's namespace means nothing on the host, and cannot block one. */
export function choresOf({ members }: Site, verdict: Verdict): string[] {
  const isInContainer = (name: string): boolean =>
    members.some(
      ({ name: own, tools, databases }) =>
        own === name && (tools.kind === "pod" || Object.values(databases).some(({ service }) => service?.container)),
    );
  const mayBlock = faultsOf(verdict).some(
    ({ code, members }) => code === "stale-pid-file" && !members.every(isInContainer),
  );
  return mayBlock ? ["follow the advice under stale-pid-file, because such a file can block a start"] : [];
}

function faultsOf({ databases }: Verdict): Finding[] {
  return databases
    .filter(({ database }) => RECOVERABLE.includes(database))
    .flatMap(({ findings }) => findings.filter((finding) => weightOf(finding) !== "info"));
}

function prerequisitesOf(verdict: Verdict): string[] {
  const faults = faultsOf(verdict);
  const outdated = new Set(faults.flatMap(({ remedy, members }) => (remedy.kind === "upgrade" ? members : [])));
  // The outdated servers crash too, and the upgrade is the remedy for that.
  if (outdated.size > 0) return [`upgrade ${[...outdated].join(" and ")} first`];
  const causes = verdict.databases.flatMap(({ database, findings }) =>
    RECOVERABLE.includes(database) ? groupByCause(findings) : [],
  );
  const codes = START_OBSTACLES.filter((obstacle) => faults.some(({ code }) => code === obstacle)).flatMap((obstacle) =>
    causes.flatMap((cause) => codeWithAdvice(cause, obstacle) ?? []),
  );
  return [...new Set(codes)].map((code) => `first follow the advice under ${code}`);
}

/** Returns the finding under which a report prints the advice for an obstacle. A consequence usually has only its cause's advice. */
function codeWithAdvice(cause: FindingCause, obstacle: string): string | undefined {
  const { finding, consequences } = cause;
  const found = [finding, ...consequences].find(({ code }) => code === obstacle);
  if (found === undefined || (obstacle === "server-crashed" && REPLACED_FILES.includes(finding.code))) return undefined;
  const shown = found === consequences[0] && urgentRemedy(cause) !== undefined ? found : finding;
  return shown.remedy.kind !== "none" && adviceWithout(shown, "recover").length > 0 ? shown.code : undefined;
}
