/** The network between one client and the members. */
import { formatEndpoint } from "@ovnha/client/core";
import type { Clock, Connection, Dialer, JsonRpcMessage } from "@ovnha/client/transport";
import type { Random } from "./random.ts";
import { pause } from "./stage.ts";

/** Each ends the connection for the client. A delayed request reaches the server after that. */
const LOSSES = ["lost request", "lost reply", "delayed request"] as const;
export type Loss = (typeof LOSSES)[number];

/** One of so many transactions meets a loss. */
const LOSS_EVERY = 25;
const DELAY_MS_MAX = 1_500;

type Open = { readonly remote: string; readonly disconnect: () => void; isSilent: boolean };

export class Link {
  readonly losses: Loss[] = [];
  isLossy = false;
  readonly #dial: Dialer;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #open = new Set<Open>();
  readonly #delayed: Promise<void>[] = [];

  constructor(dial: Dialer, clock: Clock, random: Random) {
    this.#dial = dial;
    this.#clock = clock;
    this.#random = random;
  }

  /** Ends the connections to a member. */
  disconnect(remote: string): void {
    for (const open of this.#open) if (open.remote === remote) open.disconnect();
  }

  /** Lets nothing arrive from a member on the present connections, not even their end, as after a power failure. */
  silence(remote: string): void {
    for (const open of this.#open) open.isSilent ||= open.remote === remote;
  }

  /** Resolves when no delayed request is on its way. */
  async untilDelivered(): Promise<void> {
    await Promise.all(this.#delayed);
  }

  readonly dialer: Dialer = (endpoint, events) => {
    let lostReplyId: unknown;
    /** Ends the connection for the client only. */
    const end = (cause?: Parameters<Connection["close"]>[0]): void => {
      if (this.#open.delete(open)) setImmediate(() => events.closed(cause));
    };
    const close: Connection["close"] = (cause) => {
      if (this.#open.has(open)) server.close();
      end(cause);
    };
    const open: Open = { remote: formatEndpoint(endpoint), disconnect: close, isSilent: false };
    const isHeard = (): boolean => this.#open.has(open) && !open.isSilent;
    const server = this.#dial(endpoint, {
      opened: (info) => isHeard() && events.opened(info),
      bytes: (count) => isHeard() && events.bytes(count),
      message: (message, bytes) => {
        if ("result" in message && message.id === lostReplyId) close();
        if (isHeard()) events.message(message, bytes);
      },
      closed: (error) => isHeard() && end(error),
    });
    const send = (message: JsonRpcMessage): void => {
      if (!this.#open.has(open)) return;
      const loss = "method" in message && message.method === "transact" ? this.#drawLoss() : undefined;
      if (loss === "lost request") return close();
      if (loss === "delayed request") {
        end();
        return void this.#delayed.push(this.#sendLater(server, message));
      }
      if (loss === "lost reply" && "id" in message) lostReplyId = message.id;
      server.send(message);
    };
    this.#open.add(open);
    return { endpoint, backlogBytes: 0, send, close };
  };

  #drawLoss(): Loss | undefined {
    if (!this.isLossy || this.#random.between(1, LOSS_EVERY) > 1) return undefined;
    const loss = this.#random.pick(LOSSES);
    this.losses.push(loss);
    return loss;
  }

  async #sendLater(server: Connection, message: JsonRpcMessage): Promise<void> {
    await pause(this.#clock, this.#random.between(0, DELAY_MS_MAX));
    server.send(message);
    await pause(this.#clock, DELAY_MS_MAX);
    server.close();
  }
}
