/** The `resolve` of an `OutcomeUnknownError`: the limits and the memory around one way of finding an outcome. */
import type { OutcomeResolution, Resolve } from "../../error/index.ts";
import { within } from "../../runtime/edge/wait.ts";
import type { TransactHost } from "./host.ts";

/** Finds the outcome, or rejects if no server has answered. */
type Ask = (limits: { readonly signal: AbortSignal; readonly timeoutMs: number }) => Promise<OutcomeResolution>;

/**
 * The result answers "unknown" when its time is up. It rejects when the caller's signal aborts, or when the database is closed
 * meanwhile; after that, it can be called again.
 */
export function resolverOf(host: TransactHost, ask: Ask): Resolve {
  // A commit that was seen stays a fact when its rows are deleted later.
  let certain: OutcomeResolution | undefined;
  return async ({ timeoutMs = host.transactMs, signal } = {}) => {
    signal?.throwIfAborted();
    if (certain !== undefined) return certain;
    const closing = host.closing.aborted ? undefined : host.closing;
    const stop = new AbortController();
    try {
      const late = (): Error => new Error(`no server answered within ${timeoutMs} ms`);
      const outcome = await within(host.clock, ask({ signal: stop.signal, timeoutMs }), { signal, timeoutMs }, late);
      if (outcome.committed !== "unknown") certain = outcome;
      return outcome;
    } catch (error) {
      signal?.throwIfAborted();
      closing?.throwIfAborted();
      const why = `the cluster could not be asked: ${(error as Error).message}; call resolve() again later`;
      return { committed: "unknown", why, canAskAgain: true };
    } finally {
      stop.abort();
    }
  };
}
