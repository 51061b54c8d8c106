/** The webhook or the Alertmanager of a keeper, and whether the last delivery to it has failed. */
import type { Terminal } from "../terminal/terminal.ts";
import { type Failure, type Post, postTo, type ReceiverKey } from "./post.ts";

/** `sinceMs` is the time of the first failure in a row, in ms since 1970. */
export type FailedDelivery = { readonly receiver: ReceiverKey; readonly sinceMs: number; readonly text: string };

export class Receiver {
  readonly #key: ReceiverKey;
  readonly #environment: Terminal["environment"];
  #url: string | undefined;
  #post: Post | undefined;
  #failure: FailedDelivery | undefined;

  /** `earlier` has the failures that the previous keeper process has saved. */
  constructor(key: ReceiverKey, environment: Terminal["environment"], earlier: readonly FailedDelivery[] = []) {
    this.#key = key;
    this.#environment = environment;
    this.#failure = earlier.find(({ receiver }) => receiver === key);
  }

  get failure(): FailedDelivery | undefined {
    return this.#failure;
  }

  /** Follows the site file. Returns whether the last delivery has failed with other settings, so that a new one may succeed. */
  use(url: string | undefined): boolean {
    if (url === undefined) this.#failure = undefined;
    if (url === this.#url) return false;
    this.#url = url;
    this.#post = url === undefined ? undefined : postTo(url, this.#key, this.#environment);
    return this.#failure !== undefined;
  }

  /** Returns why the delivery has failed. Without a URL, it drops the body. Never rejects. */
  async post(body: object): Promise<Failure | undefined> {
    const failure = await this.#post?.(body);
    const { sinceMs = Date.now() } = this.#failure ?? {};
    this.#failure = failure && { receiver: this.#key, sinceMs, text: failure.text };
    return failure;
  }
}
