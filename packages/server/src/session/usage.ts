/** The memory that all sessions of a server take together. */
import { SESSIONS_BYTES_MAX } from "../limits.ts";
import { forgetSent, type Session, type SharedText } from "./session.ts";

export class Usage {
  readonly #total = { bytes: 0 };
  /** What each session keeps beside its outbox. */
  readonly #kept = new Map<Session, number>();
  readonly #texts = new WeakMap<object, SharedText>();

  open(session: Session): void {
    session.total = this.#total;
    this.#kept.set(session, 0);
  }

  /** Empties the outbox of the session, and no longer counts it. */
  close(session: Session): void {
    session.outbox.length = 0;
    forgetSent(session);
    this.#total.bytes -= this.#kept.get(session) ?? 0;
    this.#kept.delete(session);
  }

  /** Returns the same object for each session that gets this update. */
  share(update: object, pieces: readonly string[]): SharedText {
    const text = this.#texts.get(update) ?? { bytes: pieces.reduce((sum, { length }) => sum + length, 0), holders: 0 };
    this.#texts.set(update, text);
    return text;
  }

  /** Counts a session again. Beyond the limit, the largest sessions are overrun; returns whether there was one. */
  count(session: Session): boolean {
    const before = this.#kept.get(session);
    if (before === undefined) return false;
    let bytes = session.connectionBytes + session.pendingBytes + session.lockBytes;
    for (const [key, monitor] of session.monitors) bytes += key.length + monitor.size;
    if (bytes !== before) this.#kept.set(session, bytes);
    this.#total.bytes += bytes - before;
    forgetSent(session);
    const isOver = this.#total.bytes > SESSIONS_BYTES_MAX;
    while (this.#total.bytes > SESSIONS_BYTES_MAX && this.#kept.size > 0) this.#overrunLargest();
    return isOver;
  }

  #overrunLargest(): void {
    const sizeOf = ([{ outboxBytes }, kept]: [Session, number]): number => outboxBytes + kept;
    const [largest] = [...this.#kept].reduce((most, each) => (sizeOf(each) > sizeOf(most) ? each : most));
    largest.isOverrun = true;
    this.close(largest);
  }
}
