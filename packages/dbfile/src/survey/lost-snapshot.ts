/** Tells a file that has lost all its rows from one that has lost only its last write. */
import { DbFileError } from "../error.ts";
import type { Survey } from "./survey.ts";

type Surveyed = Pick<Survey, "format" | "records" | "damage">;

/**
 * Returns an error if the first transaction of a standalone file cannot be read. A backup or a compacted file has all its rows in that
 * record, so the readable part would look like an empty database.
 */
export function lostSnapshotError(path: string, { format, records, damage }: Surveyed): DbFileError | undefined {
  if (damage === undefined || format !== "standalone" || records > 1) return undefined;
  return new DbFileError(
    "DAMAGED",
    `${path} is ${damage.isTorn ? "truncated" : "damaged"} within its initial snapshot: ${damage.message}. Copy the file again, or use another backup`,
    { path, offset: damage.offset },
  );
}

/** @throws DbFileError `DAMAGED`, see `lostSnapshotError` */
export function refuseLostSnapshot(path: string, survey: Surveyed): void {
  const error = lostSnapshotError(path, survey);
  if (error !== undefined) throw error;
}
