/** Explains the choice between a periodic backup and the continuous backup. Only the operator knows which one is right. */
import type { AdvisedCommand } from "@ovnha/cluster/core";
import { folderOf } from "@ovnha/cluster/internal/core";
import { hasLaterChanges } from "@ovnha/backup/internal";
import type { SourceFacts } from "../../survey/facts.ts";
import type { Findings } from "../findings.ts";
import { timeText } from "../recover/time-text.ts";
import { type Restore, restoreCommand } from "./decide.ts";
import { joinSentences } from "@ovnha/cluster/internal";

/** Says what the sources include or lose, and names the command for the other kind of backup. */
export function checkContinuous(restore: Restore, findings: Findings): void {
  const { current } = restore;
  const { sources } = restore.facts;
  const continuous = sources.find(({ isContinuous }) => isContinuous);
  if (continuous !== undefined) {
    const { path, takenMs, alternative } = continuous;
    const periodic =
      alternative === undefined
        ? ""
        : {
            text: `To use the periodic backup from ${timeText(alternative.takenMs)}, run {command}`,
            command: otherCommand(restore, continuous),
          };
    const earlier = restoreCommand(restore, folderOf(path), "--at", "TIME");
    findings.warn(
      "SOURCE_CONTINUOUS",
      `the continuous backup restores every change up to ${timeText(takenMs)}, including any mistake`,
      joinSentences({ text: "to go back to before a mistake, run {command}", command: earlier }, periodic),
    );
  }
  for (const source of sources) {
    const { database: key, databaseName, takenMs, alternative, isContinuous, truncation, beforeRollback } = source;
    if (truncation !== undefined)
      findings.refuse(
        "SOURCE_BEHIND",
        `${source.path}: ${truncation}`,
        "if the original file still exists, copy it again",
      );
    if (source.lastCurrent !== undefined)
      findings.refuse(
        "SOURCE_BEHIND",
        `${source.path} is from a standby or a relay, so it may lack writes that the backup from ${timeText(source.lastCurrent.takenMs)} has`,
        {
          text: "to restore that backup, run {command}",
          command: restoreCommand(
            restore,
            ...sources.map((one) => one.lastCurrent?.path ?? one.path),
            ...acceptedRisks(current, sources),
          ),
        },
      );
    if (beforeRollback !== undefined)
      findings.warn(
        "SOURCE_BEHIND",
        `this ${databaseName} backup lacks the writes that were lost when the Raft log went back after ${timeText(beforeRollback.takenMs)}`,
        {
          text: "to restore those writes instead of the later ones, run {command}",
          command: restoreCommand(
            restore,
            ...sources.map((one) => one.beforeRollback?.path ?? one.path),
            ...acceptedRisks(current, sources),
          ),
        },
      );
    if (alternative === undefined || !hasLaterChanges(alternative, source)) continue;
    const [chosen, other] = isContinuous === true ? ["continuous", "periodic"] : ["periodic", "continuous"];
    const text =
      `you are restoring the ${chosen} ${databaseName} backup from ${timeText(takenMs)}, ` +
      `but the ${other} backup has later changes, up to ${timeText(alternative.takenMs)}`;
    const remedy = {
      text:
        alternative.isAfterRollback === true
          ? "that backup is from after a rollback, and lacks the writes that were lost then. To restore it anyway, run {command}"
          : "to keep those changes, run {command}",
      command: otherCommand(restore, source),
    };
    // Going back is the purpose of a restore over the working cluster. A newly bootstrapped empty cluster does not count.
    const { quorum, servers } = current[key];
    const isRollback = quorum !== "lost" && servers.every(({ cid }) => cid === alternative.cid);
    if (isRollback || alternative.isDeclined) findings.warn("SOURCE_BEHIND", text, remedy);
    else findings.refuse("SOURCE_BEHIND", text, remedy);
  }
}

/** Returns the command in which every source of the same kind as `replaced` is exchanged for its alternative. */
function otherCommand(restore: Restore, replaced: SourceFacts): AdvisedCommand {
  const paths = restore.facts.sources.map(({ path, isContinuous, alternative }) =>
    isContinuous === replaced.isContinuous ? (alternative?.path ?? path) : path,
  );
  return restoreCommand(restore, ...paths);
}

/** Returns the flag without which a restore over a working cluster is refused. */
function acceptedRisks(current: Restore["current"], sources: readonly SourceFacts[]): string[] {
  return sources.every(({ database }) => current[database].quorum === "lost") ? [] : ["--accept", "still-alive"];
}
