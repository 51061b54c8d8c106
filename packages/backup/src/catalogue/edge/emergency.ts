/** Describes an emergency backup that the keeper remembers. */
import { dirname } from "node:path";
import { type BackupTrust, type CatalogueEntry, isVerified } from "../entry.ts";
import { readableEntries } from "./read.ts";

type RememberedCopy = Pick<CatalogueEntry, "path" | "database" | "clusterId" | "index">;

/**
 * Returns the entry of an emergency backup, even if it is too damaged to be listed. `checked` is the result of the keeper's own
 * verification. The directory overrides it if an operator has accepted the backup since, or if its cluster is in doubt.
 */
export async function readEmergencyEntry(copy: RememberedCopy, checked: BackupTrust): Promise<CatalogueEntry> {
  const { path, database, clusterId, index } = copy;
  const listed = (await readableEntries([dirname(path)], database)).find((entry) => entry.path === path);
  if (listed === undefined) {
    const unknown = { globalRow: undefined, startMs: 0, endMs: 0, covered: [], electionTimerMs: undefined };
    return { kind: "emergency", path, database, clusterId, index, trust: checked, ...unknown };
  }
  if (listed.trust === "doubtful") return listed;
  return { ...listed, trust: isVerified(listed) ? "verified" : checked };
}
