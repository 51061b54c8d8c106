/** What an operating system does for a process: timers and connections that freeze with it and end with it. */
import type { Clock, Connection, ConnectionEvents } from "@ovnha/client/transport";

/** Events of one connection that wait while the process is paused. One more closes the connection. */
const HELD_EVENTS_MAX = 20_000;
const HELD_BYTES_MAX = 256 * 1024 * 1024;

/** Makes a connection that reports to `events`. */
export type Connect = (events: ConnectionEvents) => Connection;

/** The time from the start of a member to its end. All work of the member passes through {@link run}. */
export class Life {
  readonly clock: Clock;
  readonly #timers = new Set<() => void>();
  readonly #connections = new Set<Connection>();
  #held: (() => void)[] | undefined;
  #isOver = false;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  get isPaused(): boolean {
    return this.#held !== undefined;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Runs `work` now, after the pause, or never if the process has ended. */
  run(work: () => void): void {
    if (this.#isOver) return;
    if (this.#held === undefined) work();
    else this.#held.push(work);
  }

  /** Runs `work` after `waitMs`; the returned function cancels that. */
  after(waitMs: number, work: () => void): () => void {
    if (this.#isOver) return () => {};
    const cancel = (): void => {
      this.#timers.delete(cancel);
      stop();
    };
    // Sockets are read first, as in ovsdb-server. Otherwise a busy event loop would look like a silent leader.
    const stop = this.clock.after(waitMs, () =>
      setImmediate(() => this.run(() => this.#timers.delete(cancel) && work())),
    );
    this.#timers.add(cancel);
    return cancel;
  }

  /** Opens a connection of this process. */
  open(connect: Connect, events: ConnectionEvents): Connection {
    let [heldEvents, heldBytes] = [0, 0];
    const pass = (bytes: number, work: () => void): void => {
      if (this.isPaused) [heldEvents, heldBytes] = [heldEvents + 1, heldBytes + bytes];
      else [heldEvents, heldBytes] = [0, 0];
      if (heldEvents > HELD_EVENTS_MAX || heldBytes > HELD_BYTES_MAX) connection.close();
      else this.run(work);
    };
    const connection = connect({
      opened: (info) => this.run(() => events.opened(info)),
      bytes: (count) => pass(count, () => events.bytes(count)),
      message: (message, bytes) => pass(0, () => events.message(message, bytes)),
      closed: (error) => {
        this.#connections.delete(connection);
        this.run(() => events.closed(error));
      },
    });
    if (this.#isOver) connection.close();
    else this.#connections.add(connection);
    return connection;
  }

  pause(): void {
    this.#held ??= [];
  }

  resume(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const work of held) this.run(work);
  }

  end(): void {
    this.#isOver = true;
    this.#held = undefined;
    for (const cancel of this.#timers) cancel();
    for (const connection of this.#connections) connection.close();
  }
}
