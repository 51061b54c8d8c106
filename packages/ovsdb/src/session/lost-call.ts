/** Decides how a call ends when its reply can no longer arrive. Pure; see session/edge/calls.ts for the calls themselves. */
import { CanceledError, OutcomeUnknownError, type OvsdbError, TransportError } from "../error/index.ts";

export type LostCall = {
  readonly method: string;
  /** The call can change data, so it is never sent a second time. */
  readonly changes: boolean;
  readonly isSent: boolean;
};

/**
 * Returns the error of a call that is given up: `cause` if the call was never sent or cannot change data, otherwise an
 * `OutcomeUnknownError`.
 */
export function errorOfLostCall({ method, changes, isSent }: LostCall, why: string, cause: unknown): unknown {
  if (!isSent || !changes) return cause;
  return new OutcomeUnknownError(`${method} was sent, but ${why}; it may or may not have been committed`, { cause });
}

/**
 * Decides whether a call is sent to the next server after its connection ended, or after the server canceled it.
 * `triesLeft` is the number of connections that may still end while the call waits for its reply.
 */
export function afterLoss(
  call: LostCall & { readonly triesLeft: number },
  cause: OvsdbError | undefined,
): { readonly triesLeft: number } | { readonly error: unknown } {
  const isCanceled = cause instanceof CanceledError;
  const why = isCanceled ? "the server canceled it" : "the connection was lost";
  if (call.changes) return { error: errorOfLostCall(call, why, cause) };
  if (call.triesLeft <= 0) return { error: cause };
  // When this client leaves a healthy server, there is no error. Neither that nor a cancellation is caused by the call.
  if (cause === undefined || isCanceled) return { triesLeft: call.triesLeft };
  if (call.triesLeft > 1) return { triesLeft: call.triesLeft - 1 };
  return {
    error: new TransportError(
      `${call.method}: the connection was lost while the server was handling this request (${cause.message}). The request was not retried on another server, because it may have caused the failure. Nothing was committed. Check that the servers are running, then retry`,
      { cause },
    ),
  };
}
