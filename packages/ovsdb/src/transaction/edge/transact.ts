import { ConflictError, OutcomeUnknownError, ValueError } from "../../error/index.ts";
import {
  publishTransaction,
  publishWarning,
  transactionChannel,
  warningChannel,
} from "../../runtime/edge/diagnostics.ts";
import type { SentOn } from "../../session/edge/life-lock.ts";
import type { Json, JsonObject } from "../../wire/json.ts";
import { TransactionBuilder } from "../builder.ts";
import { commitError, explainRefusal } from "../commit-checks.ts";
import {
  changesData,
  committedBefore,
  type Decision,
  decideByError,
  decideByReply,
  decideByRows,
  type SentTransaction,
} from "../decision.ts";
import { answerOf, unmetExpectation } from "../judge.ts";
import { inWireOrder, type LaidOperation } from "../layout.ts";
import type { Guard } from "../once.ts";
import type { Survival, SurvivalPlan } from "../survival.ts";
import { answered, type Answered, type Pending, PendingRows } from "../symbols.ts";
import { addGuard, DRY_RUN, noteUnguarded, read } from "./guard.ts";
import type { OnSent, TransactHost, TransactOptions } from "./host.ts";
import { readGuard, resolverOf } from "./resolve.ts";
import { type Retries, retriesFor } from "./retry.ts";
import { lookUp, resultLost } from "./returned.ts";

/** What a call adds to the caller's options. Those are never copied, because a copy would lose an inherited `dryRun`. */
export type CallContext = {
  readonly deadlineMs: number;
  readonly onSent: OnSent;
  readonly retries: Retries | undefined;
};

/**
 * Runs the builder function, sends its operations, and returns its value with the results. Throws at once what the
 * builder throws, so call it from an async function.
 */
export function transact<T>(
  host: TransactHost,
  build: (tx: TransactionBuilder) => T,
  options: TransactOptions,
  onSent?: OnSent,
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
      "the function given to transact must not be async; await what you need before calling transact",
    );
  }
  const deadlineMs = host.clock.nowMs() + Number(options.timeoutMs ?? host.transactMs);
  const retries = retriesFor(host, options, deadlineMs);
  const answer = commit(host, builder, value, options, { deadlineMs, onSent, retries });
  return retries === undefined ? answer : answer.catch((error) => Promise.reject(retries.errorFor(error)));
}

/** Sends what a builder holds; shared by `transact` and `edit`. */
export async function commit<T>(
  host: TransactHost,
  builder: TransactionBuilder,
  value: T,
  options: TransactOptions,
  context: CallContext,
): Promise<Answered<T>> {
  builder.close(value);
  const hasWork = builder.operations.some(({ op, role }) => role === "caller" && op !== "comment");
  if (!hasWork) return answered(value, () => undefined);
  const survival = builder.checkReferences();
  const returned = new Set<number>();
  if (survival !== undefined) answered(value, ({ operation }) => returned.add(operation.id));
  let needsWitness = options.once !== false && options.dryRun !== true;
  const laid = inWireOrder(builder.operations);
  // The rows that an edit has read are outdated then, so only the whole edit can run again.
  const guardAttempts = context.retries === undefined ? GUARD_ATTEMPTS : Number.POSITIVE_INFINITY;
  const attempts = laid.some(({ role }) => role === "verify") ? 1 : guardAttempts;
  const uuids: string[] = [];
  for (let attempt = 1; ; attempt++) {
    const rows = survival && { survival, ...survival.plan(returned, needsWitness) };
    const operations = rows === undefined ? laid.slice() : laid.concat(rows.checks);
    const outcome = await attemptCommit(host, { operations, rows, uuids }, value, options, context);
    if ("value" in outcome) return outcome.value;
    if (outcome.type === "lost") attempt--;
    if (outcome.type === "unwitnessed") needsWitness = false;
    if (outcome.type !== "beaten") continue;
    if (attempt >= attempts || host.clock.nowMs() >= context.deadlineMs)
      throw new ConflictError(
        attempt,
        "another writer changed the same rows on every attempt; nothing was committed, so you can retry",
        { cause: outcome.error },
      );
    const pauseMs = Math.min(BEATEN_MS_MAX, 2 ** attempt) * (host.clock.seed() / 2 ** 32);
    await new Promise<void>((resolve) => host.clock.after(pauseMs, resolve));
    options.signal?.throwIfAborted();
  }
}

/** How often a guarded transaction may find its rows changed between its reads and its write. */
const GUARD_ATTEMPTS = 20;
const BEATEN_MS_MAX = 500;

type Attempt = {
  readonly operations: LaidOperation[];
  readonly rows: (SurvivalPlan & { readonly survival: Survival }) | undefined;
  /** The uuids that earlier attempts have given to the inserted rows. With the same ones, at most one attempt can commit. */
  readonly uuids: string[];
};

