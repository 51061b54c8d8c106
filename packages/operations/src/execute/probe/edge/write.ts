/** Measures how long a write takes until it is committed. */
import { randomUUID } from "node:crypto";
import { type Json, openSession, type TlsSource } from "@ovnha/client";
import { ownClock } from "@ovnha/runner/internal";
import type { Dialer } from "@ovnha/client/transport";
import { ClusterError } from "@ovnha/cluster/core";
import { type ProbeTarget, probeColumns, probeOperations } from "../test-write.ts";

export type ProbeOptions = {
  readonly database: string;
  /** The row of an earlier probe. Saves the search for one. */
  readonly target?: ProbeTarget | undefined;
  readonly tls?: TlsSource | undefined;
  /** Opens the connections, in place of sockets and `tls`; see `dialerOf` of `@ovnha/cluster/internal`. */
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
      readonly target: ProbeTarget;
    }
  /** No row has a map that can take the key. */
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
 * Writes once through the server at the remote, which forwards the write to the leader. It sets the key `ovnha-probe` in
 * `external_ids` or `other_config` of one row: of `Connection`, or else of the global table, or else of any table.
 */
export async function probeWrite(remote: string, options: ProbeOptions): Promise<ProbeResult> {
  const { database, tls, transport, signal, timeoutMs = 10_000 } = options;
  const startedMs = ownClock.nowMs();
  const rest = (): number => Math.max(1, timeoutMs - (ownClock.nowMs() - startedMs));
  await using session = openSession(remote, {
    tls,
    transport,
    connectMs: timeoutMs,
    timeoutMs,
    signal,
    clock: ownClock,
  });
  const call: Call = (method, params) => session.call(method, params, { timeoutMs: rest() });
  let known = options.target;
  let isSent = false;
  try {
    for (let tries = TRIES_MAX; ; tries--) {
      const target = known ?? (await findTarget(call, database));
      if (typeof target === "string") return { type: "impossible", remote, why: target };
      const indexBefore = await readIndex(call, database);
      const sentMs = ownClock.nowMs();
      isSent = true;
      const reply = await call("transact", [database, ...(probeOperations(target, randomUUID()) as Json[])]);
      const latencyMs = ownClock.nowMs() - sentMs;
      const refusal = refusalIn(reply);
      // A client has deleted that row meanwhile. Nothing was written; the next try uses another row.
      if (refusal === GONE && tries > 1) {
        known = undefined;
        isSent = false;
        continue;
      }
      if (refusal !== undefined) return { type: "failed", remote, afterMs: latencyMs, why: refusal, isSent };
      return { type: "committed", remote, latencyMs, indexBefore, indexAfter: await readIndex(call, database), target };
    }
  } catch (error) {
    if (signal?.aborted) throw new ClusterError("ABORTED", "the test write was aborted", { cause: error });
    return { type: "failed", remote, afterMs: ownClock.nowMs() - startedMs, why: (error as Error).message, isSent };
  }
}

const TRIES_MAX = 3;
/** The refusal of a write whose row a client has deleted. */
export const GONE = "the row has been deleted";

export type Call = (method: "transact" | "get_schema", params: readonly Json[]) => Promise<Json>;

/** Returns a row that can take the test write, or the reason why there is none. */
export async function findTarget(call: Call, database: string): Promise<ProbeTarget | string> {
  for (const { table, column } of probeColumns(await call("get_schema", [database]))) {
    const row = firstRow(await call("transact", [database, { op: "select", table, where: [], columns: ["_uuid"] }]));
    if (row !== undefined) return { table, column, row };
  }
  return `${database} has no row with external_ids or other_config`;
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

/** Returns the first error tag in a reply, such as "timed out" (RFC 7047 §3.1). */
export function errorTagIn(reply: Json): string | undefined {
  const results = reply as unknown as readonly ({ error?: string } | null)[];
  return results.find((result) => typeof result?.error === "string")?.error;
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
