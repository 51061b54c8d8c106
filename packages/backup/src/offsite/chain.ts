/** Decides which segments make up a continuous file, and which of them to merge. */
import type { StreamState } from "../store/stream-state.ts";
import type { Position, Segment } from "./layout.ts";

export type StateSegment = Segment & { readonly position: Position };

export type Chain = {
  /** The segments that give the file's bytes in order, from its start to its end or to the first hole. */
  readonly links: readonly Segment[];
  readonly endBytes: number;
  /** The segment with the most recent state that the links reach. Undefined until the snapshot is complete. */
  readonly reached: StateSegment | undefined;
  /** The segment with the most recent state of all. It differs from `reached` if a segment is missing. */
  readonly claimed: StateSegment | undefined;
  /** Where the first hole ends, if there is one. */
  readonly holeEndBytes: number | undefined;
  /** The segments that others have replaced. */
  readonly superseded: readonly Segment[];
};

/** A merge and its deletion cost two requests, so they wait for this many segments. */
const MERGE_COUNT = 16;
const MERGE_BYTES_MAX = 16 * 2 ** 20;
/** This many segments are enough if they fill half of the limit. Otherwise a very busy file would never be merged. */
const LARGE_MERGE_COUNT = 4;

/** Arranges the segments of one file. They can overlap, because a merged segment is stored before its parts are deleted. */
export function chainOf(segments: readonly Segment[]): Chain {
  const sorted = segments.toSorted((a, b) => a.fromBytes - b.fromBytes || b.toBytes - a.toBytes);
  const links: Segment[] = [];
  let endBytes = 0;
  for (const segment of sorted) {
    if (segment.fromBytes > endBytes || segment.toBytes <= endBytes) continue;
    links.push(segment);
    endBytes = segment.toBytes;
  }
  const states = segments.filter(hasState).sort(latestStateFirst);
  const reached = states.find(({ toBytes }) => toBytes <= endBytes);
  const needed = new Set([...links, reached]);
  return {
    links,
    endBytes,
    reached,
    claimed: states[0],
    holeEndBytes: sorted.find(({ fromBytes }) => fromBytes > endBytes)?.fromBytes,
    superseded: sorted.filter((segment) => segment.toBytes <= endBytes && !needed.has(segment)),
  };
}

function hasState(segment: Segment): segment is StateSegment {
  return segment.position !== undefined;
}

function latestStateFirst(a: StateSegment, b: StateSegment): number {
  return (
    b.toBytes - a.toBytes ||
    b.position.currentMs - a.position.currentMs ||
    b.position.index - a.position.index ||
    b.fromBytes - a.fromBytes
  );
}

/**
 * Returns the offset from which the end of a file should become one segment, if a merge is due. A merge starts where an earlier
 * state ends, so it never includes the snapshot. It at least doubles its first segment, so a byte is sent only a few times.
 */
export function mergeOffset({ links, endBytes }: Chain): number | undefined {
  return links.find(({ fromBytes, toBytes }, at) => {
    const bytes = endBytes - fromBytes;
    const count = links.length - at;
    const isDue = count >= (bytes >= MERGE_BYTES_MAX / 2 ? LARGE_MERGE_COUNT : MERGE_COUNT);
    const previous = links[at - 1];
    const startsAtRecord = previous?.position !== undefined && previous.toBytes === fromBytes;
    return isDue && startsAtRecord && bytes <= MERGE_BYTES_MAX && bytes >= 2 * (toBytes - fromBytes);
  })?.fromBytes;
}

/** Returns the segments without those that have the key of one in `removed`. */
export function withoutSegments(segments: readonly Segment[], removed: readonly Segment[]): Segment[] {
  const keys = new Set(removed.map(({ key }) => key));
  return segments.filter(({ key }) => !keys.has(key));
}

/** Returns whether a state of a file is at least as recent as that of one of its segments. */
export function includesState(state: StreamState | undefined, { toBytes, position }: StateSegment): boolean {
  if (state === undefined) return false;
  return state.syncedBytes >= toBytes && state.currentMs >= position.currentMs && state.index >= position.index;
}
