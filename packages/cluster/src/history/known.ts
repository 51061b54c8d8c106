/** Which cluster is the valid one, and how much it holds. A loss never replaces what is known. */
import type { Quorum } from "../quorum/types.ts";
import { type DatabaseView, isSameId } from "../quorum/view.ts";
import type { KnownCluster } from "./history.ts";

/** About 40 logical switches. A smaller database can lose nine tenths of its rows in ordinary use. */
const CELLS_MIN = 500;
/** How long the largest size counts, so that a deletion in many small steps is also found. In ms. */
const PEAK_MS = 3_600_000;

/** Returns the size of the fullest member in cells, or undefined if it is not certain that the leader has applied its log. */
export function cellsOf({
  leader,
  voices,
}: DatabaseView): { readonly member: string; readonly cells: number } | undefined {
  const { uncommitted = 0, unapplied = 0 } = leader?.status ?? {};
  if (leader?.seen.memory?.ok !== true || unapplied > uncommitted) return undefined;
  const sizes = voices.flatMap(({ member, seen: { memory } }) => {
    const cells = memory?.ok === true ? memory.value["cells"] : undefined;
    return cells === undefined ? [] : [{ member, cells }];
  });
  return sizes.sort((one, other) => other.cells - one.cells)[0];
}

/** Returns whether nine tenths of the known content are gone. */
export function isEmptied({ content }: KnownCluster, cells: number): boolean {
  return content !== undefined && content.cells >= CELLS_MIN && cells * 10 <= content.cells;
}

/**
 * Returns what is known after an observation. Members that all lost their disks also agree on a cluster, so only the
 * operator replaces a known id. `isReplaced`: the verdict found that the cluster is not the valid one.
 */
export function learn(
  before: KnownCluster,
  view: DatabaseView,
  quorum: Quorum,
  isReplaced: boolean,
  atMs: number,
): KnownCluster {
  const clusterId = (isReplaced ? undefined : agreedClusterId(view, quorum)) ?? before.clusterId;
  if (clusterId === undefined) return {};
  const content = clusterId === before.clusterId ? before.content : undefined;
  const known = content === undefined ? { clusterId } : { clusterId, content };
  const cells = view.clusterId === clusterId ? cellsOf(view)?.cells : undefined;
  if (cells === undefined || isEmptied(known, cells)) return known;
  // Small growth is left out, so that a busy cluster does not cause a write for each sample.
  const isNews = content === undefined || cells > content.cells * 1.05 || Math.abs(atMs - content.atMs) > PEAK_MS;
  return isNews ? { clusterId, content: { cells, atMs } } : known;
}

/** All observed members report the id, and they have a quorum. A silent member may have the data of an older cluster. */
function agreedClusterId({ members, clusterId }: DatabaseView, { state }: Quorum): string | undefined {
  if (clusterId?.length !== 36 || (state !== "yes" && state !== "presumed")) return undefined;
  return members.every((voter) => voter.clusterId !== undefined && isSameId(voter.clusterId, clusterId))
    ? clusterId
    : undefined;
}
