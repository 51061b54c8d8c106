/** Lets the calls of one owner run one after the other. Side by side, each would plan without the rows of the others. */
import { TimeoutError, ValueError, type WaitOptions } from "@ovnha/ovsdb";
import { followAbort, unfollowAbort } from "@ovnha/ovsdb/internal";

const WAITING_MAX = 100_000;

type After = (waitMs: number, run: () => void) => () => void;

export class Turns {
  /** By owner, the functions that start the waiting calls. An owner has an entry while one of its calls runs. */
  readonly #waiting = new Map<unknown, Set<() => void>>();
  readonly #after: After;

  constructor(after: After) {
    this.#after = after;
  }

  /** Runs `work` when the earlier calls of the owner have ended. A call that gives up before that has sent nothing. */
  async run<T>(owner: unknown, options: WaitOptions, work: () => Promise<T>): Promise<T> {
    const waiting = this.#waiting.get(owner);
    if (waiting === undefined) this.#waiting.set(owner, new Set());
    else await this.#wait(waiting, options);
    try {
      return await work();
    } finally {
      const [next] = this.#waiting.get(owner) ?? [];
      if (next === undefined) this.#waiting.delete(owner);
      else next();
    }
  }

  #wait(waiting: Set<() => void>, { signal, timeoutMs = Number.POSITIVE_INFINITY }: WaitOptions): Promise<void> {
    signal?.throwIfAborted();
    if (waiting.size >= WAITING_MAX)
      throw new ValueError(undefined, undefined, `${WAITING_MAX} calls of this owner are waiting; await some first`);
    return new Promise((resolve, reject) => {
      const leave = (settle: () => void): void => {
        waiting.delete(start);
        disarm?.();
        unfollowAbort(signal, abort);
        settle();
      };
      const start = (): void => leave(resolve);
      const abort = (): void => leave(() => reject(signal?.reason));
      const late = "an earlier call of this owner has not ended in time, and nothing was sent; raise timeoutMs";
      const expire = (): void => leave(() => reject(new TimeoutError(late)));
      const disarm = timeoutMs < 2 ** 31 ? this.#after(timeoutMs, expire) : undefined;
      followAbort(signal, abort);
      waiting.add(start);
    });
  }
}
