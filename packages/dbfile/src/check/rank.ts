/** Which of some files a recovery should start from, and what each would lose. */
import { majority } from "@ovnha/raft/internal";
import type { FileFinding } from "./finding.ts";
import { compareLastLog, currentServers } from "./cluster-rules.ts";
import type { MemberLog } from "./member-log.ts";
import { type CheckedFile, describeFile } from "./report.ts";

/**
 * `good`: complete, and a server starts with it. `torn`: only the last record is incomplete, as after a crash. `damaged`:
 * readable up to a damaged record. `refused`: readable up to a record that ovsdb-server refuses. `removed`: the cluster
 * removed this server. `left`: the server left the cluster. `joining`: the file has no data. `foreign`: it belongs to another
 * cluster or database. `unreadable`: its header or its snapshot cannot be read.
 */
export type Fitness =
  "good" | "torn" | "damaged" | "refused" | "removed" | "left" | "joining" | "foreign" | "unreadable";

/** Entries that another file has, and that would be lost. */
export type Loss = {
  /** The file that has them. */
  readonly file: string;
  /** The first index that is lost. */
  readonly fromIndex: number;
  /** The number of entries; the largest possible number unless {@link exact}. */
  readonly entries: number;
  /** How many of them are known to be committed. Clients received a confirmation for these. */
  readonly committed: number;
  /** The number of rows that the lost entries insert, change or delete; undefined if the entries are only in a snapshot. */
  readonly rows: number | undefined;
  /** False if it is unknown where the two logs begin to differ, because one of them has that part only in its snapshot. */
  readonly exact: boolean;
};

export type RankedFile = CheckedFile & {
  /** 1 is the best file. Undefined if a recovery cannot start from this file. */
  readonly rank: number | undefined;
  readonly fitness: Fitness;
  /** Every entry of this file up to this index is committed, according to this or another file. */
  readonly committedIndex: number;
  /** Sentences that explain the rank, and what to know before you use the file. */
  readonly reasons: readonly string[];
  /** What would be lost by starting from this file, for each file that has more. */
  readonly loses: readonly Loss[];
};

export type Ranking = {
  /** The best file first, files without a rank last. */
  readonly files: readonly RankedFile[];
  readonly best: RankedFile | undefined;
  /** The newest list of members, as the best file knows it. */
  readonly servers: CheckedFile["servers"];
  /** The ids of members without a usable file. */
  readonly missing: readonly string[];
  /**
   * True if there are usable files of a majority of the members, so that every committed entry is in one of them. Otherwise
   * find the files of the missing members first.
   */
  readonly majority: boolean;
};

/** Counts the rows that the entries at these positions touch. Yields now and then. */
export type CountRows = (log: MemberLog, from: number, to: number) => Generator<undefined, number>;

/** Not even in a last resort can these be started from. */
const HOPELESS: readonly Fitness[] = ["joining", "foreign", "unreadable"];
/** Used only if there is nothing else: the cluster may have gone on without them for long. */
const LAST_RESORT: readonly Fitness[] = ["removed", "left"];
/** Of equal logs, the file with less trouble. */
const TROUBLE: readonly Fitness[] = ["good", "torn", "damaged", "refused", "removed", "left"];

