/** Sends writes together with a client's write key. sequence/sequence.ts explains why each commits at most once. */
import {
  ConstraintError,
  type OutcomeResolution,
  OutcomeUnknownError,
  type OvsdbError,
  ReferentialError,
  TimedOutError,
  TimeoutError,
  TransportError,
  ValueError,
} from "../../error/index.ts";
import { pause, within } from "../../runtime/edge/wait.ts";
import { committedBefore, type Decision } from "../decision.ts";
import { isFirstRun } from "../insert-guard.ts";
import { insertsSingleRow, removeKey, startEpoch, withKeyChange } from "../sequence/operations.ts";
import type { Write } from "../sequence/sequence.ts";
import { Call } from "./call.ts";
import type { TransactHost } from "./host.ts";
import { type Sent, sendPlain } from "./plain-write.ts";
import { sendUntilPromotion } from "./promotion.ts";
import { mustRead, readKey } from "./read-keys.ts";
import { BROKEN_CONNECTIONS_MAX, type Request, sendOnce } from "./request.ts";
import { resolverOf } from "./resolve.ts";
import type { WriteKey } from "./write-key.ts";

/** A server that refuses the condition again and again has not caught up yet. */
const REFUSED_PAUSE_MS = 50;

const NO_PLACE = "This database has no place for a write key; name a string map with the option writeKeys";
const KEY_LOST = "this client's write key was changed by somebody else, or the cluster was replaced";
const BUSY = "this client's other writes have not ended";
const EMPTY: Request = { operations: [], guard: undefined, dryRun: false, onSent: () => {} };

type Loss = Extract<Decision, { type: "unknown" }>;
/** "settled": the write's `committed` has the answer. "no key": the server does not let this client keep one. */
type Attempt = Decision | { readonly type: "settled" } | { readonly type: "no key"; readonly advice: string };

/** Sends a write until its outcome is known, or its time is up. */
export async function sendKeyed(key: WriteKey, call: Call, request: Request): Promise<Sent> {
  const write = key.sequence.newWrite(call.host.clock.wallMs());
  const place = call.host.keyPlace();
  // Only a new read shows whether the present row may be replaced.
  if (place !== undefined && insertsSingleRow(place, request.operations)) key.read = undefined;
  let loss: Loss | undefined;
  let brokenConnections = 0;
  const earlier = call.earlier();
  let attempt = await (earlier === undefined
    ? attemptWrite(key, call, write, request)
    : attemptBehind(key, call, write, request, earlier));
  while (attempt.type === "unknown") {
    loss = attempt;
    if (call.mode === "once" || call.isOver) break;
    if (loss.cause instanceof TransportError) brokenConnections++;
    attempt =
      brokenConnections < BROKEN_CONNECTIONS_MAX
        ? await attemptWrite(key, call, write, request)
        : { type: "failed", error: givenUp(loss.cause) };
  }
  if (attempt.type === "committed" || attempt.type === "committed before") return attempt;
  // A failure must be final, so an earlier request must not commit after it.
  if (attempt.type !== "unknown" && write.isInDoubt && !call.isOver)
    await settle(key, withoutLock(call), write).catch(() => {});
  if (write.committed === true) return committedBefore(request.operations);
  if (attempt.type === "unknown" || attempt.type === "settled" || write.committed === "unknown" || write.isInDoubt)
    return unknown(key, call, write, loss);
  if (attempt.type !== "no key") return attempt;
  if (call.options.once !== true) return sendPlain(call, request, attempt.advice);
  return { type: "failed", error: new ValueError(undefined, undefined, `once needs a write key. ${attempt.advice}`) };
}

/** Removes the key if no request needs it any more. Other clients remove it later if this fails. */
export async function dropKey(key: WriteKey, host: TransactHost, timeoutMs: number): Promise<void> {
  const [place, name] = [host.keyPlace(), key.sequence.removableKey];
  if (place === undefined || name === undefined) return;
  const options = { whileDown: "reject", changes: true } as const;
  await host.call("transact", [host.database, removeKey(place, name)], timeoutMs, options).catch(() => {});
}

/**
 * Sends a write behind those that await their replies, so that the server need not wait for this client between them. Only a
 * leader holds a request back until it has applied the previous one.
 */
