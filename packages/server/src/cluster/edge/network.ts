/** Cuts and delays between members. They act at the member that dials, which knows both ends of a connection. */
import { formatEndpoint } from "@ovnha/client/core";
import type { Clock, Connection, Dialer } from "@ovnha/client/transport";

/** Events that wait in one direction of a connection. One more closes the connection, as TCP gives up. */
const WAITING_MAX = 20_000;

/** One direction of a connection. Events keep their order. */
interface Way {
  readonly key: string;
  readonly waiting: { readonly dueMs: number; readonly deliver: () => void }[];
  cancelTimer?: (() => void) | undefined;
}

export class Network implements Disposable {
  readonly #clock: Clock;
  readonly #cuts = new Set<string>();
  /** Ways with waiting events. */
  readonly #busy = new Set<Way>();
  /** For one direction. */
  delayMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Holds back what is sent from one address to the other. Connections stay open until a probe fails. */
  cut(from: string, to: string): void {
    this.#cuts.add(`${from} ${to}`);
  }

  /** Delivers what was held back on connections that are still open. */
  heal(): void {
    this.#cuts.clear();
    for (const way of this.#busy) this.#schedule(way);
  }

  /** Returns `dial` as the member with the address `from` experiences it. */
  dialer(from: () => string, dial: Dialer): Dialer {
    return (endpoint, events) => {
      const out: Way = { key: `${from()} ${formatEndpoint(endpoint)}`, waiting: [] };
      const back: Way = { key: `${formatEndpoint(endpoint)} ${from()}`, waiting: [] };
      let isClosed = false;
      const report = (error?: Parameters<Connection["close"]>[0]): void => {
        if (isClosed) return;
        isClosed = true;
        this.#clear(back);
        setImmediate(() => events.closed(error));
      };
      const pass = (way: Way, deliver: () => void): void => {
        if (isClosed) return;
        if (way.waiting.length < WAITING_MAX) this.#pass(way, deliver);
        else close();
      };
      const close = (): void => {
        if (isClosed) return;
        report();
        // What was sent before still arrives, such as the leadership that a member hands over when it stops.
        if (this.#cuts.has(out.key)) {
          this.#clear(out);
          inner?.close();
        } else this.#pass(out, () => inner?.close());
      };
      // A handshake needs both directions.
      const inner =
        this.#cuts.has(out.key) || this.#cuts.has(back.key)
          ? undefined
          : dial(endpoint, {
              opened: (info) => pass(back, () => events.opened(info)),
              bytes: (count) => pass(back, () => events.bytes(count)),
              message: (message, bytes) => pass(back, () => events.message(message, bytes)),
              closed: (error) => {
                this.#clear(out);
                pass(back, () => report(error));
              },
            });
      if (inner === undefined) report();
      return {
        endpoint,
        get backlogBytes() {
          return inner?.backlogBytes ?? 0;
        },
        send: (message) => pass(out, () => inner?.send(message)),
        close,
      };
    };
  }

  #pass(way: Way, deliver: () => void): void {
    if (this.delayMs === 0 && way.waiting.length === 0 && !this.#cuts.has(way.key)) return deliver();
    way.waiting.push({ dueMs: this.#clock.nowMs() + this.delayMs, deliver });
    this.#busy.add(way);
    this.#schedule(way);
  }

  #schedule(way: Way): void {
    const [next] = way.waiting;
    if (next === undefined) this.#busy.delete(way);
    if (next === undefined || way.cancelTimer !== undefined || this.#cuts.has(way.key)) return;
    const deliverDue = (): void => {
      way.cancelTimer = undefined;
      const nowMs = this.#clock.nowMs();
      while (!this.#cuts.has(way.key) && (way.waiting[0]?.dueMs ?? Number.NaN) <= nowMs) way.waiting.shift()?.deliver();
      this.#schedule(way);
    };
    const waitMs = next.dueMs - this.#clock.nowMs();
    // What is due must not wait for a clock that a test controls.
    if (waitMs > 0) way.cancelTimer = this.#clock.after(waitMs, deliverDue);
    else setImmediate(deliverDue);
  }

  #clear(way: Way): void {
    way.cancelTimer?.();
    way.cancelTimer = undefined;
    way.waiting.length = 0;
    this.#busy.delete(way);
  }

  [Symbol.dispose](): void {
    for (const way of this.#busy) this.#clear(way);
  }
}