/** Ranks examined files, see `rank`. Yields now and then. */
export function* rankLogs(
  logs: readonly MemberLog[],
  findings: readonly FileFinding[],
  countRows: CountRows,
): Generator<undefined, Ranking> {
  const clusterId = mainCluster(logs);
  const inCluster = logs.filter((log) => log.member !== undefined && keyOf(log) === clusterId && !snapshotFault(log));
  const { servers: newest } = currentServers(inCluster);
  const fitness = new Map(logs.map((log) => [log, fitnessOf(log, findings, clusterId, newest)]));
  const fit = (log: MemberLog): Fitness => fitness.get(log) ?? "unreadable";
  const usable = inCluster.filter((log) => !LAST_RESORT.includes(fit(log)));
  const order = (a: MemberLog, b: MemberLog): number =>
    compareLastLog(b, a) || b.commitIndex - a.commitIndex || TROUBLE.indexOf(fit(a)) - TROUBLE.indexOf(fit(b));
  const resort = usable.length === 0;
  const ranked = (resort ? inCluster : usable).toSorted(order);
  const rest = logs.filter((log) => !ranked.includes(log));
  const witness = inCluster.toSorted((a, b) => b.commitIndex - a.commitIndex)[0];
  const files: RankedFile[] = [];
  for (const log of [...ranked, ...rest]) {
    yield undefined;
    const at = ranked.indexOf(log);
    const comparable = !HOPELESS.includes(fit(log));
    const loses: Loss[] = [];
    for (const other of comparable ? inCluster : [])
      if (other !== log) loses.push(...(yield* lossOf(log, other, witness, countRows)));
    const reasons = [...standing(log, at, ranked, fit(log), resort), ...warnings(log, fit(log), witness)];
    const committedIndex = committedIn(log, comparable ? witness : undefined);
    files.push({
      ...describeFile(log),
      rank: at < 0 ? undefined : at + 1,
      fitness: fit(log),
      committedIndex,
      reasons,
      loses,
    });
  }
  const sids = Object.keys(newest);
  const given = new Set(usable.map((log) => log.member?.server_id));
  const missing = sids.filter((sid) => !given.has(sid));
  const best = files.find(({ rank }) => rank === 1);
  return { files, best, servers: newest, missing, majority: sids.length - missing.length >= majority(sids.length) };
}

/** Returns why ovsdb-server cannot load the snapshot, without which the log is of no use. */
function snapshotFault({ findings }: MemberLog): string | undefined {
  return findings.find(({ code, record }) => code === "BAD_DATA" && record === 0)?.message;
}

function keyOf(log: MemberLog): string {
  return `${log.member?.cluster_id} ${log.member?.name}`;
}

/** The cluster that most files are of; of equals, the one with the newest log. */
function mainCluster(logs: readonly MemberLog[]): string | undefined {
  const groups = new Map<string, MemberLog[]>();
  for (const log of logs)
    if (log.member !== undefined) groups.set(keyOf(log), [...(groups.get(keyOf(log)) ?? []), log]);
  const newest = (group: readonly MemberLog[]): MemberLog =>
    group.toSorted((a, b) => compareLastLog(b, a))[0] as MemberLog;
  const [most] = [...groups].sort(([, a], [, b]) => b.length - a.length || compareLastLog(newest(b), newest(a)));
  return most?.[0];
}

function fitnessOf(
  log: MemberLog,
  findings: readonly FileFinding[],
  clusterId: string | undefined,
  newest: CheckedFile["servers"],
): Fitness {
  if (log.header === undefined || snapshotFault(log) !== undefined) return "unreadable";
  if (log.header.remote_addresses !== undefined) return "joining";
  if (keyOf(log) !== clusterId) return "foreign";
  if (log.left) return "left";
  if (newest[log.header.server_id] === undefined) return "removed";
  if (log.refused) return "refused";
  const own = findings.filter(({ file }) => file === log.path).map(({ code }) => code);
  if (own.includes("DAMAGED_RECORD")) return "damaged";
  return own.includes("TORN_TAIL") ? "torn" : "good";
}

function standing(
  log: MemberLog,
  at: number,
  ranked: readonly MemberLog[],
  fitness: Fitness,
  resort: boolean,
): string[] {
  if (at < 0 && log.findings.some(({ code }) => code === "NOT_CLUSTERED"))
    return [
      "this standalone file has no Raft log, so it cannot be ranked. To use it, verify it and restore it unchanged",
    ];
  const fault = snapshotFault(log);
  if (fault !== undefined) return [`the snapshot cannot be loaded (${fault}). Use a backup or another file`];
  if (at < 0) return [EXCLUDED[fitness] ?? "the other files are better candidates"];
  const last = `the log ends at entry ${log.lastIndex} (term ${log.lastTerm}), and is known to be committed up to entry ${log.commitIndex}`;
  const [best] = ranked;
  const reasons = [last];
  const open = log.lastIndex - log.commitIndex;
  if (open > 0)
    reasons.push(
      `the log after entry ${log.commitIndex} may also be committed, because a crash can lose the commit index. Include that part when you recover from this file`,
    );
  if (resort) reasons.push("no current member's file is available, and this file may be missing many later writes");
  if (at === 0 || best === undefined) {
    const next = ranked[1];
    if (next !== undefined) reasons.push(whyBefore(log, next));
  } else reasons.push(whyBefore(best, log));
  return reasons;
}

