/** A second connection, to ask about a lost reply when the client itself is closed or does not use the leader. */
import type { Clock } from "../../runtime/edge/clock.ts";
import { within } from "../../runtime/edge/wait.ts";
import type { TransactHost } from "./host.ts";

type Opened = { readonly host: Promise<TransactHost>; readonly stop: AbortController; users: number };

export class LeaderConnection {
  readonly #clock: Clock;
  readonly #open: (signal: AbortSignal) => Promise<TransactHost>;
  /** Shared by all questions that run at the same time. */
  #opened: Opened | undefined;

  /** `open` starts a client that uses only the leader, and that the signal closes. */
  constructor(clock: Clock, open: (signal: AbortSignal) => Promise<TransactHost>) {
    this.#clock = clock;
    this.#open = open;
  }

  async use<T>(signal: AbortSignal, ask: (leader: TransactHost) => Promise<T>): Promise<T> {
    const opened = this.#opened ?? this.#start();
    opened.users++;
    try {
      return await ask(await within(this.#clock, opened.host, { signal }, () => undefined));
    } finally {
      if (--opened.users === 0) {
        this.#opened = undefined;
        opened.host.catch(() => {});
        // Closes it, or ends the attempt to open it, which may have no limit.
        opened.stop.abort();
      }
    }
  }

  #start(): Opened {
    const stop = new AbortController();
    this.#opened = { host: this.#open(stop.signal), stop, users: 0 };
    return this.#opened;
  }
}
