/** Sends events of the keeper to a webhook, in order, without ever delaying a repair. */
import { unescape as decode } from "node:querystring";

const TIMEOUT_MS = 10_000;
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

  /** Sends what waits. An event that was not accepted is sent again at the next call. Never rejects. */
  flush(url: string | undefined): Promise<void> {
    this.#sending ??= this.#send(url).finally(() => {
      this.#sending = undefined;
    });
    return this.#sending;
  }

  async #send(url: string | undefined): Promise<void> {
    for (let event = this.#waiting[0]; event !== undefined; event = this.#waiting[0]) {
      const failure = url === undefined ? undefined : await post(url, event);
      if (failure !== undefined) return this.#onFailure(failure);
      if (this.#waiting[0] === event) this.#waiting.shift();
    }
  }
}

/** Returns why it failed. The rest of the URL is often a secret, so only its host is named. */
async function post(url: string, event: object): Promise<string | undefined> {
  const target = new URL(url);
  const login = decode(`${target.username}:${target.password}`);
  target.username = "";
  target.password = "";
  const reason = await fetch(target, {
    method: "POST",
    headers: {
      "content-type": "application/json",
      ...(login !== ":" && { authorization: `Basic ${Buffer.from(login).toString("base64")}` }),
    },
    body: JSON.stringify(event),
    redirect: "manual",
    signal: AbortSignal.timeout(TIMEOUT_MS),
  }).then(
    async ({ ok, status, body }) => {
      await body?.cancel().catch(() => {});
      return ok ? undefined : `status ${status}`;
    },
    (error: Error) => (error.cause as NodeJS.ErrnoException | undefined)?.code ?? error.name,
  );
  return (
    reason && `the webhook at ${target.host} did not accept an event (${reason}); check keeper.webhook in the site file`
  );
}
