/** Adds the guard to a transaction that must not be applied twice; see transaction/once.ts. */
import { ClosedError, OutcomeUnknownError, TransportError } from "../../error/index.ts";
import { publishWarning } from "../../runtime/edge/diagnostics.ts";
import type { InnerOptions } from "../../session/edge/calls.ts";
import type { SentOn } from "../../session/edge/life-lock.ts";
import type { Json, JsonObject } from "../../wire/json.ts";
import { changesData } from "../decision.ts";
import { elementColumns } from "../element-guard.ts";
import { judgeReply } from "../judge.ts";
import type { LaidOperation } from "../layout.ts";
import {
  type Guard,
  guardedRows,
  guardInserts,
  guardWaits,
  hasArithmetic,
  insertWaits,
  isRelative,
  stateProbe,
  touchedRows,
  touchProbe,
} from "../once.ts";
import type { TransactHost, TransactOptions } from "./host.ts";

/**
 * Options for requests that commit nothing although the server does the work of a write, so they can end a server too.
 */
export const DRY_RUN = { triesMax: 1 } as const;

/** What the guard of one attempt needs besides the caller's options. */
export type GuardRequest = {
  readonly once: boolean | undefined;
  readonly leftMs: () => number;
  readonly newUuid: () => string;
  /** See `SurvivalPlan.sure`. */
  readonly sure: ReadonlySet<number> | undefined;
};

/**
 * Adds the operations of a guard, if the transaction needs one and the server supports it. Returns a promise only for a
 * guard that needs reads. Other transactions must be sent in the order of the calls, so their caller must not wait.
 */
export function addGuard(
  host: TransactHost,
  operations: LaidOperation[],
  options: TransactOptions,
  { once, leftMs, newUuid, sure }: GuardRequest,
): Guard | undefined | Promise<Guard | undefined> {
  if (options.dryRun === true || !changesData(operations)) return undefined;
  if (!operations.some(({ op }) => op === "insert"))
    return once === true ? addWaitGuard(host, operations, options, leftMs) : undefined;
  if (once === false || host.sentOn()?.refusesUuid === true) return undefined;
  const guard = guardInserts(operations, newUuid, sure);
  if (guard === undefined) return undefined;
  const useInserts = (): Guard => {
    addWaits(operations, insertWaits(guard, operations));
    return guard;
  };
  // Rows that may vanish guard nothing, so the values of the other rows must do that.
  if (once !== true || guard.mayVanish !== true) return useInserts();
  return addWaitGuard(host, operations, options, leftMs).then((byValues) =>
    byValues !== undefined && byValues.rows.length > 0 ? byValues : useInserts(),
  );
}

/**
 * The reads of a guard are sent only once, like a write. Their loss is reported like that of a write too, so that the caller's
 * one way of handling a lost connection covers it.
 */
function addWaitGuard(...args: Parameters<typeof readWaitGuard>): Promise<Guard | undefined> {
  return readWaitGuard(...args).catch((error: unknown) => {
    if (!(error instanceof TransportError)) throw error;
    const why = "transact: the connection was lost while the write was being prepared, so it was not sent";
    throw new OutcomeUnknownError(why, { cause: error, resolve: async () => ({ committed: false }) });
  });
}

/**
 * A transaction that would change nothing gets a guard without rows: it may be sent again once the first request has ended. That
 * does not hold for arithmetic, because a matching row may appear in between, so the result is undefined then.
 */
async function readWaitGuard(
  host: TransactHost,
  operations: LaidOperation[],
  options: TransactOptions,
  leftMs: () => number,
): Promise<Guard | undefined> {
  // A dry run is sent only once. If the server is already gone, this harmless call notices it and follows the new leader.
  await host.call("echo", [], leftMs(), callOptions(options));
  const touch = touchProbe(operations);
  const inserted = new Set(operations.map(({ json }) => String(json["uuid"]).toLowerCase()));
  const touched = touchedRows(touch, await read(host, touch, leftMs(), options)).filter(
    ({ uuid }) => !inserted.has(uuid),
  );
  const probe = stateProbe(operations, touched);
  const rows = guardedRows(touched, probe, await read(host, probe, leftMs(), options), elementColumns(operations));
  if (rows.length === 0 && hasArithmetic(operations)) return undefined;
  const relative = isRelative(operations);
  addWaits(operations, guardWaits(rows));
  return { kind: "wait", rows, relative };
}

/** The guard comes first: see `inWireOrder`. */
function addWaits(operations: LaidOperation[], waits: readonly JsonObject[]): void {
  if (waits.length === 0) return;
  const laid = waits.map(
    (json, position): LaidOperation => ({
      id: -1 - position,
      role: "once",
      op: "wait",
      table: String(json["table"]),
      json,
      expectation: undefined,
    }),
  );
  operations.unshift(...laid);
}

/** Remembers that a server does not support the guard of inserts, and warns about the consequences. */
export function noteUnguarded(host: TransactHost, on: SentOn | undefined): void {
  if (on === undefined) return;
  on.refusesUuid = true;
  publishWarning(
    `${on.endpoint} refuses inserts with a chosen uuid, as ovsdb-server before 2.13 does. This server may apply a transaction twice when the cluster is slow, and the outcome cannot be checked after a lost reply. Upgrade to Open vSwitch 2.13 or newer`,
    undefined,
    host.clientName,
  );
}

/** Returns the options of the calls that come before a transaction. */
function callOptions(options: TransactOptions): InnerOptions {
  return { signal: options.signal, whileDown: options.whileDown, holding: options.lock?.signal };
}

/** Runs operations that end in `abort`. An error before that is the transaction's own. */
export async function read(
  host: TransactHost,
  operations: readonly JsonObject[],
  timeoutMs: number,
  options: TransactOptions,
): Promise<readonly Json[]> {
  const params = [host.database, ...operations];
  const reply = (await host.call("transact", params, timeoutMs, {
    ...callOptions(options),
    ...DRY_RUN,
  })) as readonly Json[];
  const laid: LaidOperation[] = operations.slice(0, -1).map((json, id) => ({
    id,
    role: "caller",
    op: String(json["op"]),
    table: undefined,
    json,
    expectation: undefined,
  }));
  const failed = reply.slice(0, -1).some((result) => (result as JsonObject | null)?.["error"] != null);
  if (failed) {
    const verdict = judgeReply(laid, reply);
    throw verdict.type === "failed" ? verdict.error : new ClosedError("the dry run failed");
  }
  return reply;
}
