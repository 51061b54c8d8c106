/** Keeps the writes of one client in the order of their calls, and knows when all of them have ended. */
import { type ClosedError, LimitError } from "../../error/index.ts";

/** The place of one write in the queue. */
export type Ticket = {
  /** Resolves when no earlier write holds up this one. It is undefined if none did. */
  readonly ready: Promise<void> | undefined;
  /** Lets the next write start. */
  pass(): void;
  /** Call it when the write has ended, also if it has never started. */
  end(): void;
};

type Entry = { readonly urgentMs: number; start: () => void };

export class WriteQueue {
  readonly #max: number;
  /** The first entry has started, and the others wait for it. */
  readonly #line = new Set<Entry>();
  #unfinished = 0;
  #closing: { readonly error: ClosedError; readonly drained: PromiseWithResolvers<void> } | undefined;

  /** @param max writes that may wait. */
  constructor(max: number) {
    this.#max = max;
  }

  /** Whether no write is waiting or running. */
  get isIdle(): boolean {
    return this.#unfinished === 0;
  }

  /** Whether a write that waits has reached the time at which it became urgent. */
  hasUrgent(nowMs: number): boolean {
    const [, ...waiting] = this.#line;
    return waiting.some(({ urgentMs }) => urgentMs <= nowMs);
  }

  /** Adds a write. @throws ClosedError after {@link close}. */
  add(urgentMs: number): Ticket {
    if (this.#closing !== undefined) throw this.#closing.error;
    return this.addQuestion(urgentMs);
  }

  /** Adds a question about an earlier write, which is allowed after {@link close} too. */
  addQuestion(urgentMs: number): Ticket {
    if (this.#line.size >= this.#max) {
      const remedy = "wait for pending calls to finish, or raise pendingCallsMax";
      throw new LimitError("pendingCallsMax", `too many writes are waiting (the limit is ${this.#max}); ${remedy}`);
    }
    const entry: Entry = { urgentMs, start: () => {} };
    const ready = this.#line.size === 0 ? undefined : new Promise<void>((resolve) => (entry.start = resolve));
    this.#line.add(entry);
    this.#unfinished++;
    const pass = (): void => {
      if (!this.#line.delete(entry)) return;
      const [first] = this.#line;
      first?.start();
    };
    const end = (): void => {
      pass();
      if (--this.#unfinished === 0) this.#closing?.drained.resolve();
    };
    return { ready, pass, end };
  }

  /** Refuses further writes. Resolves when the others have ended. */
  close(error: ClosedError): Promise<void> {
    this.#closing ??= { error, drained: Promise.withResolvers() };
    if (this.isIdle) this.#closing.drained.resolve();
    return this.#closing.drained.promise;
  }
}
