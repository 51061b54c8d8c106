/** The state file beside each file of a continuous backup: which cluster it follows, and how far it reaches. */
import { z } from "zod";
import { CONTINUITY_SHAPE, type ContinuityLabel, type IdentityLabel, LABEL_SHAPE } from "./label.ts";

/** The subdirectory of the backup directory that holds the continuous backup. */
export const STREAM_DIRECTORY = "continuous";

/** A period in which changes were not recorded as they happened. Both times are in ms since 1970. */
export type StreamGap = { readonly fromMs: number; readonly toMs: number };

export type StreamState = IdentityLabel & {
  readonly format: "ovnha-stream";
  readonly formatVersion: 1;
  readonly database: string;
  /** Undefined for a standalone database. Its `index` only counts the changes in the file. */
  readonly clusterId: string | undefined;
  /** The UUID of the row in `NB_Global` or `SB_Global`. It survives a rebuild, but not a bootstrap. */
  readonly globalRow?: string | undefined;
  /** The cluster's election timer, if it is known. A restore keeps it. */
  readonly electionTimerMs?: number | undefined;
  /** The time of the snapshot with which the file begins, in ms since 1970. */
  readonly startMs: number;
  /**
   * The file has every change that was committed before this time, in ms since 1970. It advances only while a leader and a majority
   * answer, also when nothing is written.
   */
  readonly currentMs: number;
  /** The file has every change up to this Raft log index, and possibly later ones. */
  readonly index: number;
  /** The snapshot has every change up to this log index. It shows how far an incomplete copy of the file reaches. */
  readonly snapshotIndex?: number | undefined;
  /** The rows of each table in the snapshot, without the one that holds the clients' write keys. */
  readonly snapshotRows?: { readonly [table: string]: number } | undefined;
  /** The ID of the last transaction in the file. */
  readonly lastTransaction?: string | undefined;
  /** Set if the cluster had been rolled back when the file began. */
  readonly loss?: ContinuityLabel["loss"];
  /** The size of the schema and the snapshot. */
  readonly snapshotBytes: number;
  /** The file is intact up to this size. After a crash, it can end with an incomplete record beyond that. */
  readonly syncedBytes: number;
  /** Oldest first. A gap that begins before `startMs` includes the time since the previous file. */
  readonly gaps: readonly StreamGap[];
};

const GAPS_MAX = 100;
const LAST_DATE_MS = 8.64e15;

const time = z.number().min(0).max(LAST_DATE_MS);
const count = z.number().int().min(0);
const stateSchema = z.object({
  format: z.literal("ovnha-stream"),
  formatVersion: z.literal(1),
  database: z.string(),
  clusterId: z.string().optional(),
  globalRow: z.string().optional(),
  electionTimerMs: count.optional(),
  startMs: time,
  currentMs: time,
  index: count,
  snapshotIndex: count.optional(),
  snapshotRows: z.record(z.string(), count).optional(),
  lastTransaction: z.string().optional(),
  snapshotBytes: count,
  syncedBytes: count,
  gaps: z.array(z.object({ fromMs: time, toMs: time })),
  loss: CONTINUITY_SHAPE.loss,
  ...LABEL_SHAPE,
});

/** Parses a state file. Returns undefined for any other text; the database file is then an ordinary standalone file. */
export function parseStreamState(text: string): StreamState | undefined {
  try {
    const state = stateSchema.parse(JSON.parse(text));
    return { ...state, clusterId: state.clusterId };
  } catch {
    return undefined;
  }
}

export function formatStreamState(state: StreamState): string {
  return `${JSON.stringify(state, undefined, 2)}\n`;
}

/**
 * Appends a gap, or extends the last one if they overlap. A full list merges its two oldest gaps, so it never claims a moment
 * that was not recorded.
 */
export function withGap(gaps: readonly StreamGap[], gap: StreamGap): StreamGap[] {
  const last = gaps.at(-1);
  if (last !== undefined && gap.fromMs <= last.toMs)
    return gaps.with(-1, { fromMs: Math.min(last.fromMs, gap.fromMs), toMs: Math.max(last.toMs, gap.toMs) });
  const [first, second, ...later] = gaps;
  if (gaps.length < GAPS_MAX || first === undefined || second === undefined) return [...gaps, gap];
  return [{ fromMs: first.fromMs, toMs: second.toMs }, ...later, gap];
}
