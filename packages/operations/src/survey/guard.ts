/** Predicts whether the disk guard admits a member's database file, and whether an acceptance may overrule it. */
import { compareIdentity, type Remembered, type RememberedFile } from "@ovnha/backup/internal";
import type { FileFacts } from "@ovnha/cluster/core";
import type { DatabaseKey, Site, SiteMember } from "@ovnha/cluster/internal/core";

export type GuardRefusal = {
  /** What the guard prints, such as `FILE now has cluster ID B, but previously had A`. */
  readonly message: string;
  /** The file is an older copy, and another member may still have what it lacks. The member must rejoin instead. */
  readonly isOutdated: boolean;
};

/** Returns the entry of an identity file that is about one of a member's databases. */
export function guardedFile(
  saved: Remembered | undefined,
  { profile }: Site,
  { databases, host }: SiteMember,
  key: DatabaseKey,
): RememberedFile | undefined {
  // The guard of a pod sees the file at the host's path.
  const paths = [databases[key].file, ...(host.kind === "pod" ? [profile.databases[key].file] : [])];
  return saved?.files.find(({ path }) => paths.includes(path));
}

/** Returns the entry with which the guard admits a file. It saves the Raft term and index again at the next start. */
export function admitting(saved: RememberedFile, file: FileFacts): RememberedFile {
  const { database, path, sizeBytes, modifiedMs, inode, fileSystem, volume } = saved;
  const model = file.format === "standalone" ? "standalone" : "clustered";
  const ids = { cid: file.clusterId, sid: file.serverId, address: file.address };
  // The script that resets a guard expects a comma after each ID, so none of them may be the last key.
  return { database, model, ...ids, path, sizeBytes, modifiedMs, inode, fileSystem, volume };
}

/**
 * Returns why the guard would refuse a file. `others` has the files of the other members, and undefined for each host that could not
 * be read.
 *
 * A file that went back in time may start only if the state that the guard remembers is gone everywhere. For example, two members
 * return from disk snapshots, and the third has its current file. The two could elect a leader, which would erase the later writes.
 */
export function guardRefusal(
  saved: RememberedFile | undefined,
  file: FileFacts | undefined,
  others: readonly (FileFacts | undefined)[],
): GuardRefusal | undefined {
  if (saved === undefined || (file?.format !== "clustered" && file?.format !== "standalone")) return undefined;
  const change = fatalChange(saved, file);
  if (change === undefined) return undefined;
  const mayHaveState = (other: FileFacts | undefined): boolean =>
    other === undefined || (other.clusterId === saved.cid && !isBehind(saved, other));
  return { message: change.message, isOutdated: change.change === "went-back" && others.some(mayHaveState) };
}

function fatalChange(saved: RememberedFile, file: FileFacts): ReturnType<typeof compareIdentity>[number] | undefined {
  return compareIdentity(saved, { ...admitting(saved, file), ...positionOf(file) }).find(({ fatal }) => fatal);
}

function isBehind(saved: RememberedFile, other: FileFacts): boolean {
  return compareIdentity(saved, { ...saved, ...positionOf(other) }).length > 0;
}

/** As in the guard, the last index counts only if that entry is of the current term. A newer leader may truncate older ones. */
function positionOf({ term, lastTerm = 0, lastIndex }: FileFacts): Pick<RememberedFile, "term" | "lastIndex"> {
  if (term === undefined) return { term, lastIndex: undefined };
  return { term: Math.max(term, lastTerm), lastIndex: lastTerm >= term ? lastIndex : undefined };
}
