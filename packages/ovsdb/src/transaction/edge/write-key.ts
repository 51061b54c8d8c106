/** A write key, with what its client has learned about it from the present server. */
import type { Clock } from "../../runtime/edge/clock.ts";
import type { SentOn } from "../../session/edge/calls.ts";
import { Sequence } from "../sequence/sequence.ts";

export type WriteKey = {
  readonly sequence: Sequence;
  /** The last read of the keys. It is undefined if the key may have changed since. */
  read: { readonly on: SentOn | undefined; readonly wallMs: number } | undefined;
  /** The connection on which the server has refused to store the key, and what to do about that. */
  forbidden: { readonly on: SentOn | undefined; readonly advice: string } | undefined;
};

/** Every write carries the ID three times, so it is only the end of a UUID, with 62 random bits. */
const ID_LENGTH = 17;

/** The database gets the key with its first write. */
export function newWriteKey(clock: Clock): WriteKey {
  return {
    sequence: new Sequence(() => clock.randomUuid().slice(-ID_LENGTH)),
    read: undefined,
    forbidden: undefined,
  };
}
