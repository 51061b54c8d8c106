/** Limits the check of a continuous backup's file to the part that never changes. */
import { DbFile } from "@ovnha/dbfile";
import type { StreamState } from "../../store/stream-state.ts";
import { syncedDamage } from "../../catalogue/continuous.ts";
import type { Problems } from "../problem.ts";

/** Returns a view of the synced part, which is valid while the file is open. A file that is too short is added to `problems`. */
export function syncedPart({ file }: DbFile, state: StreamState, problems: Problems): DbFile {
  const truncation = syncedDamage({ sizeBytes: file.sizeBytes, damage: undefined }, state);
  if (truncation !== undefined) problems.add("STRUCTURE", truncation);
  const sizeBytes = Math.min(file.sizeBytes, state.syncedBytes);
  return new DbFile({
    ...file,
    sizeBytes,
    readAt: (offset, into) => file.readAt(offset, into.subarray(0, Math.max(0, sizeBytes - offset))),
  });
}
