/** Sends events of the keeper to a receiver, in order, without ever delaying a repair. */
import type { Failure } from "./post.ts";

/** If more events wait, the oldest is dropped. */
const WAITING_MAX = 20;

type Send<Event> = (event: Event) => Promise<Failure | undefined>;

export class Outbox<Event> {
  readonly #onFailure: (text: string) => void;
  readonly #waiting: Event[] = [];
  #sending: Promise<void> | undefined;

  constructor(onFailure: (text: string) => void) {
    this.#onFailure = onFailure;
  }

  add(event: Event): void {
    if (this.#waiting.push(event) > WAITING_MAX) this.#waiting.shift();
  }

  /** Sends what waits. An event that was not accepted is sent again at the next call, unless it never will be. Never rejects. */
  flush(send: Send<Event>): Promise<void> {
    this.#sending ??= this.#send(send).finally(() => {
      this.#sending = undefined;
    });
    return this.#sending;
  }

  async #send(send: Send<Event>): Promise<void> {
    for (let event = this.#waiting[0]; event !== undefined; event = this.#waiting[0]) {
      const failure = await send(event);
      if (failure !== undefined) this.#onFailure(failure.text);
      if (failure?.isFinal === false) return;
      if (this.#waiting[0] === event) this.#waiting.shift();
    }
  }
}
