/** Reads the data of a cluster on the members, whether or not its servers run. */
import type { DatabaseObservation, FileFacts } from "@ovnha/cluster/core";
import { diskOf, type Site } from "@ovnha/cluster/internal/core";
import { withMemberFile } from "../../survey/edge/member-file.ts";
import { placesOf } from "../../survey/edge/places.ts";
import type { PresentCluster } from "../acceptance.ts";

/** Returns the cluster's file with the newest log, and its member. */
export function newestFileOf(
  { members }: DatabaseObservation,
  cluster: PresentCluster,
): (FileFacts & { readonly member: string }) | undefined {
  return members
    .filter(({ member }) => cluster.members.includes(member))
    .flatMap((seen) => {
      const file = diskOf(seen)?.file;
      return file === undefined ? [] : [{ member: seen.member, ...file }];
    })
    .toSorted((a, b) => (b.lastTerm ?? 0) - (a.lastTerm ?? 0) || (b.lastIndex ?? 0) - (a.lastIndex ?? 0))[0];
}

/** Calls `read` with a local path of the cluster's file with the newest log. Returns undefined if that file cannot be read. */
export async function withNewestFile<T>(
  site: Site,
  seen: DatabaseObservation,
  cluster: PresentCluster,
  read: (path: string, facts: FileFacts) => Promise<T>,
  signal: AbortSignal | undefined,
): Promise<T | undefined> {
  const newest = newestFileOf(seen, cluster);
  if (newest === undefined) return undefined;
  const host = placesOf(site, undefined, signal).host(newest.member);
  const reading = withMemberFile(host, newest.path, newest.sizeBytes ?? 0, (path) => read(path, newest));
  return await reading.catch(() => undefined);
}
