/** Chooses among the files of a continuous backup, and describes what they cover. */
import type { Inspection } from "@ovnha/dbfile/core";
import { coversMoment, type StreamState } from "../store/stream-state.ts";
import { type Moment, newestFirst } from "./order.ts";

type Stream = { readonly path: string; readonly state: StreamState };

/** Sorts files by database, the most recent data first. Files of one cluster can overlap, so their log index decides. */
export function mostRecentFirst(streams: readonly Stream[], nowMs: number): Stream[] {
  const positionOf = (stream: Stream): Moment => {
    const { database, currentMs, clusterId, index } = stream.state;
    return { database, createdMs: currentMs, cid: clusterId, index: wasRolledBack(stream, streams) ? 0 : index };
  };
  return newestFirst(streams, positionOf, nowMs);
}

/** Returns whether the cluster later worked with a lower index, as it does after all disks were restored from snapshots. */
export function wasRolledBack({ state }: Stream, files: readonly Stream[]): boolean {
  return files.some(
    ({ state: later }) =>
      later.clusterId === state.clusterId &&
      later.startMs > state.currentMs &&
      later.currentMs > later.startMs &&
      later.index < state.index,
  );
}

/** Describes damage in the synced part of a file. A crash can leave anything after that part, which is not damage. */
export function syncedDamage(
  { sizeBytes, damage }: Pick<Inspection, "sizeBytes" | "damage">,
  { syncedBytes }: StreamState,
): string | undefined {
  if (sizeBytes < syncedBytes)
    return `the file is truncated to ${sizeBytes} of the ${syncedBytes} bytes that the continuous backup had written`;
  return damage !== undefined && damage.offset < syncedBytes ? damage.message : undefined;
}

/** Names the file that covers a moment, or else the nearest moments that are covered. The files are of one database. */
export function coverageHints(streams: readonly Stream[], atMs: number): string[] {
  const covering = streams.find(({ state }) => coversMoment(state, atMs));
  if (covering !== undefined) return [`that time is covered by ${covering.path}`];
  const bounds = streams
    .flatMap(({ path, state }) =>
      [state.startMs, state.currentMs, ...state.gaps.flatMap(({ fromMs, toMs }) => [fromMs, toMs])]
        .filter((ms) => coversMoment(state, ms))
        .map((ms) => ({ path, ms })),
    )
    .sort((a, b) => a.ms - b.ms);
  const nearest = { earlier: bounds.findLast(({ ms }) => ms < atMs), later: bounds.find(({ ms }) => ms > atMs) };
  return Object.entries(nearest).flatMap(([side, bound]) =>
    bound === undefined
      ? []
      : `the nearest ${side} time covered by the continuous backup is ${new Date(bound.ms).toISOString()} (${bound.path})`,
  );
}
