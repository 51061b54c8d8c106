/** The last good backup of each database, by the manifests in the site's folder. */
import { totalRows } from "@ovnha/backup/core";
import { entriesIn, hasManifest, isContinuous, listStreams, readUploadLags } from "@ovnha/backup/internal";
import type { Observation, Site } from "@ovnha/cluster";
import { DATABASE_OF } from "@ovnha/cluster/core";
import type { BackupSample } from "@ovnha/cluster/metrics";
import { checkMount } from "../../memory/edge/mount.ts";
import { withoutLearnedTables } from "../../survey/client-rows.ts";
import { backupAgeMaxMs } from "../backup-age.ts";
import { readStreamLags } from "./stream-lag.ts";

const HOUR_MS = 3_600_000;

/** Returns one sample for each observed database. @throws if the folder cannot be read */
export async function readBackups(
  site: Site,
  { databases, endedMs }: Observation,
  signal: AbortSignal,
): Promise<BackupSample[]> {
  if (site.backups === undefined) return [];
  await checkMount(site.backups, signal);
  const ageMaxMs = backupAgeMaxMs(site);
  const entries = await entriesIn(site.backups);
  const good = entries
    .filter(hasManifest)
    .filter(({ trust }) => trust !== "damaged")
    .map(({ manifest, endMs }) => ({ manifest, atMs: endMs }))
    // A backup from a host with a wrong clock must not count as new for years.
    .filter(({ atMs }) => atMs <= endedMs + HOUR_MS)
    .sort((first, second) => second.atMs - first.atMs);
  const lagOf = await readStreamLags(site.backups, entries.filter(isContinuous));
  const uploads = site.offsite === undefined ? undefined : await readUploadLags(site.backups, site.offsite);
  return databases.flatMap(({ database }): BackupSample[] => {
    const [last, ...earlier] = good
      .filter(({ manifest }) => manifest.database === database)
      .map(({ manifest, atMs }) => ({
        atMs,
        bytes: manifest.file.bytes,
        rows: totalRows(manifest),
        durableRows: totalRows({ ...manifest, rows: withoutLearnedTables(manifest.rows) }),
      }));
    // The scheduled job succeeds without an interconnection database, so only the age shows that its backups have stopped.
    if (database !== DATABASE_OF.nb && database !== DATABASE_OF.sb) return [{ database, ageMaxMs, last, earlier }];
    const continuous = lagOf?.(database);
    // The files of a continuous backup that was turned off have no uploader any more.
    const offsite = uploads?.filter((one) => one.database === database && (one.kind === "periodic" || continuous));
    return [{ database, ageMaxMs, last, earlier, continuous, offsite }];
  });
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
