/** Finds the earliest moment that a database file can reproduce. */
import { type DbFile, readRecords } from "@ovnha/dbfile";

/** Every version has started the comment of a rebuilt cluster's snapshot with this text, so it is part of the stored format. */
export const REBUILT_MARKER = "restored from ";

export type LogStart = {
  /** The earliest moment that the file covers, in ms since 1970. Undefined if it covers none. */
  readonly beginsMs: number | undefined;
  /** The file begins with the snapshot that a restore or a recovery wrote. */
  readonly isRebuilt: boolean;
};

/**
 * Returns the moment from which a file has every write. The snapshot of a rebuilt cluster has the date of its source, and the
 * previous cluster may have taken writes long after that. Such a log therefore begins with its own first write.
 */
export async function readLogStart(file: DbFile, signal: AbortSignal | undefined): Promise<LogStart> {
  const survey = await file.survey({ signal });
  const comment = survey.format === "clustered" ? survey.snapshot?.transaction?.comment : undefined;
  if (comment?.startsWith(REBUILT_MARKER) !== true)
    return { beginsMs: survey.format === "joining" ? undefined : survey.firstDateMs, isRebuilt: false };
  for await (const record of readRecords(file, { signal })) {
    const beginsMs = record.type === "log" ? record.data?.transaction?.dateMs : undefined;
    if (beginsMs !== undefined) return { beginsMs, isRebuilt: true };
  }
  return { beginsMs: undefined, isRebuilt: true };
}
