/** Runs one transaction, from the caller's function to its answer. */
import { publishTransaction, publishWarning, transactionChannel } from "../../runtime/edge/diagnostics.ts";
import type { SentOn } from "../../session/edge/calls.ts";
import { synchronous } from "../../safety.ts";
import { TransactionBuilder } from "../builder.ts";
import { commitError, explainRefusal } from "../commit-checks.ts";
import { changesData } from "../decision.ts";
import { needsCount, withExpectations } from "../expectations.ts";
import { guardInserts } from "../insert-guard.ts";
import { answerOf } from "../judge.ts";
import { inWireOrder, type LaidOperation } from "../layout.ts";
import type { SurvivalPlan } from "../survival.ts";
import { answered, type Answered, type Pending, PendingCount } from "../symbols.ts";
import type { Call } from "./call.ts";
import { findMatches } from "./find-matches.ts";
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
  if (!isWrite) return run();
  // Later writes must not be sent between the requests of this one.
  if (builder.operations.some(needsCount)) return call.inTurn(run, "alone");
  return call.inTurn(run, call.mode === "plain" || builder.operations.some(canBlock) ? undefined : "overlapping");
}

/** Runs the builder function, and returns the closed builder with the function's value. */
export function buildTransaction<T>(
  { host, options }: Call,
  build: (tx: TransactionBuilder) => T,
): { readonly builder: TransactionBuilder; readonly value: T } {
  options.signal?.throwIfAborted();
  const builder = new TransactionBuilder(host.encoder());
  if (options.lock !== undefined) builder.assertLock(options.lock.name);
  const value = synchronous(build(builder), "transact");
  builder.close(value);
  return { builder, value };
}

/** Sends what a closed builder holds, and these further verifications. */
export async function commit<T>(
  call: Call,
  builder: TransactionBuilder,
  value: T,
  waits: readonly LaidOperation[] = [],
): Promise<Answered<T>> {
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
  const laid = inWireOrder(builder.operations.concat(waits));
  const rows = survival?.plan(returned);
  const isCounted = laid.some(needsCount);
  // Nothing was committed before a repetition.
  for (let attempt = 1; ; attempt++) {
    const matches = isCounted ? await findMatches(call, laid, attempt) : undefined;
    const operations = withExpectations(laid, matches).concat(rows?.checks ?? []);
    const mayGuard = isGuarded && host.sentOn()?.refusesUuid !== true;
    const guard = mayGuard ? guardInserts(operations, () => host.clock.randomUuid(), rows?.sure) : undefined;
    const report = new Report(call, operations.length);
    const sent = await send(call, { operations, guard, dryRun, onSent: report.onSent });
    if (sent.type === "unguarded") noteUnguarded(host, report.on);
    else if (sent.type !== "failed" || sent.failed?.role !== "count")
      return await answer(call, { sent, operations, rows, report }, value);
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
  readonly sent: Exclude<Sent, { type: "unguarded" }>;
  readonly operations: readonly LaidOperation[];
  readonly rows: SurvivalPlan | undefined;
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
  if (error !== undefined) throw error;
  if (rows !== undefined && rows.unclear.length > 0 && !dryRun)
    await lookUp(host, rows.unclear, results, call.leftMs, options);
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
