/** Reads the keys before a write, when the client cannot be sure of its own. */
import { TimeoutError } from "../../error/index.ts";
import { pause } from "../../runtime/edge/wait.ts";
import type { SentOn } from "../../session/edge/calls.ts";
import { keysIn, readKeys } from "../sequence/operations.ts";
import type { KeyPlace } from "../sequence/place.ts";
import { type FoundKeys, IDLE_MS_MAX } from "../sequence/sequence.ts";
import type { Call } from "./call.ts";
import type { TransactHost } from "./host.ts";
import type { WriteKey } from "./write-key.ts";

/** The keys are read again after this time, to notice that the own one was removed, and to find those of dead clients. */
const READ_EVERY_MS = IDLE_MS_MAX / 6;
/** A follower or a relay gets this long to catch up, before the client believes that its key is lost. */
const CATCH_UP_READS = 50;
const CATCH_UP_PAUSE_MS = 100;

type WhileDown = "wait" | "reject" | undefined;

export function mustRead({ read }: WriteKey, host: TransactHost): boolean {
  return read === undefined || read.on !== host.sentOn() || host.clock.wallMs() - read.wallMs > READ_EVERY_MS;
}

export async function readKey(key: WriteKey, call: Call, place: KeyPlace, whileDown: WhileDown): Promise<void> {
  const { host } = call;
  for (let reads = 1; ; reads++) {
    const { found, on } = await readOnce(call, place, whileDown);
    const mayLag = !host.isOnLeader() && reads < CATCH_UP_READS;
    if (!mayLag || !key.sequence.wouldLoseOutcome(found)) {
      const wallMs = host.clock.wallMs();
      key.sequence.found(found, wallMs);
      key.read = { on, wallMs };
      return;
    }
    if (call.isOver) throw new TimeoutError("transact: the server did not show this client's write key in time");
    await pause(host.clock, CATCH_UP_PAUSE_MS, call.options.signal);
  }
}

/** A read can be repeated, so it follows the client to the next server. */
async function readOnce(
  { host, options, leftMs }: Call,
  place: KeyPlace,
  whileDown: WhileDown,
): Promise<{ readonly found: FoundKeys; readonly on: SentOn | undefined }> {
  let on: SentOn | undefined;
  const reply = await host.call("transact", [host.database, ...readKeys(place)], leftMs, {
    signal: options.signal,
    whileDown,
    holding: options.lock?.signal,
    triesMax: Number.POSITIVE_INFINITY,
    onSent: (connection) => (on = connection),
  });
  return { found: { ...keysIn(place, reply), clusterId: on?.clusterId }, on };
}
