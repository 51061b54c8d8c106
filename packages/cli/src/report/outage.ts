/** Shortens the findings on a screen that ends with a recovery, so that the risk and the next command appear once each. */
import { adviceOf, withRemedyOf } from "@ovnha/cluster/internal";
import type { Advice, Finding, Verdict } from "@ovnha/cluster/core";
import type { PlanFinding } from "@ovnha/operations";
import type { Notice } from "./notices.ts";

export type OutageReport = {
  readonly verdict: Verdict;
  /** The warnings about workload traffic, which belong directly before the next command. */
  readonly risks: readonly string[];
};

/** Precedes the command that accepts a loss, which would otherwise look like the remedy. */
export const SEE_RECOVERY: Advice = { text: "To recover the data, follow the instructions at the end of this report." };

/** The summary says what the keeper does, and backups and drills need a working cluster. */
const CAN_WAIT: readonly string[] = [
  ...["backup-stale", "backup-lagging", "offsite-lagging", "drill-failed", "drill-overdue"],
  ...["keeper-needs-person", "keeper-proposes", "keeper-silent"],
];

/** Leaves out a notice's advice if it would only compete with the recovery. `symptoms` have no command of their own. */
export function shortenNotice(notice: Notice, symptoms: readonly string[] = []): Notice {
  // The remedy of a symptom can warn against a harmful action, so it stays.
  if (symptoms.includes(notice.code)) return { ...notice, command: "" };
  return CAN_WAIT.includes(notice.code) ? { ...notice, remedy: "", command: "" } : notice;
}

/** Returns the findings without the advice that the conclusion gives. `tasks` are the manual tasks that it lists. */
export function shortenForRecovery(verdict: Verdict, tasks: readonly PlanFinding[]): OutageReport {
  const ofTasks = new Set(tasks.flatMap(adviceOf).map(({ text }) => text));
  const isNeeded = ({ members }: Finding, { text, command, insteadOf, needs, protects }: Advice): boolean => {
    // A task with the same warning may be about another member.
    if (protects === "data" && members.length > 0) return true;
    if ((command ?? insteadOf)?.name === "recover") return false;
    // The recovery planner looks for backups, and explains the last resort if it finds none.
    return needs !== "no-backup" && protects !== "traffic" && !ofTasks.has(text);
  };
  const shorten = (finding: Finding, isStopped: boolean): Finding => {
    const kept = adviceOf(finding).filter((part) => isNeeded(finding, part));
    const offer = kept.findIndex(({ command }) => command?.name === "accept" || command?.args.includes("--accept"));
    if (offer < 0) return withRemedyOf(finding, kept);
    // If all servers are down, the recovery makes the offer if there is a cluster. The sentences after the offer belong to it.
    return withRemedyOf(finding, isStopped ? kept.slice(0, offer) : [SEE_RECOVERY, ...kept]);
  };
  const risks = verdict.databases
    .flatMap(({ findings }) => findings.flatMap(adviceOf))
    .flatMap(({ text, protects }) => (protects === "traffic" && !ofTasks.has(text) ? text : []));
  const databases = verdict.databases.map((each) => ({
    ...each,
    findings: each.findings.map((finding) => shorten(finding, each.isStopped === true)),
  }));
  return { verdict: { ...verdict, databases }, risks: [...new Set(risks)] };
}
