/** Lists and reads the continuous files in a bucket. */
import { type ContinuousEntry, continuousEntry } from "../../catalogue/entry.ts";
import type { StreamState } from "../../store/stream-state.ts";
import {
  type Bucket,
  type BucketProblem,
  type Fault,
  missingObject,
  pathIn,
  problemOf,
  tooManyObjects,
} from "../bucket.ts";
import { type Chain, chainOf, includesState, withoutSegments } from "../chain.ts";
import { parseBackupName, parseSegmentKey, type Segment, segmentPattern, streamKey, streamSiteKey } from "../layout.ts";
import type { SegmentRead } from "./segment-file.ts";

/** What a listing shows of one continuous file. */
export type StoredStream = {
  readonly name: string;
  readonly database: string;
  readonly startMs: number;
  segments: Segment[];
  hasSiteCopy: boolean;
};

const SEGMENTS_MAX = 500_000;
/** Keys that may not delete leave all superseded segments behind. A listing forgets those after this many objects. */
const PRUNE_INTERVAL = 20_000;
/** How many segments of one file may turn out to be missing or damaged before the reader gives up. */
const FAULTS_MAX = 50;

/** Lists the continuous files whose names start with `namePrefix`. @throws BackupError */
export async function listStoredStreams(
  bucket: Bucket,
  namePrefix: string,
  signal: AbortSignal | undefined,
): Promise<StoredStream[]> {
  const streams = new Map<string, StoredStream>();
  let count = 0;
  for await (const { key } of bucket.list(streamKey(namePrefix), signal)) {
    const [, name = ""] = key.split("/");
    const named = parseBackupName(name);
    if (named === undefined) continue;
    const stream = streams.get(name) ?? { name, ...named, segments: [], hasSiteCopy: false };
    streams.set(name, stream);
    const segment = parseSegmentKey(key);
    if (segment !== undefined) stream.segments.push(segment);
    stream.hasSiteCopy ||= key === streamSiteKey(name);
    if (++count % PRUNE_INTERVAL === 0 && prune(streams.values()) + streams.size > SEGMENTS_MAX)
      throw tooManyObjects(bucket.address);
  }
  return [...streams.values()];
}

/** Returns whether a bucket has any continuous file. This usually takes one request. @throws BackupError */
export async function hasStoredStreams(bucket: Bucket, signal: AbortSignal | undefined): Promise<boolean> {
  for await (const { key } of bucket.list(streamKey(""), signal)) if (parseSegmentKey(key) !== undefined) return true;
  return false;
}

/** Forgets superseded segments, and returns the number of the others. */
function prune(streams: Iterable<StoredStream>): number {
  let count = 0;
  for (const stream of streams) {
    stream.segments = withoutSegments(stream.segments, chainOf(stream.segments).superseded);
    count += stream.segments.length;
  }
  return count;
}

/** Returns the most that a file can offer, judging by its keys alone. Undefined if its first upload has not finished. */
export function outlineOf(bucket: Bucket, stream: StoredStream): ContinuousEntry | undefined {
  const { name, database, startMs } = stream;
  const { claimed } = chainOf(stream.segments);
  if (claimed === undefined) return undefined;
  const state: StreamState = {
    format: "ovnha-stream",
    formatVersion: 1,
    database,
    startMs,
    ...claimed.position,
    snapshotBytes: 0,
    syncedBytes: claimed.toBytes,
    gaps: [],
  };
  return continuousEntry({ path: pathIn(bucket, streamKey(name)), state });
}

export type StreamReader = {
  /** The state of the part that the reader already has. */
  readonly state?: StreamState | undefined;
  /** Returns the next segment whose data the reader needs. Without it, only the last state is read. */
  nextLink?(chain: Chain): Segment | undefined;
  read(segment: Segment): Promise<SegmentRead>;
};

/** `state` describes the intact part of a file. */
export type StreamRead = { readonly state: StreamState | undefined; readonly problem?: BucketProblem };

/**
 * Reads as much of a file as is intact, and returns a problem if that is less than the listing promised. A concurrent merge can
 * delete a listed segment, or hide one between two pages of a listing. The file is therefore listed again in both cases.
 */
export async function readStoredStream(
  bucket: Bucket,
  { name, database, segments: listed }: StoredStream,
  reader: StreamReader,
  signal: AbortSignal | undefined,
): Promise<StreamRead> {
  const listAgain = async (): Promise<Segment[]> =>
    (await listStoredStreams(bucket, `${name}/`, signal))[0]?.segments ?? [];
  const { claimed, holeEndBytes } = chainOf(listed);
  let segments = holeEndBytes === undefined ? listed : await listAgain();
  let chain = chainOf(segments);
  const faults = new Map<Segment, Fault>();
  let { state } = reader;
  while (faults.size < FAULTS_MAX && chain.reached !== undefined && !includesState(state, chain.reached)) {
    const segment = reader.nextLink?.(chain) ?? chain.reached;
    const { fault, state: found } = await reader.read(segment);
    state = found ?? state;
    if (fault === undefined) continue;
    faults.set(segment, fault);
    if (fault.kind === "missing") segments = await listAgain();
    chain = chainOf(withoutSegments(segments, [...faults.keys()]));
  }

  if (claimed === undefined || includesState(state, claimed)) return { state };
  const fault = [...faults.values()].at(-1) ?? missingObject(bucket, segmentPattern(name, chain.endBytes));
  const path = pathIn(bucket, streamKey(name));
  const times = { claimedMs: claimed.position.currentMs, intactMs: state?.currentMs };
  return { state, problem: problemOf(fault, { path, database, clusterId: claimed.position.clusterId, ...times }) };
}
