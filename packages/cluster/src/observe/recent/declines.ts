/** Finds the periods in which one client has deleted more rows of a table than it has created. */
import { programOf } from "./transactions.ts";
import type { LoggedTransaction } from "./types.ts";

export type DeletedRow = {
  /** Its name or match, if the log also has its creation. */
  readonly key: string | undefined;
  readonly uuid: string;
  /** A later transaction has created the same UUID or key. */
  isBack: boolean;
};

/** What one transaction has done to one table. */
export type TableChange = {
  readonly transaction: LoggedTransaction;
  readonly table: string;
  readonly client: string | undefined;
  readonly deleted: DeletedRow[];
  created: number;
};

export type Decline = {
  readonly table: string;
  readonly client: string | undefined;
  readonly changes: readonly TableChange[];
  readonly sinceMs: number;
  readonly untilMs: number;
  /** The deleted rows minus the created ones. */
  readonly lost: number;
};

/** A slower decline is ordinary, in rows per ms. */
const RATE_MIN = 1 / 30_000;
/** Churn creates as many rows as it deletes. This weight keeps its random swings short, however fast it is. */
const CREATION_WEIGHT = 2;
/** A decline has ended if the table reaches no new low for this long, in ms. */
const PAUSE_MS = 120_000;
/** With this many declines, the client deletes rows of the table routinely. */
const ROUTINE_DECLINES = 4;
/** Among routine deletions, the edges of a decline must have this share of its average rate. */
const EDGE_RATE_SHARE = 0.1;
/** With fewer transactions and rows, a deletion just after a compaction is more likely an operator's own. */
const CONTINUATION_MIN = { transactions: 2, rows: 10 };

/**
 * Returns the client that was deleting rows when a member's log began. The continuous backup records no clients, so its
 * transactions count as that client's, and a deletion that spans the compaction stays one decline.
 */
function continuingClient(log: readonly LoggedTransaction[]): string | undefined {
  const start = log.findIndex(({ path }) => path === undefined);
  if (start <= 0) return undefined;
  const endMs = (log[start] as LoggedTransaction).atMs + PAUSE_MS;
  const early = log.slice(start).filter(({ atMs }) => atMs <= endMs);
  const lossOf = ({ rows }: LoggedTransaction): number =>
    rows.reduce((sum, { key }) => sum + (key === undefined ? 1 : -1), 0);
  const [largest] = [...Map.groupBy(early, ({ comment }) => programOf(comment))]
    .map(([client, own]) => ({
      client,
      lost: own.reduce((sum, one) => sum + lossOf(one), 0),
      transactions: own.filter((one) => lossOf(one) > 0).length,
    }))
    .filter(
      ({ lost, transactions }) =>
        lost >= CONTINUATION_MIN.rows || (lost > 0 && transactions >= CONTINUATION_MIN.transactions),
    )
    .sort((a, b) => b.lost - a.lost);
  return largest?.client;
}

/** Returns the changes of each table, the oldest first. */
export function tableChanges(log: readonly LoggedTransaction[]): Map<string, TableChange[]> {
  const tables = new Map<string, TableChange[]>();
  const keys = new Map<string, string>();
  const goneByUuid = new Map<string, DeletedRow>();
  const goneByKey = new Map<string, DeletedRow[]>();
  const backupClient = continuingClient(log);
  for (const transaction of log) {
    const client = transaction.path === undefined ? programOf(transaction.comment) : backupClient;
    for (const { table, uuid, key } of transaction.rows) {
      const changes = tables.getOrInsertComputed(table, () => []);
      if (changes.at(-1)?.transaction !== transaction)
        changes.push({ transaction, table, client, deleted: [], created: 0 });
      const change = changes.at(-1) as TableChange;
      if (key === undefined) {
        const row = { uuid, key: keys.get(uuid), isBack: false };
        change.deleted.push(row);
        keys.delete(uuid);
        goneByUuid.set(uuid, row);
        if (row.key !== undefined) goneByKey.getOrInsertComputed(`${table} ${row.key}`, () => []).push(row);
        continue;
      }
      if (!keys.has(uuid)) change.created++;
      keys.set(uuid, key);
      const former = goneByUuid.get(uuid) ?? goneByKey.get(`${table} ${key}`)?.pop();
      if (former !== undefined) former.isBack = true;
    }
  }
  return tables;
}

