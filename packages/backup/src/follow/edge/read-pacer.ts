/** Reads small updates in groups. Waking up for each of them costs more CPU time than writing them does. */

const PAUSE_MS = 20;
/** A larger or slower group may be part of a backlog, which is read without pauses. */
const GROUP_MAX = { bytes: 64 * 1024, ms: 5 };

export class ReadPacer {
  readonly #hold: (isHeld: boolean) => void;
  /** The size of the messages in the current turn of the event loop. */
  #groupBytes: number = 0;

  /** `hold` stops or resumes reading from the connection. */
  constructor(hold: (isHeld: boolean) => void) {
    this.#hold = hold;
  }

  /** Records an update, and pauses once the messages that arrived with it have been delivered. */
  received(bytes: number): void {
    if (this.#groupBytes === 0) setImmediate((startMs) => this.#endGroup(startMs), performance.now());
    this.#groupBytes += bytes;
  }

  #endGroup(startMs: number): void {
    const isBusy = this.#groupBytes > GROUP_MAX.bytes || performance.now() - startMs > GROUP_MAX.ms;
    this.#groupBytes = 0;
    if (isBusy) return;
    this.#hold(true);
    setTimeout(() => this.#hold(false), PAUSE_MS);
  }
}
