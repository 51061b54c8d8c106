/** Removes from an examination's remedies the commands that their planners would refuse now. */
import type { FoundNotice, Verdict } from "@ovnha/cluster/core";
import { type FindingCause, groupByCause } from "@ovnha/cluster/internal/core";
import { adviceOf, advised, commandLine, commandOfWords, withRemedyOf } from "@ovnha/cluster/internal";
import { type AdviceFacts, checkAdvice, checkCommand } from "../planners/check-advice.ts";

/** The parts of an examination that contain remedies. */
export interface Remedies {
  readonly verdict: Verdict;
  readonly causes: readonly FindingCause[];
  readonly notices: readonly FoundNotice[];
}

/** Returns the findings and notices with the planner's reason in place of each refused command. */
export function checkRemedies({ verdict, notices }: Omit<Remedies, "causes">, given: AdviceFacts): Remedies {
  const facts = { ...given, verdict };
  const databases = verdict.databases.map((each) => ({
    ...each,
    findings: each.findings.map((finding) => withRemedyOf(finding, checkAdvice(finding, facts, finding.database))),
  }));
  return {
    verdict: { ...verdict, databases },
    causes: databases.flatMap(({ findings }) => groupByCause(findings)),
    notices: notices.map((notice) => checkNotice(notice, facts)),
  };
}

/** Only the notice's own command is checked. Its remedy may quote others as later steps of a procedure. */
function checkNotice(notice: FoundNotice, facts: AdviceFacts): FoundNotice {
  const own = commandOfWords(notice.command);
  const objection = own && checkCommand(own, facts);
  if (own === undefined || objection === undefined) return notice;
  const parts = adviceOf(notice);
  const quoting = parts.find(({ command }) => command !== undefined && commandLine(command) === commandLine(own));
  const checked =
    quoting === undefined ? [parts, objection] : parts.map((part) => (part === quoting ? objection : part));
  return { ...notice, ...advised(checked), command: [] };
}
