/** A backup that `ovnha backup take` cannot write, or that it or `ovnha backup verify` has refused to mark as good. */
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { advised, ovnha } from "../advice/advice.ts";
import { diskOf, type Observation } from "../observe/types.ts";
import type { NoticeDefinition, NoticeFacts, Occurrence } from "./types.ts";

const PROBLEMS_SHOWN_MAX = 5;
const TAKE = ovnha("backup take");

export const backupFailed: NoticeDefinition = {
  code: "backup-failed",
  severity: "warning",
  title: "the newest backup has failed verification",
  explanation:
    "The backup is damaged, or lacks many rows of the last good one. Such rows were deleted from the running database, by mistake or on purpose.",
  ...advised({ text: "Check the backup disk, and run {command}.", command: TAKE }),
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
          text: "Then restore them with {command}.",
          command: ovnha("undelete", "--since", "TIME", "--until", "TIME"),
        },
        { text: "If the rows are back, run {command}.", command: TAKE },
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
    "The backup directory is missing, is not a directory, is read-only, or has too little free space. Another machine may take the backups, so a missing directory is only information. So is a read-only one, as long as its backups are recent.",
  ...advised({ text: "Make room on that disk, then run {command}.", command: TAKE }),
  command: ["ovnha", "backup", "take"],
  check: (facts) => unusablePath(facts) ?? readOnlyDisk(facts) ?? fullDisk(facts),
};

function unusablePath({ backupFolder, backupDisk }: NoticeFacts): Occurrence | undefined {
  if (backupDisk?.pathFault === undefined) return undefined;
  const effect = "so this machine cannot take or check backups";
  if (backupDisk.pathFault === "not-a-directory")
    return {
      text: `The backup path ${backupFolder} is not a directory, ${effect}.`,
      ...advised({
        text: 'Replace the file with a directory, or correct "backups" in the site file. Then run {command}.',
        command: TAKE,
      }),
    };
  return {
    text: `The backup directory ${backupFolder} does not exist, ${effect}.`,
    severity: "info",
    ...advised({
      text: "If it should, mount the backup disk or create the directory, and run {command}.",
      command: TAKE,
    }),
  };
}

/** Recent backups may come from a service that sees the same directory as writable. */
function readOnlyDisk({ backups = [], backupFolder, backupDisk, observation }: NoticeFacts): Occurrence | undefined {
  if (backupDisk?.isReadOnly !== true) return undefined;
  const isStale = backups.some(
    ({ last, ageMaxMs }) => last === undefined || observation.endedMs - last.atMs > ageMaxMs,
  );
  return {
    text: `The backup directory ${backupFolder} is read-only, so this machine cannot take a backup.`,
    severity: isStale ? "warning" : "info",
    ...advised({
      text: "If it should, look for disk errors in the kernel log, remount the file system read-write, and run {command}.",
      command: TAKE,
    }),
  };
}

function fullDisk({ backups = [], backupFolder, backupDisk, observation }: NoticeFacts): Occurrence | undefined {
  if (backupDisk === undefined) return undefined;
  const neededBytes = backups.reduce(
    (sum, { database, last }) => sum + (last?.bytes ?? smallestFileBytes(observation, database)),
    0,
  );
  if (backupDisk.freeBytes > neededBytes) return undefined;
  const basis = backups.every(({ last }) => last !== undefined) ? "the last backup needed" : "a backup may need up to";
  const need = neededBytes === 0 ? "" : `, but ${basis} ${formatBytes(neededBytes)}`;
  return { text: `The backup directory ${backupFolder} has ${formatBytes(backupDisk.freeBytes)} free${need}.` };
}

/** Estimates a first backup, which has the rows of a member's file without its log. Returns 0 if no file was seen. */
function smallestFileBytes({ databases }: Observation, database: string): number {
  const members = databases.find((each) => each.database === database)?.members ?? [];
  const files = members.flatMap((seen) => diskOf(seen)?.file ?? []).filter(({ format }) => format !== "joining");
  const sizes = files.flatMap(({ sizeBytes }) => sizeBytes || []);
  return sizes.length === 0 ? 0 : Math.min(...sizes);
}
