/** Ends a program when its time is up, when its caller cancels it, and with this process. */
import { setTimeout as pause } from "node:timers/promises";
import { endWithUs, isAlive, letGo, sendSignal, type Target } from "./ending.ts";
import { ownClock } from "./own-clock.ts";
import { followAbort, unfollowAbort } from "@ovnha/client/util/abort";

/** How often the rest of a group that has to end is checked, in ms. */
const POLL_MS = 50;

export class Limits implements Disposable {
  /** Why the program was ended, if it was. */
  ended: "timed out" | "canceled" | undefined;
  readonly #target: Target;
  readonly #graceMs: number;
  readonly #cancel: () => void;
  #killer: NodeJS.Timeout | undefined;
  /** When the program is killed; monotonic ms. */
  #killMs = 0;
  readonly #stop: () => void;

  /** The program receives SIGTERM first, and SIGKILL `graceMs` later. */
  constructor(
    target: Target,
    options: { readonly timeoutMs: number; readonly signal: AbortSignal | undefined; readonly graceMs: number },
  ) {
    const { timeoutMs, signal, graceMs } = options;
    this.#target = target;
    this.#graceMs = graceMs;
    // The program keeps this process alive, unless it runs in the background.
    this.#cancel = ownClock.after(timeoutMs, () => this.#end("timed out"), true);
    const onAbort = (): void => this.#end("canceled");
    followAbort(signal, onAbort);
    this.#stop = () => unfollowAbort(signal, onAbort);
    endWithUs(target);
    // The abort may have come while the program was being started.
    if (signal?.aborted === true) onAbort();
  }

  #end(why: "timed out" | "canceled"): void {
    if (this.ended !== undefined) return;
    this.ended = why;
    this.#killMs = performance.now() + this.#graceMs;
    sendSignal(this.#target, "SIGTERM");
    this.#killer = setTimeout(() => this.kill(), this.#graceMs);
  }

  /** Kills the program, or its whole group. */
  kill(): void {
    sendSignal(this.#target, "SIGKILL");
  }

  /**
   * Call this when the program has exited. If its group had to end, this waits for the other processes, which have as long to
   * clean up as the program had. Processes that a program leaves behind when it exits normally are left alone.
   */
  async finish(): Promise<void> {
    this.#clear();
    if (this.ended === undefined || !this.#target.isGroup) return;
    while (performance.now() < this.#killMs && isAlive(this.#target)) await pause(POLL_MS);
    // A process that started during the last check may have been missed.
    this.kill();
  }

  #clear(): void {
    this.#cancel();
    clearTimeout(this.#killer);
    this.#stop();
  }

  [Symbol.dispose](): void {
    this.#clear();
    letGo(this.#target);
  }
}