function whyBefore(better: MemberLog, worse: MemberLog): string {
  const [a, b] = [better.path, worse.path];
  if (better.lastTerm !== worse.lastTerm)
    return `${a} ranks above ${b}, because its log ends in a later term (${better.lastTerm} versus ${worse.lastTerm}), and so includes everything committed in earlier terms`;
  if (better.lastIndex !== worse.lastIndex)
    return `${a} ranks above ${b}, because its log ends in the same term but is longer`;
  if (better.commitIndex !== worse.commitIndex)
    return `${a} ranks above ${b}, because its log ends with the same entry but has a higher commit index`;
  return `${a} and ${b} have the same entries`;
}

const EXCLUDED: Partial<Record<Fitness, string>> = {
  removed: "the cluster removed this server, so the file is outdated",
  left: "this server left the cluster, so the file is outdated",
  joining: "this server has not joined, so the file has no data",
  foreign: "the file belongs to a different cluster or database than most of the files",
  unreadable: "the header of the file cannot be read",
};

function warnings(log: MemberLog, fitness: Fitness, witness: MemberLog | undefined): string[] {
  const reasons: string[] = [];
  if (log.damage !== undefined)
    reasons.push(
      `the file is unreadable from offset ${log.damage.offset} to ${log.damage.offset + log.damage.lostBytes} (${log.damage.message})`,
    );
  if (fitness === "damaged" || fitness === "refused")
    reasons.push(
      "do not start a server with this file. To recover from it, convert its readable part to a standalone database, and create a new cluster from that database",
    );
  const committed = witness?.commitIndex ?? 0;
  if (log.member !== undefined && committedIn(log, witness) < committed)
    reasons.push(`the file is missing committed entries up to index ${committed}`);
  return reasons;
}

/** Entries of `other` that `log` lacks. */
function* lossOf(
  log: MemberLog,
  other: MemberLog,
  witness: MemberLog | undefined,
  countRows: CountRows,
): Generator<undefined, Loss[]> {
  const { index: common, exact } = partingOf(log, other);
  if (other.lastIndex <= common) return [];
  const fromIndex = common + 1;
  const firstSeen = Math.max(fromIndex, other.logStart);
  const isSeen = firstSeen === fromIndex;
  const rows = isSeen ? yield* countRows(other, firstSeen - other.logStart, other.entries.length) : undefined;
  const last = Math.min(other.lastIndex, committedIn(other, witness));
  return [
    {
      file: other.path,
      fromIndex,
      entries: other.lastIndex - common,
      committed: Math.max(0, last - common),
      rows,
      exact,
    },
  ];
}

/** How far a log is known to be committed: what the file that knows most says counts as far as the two are the same. */
function committedIn(log: MemberLog, witness: MemberLog | undefined): number {
  if (witness === undefined || witness === log) return log.commitIndex;
  return Math.max(log.commitIndex, Math.min(witness.commitIndex, partingOf(log, witness).index));
}

/** The last index through which two logs are the same (Log Matching, thesis §3.5). */
function partingOf(log: MemberLog, other: MemberLog): { readonly index: number; readonly exact: boolean } {
  const from = Math.max(log.logStart, other.logStart) - 1;
  for (let index = Math.min(log.lastIndex, other.lastIndex); index >= from; index--) {
    const term = log.termAt(index);
    if (term !== undefined && term === other.termAt(index)) return { index, exact: true };
  }
  // One's log ends within the other's snapshot, which holds only what is committed.
  return { index: Math.min(log.lastIndex, Math.max(log.commitIndex, other.commitIndex)), exact: false };
}
