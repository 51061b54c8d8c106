/**
 * Applies the continuity check to a backup. A backup without damage can still be worthless, if it was taken from an empty
 * database after all disks were wiped, or from a file that lost most of its records.
 */
import type { Manifest } from "../store/manifest.ts";
import { checkContinuity, type Discontinuity, type ServedData } from "./continuity.ts";
import { type CatalogueEntry, emptyAmong, hasNoRows, type ManifestEntry } from "./entry.ts";
import { describeDrop } from "./row-loss.ts";

type Loss = { readonly table?: string; readonly message: string };

/** Returns the reasons not to mark an undamaged backup as verified, given the verified backups in its directory. */
export function findLosses(manifest: Manifest, verified: readonly ManifestEntry[]): Loss[] {
  const { database, file, doubt, loss } = manifest;
  // A backup with a mark was compared before it got the mark. No mark makes a backup without rows good.
  const marked = verified.find((other) => other.manifest.file.name === file.name);
  if (marked !== undefined && !hasNoRows({ manifest }) && !emptyAmong(verified)(marked)) return [];
  const others = verified.filter((other) => other.database === database && other.manifest.file.name !== file.name);
  const own = others.filter(({ clusterId }) => clusterId === manifest.cluster?.cid);
  const doubts = doubt === undefined || own.some((other) => settlesDoubt(other, manifest)) ? [] : [{ message: doubt }];

  // The running server had more evidence than the manifests have. A later verified backup shows that an operator has consented.
  const served = servedDataOf(manifest);
  const isRecorded = loss !== undefined && !own.some(({ endMs }) => endMs > loss.sinceMs && endMs <= served.atMs);
  const recorded = isRecorded ? [{ message: `this backup ${loss.reason}` }] : [];
  const acceptance = manifest.acceptedMs === undefined ? undefined : { atMs: manifest.acceptedMs, counted: manifest };
  const continuity = checkContinuity({ served, backups: others, acceptance });
  return [...doubts, ...(continuity.answer === "yes" ? recorded : describeLoss(continuity, manifest))];
}

/** Describes a backup as the data that was in service when it was taken. */
export function servedDataOf(
  backup: Pick<
    Manifest,
    "database" | "createdAt" | "cluster" | "globalRow" | "rows" | "keyRows" | "nbCfg" | "identity"
  >,
): ServedData {
  const { database, createdAt, cluster, globalRow, rows, keyRows, nbCfg, identity } = backup;
  return {
    database,
    clusterId: cluster?.cid,
    globalRow,
    index: cluster?.indexMax ?? cluster?.index,
    atMs: Date.parse(createdAt),
    counted: { rows, keyRows },
    nbCfg,
    isChosen: identity === "accepted",
  };
}

/** A verified backup confirms its cluster, unless the doubt arose later and no operator has accepted the cluster. */
function settlesDoubt({ manifest, endMs }: CatalogueEntry, doubted: Manifest): boolean {
  return manifest?.doubt !== undefined || endMs >= Date.parse(doubted.createdAt);
}

/** Returns one sentence for the loss, and one for each further table that it affects. */
function describeLoss({ kind, backup, reason, drops }: Discontinuity, { cluster }: Manifest): Loss[] {
  const source = `the previous backup (${backup.manifest?.file.name})`;
  const losses = drops.map((drop): Loss => {
    const message = `${drop.table ?? "this backup"} ${describeDrop(drop, source)}`;
    return drop.table === undefined ? { message } : { table: drop.table, message };
  });
  if (kind === "rolled-back" || kind === "replaced") return [{ message: `this backup ${reason}` }, ...losses];
  if (backup.clusterId === cluster?.cid) return losses;
  const message = `the cluster ID has changed from ${backup.clusterId ?? "none"} to ${cluster?.cid ?? "none"}, so this may be a newly bootstrapped empty cluster`;
  return [...losses, { message }];
}
