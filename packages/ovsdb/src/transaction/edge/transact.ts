import { ConflictError, OutcomeUnknownError, type Resolve, ValueError } from "../../error/index.ts";
import { publishTransaction, transactionChannel } from "../../runtime/edge/diagnostics.ts";
import type { SentOn } from "../../session/edge/life-lock.ts";
import type { Json } from "../../wire/json.ts";
import { TransactionBuilder } from "../builder.ts";
import {
  changesData,
  type Decision,
  decideByError,
  decideByReply,
  decideByRows,
  type SentTransaction,
} from "../decision.ts";
import { answerOf, unmetExpectation } from "../judge.ts";
import { inWireOrder, type LaidOperation } from "../layout.ts";
import { answered, type Answered } from "../symbols.ts";
import { addGuard, DRY_RUN, noteUnguarded } from "./guard.ts";
import type { TransactHost, TransactOptions } from "./host.ts";
import { readGuard, resolveOutcome } from "./resolve.ts";

/**
 * Runs the builder function, sends its operations, and returns its value with the results. Throws at once what the
 * builder throws, so call it from an async function.
 */
export function transact<T>(
  host: TransactHost,
  build: (tx: TransactionBuilder) => T,
  options: TransactOptions,
): Promise<Answered<T>> {
  options.signal?.throwIfAborted();
  const encoder = host.encoder();
  const builder = new TransactionBuilder(encoder);
  if (options.lock !== undefined) builder.assertLock(options.lock.name);
  const value = build(builder);
  if (typeof (value as { then?: unknown } | undefined)?.then === "function") {
    throw new ValueError(
      undefined,
      undefined,
      "the function given to transact must not be async: read what it needs before, so that the operations are one whole",
    );
  }
  return commit(host, builder, value, options);
}

/** Sends what a builder holds; shared by `transact` and `edit`. */
export async function commit<T>(
  host: TransactHost,
  builder: TransactionBuilder,
  value: T,
  options: TransactOptions,
): Promise<Answered<T>> {
  builder.close();
  const hasWork = builder.operations.some(({ op, role }) => role === "caller" && op !== "comment");
  if (!hasWork) return answered(value, () => undefined);
  builder.checkReferences();
  const deadlineMs = host.clock.nowMs() + (options.timeoutMs ?? host.transactMs);
  const laid = inWireOrder(builder.operations);
  // The rows that an edit has read are outdated then, so only the whole edit can run again.
  const attempts = laid.some(({ role }) => role === "verify") ? 1 : GUARD_ATTEMPTS;
  for (let attempt = 1; ; attempt++) {
    const outcome = await attemptCommit(host, laid.slice(), value, options, deadlineMs);
    if ("value" in outcome) return outcome.value;
    if (outcome.type === "unguarded") continue;
    if (attempt >= attempts || host.clock.nowMs() >= deadlineMs)
      throw new ConflictError(attempt, "another writer changed the same rows each time; nothing was committed", {
        cause: outcome.error,
      });
    const pauseMs = Math.min(BEATEN_MS_MAX, 2 ** attempt) * (host.clock.seed() / 2 ** 32);
    await new Promise<void>((resolve) => host.clock.after(pauseMs, resolve));
    options.signal?.throwIfAborted();
  }
}

/** How often a guarded transaction may find its rows changed between its reads and its write. */
const GUARD_ATTEMPTS = 20;
const BEATEN_MS_MAX = 500;

/** Sends the transaction once. Returns its answer, or why it must be sent again. Throws its error. */
async function attemptCommit<T>(
  host: TransactHost,
  operations: LaidOperation[],
  value: T,
  options: TransactOptions,
  deadlineMs: number,
): Promise<{ readonly value: Answered<T> } | Extract<Decision, { type: "beaten" | "unguarded" }>> {
  const encoder = host.encoder();
  const leftMs = (): number => Math.max(1, Math.ceil(deadlineMs - host.clock.nowMs()));
  const adding = addGuard(host, operations, options, leftMs);
  const guard = adding instanceof Promise ? await adding : adding;
  const sent: SentTransaction = { operations, guard, dryRun: options.dryRun === true };
  const startedMs = host.clock.nowMs();
  const publish = (outcome: "committed" | "failed" | "unknown"): void => {
    if (!transactionChannel.hasSubscribers) return;
    const durationMs = host.clock.nowMs() - startedMs;
    publishTransaction({ database: host.database, operations: operations.length, durationMs, outcome });
  };
  const holding = options.lock?.signal;
  const isAlone = (): boolean => holding !== undefined && !holding.aborted;
  let on: SentOn | undefined;
  const onSent = (connection: SentOn | undefined): void => {
    on = connection;
  };

  let decision = await host
    .call("transact", paramsOf(host, sent, options), leftMs(), {
      signal: options.signal,
      whileDown: options.whileDown,
      holding,
      triesMax: sent.dryRun ? DRY_RUN.triesMax : undefined,
      changes: !sent.dryRun && changesData(operations),
      onSent,
    })
    .then((reply) => decideByReply(sent, reply), decideByError);
  if (decision.type === "ask the leader" && guard !== undefined) {
    const within = { timeoutMs: leftMs(), signal: options.signal };
    const { committed } = await readGuard(host, guard, isAlone(), within).catch(() => ({
      committed: "unknown" as const,
    }));
    decision = decideByRows(sent, decision.error, committed);
  }

  switch (decision.type) {
    case "committed": {
      publish("committed");
      const { results } = decision;
      const unmet = unmetExpectation(operations, results);
      if (unmet !== undefined) throw unmet;
      return { value: answered(value, (pending) => answerOf(pending, results, encoder, operations)) };
    }
    case "committed before": {
      publish("committed");
      const { results } = decision;
      return { value: answered(value, (pending) => answerOf(pending, results, encoder, operations) ?? Number.NaN) };
    }
    case "unguarded":
      noteUnguarded(on);
      return decision;
    case "beaten":
      publish("failed");
      return decision;
    case "failed":
    case "ask the leader":
      publish("failed");
      throw decision.error;
    case "unknown": {
      publish("unknown");
      const { why, cause } = decision;
      if (guard === undefined || on === undefined) throw new OutcomeUnknownError(why, { cause });
      const question = { guard, on, isAlone };
      const resolve: Resolve = (given = {}) => resolveOutcome(host, question, given);
      throw new OutcomeUnknownError(why, { cause, resolve });
    }
  }
}

function paramsOf(host: TransactHost, { operations, dryRun }: SentTransaction, { comment }: TransactOptions): Json[] {
  const params: Json[] = [host.database];
  for (const { json } of operations) params.push(json);
  const text = host.comment && comment ? `${host.comment}: ${comment}` : host.comment || comment;
  if (text) params.push(host.encoder().comment(text));
  if (dryRun) params.push({ op: "abort" });
  return params;
}
