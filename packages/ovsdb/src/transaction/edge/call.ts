/** One call of `transact`, `edit` or `upsert`, across all its requests. */
import { TimeoutError } from "../../error/index.ts";
import { within } from "../../runtime/edge/wait.ts";
import type { Write } from "../sequence/sequence.ts";
import type { OnSent, TransactHost, TransactOptions } from "./host.ts";
import type { Ticket } from "./write-queue.ts";

/** A write that is sent with less than this part of its time left would probably end with an unknown outcome. */
const RESERVE = 0.1;

export class Call {
  readonly host: TransactHost;
  /** They are never copied, because a copy would lose an inherited `dryRun`. */
  readonly options: TransactOptions;
  readonly onSent: OnSent;
  /** "once" and "retry" use the client's write key, and only "retry" sends a write again after a lost reply. */
  readonly mode: "plain" | "once" | "retry";
  readonly #timeoutMs: number;
  readonly #deadlineMs: number;
  #ticket: Ticket | undefined;
  #isAside = false;
  #holdsTurn = false;

  constructor(host: TransactHost, options: TransactOptions, onSent?: OnSent) {
    this.host = host;
    this.options = options;
    this.onSent = onSent;
    this.mode = modeOf(options, host.retryWrites);
    this.#timeoutMs = Number(options.timeoutMs ?? host.transactMs);
    this.#deadlineMs = host.clock.nowMs() + this.#timeoutMs;
  }

  /** The time limit for the next request. */
  get leftMs(): number {
    return Math.max(1, Math.ceil(this.#deadlineMs - this.host.clock.nowMs()));
  }

  /** Whether the time is up, or the signal has aborted. A timer can fire a millisecond early. */
  get isOver(): boolean {
    return this.host.clock.nowMs() >= this.#deadlineMs - 1 || this.options.signal?.aborted === true;
  }

  /** Whether too little time is left to start a write that has waited. */
  get isTooLate(): boolean {
    return this.#deadlineMs - this.host.clock.nowMs() < RESERVE * this.#timeoutMs;
  }

  /**
   * Runs a write after this client's earlier writes with a key. A write with a key also holds up the later ones until it has
   * ended. Without an earlier write, `write` starts synchronously. An "overlapping" write may start during the previous one,
   * and must then wait for {@link earlier} itself. With "alone", a write without a key holds up the later ones too.
   */
  async inTurn<T>(write: () => Promise<T>, turn?: "overlapping" | "alone"): Promise<T> {
    const canOverlap = turn === "overlapping";
    const ticket = this.host.writes.add({ urgentMs: this.#deadlineMs - this.#timeoutMs / 2, canOverlap });
    this.#ticket = ticket;
    try {
      if (ticket.ready !== undefined) await this.waitFor(ticket.ready, "writes");
      const result = write();
      if (this.mode === "plain" && turn !== "alone" && !this.#holdsTurn) ticket.pass();
      return await result;
    } finally {
      ticket.end();
    }
  }

  /**
   * For a write with several requests: keeps the later writes waiting until the returned function is called. Call it before
   * the first `await` of the write.
   */
  holdTurn(): () => void {
    this.#holdsTurn = true;
    return () => {
      if (this.mode === "plain") this.#ticket?.pass();
    };
  }

  /** Returns a promise for the end of the earlier writes, or undefined if they have ended. */
  earlier(): Promise<void> | undefined {
    return this.#ticket?.earlier();
  }

  /** The write that has invited this one to follow it. */
  get ahead(): Write | undefined {
    return this.#ticket?.ahead();
  }

  /** Lets the next write send its request behind this one's, until this one has its reply. */
  inviteNext(write: Write, reply: Promise<unknown>): void {
    this.#ticket?.invite(write);
    void reply.then(() => this.#ticket?.invite(undefined));
  }

  /** Lets later writes overtake this one. */
  stepAside(): void {
    this.#isAside = true;
    this.#ticket?.pass();
  }

  get isAside(): boolean {
    return this.#isAside;
  }

  /** Waits for other calls of this client. @throws if they leave this call too little time. */
  async waitFor(
    others: Promise<void>,
    what: string,
    whileDown: TransactOptions["whileDown"] = this.options.whileDown,
  ): Promise<void> {
    const { host, options } = this;
    const unavailable = whileDown === "reject" ? host.unavailable() : undefined;
    if (unavailable !== undefined) throw unavailable;
    const late = (): Error =>
      host.unavailable() ??
      new TimeoutError(`timed out waiting for this client's earlier ${what}, so nothing was sent; raise timeoutMs`);
    await within(host.clock, others, { signal: options.signal, timeoutMs: this.leftMs }, late);
    if (this.isTooLate) throw late();
  }
}

function modeOf({ once, retryWrites, dryRun }: TransactOptions, byDefault: boolean): Call["mode"] {
  if (dryRun === true || once === false) return "plain";
  if (retryWrites ?? byDefault) return "retry";
  return once === true ? "once" : "plain";
}