/** `lost`: the reply is lost, and the transaction may be sent again. */
type Repetition = Extract<Decision, { type: "beaten" | "unguarded" | "unwitnessed" }> | { readonly type: "lost" };

/** Sends the transaction once. Returns its answer, or why it must be sent again. Throws its error. */
async function attemptCommit<T>(
  host: TransactHost,
  { operations, rows, uuids }: Attempt,
  value: T,
  options: TransactOptions,
  context: CallContext,
): Promise<{ readonly value: Answered<T> } | Repetition> {
  const { retries } = context;
  const encoder = host.encoder();
  const leftMs = (): number => Math.max(1, Math.ceil(context.deadlineMs - host.clock.nowMs()));
  let inserts = 0;
  const newUuid = (): string => (uuids[inserts++] ??= host.clock.randomUuid());
  const once = retries === undefined ? options.once : true;
  let guard: Guard | undefined;
  try {
    const adding = addGuard(host, operations, options, { once, leftMs, newUuid, sure: rows?.sure });
    guard = adding instanceof Promise ? await adding : adding;
  } catch (error) {
    if (retries === undefined || !(error instanceof OutcomeUnknownError)) throw error;
    // Nothing was sent, so this only applies the limits.
    await retries.wasCommitted(error);
    return { type: "lost" };
  }
  const sent: SentTransaction = { operations, guard, dryRun: options.dryRun === true };
  const startedMs = host.clock.nowMs();
  const publish = (outcome: "committed" | "failed" | "unknown"): void => {
    if (!transactionChannel.hasSubscribers) return;
    const durationMs = host.clock.nowMs() - startedMs;
    publishTransaction({
      client: host.clientName,
      database: host.database,
      endpoint: on?.endpoint,
      operations: operations.length,
      durationMs,
      outcome,
    });
  };
  const holding = options.lock?.signal;
  const isAlone = (): boolean => holding !== undefined && !holding.aborted;
  let on: SentOn | undefined;
  const onSent = (connection: SentOn | undefined): void => {
    on = connection;
    context.onSent?.(connection);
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
  if (decision.type === "unknown") {
    publish("unknown");
    // A guard without rows shows only that the request has ended.
    const isBlind = guard?.rows.length === 0;
    const resolve =
      isBlind && retries === undefined ? undefined : guard && on && resolverOf(host, { guard, on, isAlone });
    const hint = retries === undefined ? ". The option retryWrites lets a write survive a failover" : "";
    const lost = new OutcomeUnknownError(decision.why + hint, { cause: decision.cause, resolve });
    if (retries === undefined) throw lost;
    if (!(await retries.wasCommitted(lost, isBlind))) return { type: "lost" };
    decision = committedBefore(operations);
  }

  switch (decision.type) {
    case "committed": {
      const { results } = decision;
      if (sent.dryRun) {
        const error = await commitError(encoder, operations, results, (probe) => read(host, probe, leftMs(), options));
        if (error !== undefined) {
          publish("failed");
          throw error;
        }
      }
      publish("committed");
      const unmet = unmetExpectation(operations, results);
      if (unmet !== undefined) throw unmet;
      if (rows !== undefined && !sent.dryRun) {
        if (rows.unclear.length > 0) await lookUp(host, rows.unclear, results, leftMs(), options);
        if (warningChannel.hasSubscribers) warnOfOrphan(host, rows.survival, results);
      }
      return { value: answered(value, (pending) => answerOf(pending, results, encoder)) };
    }
    case "committed before": {
      publish("committed");
      const { results } = decision;
      if (rows !== undefined && rows.unclear.length > 0) await lookUp(host, rows.unclear, results, leftMs(), options);
      const answer = (pending: Pending<unknown>): unknown => {
        if (pending instanceof PendingRows) throw resultLost("its select results were lost when the server retried it");
        return answerOf(pending, results, encoder) ?? Number.NaN;
      };
      return { value: answered(value, answer) };
    }
    case "unwitnessed":
      return decision;
    case "unguarded":
      noteUnguarded(host, on);
      return decision;
    case "beaten":
      publish("failed");
      return decision;
    case "failed":
    case "ask the leader":
      publish("failed");
      throw explainRefusal(encoder, decision.error);
  }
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

function paramsOf(host: TransactHost, { operations, dryRun }: SentTransaction, { comment }: TransactOptions): Json[] {
  const params: Json[] = [host.database];
  for (const { json } of operations) params.push(json);
  const text = host.comment && comment ? `${host.comment}: ${comment}` : host.comment || comment;
  if (text) params.push(host.encoder().comment(text));
  if (dryRun) params.push({ op: "abort" });
  return params;
}
