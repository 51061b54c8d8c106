/** Decides whether a recovery needs the off-site copy of a database, after the members and the local backups were read. */
import type { CatalogueEntry } from "@ovnha/backup";
import type { Site } from "@ovnha/cluster/internal/core";
import { YOUNG_MS } from "@ovnha/cluster/internal";
import { unfinishedRecords } from "../plan/record.ts";
import { KEEPER_DEFAULTS } from "./keeper-defaults.ts";
import { savedFiles } from "./file-evidence.ts";
import { isListed, mayBeNew, mayNeedSource, type Situation } from "./situation.ts";

export type OffsiteNeed =
  /** The cluster is lost, and nothing else has recent data. */
  | "source"
  /** The cluster is lost, but a member's file, an interrupted plan's source or a current continuous backup is left. The bucket rarely has more. */
  | "newer data"
  /** Only the bucket can show whether the present cluster was bootstrapped in the place of the site's own. */
  | "identity";

/** Returns what the bucket is needed for, if anything. `local` has the site's local backups of this database. */
export function offsiteNeed(
  site: Site,
  situation: Situation,
  local: readonly CatalogueEntry[],
  nowMs: number,
): OffsiteNeed | undefined {
  const { servers, leader, clusterId = "", lineage, options } = situation;
  if (servers.every(({ disk }) => disk === undefined)) return undefined;
  if (leader === undefined && mayNeedSource(situation)) {
    const hasFile = servers.some((server) => isListed(situation, server) && server.flaw === undefined);
    return hasFile || hasInterruptedSource(situation) || hasCurrentBackup(site, situation, nowMs)
      ? "newer data"
      : "source";
  }
  if (!mayBeNew(situation) || lineage.wasChosen(clusterId) || options.accepted?.includes(clusterId)) return undefined;
  // A backup directory that was wiped with the members has only recent backups, all of the new cluster.
  const showsPast = local.some((entry) => entry.clusterId !== clusterId || entry.startMs < nowMs - YOUNG_MS);
  return showsPast ? undefined : "identity";
}

/** Returns whether the data that an interrupted plan has chosen is still there, as a set-aside file or a backup. */
function hasInterruptedSource({ key, options }: Situation): boolean {
  const source = unfinishedRecords(options.hosts?.records ?? [])
    .flatMap(({ successions }) => successions)
    .find(({ database }) => database === key)?.source;
  if (source?.clusterId === undefined) return false;
  return savedFiles(key, options).some(
    ({ cid, index = 0, problems }) => cid === source.clusterId && index >= (source.index ?? 0) && problems.length === 0,
  );
}

/** Returns whether the local continuous backup is intact, and recent enough for a keeper to restore it. */
function hasCurrentBackup({ keeper }: Site, { key, database, clusterId, options }: Situation, nowMs: number): boolean {
  const {
    restoreMaxAgeSeconds = KEEPER_DEFAULTS.restoreMaxAgeSeconds,
    evidenceSeconds = KEEPER_DEFAULTS.evidenceSeconds,
  } = keeper ?? {};
  const sinceMs = nowMs - 1_000 * (restoreMaxAgeSeconds + evidenceSeconds);
  const lastCommit = options.history?.databases[database]?.committed?.index ?? 0;
  if (options.unread?.some((file) => file.database === key && file.plan === "")) return false;
  return (options.backups ?? [])
    .filter((file) => file.database === key && file.isContinuous === true && file.cid === (clusterId ?? file.cid))
    .filter(({ problems, passedOver = [] }) => problems.length + passedOver.length === 0)
    .some(({ takenMs, index = 0 }) => takenMs >= sinceMs && index >= lastCommit);
}
