/** A write key, with what its client has learned about it from the present server. */
import type { Clock } from "../../runtime/edge/clock.ts";
import type { SentOn } from "../../session/edge/calls.ts";
import { Sequence, type Write } from "../sequence/sequence.ts";

export type WriteKey = {
  readonly sequence: Sequence;
  /** The write that awaits its reply, and that the next one may follow. */
  inFlight: Write | undefined;
  /** The last read of the keys. It is undefined if the key may have changed since. */
  read: { readonly on: SentOn | undefined; readonly wallMs: number } | undefined;
  /** The connection on which the server has refused to store the key, and what to do about that. */
  forbidden: { readonly on: SentOn | undefined; readonly advice: string } | undefined;
};

/** The database gets the key with its first write. */
export function newWriteKey(clock: Clock): WriteKey {
  return {
    sequence: new Sequence(() => clock.randomUuid()),
    inFlight: undefined,
    read: undefined,
    forbidden: undefined,
  };
}
