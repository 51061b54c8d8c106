/** The last good backup of each database, by the manifests in the site's folder. */
import { access, constants, stat, statfs } from "node:fs/promises";
import { withoutKeyRows } from "@ovnha/client/internal/core";
import type { CatalogueEntry } from "@ovnha/backup";
import {
  contentsOf,
  isContinuous,
  listStreams,
  type ManifestEntry,
  readAcceptance,
  readUploadLags,
  SiteCatalogue,
  totalRows,
} from "@ovnha/backup/internal";
import type { Observation, Site } from "@ovnha/cluster";
import type { NoticeFacts } from "@ovnha/cluster/core";
import { baseName, DATABASE_OF, serverRowOf } from "@ovnha/cluster/internal/core";
import { usableBytes } from "@ovnha/cluster/internal";
import type { BackupSample } from "@ovnha/cluster/metrics";
import { checkMount } from "../../memory/edge/mount.ts";
import { withoutLearnedTables } from "../../survey/client-rows.ts";
import { presentClusters } from "../../survey/identity-records.ts";
import { backupAgeMaxMs } from "../backup-age.ts";
import { readStreamLags } from "./stream-lag.ts";

/** Returns one sample for each observed database. @throws if the folder cannot be read */
export async function readBackups(
  site: Site,
  { databases, endedMs }: Observation,
  signal: AbortSignal,
): Promise<BackupSample[]> {
  if (site.backups === undefined) return [];
  await checkMount(site.backups, signal);
  const ageMaxMs = backupAgeMaxMs(site);
  const { entries, resized } = await contentsOf(site.backups);
  const lagOf = await readStreamLags(site.backups, entries.filter(isContinuous));
  const uploads = site.offsite === undefined ? undefined : await readUploadLags(site.backups, site.offsite);
  const directory = site.backups;
  const acceptances = await Promise.all(databases.map(({ database }) => readAcceptance(directory, database)));
  return databases.flatMap((seen, at): BackupSample[] => {
    const { database } = seen;
    const stored = entries.filter((entry) => entry.database === database);
    const catalogue = new SiteCatalogue(stored, {}, endedMs).seenFrom(presentClusters(seen));
    const [newest, ...older] = catalogue.intact().map(sizeOf);
    // An operator has accepted whatever was lost before the acceptance.
    const earlier = older.filter(({ atMs }) => atMs > (acceptances[at]?.acceptedMs ?? 0));
    const sound = catalogue.lastSound();
    // A backup that has lost rows does not reset the age, but its size must show that loss.
    const last = newest && sound && { ...newest, atMs: sound.endMs };
    const failed =
      newestIfResized(database, resized, stored) ?? failureOf(catalogue, seen, acceptances[at]?.acceptedMs);
    // The scheduled job succeeds without an interconnection database, so only the age shows that its backups have stopped.
    if (database !== DATABASE_OF.nb && database !== DATABASE_OF.sb)
      return [{ database, ageMaxMs, last, earlier, failed }];
    const continuous = lagOf?.(database);
    // The files of a continuous backup that was turned off have no uploader any more.
    const offsite = uploads?.filter((one) => one.database === database && (one.kind === "periodic" || continuous));
    return [{ database, ageMaxMs, last, earlier, failed, continuous, offsite }];
  });
}

/** The name of a backup has its database, and then the time at which it was taken. */
function newestIfResized(
  database: string,
  resized: readonly string[],
  stored: readonly CatalogueEntry[],
): BackupSample["failed"] {
  const intact = stored.filter(({ kind }) => kind === "periodic").map(({ path }) => path);
  const path = [...resized, ...intact]
    .filter((each) => baseName(each).startsWith(`${database}-`))
    .sort()
    .at(-1);
  return path !== undefined && resized.includes(path) ? { path, losses: [] } : undefined;
}

function failureOf(
  catalogue: SiteCatalogue,
  seen: Observation["databases"][number],
  acceptedMs = 0,
): BackupSample["failed"] {
  const running = seen.members.flatMap((member) => serverRowOf(member) ?? []).map(({ cid }) => cid);
  const { entry, losses = [] } = catalogue.lastFailed(running) ?? {};
  if (entry === undefined || (losses.length > 0 && acceptedMs >= entry.endMs)) return undefined;
  return { path: entry.path, losses };
}

function sizeOf({ manifest, endMs }: ManifestEntry): NonNullable<BackupSample["last"]> {
  const durableRows = totalRows({ rows: withoutLearnedTables(withoutKeyRows(manifest)) });
  return { atMs: endMs, bytes: manifest.file.bytes, rows: totalRows(manifest), durableRows };
}

/** Returns what the backup directory's file system offers to the next backup, or undefined if this machine cannot tell. */
export async function readBackupDisk({ backups }: Site, signal: AbortSignal): Promise<NoticeFacts["backupDisk"]> {
  if (backups === undefined) return undefined;
  try {
    await checkMount(backups, signal);
    if (!(await stat(backups)).isDirectory()) return unusable("not-a-directory");
    const space = await statfs(backups);
    // A FUSE file system need not report its size, and then seems to be full.
    if (space.blocks === 0) return undefined;
    // A lack of permission says nothing about the user who takes the backups, which is usually root.
    const isReadOnly = await access(backups, constants.W_OK).then(
      () => false,
      ({ code }: NodeJS.ErrnoException) => code === "EROFS",
    );
    const hasInodes = space.files === 0 || space.ffree > 0;
    return { freeBytes: hasInodes ? usableBytes(space, true) : 0, isReadOnly };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return unusable("missing");
    // `readBackups` reports any other reason why the directory cannot be read.
    return code === "ENOTDIR" ? unusable("not-a-directory") : undefined;
  }
}

function unusable(pathFault: "missing" | "not-a-directory"): NoticeFacts["backupDisk"] {
  return { freeBytes: 0, isReadOnly: false, pathFault };
}

/** Returns whether a continuous backup is set up in the site's backup directory. An unreadable directory may have one. */
export async function expectsContinuousBackup({ backups }: Site, signal: AbortSignal | undefined): Promise<boolean> {
  if (backups === undefined) return false;
  try {
    await checkMount(backups, signal);
    return (await readStreamLags(backups, await listStreams(backups))) !== undefined;
  } catch {
    return true;
  }
}
