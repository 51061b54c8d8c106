/** A backup that `ovnha backup take` cannot write, or that it or `ovnha backup verify` has refused to mark as good. */
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { advised, ovnha } from "../advice/advice.ts";
import type { NoticeDefinition } from "./types.ts";

const PROBLEMS_SHOWN_MAX = 5;

export const backupFailed: NoticeDefinition = {
  code: "backup-failed",
  severity: "warning",
  title: "the newest backup has failed verification",
  explanation:
    "The backup is damaged, or lacks many rows of the last good one. Such rows were deleted from the running database, by mistake or on purpose.",
  ...advised({ text: "Check the backup disk, and run {command}.", command: ovnha("backup take") }),
  command: ["ovnha", "backup", "take"],
  check({ backups = [], doubts = [] }) {
    // A notice about the database's identity has the same cause, and a better remedy.
    const failed = backups.flatMap(({ database, failed }) =>
      failed === undefined || doubts.some((doubt) => doubt.database === database) ? [] : [{ ...failed, database }],
    );
    const sentences = failed.map(({ database, path, losses }) =>
      losses.length === 0
        ? `The newest backup of ${database} is damaged. It is ${path}.`
        : `The newest backup of ${database} has lost rows, and failed verification. In ${path}, ${losses.slice(0, PROBLEMS_SHOWN_MAX).join("; ")}.`,
    );
    if (sentences.length === 0) return undefined;
    const shrunk = failed.find(({ losses }) => losses.length > 0);
    if (shrunk === undefined) return { text: sentences.join(" ") };
    return {
      text: sentences.join(" "),
      ...advised([
        "If a client deleted the rows by mistake, stop that client.",
        {
          text: "Then restore them with {command}, and take a new backup.",
          command: ovnha("undelete", "--since", "TIME", "--until", "TIME"),
        },
        {
          text: "If they were deleted on purpose, run {command}.",
          command: ovnha("backup verify", shrunk.path, "--accept", "rows-lost"),
        },
      ]),
      command: [],
    };
  },
};

export const backupBlocked: NoticeDefinition = {
  code: "backup-blocked",
  severity: "warning",
  title: "the next backup cannot be written",
  explanation:
    "The backup directory has less free space than the last backups needed. If it is read-only instead, this is only information, because another machine may take the backups.",
  ...advised({ text: "Make room on that disk, then run {command}.", command: ovnha("backup take") }),
  command: ["ovnha", "backup", "take"],
  check({ backups = [], backupFolder, backupDisk }) {
    if (backupDisk === undefined) return undefined;
    if (backupDisk.isReadOnly)
      return {
        text: `The backup directory ${backupFolder} is read-only, so this machine cannot take a backup.`,
        severity: "info",
        ...advised({
          text: "If it should, look for disk errors in the kernel log, remount the file system read-write, and run {command}.",
          command: ovnha("backup take"),
        }),
      };
    const neededBytes = backups.reduce((sum, { last }) => sum + (last?.bytes ?? 0), 0);
    if (backupDisk.freeBytes > neededBytes) return undefined;
    const need = neededBytes === 0 ? "" : `, but the last backup needed ${formatBytes(neededBytes)}`;
    return { text: `The backup directory ${backupFolder} has ${formatBytes(backupDisk.freeBytes)} free${need}.` };
  },
};
