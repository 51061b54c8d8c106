/** Which cluster is the valid one, and how much it holds. A loss never replaces what is known. */
import { majority } from "@ovnha/raft/internal";
import type { Quorum } from "../quorum/types.ts";
import { type DatabaseView, isSameId } from "../quorum/view.ts";
import { type Committed, type DatabaseHistory, EMPTY_DATABASE, type KnownCluster } from "./history.ts";

/** About 40 logical switches. A smaller database can lose nine tenths of its rows in ordinary use. */
const CELLS_MIN = 500;
/** How long the largest size counts, so that a deletion in many small steps is also found. In ms. */
const PEAK_MS = 3_600_000;
/** From this many network rows on, their loss is reported even if a learned cache keeps the database large. */
const NETWORK_ROWS_MIN = 1_000;

type Size = { readonly member: string; readonly cells: number; readonly networkRows: number | undefined };

/** Returns the size of the fullest member, or undefined if it is not certain that the leader has applied its log. */
export function sizeOf({ leader, voices }: DatabaseView): Size | undefined {
  const { uncommitted = 0, unapplied = 0 } = leader?.status ?? {};
  if (leader?.seen.memory?.ok !== true || unapplied > uncommitted) return undefined;
  const networkRows = leader.seen.networkRows?.count;
  const sizes = voices.flatMap(({ member, seen: { memory } }) => {
    const cells = memory?.ok === true ? memory.value["cells"] : undefined;
    return cells === undefined ? [] : [{ member, cells, networkRows }];
  });
  return sizes.sort((one, other) => other.cells - one.cells)[0];
}

/** Returns whether nine tenths of the known content are gone. If most network rows remain, only a learned cache has shrunk. */
export function isEmptied({ content }: KnownCluster, now: Size): boolean {
  if (content === undefined) return false;
  const hasShrunk = hasLostCells(content.cells, now.cells);
  if (!content.networkRows || now.networkRows === undefined) return hasShrunk;
  if (hasShrunk) return now.networkRows * 2 <= content.networkRows;
  return content.networkRows >= NETWORK_ROWS_MIN && now.networkRows * 10 <= content.networkRows;
}

function hasLostCells(before: number, now: number): boolean {
  return before >= CELLS_MIN && now * 10 <= before;
}

/** Returns the size to remember after an observation that shows no loss. */
function contentAfter({ content }: KnownCluster, now: Size, atMs: number): KnownCluster["content"] {
  const { cells, networkRows = content?.networkRows } = now;
  if (content === undefined || Math.abs(atMs - content.atMs) > PEAK_MS)
    return { cells, ...(networkRows !== undefined && { networkRows }), atMs };
  const knownRows = content.networkRows ?? 0;
  // Small growth is left out, so that a busy cluster does not cause a write for each sample.
  const hasGrown = cells > content.cells * 1.05 || (networkRows ?? 0) > knownRows * 1.05;
  if (!hasGrown && !hasLostCells(content.cells, cells)) return content;
  return { cells, ...(networkRows !== undefined && { networkRows: Math.max(networkRows, knownRows) }), atMs };
}

/**
 * Returns where the log of the known cluster was cut, if it has lost committed entries. Raft never allows that: a majority keeps
 * each of them, and every later leader has them when it is elected (Raft thesis §3.6.1).
 */
export function cutOf({ clusterId, committed }: KnownCluster, view: DatabaseView): number | undefined {
  const { leader, voices, configured } = view;
  if (committed === undefined || view.clusterId !== clusterId) return undefined;
  if (committed.cutTo !== undefined || leader?.status?.log === undefined) return committed.cutTo;
  const { term = 0, log, servers } = leader.status;
  // The leader's own next_index stays where its log ended at its election.
  const electedWith = (servers?.find(({ isSelf }) => isSelf)?.nextIndex ?? log.end) - 1;
  if (term > committed.term && electedWith < committed.index) return electedWith;
  const shorter = voices.filter(({ status, seen: { status: answer } }) => {
    const isFresh = answer !== undefined && answer.atMs - answer.tookMs > committed.atMs;
    return isFresh && status?.log !== undefined && status.log.end <= committed.index;
  });
  return shorter.includes(leader) && shorter.length >= majority(configured.length) ? log.end - 1 : undefined;
}

/** A caller that observes all the time stores a new index this seldom, in ms. A keeper must not miss one of its rounds. */
const INDEX_EVERY_MS = 5_000;

function committedAfter(before: DatabaseHistory, view: DatabaseView, atMs: number): Committed | undefined {
  const { committed, samples } = before;
  const cutTo = cutOf(before, view);
  if (committed !== undefined && cutTo !== undefined) return { ...committed, cutTo };
  const { term, log, uncommitted } = view.leader?.status ?? {};
  if (term === undefined || log === undefined || uncommitted === undefined) return committed;
  const index = log.end - 1 - uncommitted;
  const isDue = samples.length === 0 || Math.abs(atMs - (committed?.atMs ?? 0)) > INDEX_EVERY_MS;
  return isDue && index > (committed?.index ?? 0) ? { index, term, atMs } : committed;
}

/**
 * Returns what is known after an observation. Members that all lost their disks also agree on a cluster, so only the
 * operator replaces a known id. `isReplaced`: the verdict found that the cluster is not the valid one.
 */
export function learn(
  before: DatabaseHistory,
  view: DatabaseView,
  quorum: Quorum,
  isReplaced: boolean,
  atMs: number,
): KnownCluster {
  const clusterId = (isReplaced ? undefined : agreedClusterId(view, quorum)) ?? before.clusterId;
  if (clusterId === undefined) return {};
  const past = clusterId === before.clusterId ? before : EMPTY_DATABASE;
  const { content, ancestors, acceptedMs } = past;
  const committed = view.clusterId === clusterId ? committedAfter(past, view, atMs) : past.committed;
  const known = {
    clusterId,
    ...(content && { content }),
    ...(committed && { committed }),
    ...(ancestors && { ancestors }),
    ...(acceptedMs !== undefined && { acceptedMs }),
  };
  const size = view.clusterId === clusterId ? sizeOf(view) : undefined;
  if (size === undefined || isEmptied(known, size)) return known;
  return { ...known, content: contentAfter(known, size, atMs) };
}

/** All observed members report the id, and they have a quorum. A silent member may have the data of an older cluster. */
function agreedClusterId({ members, clusterId }: DatabaseView, { state }: Quorum): string | undefined {
  if (clusterId?.length !== 36 || (state !== "yes" && state !== "presumed")) return undefined;
  return members.every((voter) => voter.clusterId !== undefined && isSameId(voter.clusterId, clusterId))
    ? clusterId
    : undefined;
}
