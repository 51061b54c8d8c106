/** Reads the rows of a file for its verification, and reports what ovsdb-server would not load. */
import { type DatabaseContent, type DbFile, DbFileError, inspect, replay, type Replayed } from "@ovnha/dbfile";
import { BackupError } from "../../error.ts";
import type { Problems } from "../problem.ts";

/** Returns the file's rows, and adds its problems. Undefined: the file has no readable content. */
export async function readContent(
  file: DbFile,
  problems: Problems,
  signal: AbortSignal | undefined,
): Promise<DatabaseContent | undefined> {
  try {
    // The replay needs a survey of every record; with it, the inspection does not read the file again.
    await file.survey({ signal });
    const about = await inspect(file, { signal });
    if (about.format === "joining") {
      problems.add("NOT_DATABASE", "the file has no data, because its server has not joined a cluster yet");
      return undefined;
    }
    if (about.damage !== undefined) problems.add("STRUCTURE", about.damage.message);
    if (about.refusalCode === "unloadable") {
      problems.add("SCHEMA", about.refusal ?? "");
      return undefined;
    }
    // A restore accepts the file of a server that has left its cluster, so that is only a warning.
    if (about.refusalCode === "left" || about.refusalCode === "not-a-member") {
      const severity = about.refusalCode === "left" ? "warning" : "error";
      problems.add("SCHEMA", `ovsdb-server does not start with this file: ${about.refusal}`, {}, severity);
    }
    const { content, stoppedBy } = await replayFile(file, signal);
    if (stoppedBy !== undefined) problems.add("SCHEMA", stoppedBy.message);
    return content;
  } catch (error) {
    const failure = failureOf(error, file.path);
    if (failure !== undefined || !(error instanceof DbFileError)) throw failure ?? error;
    problems.add(error.code.startsWith("BAD_") ? "SCHEMA" : "STRUCTURE", error.message);
    return undefined;
  }
}

/** Returns the error to throw if the check could not be done. Undefined for damage in the file. */
export function failureOf(cause: unknown, path: string): BackupError | undefined {
  if (!(cause instanceof DbFileError)) return undefined;
  if (cause.code === "ABORTED") return new BackupError("ABORTED", "the verification was canceled", { cause });
  const isIo = cause.code === "IO" || cause.code === "NOT_FOUND";
  return isIo ? new BackupError("IO", cause.message, { cause, path }) : undefined;
}

/** Replays what a restore would, up to the first transaction that cannot be applied. @throws DbFileError for an invalid schema */
async function replayFile(file: DbFile, signal: AbortSignal | undefined): Promise<Replayed> {
  const read = (untilBad: boolean): Promise<Replayed> =>
    replay(file, { includeUncommitted: true, rowsInFile: true, strict: true, untilBad, signal });
  try {
    return await read(false);
  } catch (error) {
    if (!(error instanceof DbFileError) || error.code !== "BAD_TRANSACTION") throw error;
    return await read(true);
  }
}
