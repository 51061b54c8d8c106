/** Tells a disk that was wiped from one that is not mounted yet. In both cases the folder is empty, but the second still has the rows. */
import type { DiskFacts, History, Observation } from "@ovnha/cluster/core";
import { diskOf } from "@ovnha/cluster/internal/core";
import { changesOf, type Decision } from "../steps/decision.ts";
import { isSameAddress, mayBeUnmounted, type Server } from "../survey/server.ts";
import { raftMembersOf } from "../survey/raft-members.ts";

type Volume = NonNullable<DiskFacts["volume"]>;

/** `directory` is that of the guard's verdict. */
type KnownVolume = Volume & { readonly serverId?: string | undefined; readonly directory?: string | undefined };

/** The file system on which each member last had a file of the site's own cluster, and the id in it, by `DATABASE MEMBER`. */
export type Volumes = Readonly<Record<string, KnownVolume>>;

/** File systems that share a pool, as with ZFS, change their size a little all the time. */
const SIZE_PART = 0.05;
/** Replaced members leave their entries behind. A current member whose entry is dropped gets it back in the next round. */
const ENTRIES_MAX = 128;

function isSame(before: Volume | undefined, now: Volume | undefined): boolean {
  if (before === undefined || now === undefined) return false;
  const isSameSize = Math.abs(before.sizeBytes - now.sizeBytes) <= SIZE_PART * before.sizeBytes;
  return isSameSize && before.type === now.type && before.isRoot === now.isRoot;
}

/** The kernel marks a directory that was removed while a container had it mounted. */
function hasMoved(before: string | undefined, now: string | undefined): boolean {
  return before !== undefined && now !== undefined && now !== before && now !== `${before}//deleted`;
}

/** Returns `before` itself if the observation shows nothing new. */
export function learnVolumes(before: Volumes, { databases }: Observation, history: History): Volumes {
  const news = databases.flatMap((observed) => {
    const { database } = observed;
    const members = raftMembersOf(observed);
    const { clusterId } = history.databases[database] ?? {};
    const disks = members.map(diskOf);
    const mayBeListed = (id: string): boolean =>
      disks.some((disk) => disk === undefined || (isOwn(disk.file, clusterId) && id in (disk.file?.servers ?? {})));
    return members.flatMap((seen) => {
      const { file, volume, guard } = diskOf(seen) ?? {};
      const name = `${database} ${seen.member}`;
      const known = before[name];
      if (!isOwn(file, clusterId) || volume === undefined) return [];
      // A start script also joins from the folder below a mount point, with a new id.
      const isNews =
        known?.serverId === file?.serverId
          ? !isSame(known, volume) || (guard !== undefined && guard.directory !== known?.directory)
          : known?.serverId === undefined || !mayBeListed(known.serverId);
      return isNews ? [[name, { ...volume, serverId: file?.serverId, directory: guard?.directory }] as const] : [];
    });
  });
  return news.length === 0 ? before : Object.fromEntries([...Object.entries(before), ...news].slice(-ENTRIES_MAX));
}

/** A site without a known cluster has its data in a standalone file, if it has any. */
function isOwn(file: DiskFacts["file"], clusterId: string | undefined): boolean {
  if (clusterId === undefined) return file?.format === "standalone";
  return file?.format === "clustered" && file.clusterId === clusterId;
}

/** Returns why one of these servers may still have its file on a disk that the keeper does not see. Each needs a proof. */
export function changedVolume(
  { database, clusterId }: Decision,
  servers: readonly Server[],
  volumes: Volumes,
): string | undefined {
  const doubtful = servers.find(({ name, disk, file }) => {
    const known = volumes[`${database} ${name}`];
    const hasKnownFile = isOwn(file, clusterId) && (known?.serverId ?? file?.serverId) === file?.serverId;
    return !hasKnownFile && (!isSame(known, disk?.volume) || hasMoved(known?.directory, disk?.guard?.directory));
  });
  if (doubtful === undefined) return undefined;
  return volumes[`${database} ${doubtful.name}`] === undefined
    ? `this keeper has never seen the database file on ${doubtful.name}, so it cannot tell a wiped disk from an unmounted one. Check that the disk is mounted`
    : elsewhere(doubtful, "before");
}

/** Returns why an id that the repair removes may come back with a disk. Unlike `changedVolume`, it needs a sign of that. */
export function unmountedId(decision: Decision, volumes: Volumes): string | undefined {
  const { database, servers } = decision;
  const { staleIds, rejoins } = changesOf(decision);
  const removed = [...staleIds, ...rejoins.flatMap(({ ids }) => ids)];
  const [reason] = servers.flatMap((server) => {
    const ids = removed.filter(({ address }) => isSameAddress(address, server.address));
    const [known, now] = [volumes[`${database} ${server.name}`], server.disk?.volume];
    if (ids.length === 0 || now === undefined) return [];
    if (known !== undefined && !isSame(known, now)) return elsewhere(server, "before");
    const wasSeen = ids.some(({ id }) => known?.serverId?.startsWith(id));
    return !wasSeen && mayBeUnmounted(server, servers) ? elsewhere(server, "on the other members") : [];
  });
  return reason;
}

function elsewhere({ name }: Server, than: string): string {
  return `the data directory on ${name} is on a different file system than ${than}. Check that its disk is mounted`;
}