async function attemptBehind(
  key: WriteKey,
  call: Call,
  write: Write,
  request: Request,
  earlier: Promise<void>,
): Promise<Attempt> {
  const { host, options } = call;
  const place = host.keyPlace();
  const ahead = host.usesLeader() && !mustRead(key, host) ? call.ahead : undefined;
  const change = ahead && key.sequence.sendingAfter(write, ahead);
  const operations = place && change && withKeyChange(place, change, request.operations);
  const reply = operations && sendOnce(call, { ...request, operations }, options.whileDown);
  if (reply !== undefined) void extendChain(key, call, write, reply, earlier);
  const decision = await reply;
  // A commit proves that the writes ahead were committed too. Any other reply can be judged only after theirs.
  if (decision?.type === "committed") {
    key.sequence.committed(write);
    return decision;
  }
  // A write whose request is out may be sent again, so it must await its turn even without a server.
  const whileDown = decision === undefined ? options.whileDown : "wait";
  const late = await call.waitFor(earlier, "writes", whileDown).catch((error): Attempt => ({ type: "failed", error }));
  if (decision === undefined) return late ?? attemptWrite(key, call, write, request);

  // If a write ahead has failed, the condition of this request can never hold.
  const attempt = write.committed === false ? undefined : judge(key, host, write, decision);
  if (attempt !== undefined) return attempt;
  if (late === undefined) return attemptWrite(key, call, write, request);
  key.sequence.failed(write);
  return late;
}

/** The last write of a full chain invites the next one when those ahead have ended, unless it has its own reply by then. */
async function extendChain(
  key: WriteKey,
  call: Call,
  write: Write,
  reply: Promise<Decision>,
  earlier: Promise<void>,
): Promise<void> {
  const decision = key.sequence.hasRoom ? undefined : await Promise.race([reply, earlier]);
  if (decision === undefined) call.inviteNext(write, reply);
}

/** Sends a write until the server has accepted its condition, or until its reply is lost. */
async function attemptWrite(key: WriteKey, call: Call, write: Write, request: Request): Promise<Attempt> {
  const { host } = call;
  for (let refusals = 0; ; refusals++) {
    const place = host.keyPlace();
    if (place === undefined) return { type: "no key", advice: NO_PLACE };
    if (key.forbidden !== undefined && key.forbidden.on === host.sentOn())
      return { type: "no key", advice: key.forbidden.advice };
    // Once a request is out, only waiting can avoid an unknown outcome.
    const whileDown = write.isInDoubt ? "wait" : call.options.whileDown;
    try {
      if (refusals > 1) await pause(host.clock, REFUSED_PAUSE_MS, call.options.signal);
      if (refusals > 0 && call.isOver) throw host.unavailable() ?? refusedUntilTimeout();
      if (mustRead(key, host)) await readKey(key, call, place, whileDown);
      if (write.after?.isInDoubt === true) await settle(key, withoutLock(call), write.after);
    } catch (error) {
      key.sequence.failed(write);
      return { type: "failed", error };
    }
    if (write.committed === true || write.committed === "unknown") return { type: "settled" };

    const send = call.mode === "retry" && !host.usesLeader() ? sendUntilPromotion : sendOnce;
    if (key.sequence.needsEpoch) {
      const operations = startEpoch(place, key.sequence.hasRow, host.clock.randomUuid());
      const attempt = judgeEpoch(key, host, await send(withoutLock(call), { ...EMPTY, operations }, whileDown));
      if (attempt !== undefined) return attempt;
      continue;
    }
    const operations = withKeyChange(place, key.sequence.sending(write), request.operations);
    const reply = send(call, { ...request, operations }, whileDown);
    if (request !== EMPTY) call.inviteNext(write, reply);
    const attempt = judge(key, host, write, await reply);
    if (attempt !== undefined) return attempt;
  }
}

/** Tells the sequence what became of one request. Returns undefined if the server has refused the key's condition. */
function judge(key: WriteKey, host: TransactHost, write: Write, decision: Decision): Attempt | undefined {
  const { sequence } = key;
  if (decision.type === "committed") {
    sequence.committed(write);
    return decision;
  }
  const role = decision.type === "failed" ? decision.failed?.role : undefined;
  const error = decision.type === "failed" ? (decision.error as OvsdbError) : undefined;
  const isRefused = role === "sequence" && error?.code === "TIMED_OUT";
  // ovsdb-server runs a request again if the cluster is slow. The reply is that of the last run, and an earlier one may have
  // committed. It may even commit later, if the rows are the same, and only the lock was lost meanwhile.
  const mayHaveRun =
    role === "lock" || (isRefused && !isFirstRun(error.details) && host.sentOn()?.isStandalone !== true);
  if (decision.type === "unknown") sequence.lost(write);
  else if (mayHaveRun) sequence.doubt(write);
  else if (isRefused) sequence.refused(write);
  else sequence.failed(write);
  if (isRefused || write.isInDoubt || decision.type === "committed before") key.read = undefined;
  if (role !== "sequence") return decision;
  return isRefused ? undefined : forbid(key, host, error as OvsdbError);
}

