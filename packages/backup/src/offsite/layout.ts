/** The keys of the objects in a bucket, which are part of the stored format. Objects with other keys are ignored. */
import { NO_CLUSTER } from "../catalogue/evidence.ts";
import { STREAM_DIRECTORY, type StreamState } from "../store/stream-state.ts";

/** The part of a file's state that a key repeats, so that a listing alone is enough to choose files. */
export type Position = Pick<StreamState, "currentMs" | "index" | "clusterId">;

/** An object with the bytes of a continuous file from `fromBytes` up to `toBytes`. An empty one only advances the state. */
export type Segment = {
  readonly key: string;
  readonly fromBytes: number;
  readonly toBytes: number;
  /** Undefined for the earlier parts of a long upload, which can end inside a record. */
  readonly position: Position | undefined;
};

/** The largest segment before compression. This limits both the uploader's memory and the effect of a gzip bomb. */
export const SEGMENT_BYTES_MAX: number = 32 * 2 ** 20;

const OFFSET_DIGITS = 12;
/** Only names of this form become local paths. */
const BACKUP_NAME = /^(\w{1,100})-(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\d\.\d{3}Z)\.db(\.gz)?$/;
const SEGMENT_KEY = /^[^/]+\/[^/]+\/(\d{12})-(\d{12})(?:-(\d{1,15})-(\d{1,15})-([\w-]{1,64}))?\.gz$/;

/** Returns the database and the time in the name of a backup file, or undefined for any other name. */
export function parseBackupName(name: string): { database: string; startMs: number } | undefined {
  const [, database, year, month, dayAndHour, minute, second] = BACKUP_NAME.exec(name) ?? [];
  const startMs = Date.parse(`${year}-${month}-${dayAndHour}:${minute}:${second}`);
  return database === undefined || Number.isNaN(startMs) ? undefined : { database, startMs };
}

/** Returns the key below which the segments of a continuous file are stored. */
export function streamKey(name: string): string {
  return `${STREAM_DIRECTORY}/${name}`;
}

/** Returns the key of the site file's copy for a continuous file. */
export function streamSiteKey(name: string): string {
  return `${streamKey(name)}/site.yaml`;
}

/** Names a new segment. `state` describes the file up to `toBytes`. */
export function newSegment(name: string, fromBytes: number, toBytes: number, state: StreamState | undefined): Segment {
  const position = state && { currentMs: Math.floor(state.currentMs), index: state.index, clusterId: state.clusterId };
  const range = `${formatOffset(fromBytes)}-${formatOffset(toBytes)}`;
  const suffix =
    position === undefined ? "" : `-${position.currentMs}-${position.index}-${position.clusterId ?? NO_CLUSTER}`;
  return { key: `${streamKey(name)}/${range}${suffix}.gz`, fromBytes, toBytes, position };
}

/** Returns the segment that a key names, or undefined for any other key. */
export function parseSegmentKey(key: string): Segment | undefined {
  const [, from, to, currentMs, index, cluster] = SEGMENT_KEY.exec(key) ?? [];
  const [fromBytes, toBytes] = [Number(from), Number(to)];
  if (from === undefined || toBytes < fromBytes || toBytes - fromBytes > SEGMENT_BYTES_MAX) return undefined;
  const clusterId = cluster === NO_CLUSTER ? undefined : cluster;
  const position =
    cluster === undefined ? undefined : { currentMs: Number(currentMs), index: Number(index), clusterId };
  return { key, fromBytes, toBytes, position };
}

/** Returns a shell pattern for the segment that starts at an offset. */
export function segmentPattern(name: string, fromBytes: number): string {
  return `${streamKey(name)}/${formatOffset(fromBytes)}-*.gz`;
}

function formatOffset(offset: number): string {
  return String(offset).padStart(OFFSET_DIGITS, "0");
}
