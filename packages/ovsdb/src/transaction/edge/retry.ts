/**
 * The option `retryWrites`: after a lost reply, finds out what became of the write, and sends it again only if that is harmless.
 *
 * For example, the leader is killed while it has an insert. If the next leader has the row, the call resolves. If it lacks the row
 * and the old server can no longer commit it, the insert is sent again. Otherwise the call fails as it would without the option.
 */
import { OutcomeUnknownError, TransportError } from "../../error/index.ts";
import type { TransactHost, TransactOptions } from "./host.ts";

/** The write itself may be what ends the servers, so it must not visit every member of a large cluster. */
const BROKEN_CONNECTIONS_MAX = 3;

/** What one call remembers across its attempts. */
export class Retries {
  /** Returns whether it does no harm to apply the write although it may have been applied. */
  isRepeatable: () => boolean = () => false;
  readonly #host: TransactHost;
  readonly #options: TransactOptions;
  readonly #deadlineMs: number;
  #brokenConnections = 0;
  /** The loss of an attempt that may have been committed, and is being repeated. */
  #doubt: OutcomeUnknownError | undefined;

  constructor(host: TransactHost, options: TransactOptions, deadlineMs: number) {
    this.#host = host;
    this.#options = options;
    this.#deadlineMs = deadlineMs;
  }

  /** Whether an attempt that may have been committed is being repeated. */
  get isInDoubt(): boolean {
    return this.#doubt !== undefined;
  }

  /**
   * Returns true if the lost attempt was committed, and false if it may be sent again. `isBlind`: its guard has no rows, because
   * it seemed to change nothing.
   *
   * @throws OutcomeUnknownError otherwise.
   */
  async wasCommitted(lost: OutcomeUnknownError, isBlind = false): Promise<boolean> {
    const { resolve, cause, details = lost.message } = lost;
    const { signal } = this.#options;
    const timeoutMs = this.#deadlineMs - this.#host.clock.nowMs();
    if (resolve === undefined || timeoutMs <= 0 || this.#host.closing.aborted) throw lost;
    // It rejects only for the signal, or when the database is closed.
    const outcome = await resolve({ timeoutMs, signal }).catch(() => Promise.reject(lost));
    if (outcome.committed === true) return true;
    if (cause instanceof TransportError && ++this.#brokenConnections >= BROKEN_CONNECTIONS_MAX) {
      const why = `${details}. It was not sent again, because ${BROKEN_CONNECTIONS_MAX} connections have ended during this write, which may be the cause`;
      const canAskAgain = outcome.committed === false || outcome.canAskAgain;
      throw new OutcomeUnknownError(why, { cause, resolve, canAskAgain });
    }
    if (isBlind && outcome.committed === false) this.#doubt ??= new OutcomeUnknownError(details, { cause });
    if (outcome.committed === false) return false;
    const { why, canAskAgain } = outcome;
    const unknown = new OutcomeUnknownError(`${details}, and that could not be decided: ${why}`, {
      cause,
      resolve,
      canAskAgain,
    });
    if (canAskAgain === true || !this.isRepeatable()) throw unknown;
    this.#doubt = unknown;
    return false;
  }

  /** Returns the error for the call. Most errors say that nothing was committed, which is not known after a doubtful attempt. */
  errorFor(error: unknown): unknown {
    return this.#doubt ?? error;
  }
}

/** Returns undefined unless the call or its client has `retryWrites`. */
export function retriesFor(host: TransactHost, options: TransactOptions, deadlineMs: number): Retries | undefined {
  const isWanted = (options.retryWrites ?? host.retryWrites) && options.once !== false && options.dryRun !== true;
  return isWanted ? new Retries(host, options, deadlineMs) : undefined;
}
