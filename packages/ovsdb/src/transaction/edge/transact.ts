/** Runs one transaction, from the caller's function to its answer. */
import { ValueError } from "../../error/index.ts";
import {
  publishTransaction,
  publishWarning,
  transactionChannel,
  warningChannel,
} from "../../runtime/edge/diagnostics.ts";
import type { SentOn } from "../../session/edge/calls.ts";
import type { JsonObject } from "../../wire/json.ts";
import { TransactionBuilder } from "../builder.ts";
import { commitError, explainRefusal } from "../commit-checks.ts";
import { changesData } from "../decision.ts";
import { guardInserts } from "../insert-guard.ts";
import { answerOf, unmetExpectation } from "../judge.ts";
import { inWireOrder, type LaidOperation } from "../layout.ts";
import type { Survival, SurvivalPlan } from "../survival.ts";
import { answered, type Answered, type Pending, PendingCount } from "../symbols.ts";
import type { Call } from "./call.ts";
import type { TransactHost } from "./host.ts";
import type { Sent } from "./plain-write.ts";
import { probe } from "./request.ts";
import { lookUp, resultLost } from "./returned.ts";
import { canBlock, send } from "./send.ts";

/**
 * Runs the builder function, sends its operations, and returns its value with the results. Throws at once what the
 * builder throws, so call it from an async function.
 */
export function transact<T>(call: Call, build: (tx: TransactionBuilder) => T): Promise<Answered<T>> {
  const { builder, value } = buildTransaction(call, build);
  const isWrite = call.options.dryRun !== true && changesData(builder.operations);
  const run = (): Promise<Answered<T>> => commit(call, builder, value);
  return isWrite ? call.inTurn(run, call.mode !== "plain" && !builder.operations.some(canBlock)) : run();
}

/** Runs the builder function, and returns the closed builder with the function's value. */
export function buildTransaction<T>(
  { host, options }: Call,
  build: (tx: TransactionBuilder) => T,
): { readonly builder: TransactionBuilder; readonly value: T } {
  options.signal?.throwIfAborted();
  const builder = new TransactionBuilder(host.encoder());
  if (options.lock !== undefined) builder.assertLock(options.lock.name);
  const value = build(builder);
  if (typeof (value as { then?: unknown } | undefined)?.then === "function") {
    throw new ValueError(
      undefined,
      undefined,
      "the function given to transact must not be async; await what you need before calling transact",
    );
  }
  builder.close(value);
  return { builder, value };
}

/** Sends what a closed builder holds. */
export async function commit<T>(call: Call, builder: TransactionBuilder, value: T): Promise<Answered<T>> {
  const { host, options } = call;
  const hasWork = builder.operations.some(
    ({ op, role }) => role === "verify" || (role === "caller" && op !== "comment"),
  );
  if (!hasWork) return answered(value, () => undefined);
  const survival = builder.checkReferences();
  const returned = new Set<number>();
  if (survival !== undefined) answered(value, ({ operation }) => returned.add(operation.id));
  const dryRun = options.dryRun === true;
  const isGuarded = options.once !== false && !dryRun;
  let needsWitness = isGuarded && (call.mode === "plain" || host.keyPlace() === undefined);
  const laid = inWireOrder(builder.operations);
  // Each of the two repetitions happens once for a server. Nothing was committed before them.
  for (;;) {
    const rows = survival && { survival, ...survival.plan(returned, needsWitness) };
    const operations = rows === undefined ? laid.slice() : laid.concat(rows.checks);
    const mayGuard = isGuarded && host.sentOn()?.refusesUuid !== true;
    const guard = mayGuard ? guardInserts(operations, () => host.clock.randomUuid(), rows?.sure) : undefined;
    const report = new Report(call, operations.length);
    const sent = await send(call, { operations, guard, dryRun, onSent: report.onSent });
    if (sent.type === "unwitnessed") needsWitness = false;
    else if (sent.type === "unguarded") noteUnguarded(host, report.on);
    else return await answer(call, { sent, operations, rows, report }, value);
  }
}

/** Publishes what became of one transaction on the diagnostics channel. */
class Report {
  on: SentOn | undefined;
  readonly onSent: (connection: SentOn | undefined) => void;
  readonly #host: TransactHost;
  readonly #operations: number;
  readonly #startedMs: number;

  constructor(call: Call, operations: number) {
    this.#host = call.host;
    this.#operations = operations;
    this.#startedMs = call.host.clock.nowMs();
    this.onSent = (connection) => {
      this.on = connection;
      call.onSent?.(connection);
    };
  }

  publish(outcome: "committed" | "failed" | "unknown"): void {
    if (!transactionChannel.hasSubscribers) return;
    const { clientName: client, database, clock } = this.#host;
    const durationMs = clock.nowMs() - this.#startedMs;
    const [endpoint, operations] = [this.on?.endpoint, this.#operations];
    publishTransaction({ client, database, endpoint, operations, durationMs, outcome });
  }
}

type Ended = {
  readonly sent: Exclude<Sent, { type: "unwitnessed" | "unguarded" }>;
  readonly operations: readonly LaidOperation[];
  readonly rows: (SurvivalPlan & { readonly survival: Survival }) | undefined;
  readonly report: Report;
};

/** Returns the function's value with the results, or throws the transaction's error. */
async function answer<T>(call: Call, { sent, operations, rows, report }: Ended, value: T): Promise<Answered<T>> {
  const { host, options } = call;
  const encoder = host.encoder();
  if (sent.type === "unknown" || sent.type === "failed") {
    report.publish(sent.type);
    throw sent.type === "failed" ? explainRefusal(encoder, sent.error) : sent.error;
  }
  const { results } = sent;
  const dryRun = options.dryRun === true;
  const error = dryRun ? await commitError(encoder, operations, results, (asked) => probe(call, asked)) : undefined;
  report.publish(error === undefined ? "committed" : "failed");
  const unmet = error ?? unmetExpectation(operations, results);
  if (unmet !== undefined) throw unmet;
  if (rows !== undefined && !dryRun) {
    if (rows.unclear.length > 0) await lookUp(host, rows.unclear, results, call.leftMs, options);
    if (warningChannel.hasSubscribers) warnOfOrphan(host, rows.survival, results);
  }
  if (sent.type === "committed") return answered(value, (pending) => answerOf(pending, results, encoder));
  return answered(value, (pending: Pending<unknown>) => {
    if (pending instanceof PendingCount) return Number.NaN;
    if (!results.has(pending.operation.id)) throw resultLost("the rows that it returns were lost with the reply");
    return answerOf(pending, results, encoder);
  });
}

/** Remembers that a server does not support the guard of inserts, and warns about the consequences. */
function noteUnguarded(host: TransactHost, on: SentOn | undefined): void {
  if (on === undefined) return;
  on.refusesUuid = true;
  publishWarning(
    `${on.endpoint} refuses inserts with a chosen uuid, as ovsdb-server before 2.13 does. This server may apply a transaction twice when the cluster is slow, and the outcome cannot be checked after a lost reply. Upgrade to Open vSwitch 2.13 or newer`,
    undefined,
    host.clientName,
  );
}

function warnOfOrphan(host: TransactHost, survival: Survival, results: ReadonlyMap<number, JsonObject>): void {
  const orphan = survival.firstOrphan(results);
  if (orphan === undefined) return;
  publishWarning(
    `an inserted ${orphan.table} row was garbage-collected, because the operation that adds it to a parent matched no rows; add expect({ min: 1 }) to that operation, or expect({ min: 0 }) if this is intended`,
    undefined,
    host.clientName,
  );
}
