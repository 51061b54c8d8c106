/** Converts between catalogue entries and the sets that a rotation keeps or removes as one. */
import { type Manifest, mayBeOld } from "../store/manifest.ts";
import { isVerified, type ManifestEntry } from "./entry.ts";
import type { RotationPlan, RotationSet } from "./rotation.ts";

type WithManifest = { readonly manifest: Manifest };

/** Groups the backups that were taken together. */
export function rotationSets(entries: readonly ManifestEntry[]): RotationSet[] {
  return [...bySetId(entries)].map(([id, members]) => ({
    id,
    createdMs: Math.max(...members.map(({ startMs }) => startMs)),
    bytes: members.reduce((sum, { manifest }) => sum + manifest.file.bytes, 0),
    backups: members.map((entry) => ({
      database: entry.database,
      cid: entry.clusterId,
      index: entry.index,
      isVerified: isVerified(entry),
      ...(mayBeOld(entry.manifest.source) && { mayBeOld: true }),
    })),
  }));
}

/** Returns the backups that belong to the sets, in the order of the sets. */
export function membersOf<Backup extends WithManifest>(
  sets: readonly RotationSet[],
  backups: readonly Backup[],
): Backup[] {
  const members = bySetId(backups);
  return sets.flatMap(({ id }) => members.get(id) ?? []);
}

/** Returns a plan that also keeps the sets which a plan for some of the same backups keeps. */
export function keepingAlso(plan: RotationPlan, kept: RotationPlan["keep"]): RotationPlan {
  const reasonsById = new Map(kept.map(({ set, reasons }) => [set.id, reasons]));
  const spared = plan.remove.flatMap((set) => {
    const reasons = reasonsById.get(set.id);
    return reasons === undefined ? [] : [{ set, reasons }];
  });
  const remove = plan.remove.filter(({ id }) => !reasonsById.has(id));
  return {
    keep: [...plan.keep, ...spared].sort((a, b) => b.set.createdMs - a.set.createdMs),
    remove,
    freedBytes: remove.reduce((sum, { bytes }) => sum + bytes, 0),
  };
}

function bySetId<Backup extends WithManifest>(backups: readonly Backup[]): Map<string, Backup[]> {
  return Map.groupBy(backups, ({ manifest }) => manifest.set.id);
}
