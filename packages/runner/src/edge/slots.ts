import { followAbort, unfollowAbort } from "@ovnha/client/util/abort";

/** Limits how many programs run at a time. The others wait in the order of their arrival. */
export class Slots {
  #free: number;
  readonly #waiting = new Set<() => void>();

  constructor(count: number) {
    this.#free = count;
  }

  /** Resolves with the slot, or with undefined if none was free within `timeoutMs` or the signal was aborted. */
  async take(timeoutMs: number, signal: AbortSignal | undefined): Promise<Disposable | undefined> {
    if (this.#free > 0) this.#free--;
    else if (!(await this.#wait(timeoutMs, signal))) return undefined;
    return {
      [Symbol.dispose]: () => {
        const [next] = this.#waiting;
        if (next === undefined) this.#free++;
        else next();
      },
    };
  }

  #wait(timeoutMs: number, signal: AbortSignal | undefined): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (isGiven: boolean): void => {
        this.#waiting.delete(give);
        clearTimeout(timer);
        unfollowAbort(signal, giveUp);
        resolve(isGiven);
      };
      const give = (): void => end(true);
      const giveUp = (): void => end(false);
      const timer = setTimeout(giveUp, timeoutMs);
      followAbort(signal, giveUp);
      this.#waiting.add(give);
    });
  }
}
