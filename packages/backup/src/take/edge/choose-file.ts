/** Chooses the database file that a backup is read from, and finds out which of its entries are committed. */
import { type Inspection, inspect, rank, type RankedFile } from "@ovnha/dbfile";
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { entryCount } from "../../counts.ts";
import { BackupError } from "../../error.ts";
import type { StreamState } from "../../store/stream-state.ts";
import { syncedDamage } from "../../catalogue/truncated.ts";

export type ChosenFile = {
  readonly path: string;
  /** The files of other members show that every entry up to here is committed. */
  readonly committedIndex: number;
  readonly given: number;
  /** How many files a backup could be read from. */
  readonly usable: number;
  readonly warnings: readonly string[];
};

type Accept = "current" | "any";

/**
 * Returns the file that has the most of what was committed.
 *
 * @throws BackupError `NO_SOURCE` if every file is damaged or of a removed member (unless `accept` is `any`), `ARGUMENT` for
 * several files of a standalone database
 */
export async function chooseFile(
  files: readonly string[],
  accept: Accept,
  signal: AbortSignal | undefined,
): Promise<ChosenFile> {
  const [first = "", ...others] = files;
  if (others.length === 0) return { path: first, committedIndex: 0, given: 1, usable: 1, warnings: [] };
  const ranking = await rank(files, { signal });
  const standalone = ranking.check.findings.find(({ code }) => code === "NOT_CLUSTERED");
  if (standalone !== undefined)
    throw new BackupError(
      "ARGUMENT",
      `${standalone.file} is a standalone database, so it cannot be compared with the other files`,
      {
        path: standalone.file,
        remedy: "pass only one file for a standalone database",
      },
    );
  const isUsable = ({ rank: place, fitness }: RankedFile): boolean =>
    place !== undefined && (accept === "any" || fitness === "good" || fitness === "torn");
  const usable = ranking.files.filter(isUsable);
  const [best] = usable;
  // `any` admits only files that have a rank.
  const alternative = ranking.best === undefined ? "" : ", or pass --accept disconnected to back up the readable part";
  if (best === undefined)
    throw new BackupError(
      "NO_SOURCE",
      `none of the database files is usable:\n  ${ranking.files.map(({ path, fitness, reasons }) => `${path}: ${fitness}: ${reasons.join("; ")}`).join("\n  ")}`,
      { remedy: `add the other members' files${alternative}` },
    );
  const warnings = [`the backup was read from ${best.path}, the most recent usable file of the ${files.length} given`];
  const lost = Math.max(0, ...best.loses.map(({ committed }) => committed));
  if (lost > 0)
    warnings.push(
      `the backup is missing ${entryCount(lost)} that another member's file shows as committed. Keep all of the files, and compare them with \`ovnha file rank\``,
    );
  if (!ranking.majority)
    warnings.push(
      `the backup may be missing recent writes. If possible, take it again and include usable database files from ${ranking.missing.length === 1 ? "server" : "servers"} ${ranking.missing.join(", ")}`,
    );
  return { path: best.path, committedIndex: best.committedIndex, given: files.length, usable: usable.length, warnings };
}

/**
 * Returns what an operator must know about the file.
 *
 * @throws BackupError `NO_SOURCE` for a file that has lost complete records, or that ovsdb-server refuses, unless `accept` is
 * `any`
 */
export function warningsAbout(
  about: Exclude<Inspection, { format: "joining" }>,
  accept: Accept,
  stream?: StreamState,
): string[] {
  const { path, refusal } = about;
  const damage = stream === undefined ? about.damage : undefined;
  const refuse = (problem: string): void => {
    if (accept === "any") return;
    throw new BackupError("NO_SOURCE", `${path}: ${problem}`, {
      path,
      remedy: `use ${about.format === "clustered" ? "another member's file" : "another copy of the database"}, or pass --accept disconnected to back up the readable part`,
    });
  };
  const warnings: string[] = [];
  if (about.format === "clustered") {
    warnings.push(
      "the backup was taken from one member's file, so it lacks any later writes that the other members committed",
    );
    if (about.left)
      warnings.push("this member was removed from its cluster, so the backup has no writes made after the removal");
  }
  const streamDamage = stream && syncedDamage(about, stream);
  if (streamDamage !== undefined) {
    refuse(streamDamage);
    warnings.push(streamDamage);
  }
  if (damage?.isTorn === true)
    warnings.push(
      `the file's last record is incomplete and was skipped (${damage.message}). If the file is a copy, compare its size with the original`,
    );
  if (damage?.isTorn === false) {
    const lost = `the file is damaged, and its last ${formatBytes(damage.lostBytes)} cannot be used (${damage.message})`;
    refuse(lost);
    warnings.push(lost);
  }
  if (refusal !== undefined) refuse(`ovsdb-server would refuse this file: ${refusal}`);
  return warnings;
}

/** Returns the facts about a file. @throws BackupError `ARGUMENT` for another database, `NO_SOURCE` for a file without rows */
export async function inspectSource(
  path: string,
  file: Parameters<typeof inspect>[0],
  database: string,
  signal: AbortSignal | undefined,
): Promise<Exclude<Inspection, { format: "joining" }>> {
  const about = await inspect(file, { signal });
  if (about.name !== database)
    throw new BackupError("ARGUMENT", `${path} contains ${about.name}, not ${database}`, { path });
  if (about.format !== "joining") return about;
  throw new BackupError("NO_SOURCE", `${path}: this server has not joined its cluster yet, so the file has no rows`, {
    path,
    remedy: "use another member's file",
  });
}
