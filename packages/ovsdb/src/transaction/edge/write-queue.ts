/** Keeps the writes of one client in the order of their calls, and knows when all of them have ended. */
import { type ClosedError, LimitError } from "../../error/index.ts";
import type { Write } from "../sequence/sequence.ts";

/** The place of one write in the queue. */
export type Ticket = {
  /** Resolves when the write may start. It is undefined if it may start at once. */
  readonly ready: Promise<void> | undefined;
  /** Returns a promise for the end of the earlier writes, or undefined if they have ended. */
  earlier(): Promise<void> | undefined;
  /** Lets the next write start behind this one, if it can overlap. Undefined withdraws the invitation. */
  invite(write: Write | undefined): void;
  /** Returns the write whose invitation has started this one. */
  ahead(): Write | undefined;
  /** Stops holding up the later writes. */
  pass(): void;
  /** Call it when the write has ended, also if it has never started. */
  end(): void;
};

export type Waiting = {
  /** When the write should stop waiting for an edit that keeps losing. */
  readonly urgentMs: number;
  /** The write can start after an invitation, and then waits for {@link Ticket.earlier} itself. */
  readonly canOverlap: boolean;
};

type Entry = Waiting & {
  invitation?: Write | undefined;
  ahead?: Write | undefined;
  /** It is undefined once the write has started. */
  start?: (() => void) | undefined;
  becomeFirst?: (() => void) | undefined;
};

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

  /** Whether a write waits for another one. */
  get hasWaiting(): boolean {
    return this.#line.size > 1;
  }

  /** Whether a write that waits has reached the time at which it became urgent. */
  hasUrgent(nowMs: number): boolean {
    const [, ...waiting] = this.#line;
    return waiting.some(({ urgentMs }) => urgentMs <= nowMs);
  }

  /** Adds a write. @throws ClosedError after {@link close}. */
  add(waiting: Waiting): Ticket {
    if (this.#closing !== undefined) throw this.#closing.error;
    if (this.#line.size >= this.#max) {
      const remedy = "wait for pending calls to finish, or raise pendingCallsMax";
      throw new LimitError("pendingCallsMax", `too many writes are waiting (the limit is ${this.#max}); ${remedy}`);
    }
    return this.#add(waiting);
  }

  /** Adds a question about an earlier write, which is allowed after {@link close} too. */
  addQuestion(): Ticket {
    return this.#add({ urgentMs: Number.POSITIVE_INFINITY, canOverlap: false });
  }

  /** Runs `action` after the writes that are now in the queue, and before any later one. Without any, it runs at once. */
  async afterQueued(action: () => void): Promise<void> {
    const { ready, end } = this.addQuestion();
    if (ready !== undefined) await ready;
    action();
    end();
  }

  /** Refuses further writes. Resolves when the others have ended. */
  close(error: ClosedError): Promise<void> {
    this.#closing ??= { error, drained: Promise.withResolvers() };
    if (this.isIdle) this.#closing.drained.resolve();
    return this.#closing.drained.promise;
  }

  #add({ urgentMs, canOverlap }: Waiting): Ticket {
    const entry: Entry = { urgentMs, canOverlap };
    const ready = this.#line.size === 0 ? undefined : new Promise<void>((resolve) => (entry.start = resolve));
    this.#line.add(entry);
    this.#unfinished++;
    if (ready !== undefined) this.#advance();
    const pass = (): void => {
      if (this.#line.delete(entry)) this.#advance();
    };
    return {
      // An invited write starts at once, so that the server has work while the program makes further calls.
      ready: entry.start === undefined ? undefined : ready,
      earlier: () => {
        const [first] = this.#line;
        return first === entry || !this.#line.has(entry)
          ? undefined
          : new Promise((resolve) => (entry.becomeFirst = resolve));
      },
      invite: (write) => {
        entry.invitation = write;
        if (write !== undefined) this.#advance();
      },
      ahead: () => entry.ahead,
      pass,
      end: () => {
        pass();
        if (--this.#unfinished === 0) this.#closing?.drained.resolve();
      },
    };
  }

  #advance(): void {
    let previous: Entry | undefined;
    for (const entry of this.#line) {
      if (previous === undefined) {
        entry.becomeFirst?.();
        entry.becomeFirst = undefined;
      }
      if (entry.start !== undefined) {
        if (previous !== undefined && (previous.invitation === undefined || !entry.canOverlap)) return;
        entry.ahead = previous?.invitation;
        entry.start();
        entry.start = undefined;
      }
      previous = entry;
    }
  }
}