/** Returns undefined if the map has an epoch now. Otherwise the attempt ends like this request, which is a part of it. */
function judgeEpoch(key: WriteKey, host: TransactHost, decision: Decision): Attempt | undefined {
  key.read = undefined;
  if (decision.type === "committed") return undefined;
  if (decision.type !== "failed") return decision;
  const { error, failed } = decision;
  if (error instanceof TimedOutError) return undefined;
  const isAboutPlace = failed !== undefined || error instanceof ConstraintError || error instanceof ReferentialError;
  return isAboutPlace ? forbid(key, host, error as OvsdbError) : decision;
}

/** Only a missing permission lasts. Other causes, such as a row that needs a reference, may be gone by the next write. */
function forbid(key: WriteKey, host: TransactHost, error: OvsdbError): Attempt {
  const advice = `The server refuses the write key (${error.message}); name another string map with the option writeKeys`;
  if (error.code === "PERMISSION") key.forbidden = { on: host.sentOn(), advice };
  return { type: "no key", advice };
}

/** Advances the key without other operations, until the write either has committed or never can. */
async function settle(key: WriteKey, call: Call, write: Write): Promise<void> {
  const fence = key.sequence.newWrite(call.host.clock.wallMs());
  const place = call.host.keyPlace();
  if (write.isInDoubt && place !== undefined) await readKey(key, call, place, "wait");
  while (write.isInDoubt) {
    const attempt = await attemptWrite(key, call, fence, EMPTY);
    if (attempt.type === "failed") throw attempt.error;
    if (attempt.type === "no key") throw new ValueError(undefined, undefined, attempt.advice);
    call.options.signal?.throwIfAborted();
    if (write.isInDoubt && call.isOver)
      throw new TimeoutError("the outcome of an earlier write was not settled in time");
  }
}

function unknown(key: WriteKey, { host }: Call, write: Write, loss: Loss | undefined): Sent {
  const why = loss?.why ?? "transact: the server may have run the request twice, and committed the first run";
  const canAskAgain = write.committed !== "unknown";
  const resolve = resolverOf(host, (limits) => resolveWrite(key, host, write, limits));
  const message = canAskAgain ? why : `${why}, and ${KEY_LOST}`;
  return { type: "unknown", error: new OutcomeUnknownError(message, { cause: loss?.cause, resolve, canAskAgain }) };
}

async function resolveWrite(
  key: WriteKey,
  host: TransactHost,
  write: Write,
  limits: { readonly signal: AbortSignal; readonly timeoutMs: number },
): Promise<OutcomeResolution> {
  if (write.isInDoubt) {
    const ticket = host.writes.addQuestion();
    try {
      if (ticket.ready !== undefined) await within(host.clock, ticket.ready, limits, () => new Error(BUSY));
      const ask = (through: TransactHost): Promise<void> => settle(key, new Call(through, limits), write);
      await (host.closing.aborted ? host.withLeader(limits.signal, ask) : ask(host));
    } finally {
      ticket.end();
    }
  }
  if (write.committed === "unknown") return { committed: "unknown", canAskAgain: false, why: KEY_LOST };
  return { committed: write.committed === true };
}

/** The outcome of a fenced write can be found although its lock is gone. */
function withoutLock({ host, options, leftMs }: Call): Call {
  return new Call(host, { signal: options.signal, timeoutMs: leftMs });
}

function givenUp(cause: unknown): TransportError {
  const why = `${BROKEN_CONNECTIONS_MAX} connections have ended during this write, which may be the cause`;
  return new TransportError(`transact: ${why}, so it was not sent again. Nothing was committed`, { cause });
}

function refusedUntilTimeout(): Error {
  return new TimeoutError("transact: the server did not accept this client's write key in time; nothing was committed");
}
