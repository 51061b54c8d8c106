/** What a recovery says about the continuous backup. */
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { type Decision, isSavedFile, type Source } from "../../steps/decision.ts";
import type { SourceFacts } from "../../survey/facts.ts";
import type { Evidence } from "../../survey/survey.ts";
import { timeText } from "./time-text.ts";

/** Returns the source if it is an ordinary backup or a file of the continuous backup. */
export function asBackup(source: Source | undefined): SourceFacts | undefined {
  if (source === undefined || !isSavedFile(source)) return undefined;
  return source.kind === "backup" || source.isContinuous === true ? source : undefined;
}

/** Returns the backup that a decision restores. */
export function restoredBackup({ outcome }: Decision): SourceFacts | undefined {
  return outcome.kind === "rebuild" ? asBackup(outcome.source) : undefined;
}

/** Returns the intact file of the continuous backup that the survey has read for a cluster. */
export function continuousBackupOf(
  { backups = [] }: Evidence,
  key: DatabaseKey,
  clusterId: string | undefined,
): SourceFacts | undefined {
  return backups.find(
    ({ isContinuous, database, cid, problems }) =>
      isContinuous === true && database === key && cid === clusterId && problems.length === 0,
  );
}

/** Returns whether this machine has seen a commit that the file may lack. */
export function isBehindLastCommit(
  { database, cid, index = 0, takenMs }: SourceFacts,
  { history, clusters }: Evidence,
): boolean {
  const { clusterId, committed } = history?.databases[DATABASE_NAMES[database]] ?? {};
  if (committed === undefined) return false;
  if (clusterId === cid) return committed.index > index;
  // A new machine has seen only the cluster that the wiped members have bootstrapped, whose writes are reported separately.
  return clusters?.[database]?.[clusterId ?? ""]?.began !== "empty" && committed.atMs > takenMs;
}

/** Describes what a restore from this file loses. The file does not show whether the cluster outlived the backup. */
export function continuousLoss(source: SourceFacts, evidence: Evidence): string {
  const writes = `writes after ${timeText(source.takenMs)}, where the continuous backup ends`;
  return isBehindLastCommit(source, evidence)
    ? `${writes} (ovnha has observed later commits)`
    : `any ${writes} (ports created since then go offline)`;
}

/** Names the damaged and truncated files of the continuous backup, which may have had newer rows than the source. */
export function damagedContinuousFiles(key: DatabaseKey, { backups = [] }: Evidence): string[] {
  return backups
    .filter(({ isContinuous, database }) => isContinuous === true && database === key)
    .flatMap(({ path, problems: [problem], truncation }) => {
      if (problem !== undefined) return `any newer writes in ${path}, which cannot be used: ${problem}`;
      return truncation === undefined ? [] : `any newer writes at the end of ${path}: ${truncation}`;
    });
}
