/** Applies the permission to the sources of a restore. */
import { clientRows } from "./client-rows.ts";
import { clustersOf } from "./clusters.ts";
import { type Copy, copyOf, sourceOf } from "./copies.ts";
import type { ContestedCluster, SourceFacts } from "./facts.ts";
import { SMALL_PART, unpermittedCopies } from "./permission.ts";
import type { Situation } from "./situation.ts";

/** Returns the unrelated clusters on the members that a source may not replace without the operator's consent. Northbound is first. */
export function contestedClusters(
  situations: readonly Situation[],
  sources: readonly SourceFacts[],
  nowMs: number,
): ContestedCluster[] {
  let earlier: readonly Copy[] = [];
  return situations.flatMap((situation) => {
    const { key, servers, lineage, accidental } = situation;
    const { cid: clusterId, takenMs, rows } = sources.find(({ database }) => database === key) ?? {};
    if (clusterId === undefined) return [];
    const leftBehind = [...clustersOf(servers)]
      .filter(([id]) => !lineage.generations(clusterId).includes(id))
      .map(([id, own]) => copyOf(situation, clusterId, id, own, nowMs));
    const latest = sourceOf(situation, clusterId, nowMs);
    const size = key === "nb" && rows !== undefined ? clientRows(key, rows) : latest.size;
    const source = { ...latest, size, lastWriteMs: takenMs };
    const northbound = key === "sb" ? earlier : undefined;
    earlier = leftBehind;
    // A wipe bootstrap that is small beside the site's latest data need not be small beside an older source.
    const isLarge = (copy: Copy): boolean => key === "nb" && (copy.size ?? 0) > (size ?? Number.NaN) * SMALL_PART;
    return unpermittedCopies({ source, sourceHasLeader: false, northbound, leftBehind })
      .filter((copy) => !accidental.includes(copy.clusterId) || isLarge(copy))
      .map(({ clusterId, servers, lastWriteMs }) => ({
        database: key,
        clusterId,
        members: servers.map(({ name }) => name),
        lastWriteMs,
      }));
  });
}
