/** Reports transactions to tracers such as OpenTelemetry. */
import { tracingChannel } from "node:diagnostics_channel";
import type { OnSent, TransactHost } from "./host.ts";

/**
 * Tracing channel `ovnha:ovsdb:transaction`: one call, including its retries. All events of a call receive the same object.
 * `start` runs in the caller's async context, and `asyncEnd` follows whether the call succeeds or fails.
 */
export type TransactionTrace = {
  /** The `clientName` of the client. */
  readonly client: string;
  readonly database: string;
  readonly method: "transact" | "edit" | "upsert" | "select" | "transactRaw";
  /** The address of the server that received the last attempt. It is absent at `start`, and if nothing was sent. */
  readonly endpoint?: string | undefined;
  /** What the call resolved with. For `transactRaw`, this includes the errors of operations. */
  readonly result?: unknown;
  /** Why the call failed. After an `OutcomeUnknownError`, the transaction may still have committed. */
  readonly error?: unknown;
};

const tracing = /* @__PURE__ */ tracingChannel<TransactionTrace>("ovnha:ovsdb:transaction");

/** Runs a call, and traces it if there is a subscriber. */
export function traced<T>(
  host: TransactHost,
  method: TransactionTrace["method"],
  run: (onSent?: OnSent) => Promise<T>,
): Promise<T> {
  if (!hasSubscribers()) return run();
  const trace: TransactionTrace = { client: host.clientName, database: host.database, method };
  const onSent: OnSent = (connection) => void Object.assign(trace, { endpoint: connection?.endpoint });
  // The async function turns a synchronous error into a rejection, which would otherwise get no `asyncEnd`.
  return tracing.tracePromise(async () => run(onSent), trace) as unknown as Promise<T>;
}

/** Not every runtime has `TracingChannel.hasSubscribers`. */
function hasSubscribers(): boolean {
  const { start, end, asyncStart, asyncEnd, error } = tracing;
  return (
    start.hasSubscribers ||
    end.hasSubscribers ||
    asyncStart.hasSubscribers ||
    asyncEnd.hasSubscribers ||
    error.hasSubscribers
  );
}
