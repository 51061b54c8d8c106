/** Measures how long a write takes until it is committed. */
import { randomUUID } from "node:crypto";
import { type Json, openSession, type TlsSource } from "@ovnha/ovsdb";
import type { Dialer } from "@ovnha/ovsdb/transport";
import { ClusterError } from "@ovnha/cluster/core";
import { type NoOpTarget, noOpColumns, noOpOperations, noOpRows } from "../no-op.ts";

export type ProbeOptions = {
  readonly database: string;
  /** The row of an earlier probe. Saves the search for one. */
  readonly target?: NoOpTarget | undefined;
  readonly tls?: TlsSource | undefined;
  /** Opens the connections, in place of sockets and `tls`; see `dialerOf` of `@ovnha/cluster/kubernetes`. */
  readonly transport?: Dialer | undefined;
  /** Limit for the whole probe, in ms. Default: 10,000. Without a quorum, the probe takes this long. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

export type ProbeResult =
  /** It was committed; `latencyMs` is from sending to the reply, which comes after the commit. */
  | {
      readonly type: "committed";
      readonly remote: string;
      readonly latencyMs: number;
      /** `_Server.index` of that server. */
      readonly indexBefore: number;
      readonly indexAfter: number;
      /** For the next probe. */
      readonly target: NoOpTarget;
    }
  /** No table has a row and a column for a write that changes nothing. */
  | { readonly type: "impossible"; readonly remote: string; readonly why: string }
  | {
      readonly type: "failed";
      readonly remote: string;
      readonly afterMs: number;
      readonly why: string;
      /** Whether the write was sent. It was refused, or it can still be committed. */
      readonly isSent: boolean;
    };

/**
 * Writes once through the server at the remote, which forwards the write to the leader. No data changes, and no client gets a
 * notification; see `noOpOperations`.
 */
export async function probeWrite(remote: string, options: ProbeOptions): Promise<ProbeResult> {
  const { database, tls, transport, signal, timeoutMs = 10_000 } = options;
  const startedMs = performance.now();
  const rest = (): number => Math.max(1, timeoutMs - (performance.now() - startedMs));
  await using session = openSession(remote, { tls, transport, connectMs: timeoutMs, timeoutMs, signal });
  const call: Call = (method, params) => session.call(method, params, { timeoutMs: rest() });
  let known = options.target;
  let isSent = false;
  try {
    for (let tries = TRIES_MAX; ; tries--) {
      const target = known ?? (await findTarget(call, database));
      if (typeof target === "string") return { type: "impossible", remote, why: target };
      const indexBefore = await readIndex(call, database);
      const sentMs = performance.now();
      isSent = true;
      const reply = await call("transact", [database, ...(noOpOperations(target, randomUUID()) as Json[])]);
      const latencyMs = performance.now() - sentMs;
      const refusal = refusalIn(reply);
      // A client has deleted or changed that row meanwhile. Nothing was written; the next try uses another row.
      if (refusal === GONE && tries > 1) {
        known = undefined;
        isSent = false;
        continue;
      }
      if (refusal !== undefined) return { type: "failed", remote, afterMs: latencyMs, why: refusal, isSent };
      return { type: "committed", remote, latencyMs, indexBefore, indexAfter: await readIndex(call, database), target };
    }
  } catch (error) {
    if (signal?.aborted) throw new ClusterError("ABORTED", "the probe was aborted", { cause: error });
    return { type: "failed", remote, afterMs: performance.now() - startedMs, why: (error as Error).message, isSent };
  }
}

const TRIES_MAX = 3;
const COLUMNS_MAX = 20;
/** The refusal of a write whose row a client has deleted or changed. */
export const GONE = "the row is gone";

export type Call = (method: "transact" | "get_schema", params: readonly Json[]) => Promise<Json>;

/** Returns a row that can take a write without an effect, or the reason why there is none. */
export async function findTarget(call: Call, database: string): Promise<NoOpTarget | string> {
  const columns = noOpColumns(await call("get_schema", [database])).slice(0, COLUMNS_MAX);
  if (columns.length === 0) return `${database} has no column of weak references`;
  // Questions with short answers first; whole tables only if those find no row.
  const questions = [
    ...columns.map((column) => ({
      column,
      where: [...noOpRows(column), ...(column.few === undefined ? [] : [column.few])],
    })),
    ...columns.filter(({ few }) => few !== undefined).map((column) => ({ column, where: noOpRows(column) })),
  ];
  const asked = new Set<string>();
  for (const { column, where } of questions) {
    const { table, isOptional } = column;
    const question = JSON.stringify([table, where]);
    if (asked.has(question)) continue;
    asked.add(question);
    const reply = await call("transact", [database, { op: "select", table, where: where as Json, columns: ["_uuid"] }]);
    const row = firstRow(reply);
    if (row !== undefined) return { table, column: column.column, isOptional, row };
  }
  return `no table of ${database} with a column of weak references has a row`;
}

function firstRow(reply: Json): string | undefined {
  const [result] = reply as unknown as [{ rows?: readonly { _uuid: readonly [string, string] }[] }];
  return result?.rows?.[0]?._uuid[1];
}

/** Returns the last entry of the log that the server has applied. */
export async function readIndex(call: Call, database: string): Promise<number> {
  const where = [["name", "==", database]];
  const reply = await call("transact", [
    "_Server",
    { op: "select", table: "Database", where, columns: ["index"] } as Json,
  ]);
  const [result] = reply as unknown as [{ rows?: readonly { index: unknown }[] }];
  const index = result?.rows?.[0]?.index;
  return typeof index === "number" ? index : 0;
}

/** The error of an operation, or of the commit, which is an additional result (RFC 7047 §4.1.3). */
export function refusalIn(reply: Json): string | undefined {
  for (const result of reply as unknown as readonly ({ error?: string; details?: string; count?: number } | null)[]) {
    if (typeof result?.error === "string")
      return `${result.error}${result.details === undefined ? "" : `: ${result.details}`}`;
    if (result?.count === 0) return GONE;
  }
  return undefined;
}