export function netLoss(changes: readonly TableChange[]): number {
  return changes.reduce((sum, { deleted, created }) => sum + deleted.length - created, 0);
}

/** Returns the declines in the changes of one table. */
export function findDeclines(changes: readonly TableChange[]): Decline[] {
  return [...Map.groupBy(changes, ({ client }) => client).values()].flatMap((own) => {
    const declines = declinesAt(own, RATE_MIN);
    if (declines.length < ROUTINE_DECLINES) return declines;
    return declines.flatMap((one) =>
      one.sinceMs === one.untilMs
        ? one
        : declinesAt(one.changes, Math.max(RATE_MIN, (EDGE_RATE_SHARE * one.lost) / (one.untilMs - one.sinceMs))),
    );
  });
}

/** Returns the declines that are at least twice as large as the routine ones of their client and table. */
export function unusualDeclines(declines: readonly Decline[]): Decline[] {
  return [...Map.groupBy(declines, ({ table, client }) => `${table} ${client}`).values()].flatMap((own) => {
    const routine = own.map(({ lost }) => lost).sort((a, b) => b - a)[ROUTINE_DECLINES - 1] ?? 0;
    return own.filter(({ lost }) => lost >= 2 * routine);
  });
}

/** Returns the runs of changes in which the loss exceeds `rate` by the most, as in the search for a maximum subarray. */
function declinesAt(changes: readonly TableChange[], rate: number): Decline[] {
  const timeAt = (at: number): number => changes[at]?.transaction.atMs ?? 0;
  const declines: Decline[] = [];
  for (let first = 0; first < changes.length; first++) {
    let [lost, best, last] = [0, 0, first];
    // A jump back in time ends a decline too, or its period would include all that the client has deleted in between.
    for (let at = first; at < changes.length && Math.abs(timeAt(at) - timeAt(last)) <= PAUSE_MS; at++) {
      const { deleted, created } = changes[at] as TableChange;
      const allowance = rate * Math.max(0, timeAt(at) - timeAt(first));
      if (at > first && lost <= allowance) break;
      lost += deleted.length - CREATION_WEIGHT * created;
      if (lost - allowance > best) [best, last] = [lost - allowance, at];
    }
    if (best === 0) continue;
    declines.push(declineOf(changes.slice(first, last + 1)));
    first = last;
  }
  return declines;
}

function declineOf(changes: readonly TableChange[]): Decline {
  const { table, client } = changes[0] as TableChange;
  // Each member dates the transactions of its own clients, so the times need not ascend.
  const times = changes.map(({ transaction }) => transaction.atMs).sort((a, b) => a - b);
  return { table, client, changes, sinceMs: times[0] ?? 0, untilMs: times.at(-1) ?? 0, lost: netLoss(changes) };
}

/**
 * Returns how many rows of a decline are still missing. `later` are the table's changes after it. If the log does not show the
 * name of a deleted row, any growth of the table counts as its return.
 */
export function stillMissing({ changes, lost }: Decline, later: readonly TableChange[]): number {
  const gone = changes.flatMap(({ deleted }) => deleted).filter(({ isBack }) => !isBack);
  const unnamed = gone.filter(({ key }) => key === undefined).length;
  let [growth, growthMax] = [0, 0];
  for (const { created, deleted } of later) {
    growth += created - deleted.length;
    growthMax = Math.max(growthMax, growth);
  }
  const returned = changes.reduce((sum, { deleted }) => sum + deleted.length, 0) - gone.length;
  return Math.min(lost, gone.length) - Math.min(unnamed, Math.max(0, growthMax - returned));
}
