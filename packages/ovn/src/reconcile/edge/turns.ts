/** Lets the calls of one owner run one after the other. Side by side, each would plan without the rows of the others. */
import { TimeoutError, UnavailableError, ValueError, type WaitOptions } from "@ovnha/client";
import { followAbort, unfollowAbort } from "@ovnha/client/util/abort";

const WAITING_MAX = 100_000;

/** Calls that are made together begin to wait a moment after the first one has begun to run. */
const NEARLY = 0.9;

type Clock = { nowMs(): number; after(waitMs: number, run: () => void): () => void };
type Waiting = { readonly sinceMs: number; readonly hasLimit: boolean; start(): void; fail(error: unknown): void };

export class Turns {
  /** By owner, the waiting calls. An owner has an entry while one of its calls runs. */
  readonly #waiting = new Map<unknown, Set<Waiting>>();
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Runs `work` when the earlier calls of the owner have ended. A call that gives up before that has sent nothing. */
  async run<T>(owner: unknown, options: WaitOptions, work: () => Promise<T>): Promise<T> {
    const waiting = this.#waiting.get(owner);
    if (waiting === undefined) this.#waiting.set(owner, new Set());
    else await this.#wait(waiting, options);
    const startMs = this.#clock.nowMs();
    try {
      return await work();
    } catch (error) {
      if (error instanceof UnavailableError && options.timeoutMs === undefined) this.#giveUp(owner, startMs, error);
      throw error;
    } finally {
      const [next] = this.#waiting.get(owner) ?? [];
      if (next === undefined) this.#waiting.delete(owner);
      else next.start();
    }
  }

  /** The client's limit has passed for the calls that have waited as long. Each would otherwise get it once more. */
  #giveUp(owner: unknown, startMs: number, error: UnavailableError): void {
    const nowMs = this.#clock.nowMs();
    for (const call of this.#waiting.get(owner) ?? [])
      if (!call.hasLimit && nowMs - call.sinceMs >= (nowMs - startMs) * NEARLY) call.fail(error);
  }

  #wait(waiting: Set<Waiting>, { signal, timeoutMs }: WaitOptions): Promise<void> {
    signal?.throwIfAborted();
    if (waiting.size >= WAITING_MAX)
      throw new ValueError(
        undefined,
        undefined,
        `${WAITING_MAX} calls are already queued for this owner; wait for some to finish`,
      );
    return new Promise((resolve, reject) => {
      const leave = (settle: () => void): void => {
        waiting.delete(call);
        disarm?.();
        unfollowAbort(signal, abort);
        settle();
      };
      const call: Waiting = {
        sinceMs: this.#clock.nowMs(),
        hasLimit: timeoutMs !== undefined,
        start: () => leave(resolve),
        fail: (error) => leave(() => reject(error)),
      };
      const abort = (): void => call.fail(signal?.reason);
      const late = "timed out waiting for an earlier call for the same owner, so nothing was sent; raise timeoutMs";
      const expire = (): void => call.fail(new TimeoutError(late));
      const disarm = timeoutMs !== undefined && timeoutMs < 2 ** 31 ? this.#clock.after(timeoutMs, expire) : undefined;
      followAbort(signal, abort);
      waiting.add(call);
    });
  }
}
