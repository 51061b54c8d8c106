/**
 * Compares the Raft log with which a cluster would continue with its other files, and with its backups.
 *
 * Members that return from disk snapshots use the same log indexes and terms again, so only the transaction IDs show that they have
 * taken another way. For example, m3 stops at index 90. The others return to index 60, and clients write until 120. m3 then seems to
 * lag, but the leader's log lacks m3's last transaction.
 */
import { lastTransactionOf } from "@ovnha/backup/internal";
import { clustersOf } from "../clusters.ts";
import { newestFirst, type Server } from "../server.ts";
import type { Situation } from "../situation.ts";
import type { LogComparison } from "../survey.ts";
import { withMemberFile } from "./member-file.ts";
import type { Places } from "./places.ts";
import { type RaftLog, readRaftLog } from "./raft-log.ts";

const LAG_MS = 30_000;
const CLOCKS_APART_MS = 1_000;

export type LogQuestion = {
  readonly clusterId: string;
  /** The leader, or else the member with the newest log. */
  readonly reference: Server;
  /** The members whose entries a repair could overwrite. */
  readonly others: readonly Server[];
  /** The last transactions of the backups. */
  readonly transactions: readonly string[];
};

/** Returns what there is to compare. Undefined if there is nothing. */
export function logQuestionOf({ key, clusterId = "", servers, leader, options }: Situation): LogQuestion | undefined {
  const own = (clustersOf(servers).get(clusterId) ?? []).filter(
    ({ file, flaw }) => flaw === undefined && file?.format === "clustered",
  );
  const reference = own.find((server) => server === leader) ?? own.toSorted(newestFirst)[0];
  if (reference === undefined) return undefined;
  const others = own
    .filter(({ state }) => leader === undefined || state !== "answers")
    .filter(({ file }) => file?.lastWriteMs !== reference.file?.lastWriteMs);
  // ovn-northd fills Southbound again.
  const backups = key === "nb" ? options.clusterBackups?.nb : undefined;
  const { recent = [] } = backups?.find((summary) => summary.clusterId === clusterId) ?? {};
  const transactions = recent
    // A leader's own history covers the backups that are too recent to have an index here.
    .filter(({ index, endMs }) => (leader === undefined ? !mayHaveLagged(reference, endMs) : index !== undefined))
    .flatMap((backup) => lastTransactionOf(backup) ?? []);
  return others.length + transactions.length === 0 ? undefined : { clusterId, reference, others, transactions };
}

/** A backup's log index is only a lower bound. So a member that stopped just before it ended may lack its last transaction. */
function mayHaveLagged({ file }: Server, endMs: number): boolean {
  const beforeMs = endMs - (file?.lastWriteMs ?? Number.NaN);
  return -CLOCKS_APART_MS <= beforeMs && beforeMs < LAG_MS;
}

/** Returns undefined if the reference's file cannot be read. A compaction removes the evidence about the entries before it. */
export async function compareLogs(places: Places, question: LogQuestion): Promise<LogComparison | undefined> {
  const { clusterId, reference, others, transactions } = question;
  const ends: (RaftLog | undefined)[] = [];
  for (const server of others) ends.push(await readLogOf(places, server, []));
  const log = await readLogOf(places, reference, [...transactions, ...ends.flatMap((end) => end?.lastCommitted ?? [])]);
  if (log === undefined) return undefined;
  const { snapshotIndex, lastIndex: index, lacks } = log;
  const hasDiverged = (end: RaftLog | undefined): boolean =>
    end !== undefined && snapshotIndex <= end.commitIndex && lacks.includes(end.lastCommitted ?? "");
  const isContinued = (end: RaftLog | undefined): boolean =>
    end?.lastCommitted !== undefined && !lacks.includes(end.lastCommitted);
  return {
    clusterId,
    diverged: others.filter((_, at) => hasDiverged(ends[at])).map(({ name }) => name),
    continued: others.filter((_, at) => isContinued(ends[at])).map(({ name }) => name),
    index,
    history: { length: index - snapshotIndex + 1, lacks },
  };
}

async function readLogOf(places: Places, { name, file }: Server, wanted: string[]): Promise<RaftLog | undefined> {
  const host = places.host(name);
  const { path = "", sizeBytes = 0 } = file ?? {};
  try {
    return await withMemberFile(host, path, sizeBytes, (copy) => readRaftLog(copy, wanted, host.signal));
  } catch {
    host.signal?.throwIfAborted();
    return undefined;
  }
}
