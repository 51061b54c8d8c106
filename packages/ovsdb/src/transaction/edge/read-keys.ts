/** Prepares a write: reads the keys when the client cannot be sure of its own, and creates their place if necessary. */
import { errorFromResult, type OvsdbError } from "../../error/index.ts";
import { pause } from "../../runtime/edge/wait.ts";
import type { SentOn } from "../../session/edge/calls.ts";
import { isJsonObject, type Json, type JsonObject } from "../../wire/json.ts";
import { keysIn, readKeys, startEpoch } from "../sequence/operations.ts";
import type { KeyPlace } from "../sequence/place.ts";
import { type FoundKeys, IDLE_MS_MAX } from "../sequence/sequence.ts";
import type { Call } from "./call.ts";
import type { TransactHost } from "./host.ts";
import type { WriteKey } from "./write-key.ts";

/** The keys are read again after this time, to notice that the own one was removed, and to find those of dead clients. */
const READ_EVERY_MS = IDLE_MS_MAX / 6;
/** A follower or a relay gets this long to catch up, before the client believes that its key is lost. */
const CATCH_UP_READS = 20;
const CATCH_UP_PAUSE_MS = 100;

type WhileDown = "wait" | "reject" | undefined;
type Reply = { readonly reply: Json; readonly on: SentOn | undefined };

export function mustRead({ read }: WriteKey, host: TransactHost): boolean {
  return read === undefined || read.on !== host.sentOn() || host.clock.wallMs() - read.wallMs > READ_EVERY_MS;
}

export async function readKey(key: WriteKey, call: Call, place: KeyPlace, whileDown: WhileDown): Promise<void> {
  const { host } = call;
  for (let reads = 1; ; reads++) {
    const answer = await ask(call, readKeys(place), whileDown);
    const mayLag = !host.isOnLeader() && reads < CATCH_UP_READS;
    if (!mayLag || !key.sequence.wouldLoseOutcome(foundIn(place, answer))) return take(key, host, place, answer);
    await pause(host.clock, CATCH_UP_PAUSE_MS, call.options.signal);
  }
}

/** Gives the place the epoch that a first write requires. Returns the server's error if it does not allow that. */
export async function prepareEpoch(
  key: WriteKey,
  call: Call,
  place: KeyPlace,
  whileDown: WhileDown,
): Promise<OvsdbError | undefined> {
  const { host } = call;
  const answer = await ask(call, startEpoch(place, key.sequence.hasRow, host.clock.randomUuid()), whileDown);
  const results: readonly Json[] = Array.isArray(answer.reply) ? answer.reply : [];
  const failure = results.find((result): result is JsonObject => isJsonObject(result) && result["error"] != null);
  if (failure === undefined) return void take(key, host, place, answer);
  const error = errorFromResult(failure, {});
  key.read = undefined;
  return error.code === "TIMED_OUT" ? undefined : error;
}

/** Both requests can be repeated, so they follow the client to the next server. */
async function ask(call: Call, operations: readonly JsonObject[], whileDown: WhileDown): Promise<Reply> {
  const { host, options } = call;
  let on: SentOn | undefined;
  const reply = await host.call("transact", [host.database, ...operations], call.leftMs, {
    signal: options.signal,
    whileDown,
    holding: options.lock?.signal,
    triesMax: Number.POSITIVE_INFINITY,
    onSent: (connection) => (on = connection),
  });
  return { reply, on };
}

function foundIn(place: KeyPlace, { reply, on }: Reply): FoundKeys {
  return { ...keysIn(place, reply), clusterId: on?.clusterId };
}

function take(key: WriteKey, host: TransactHost, place: KeyPlace, answer: Reply): void {
  const wallMs = host.clock.wallMs();
  key.sequence.found(foundIn(place, answer), wallMs);
  key.read = { on: answer.on, wallMs };
}
