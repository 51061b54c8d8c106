/** Reads the recent transactions of a database from the end of one member's file. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { RunnerError } from "@ovnha/runner";
import { ClusterError } from "../../../error.ts";
import { DATABASE_OF } from "../../../site/targets.ts";
import { lastReading } from "../../disk/edge/readings.ts";
import { newestOf, type Reach } from "../../surroundings/edge/questions.ts";
import { diskOf, type MemberObservation, type Observation, serverRowOf } from "../../types.ts";
import { scanLine } from "../scan.ts";
import type { LoggedTransaction } from "../types.ts";

/** The end of a log with this size holds about 10,000 changes of pods. */
export const TAIL_BYTES: number = 8 << 20;
/** The event loop gets a turn after this many bytes. */
const SLICE_BYTES = 128 << 10;
const RECORD_START = "\nOVSDB JSON ";

export type MemberLog = {
  readonly member: string;
  readonly transactions: readonly LoggedTransaction[];
  /** The log is longer than {@link TAIL_BYTES}. */
  readonly isCut: boolean;
  /** Only a Raft log has one. */
  readonly snapshot: { readonly index: number; readonly dateMs: number | undefined } | undefined;
};

/** Returns the transactions in a part of a database file. An incomplete line at either end is ignored. */
export async function scanBytes(bytes: Buffer, database: string, path?: string): Promise<LoggedTransaction[]> {
  const transactions: LoggedTransaction[] = [];
  for (let start = 0; start < bytes.length; await nextTurn()) {
    const end = bytes.indexOf("\n", start + SLICE_BYTES) + 1 || bytes.length;
    for (const line of bytes.toString("utf8", start, end).split("\n")) {
      const transaction = scanLine(line, database === DATABASE_OF.nb, path);
      if (transaction !== undefined) transactions.push(transaction);
    }
    start = end;
  }
  return transactions;
}

function countRecords(bytes: Buffer): number {
  let count = 0;
  for (let at = bytes.indexOf(RECORD_START); at >= 0; at = bytes.indexOf(RECORD_START, at + 1)) count++;
  return count;
}

/** Returns the members of the cluster that serves a database, or all members if none is connected. */
export function servingMembers(reach: Reach, observation: Observation, database: string): MemberObservation[] {
  const members = observation.databases.find((each) => each.database === database)?.members ?? [];
  const newest = members.find(({ member }) => member === newestOf(reach, observation, database)?.target.member);
  if (newest === undefined) return [...members];
  const { cid } = serverRowOf(newest) ?? {};
  return members.filter((one) =>
    cid === undefined ? one === newest : diskOf(one)?.file?.clusterId === cid || one === newest,
  );
}

/**
 * Reads the longest log of a connected member, because each member compacts at its own time. The observation must have read the
 * disks in this process. Returns undefined if no log can be read.
 */
export async function readMemberLog(
  reach: Reach,
  observation: Observation,
  database: string,
): Promise<MemberLog | undefined> {
  const isConnected = (one: MemberObservation): number => Number(serverRowOf(one)?.connected === true);
  const entriesOf = (one: MemberObservation): number => diskOf(one)?.file?.logEntries ?? 0;
  const files = servingMembers(reach, observation, database)
    .sort((a, b) => isConnected(b) - isConnected(a) || entriesOf(b) - entriesOf(a))
    .flatMap(({ member }) => {
      const { host, file: path } = reach.targets.get(database)?.find((target) => target.member === member) ?? {};
      if (host === undefined || path === undefined) return [];
      const { stat, inspection } = lastReading({ member, runner: host.runner, path }) ?? {};
      if (stat === undefined || inspection === undefined || inspection.format === "joining") return [];
      const logOffset = inspection.format === "clustered" ? inspection.snapshot.bytes : 0;
      return [{ member, runner: host.runner, path, stat, logOffset, inspection }];
    });
  for (const { member, logOffset, inspection, ...file } of files) {
    // Programs that read no files do not load the reader.
    const { fetchEnd } = await import("../../disk/edge/fetch.ts");
    const offset = Math.max(logOffset, file.stat.sizeBytes - TAIL_BYTES);
    try {
      const bytes = await fetchEnd({ ...file, timeoutMs: reach.timeoutMs, signal: reach.signal }, offset);
      // The size of a standalone file's snapshot is not known, but it is the first transaction.
      const isWhole =
        offset === logOffset ||
        (inspection.format === "standalone" && countRecords(bytes) >= inspection.transactions - 1);
      const snapshot = inspection.format === "clustered" ? inspection.snapshot : undefined;
      return { member, transactions: await scanBytes(bytes, database), isCut: !isWhole, snapshot };
    } catch (error) {
      // The server may have compacted its file since the observation.
      if (!(error instanceof ClusterError || error instanceof RunnerError)) throw error;
    }
  }
  return undefined;
}
