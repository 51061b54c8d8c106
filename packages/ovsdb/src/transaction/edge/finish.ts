/** What a client does for its writes before it closes. */
import { ClosedError } from "../../error/index.ts";
import { systemClock } from "../../runtime/edge/clock.ts";
import type { TransactHost } from "./host.ts";
import { dropKey } from "./keyed-write.ts";

/** The request to remove the key usually commits even if the client does not wait for its reply. */
const REMOVAL_MS = 500;

/**
 * Refuses further writes, lets the others finish within `closeMs`, and removes the client's write key. Returns undefined if
 * there is nothing to wait for.
 */
export function finishWrites(host: TransactHost, closeMs: number): Promise<void> | undefined {
  const drained = host.writes.close(closedError(host));
  if (host.writes.isIdle && host.key.sequence.removableKey === undefined) return undefined;
  return atMost(host, closeMs, drained).then(() => {
    if (host.writes.isIdle) return atMost(host, REMOVAL_MS, dropKey(host.key, host, REMOVAL_MS));
  });
}

export function closedError({ database }: TransactHost): ClosedError {
  return new ClosedError(`the database ${database} was closed`);
}

/** The limit also runs on the system's clock, because a test's manual clock may stand still while the client closes. */
async function atMost({ clock }: TransactHost, waitMs: number, work: Promise<void>): Promise<void> {
  const late = Promise.withResolvers<void>();
  const timers = [clock, systemClock].map((each) => each.after(waitMs, late.resolve));
  await Promise.race([work, late.promise]);
  for (const disarm of timers) disarm();
}
