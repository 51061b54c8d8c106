/** An event counter of `coverage/show` (ovs-appctl(8)). */

const INTERVAL_MS = 5_000;
/** The last 5 seconds, the last minute and the last hour, in intervals. */
const SPANS = [1, 12, 720] as const;

export class Counter {
  total = 0;
  /** Events by the number of their interval, oldest first. */
  readonly #recent = new Map<number, number>();

  add(nowMs: number): void {
    const now = Math.floor(nowMs / INTERVAL_MS);
    this.total++;
    this.#recent.set(now, (this.#recent.get(now) ?? 0) + 1);
    for (const interval of this.#recent.keys()) {
      if (interval >= now - SPANS[2]) break;
      this.#recent.delete(interval);
    }
  }

  /** Returns its line. The rates include only intervals that have ended. */
  line(name: string, nowMs: number): string {
    const now = Math.floor(nowMs / INTERVAL_MS);
    const rate = (span: number, digits: number, width: number): string => {
      let count = 0;
      for (const [interval, events] of this.#recent) if (interval < now && interval >= now - span) count += events;
      return `${((count * 1000) / (span * INTERVAL_MS)).toFixed(digits).padStart(width)}/sec`;
    };
    return `${name.padEnd(24)} ${rate(SPANS[0], 1, 5)} ${rate(SPANS[1], 3, 9)} ${rate(SPANS[2], 4, 13)}   total: ${this.total}`;
  }
}
