/** Limits the check of a continuous backup's file to the part that never changes. */
import { DbFile } from "@ovnha/dbfile/internal";
import type { ContinuousEntry } from "../../catalogue/entry.ts";
import type { Problems } from "../problem.ts";

/** Returns a view of the synced part, which is valid while the file is open. A file that is too short is added to `problems`. */
export function syncedPart({ file }: DbFile, { state, trust, problem }: ContinuousEntry, problems: Problems): DbFile {
  if (problem !== undefined) problems.add("STRUCTURE", problem, {}, trust === "damaged" ? "error" : "warning");
  const sizeBytes = Math.min(file.sizeBytes, state.syncedBytes);
  return new DbFile({
    ...file,
    sizeBytes,
    readAt: (offset, into) => file.readAt(offset, into.subarray(0, Math.max(0, sizeBytes - offset))),
  });
}
