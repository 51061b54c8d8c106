/** Sends events of the keeper to a webhook, in order, without ever delaying a repair. */
import { post } from "./post.ts";

/** If more events wait, the oldest is dropped. */
const WAITING_MAX = 20;

export class Webhook {
  readonly #onFailure: (text: string) => void;
  readonly #waiting: object[] = [];
  #sending: Promise<void> | undefined;

  constructor(onFailure: (text: string) => void) {
    this.#onFailure = onFailure;
  }

  add(event: object): void {
    if (this.#waiting.push(event) > WAITING_MAX) this.#waiting.shift();
  }

  /** Sends what waits. An event that was not accepted is sent again at the next call, unless it never will be. Never rejects. */
  flush(url: string | undefined): Promise<void> {
    this.#sending ??= this.#send(url).finally(() => {
      this.#sending = undefined;
    });
    return this.#sending;
  }

  async #send(url: string | undefined): Promise<void> {
    for (let event = this.#waiting[0]; event !== undefined; event = this.#waiting[0]) {
      const failure = url === undefined ? undefined : await post(new URL(url), event, "webhook");
      if (failure !== undefined) this.#onFailure(failure.text);
      if (failure?.isFinal === false) return;
      if (this.#waiting[0] === event) this.#waiting.shift();
    }
  }
}
