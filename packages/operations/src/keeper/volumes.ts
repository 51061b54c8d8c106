/** Tells a disk that was wiped from one that is not mounted yet. In both cases the folder is empty, but the second still has the rows. */
import { type DiskFacts, diskOf, type History, type Observation } from "@ovnha/cluster/core";
import type { Decision } from "../steps/decision.ts";
import type { Server } from "../survey/server.ts";

type Volume = NonNullable<DiskFacts["volume"]>;

/** The file system on which each member last had a file of the site's own cluster, by `DATABASE MEMBER`. */
export type Volumes = Readonly<Record<string, Volume>>;

/** File systems that share a pool, as with ZFS, change their size a little all the time. */
const SIZE_PART = 0.05;

function isSame(before: Volume | undefined, now: Volume | undefined): boolean {
  if (before === undefined || now === undefined) return false;
  const isSameSize = Math.abs(before.sizeBytes - now.sizeBytes) <= SIZE_PART * before.sizeBytes;
  return isSameSize && before.type === now.type && before.isRoot === now.isRoot;
}

/** Returns `before` itself if the observation shows nothing new. */
export function learnVolumes(before: Volumes, { databases }: Observation, history: History): Volumes {
  const news = databases.flatMap(({ database, members }) =>
    members.flatMap((seen) => {
      const { file, volume } = diskOf(seen) ?? {};
      const name = `${database} ${seen.member}`;
      const isOwn = file?.clusterId !== undefined && file.clusterId === history.databases[database]?.clusterId;
      return isOwn && volume !== undefined && !isSame(before[name], volume) ? [[name, volume] as const] : [];
    }),
  );
  return news.length === 0 ? before : { ...before, ...Object.fromEntries(news) };
}

/** Returns why one of these servers may still have its file on a disk that the keeper does not see. */
export function changedVolume(
  { database, clusterId }: Decision,
  servers: readonly Server[],
  volumes: Volumes,
): string | undefined {
  const doubtful = servers.find(
    ({ name, disk, file }) => file?.clusterId !== clusterId && !isSame(volumes[`${database} ${name}`], disk?.volume),
  );
  if (doubtful === undefined) return undefined;
  return volumes[`${database} ${doubtful.name}`] === undefined
    ? `this keeper has never seen the file of ${doubtful.name}, whose disk may not be mounted`
    : `the folder of ${doubtful.name} is on another file system than before, so its disk may not be mounted`;
}
