/**
 * What is to happen, in order of time and then of insertion. An event is a small object that dies young, which costs V8 less
 * than keeping its parts in arrays.
 *
 * Most events are messages and syncs, which are due before nearly all timers. In a heap, each would travel to the top and
 * send a timer all the way down. They go into a short sorted list instead. The order does not depend on where an event is.
 */

/** More pending events than any sane scenario has: a runaway is an error, not a full memory. */
const PENDING_MAX = 1 << 22;
/** The list takes events that are due within this time after the last popped one, while it has room. */
const SOON_US = 20_000;
const SOON_MAX = 32;

/** `kind` says what `a`, `b`, `ref` and `ref2` mean. */
export type Pending = {
  readonly timeUs: number;
  /** How many events were pushed before it. */
  readonly order: number;
  readonly kind: number;
  readonly a: number;
  readonly b: number;
  readonly ref: unknown;
  readonly ref2: unknown;
  /** The event behind it in the list. */
  next: Pending | undefined;
};

export class EventQueue {
  /** The first event of the list. */
  #soon: Pending | undefined;
  #soonSize = 0;
  /** A binary heap. */
  readonly #later: Pending[] = [];
  #pushed = 0;
  #poppedUs = 0;

  get size(): number {
    return this.#soonSize + this.#later.length;
  }

  push(timeUs: number, kind: number, a: number, b: number, ref: unknown, ref2: unknown): void {
    const event: Pending = { timeUs, order: this.#pushed++, kind, a, b, ref, ref2, next: undefined };
    if (timeUs - this.#poppedUs >= SOON_US || this.#soonSize === SOON_MAX) {
      this.#pushLater(event);
      return;
    }
    this.#soonSize++;
    let before: Pending | undefined;
    let after = this.#soon;
    for (; after !== undefined && after.timeUs <= timeUs; after = after.next) before = after;
    event.next = after;
    if (before === undefined) this.#soon = event;
    else before.next = event;
  }

  /** The time of the next event; Infinity if there is none. */
  nextUs(): number {
    const never = Number.POSITIVE_INFINITY;
    return Math.min(this.#soon?.timeUs ?? never, this.#later[0]?.timeUs ?? never);
  }

  /** Takes the next event if it is due at `endUs` or earlier. */
  pop(endUs: number): Pending | undefined {
    const soon = this.#soon;
    const later = this.#later;
    const event = later.length === 0 || (soon !== undefined && isBefore(soon, later[0]!)) ? soon : later[0];
    if (event === undefined || event.timeUs > endUs) return undefined;
    if (event === soon) {
      this.#soon = event.next;
      // A dead event in the old generation would keep all later ones alive.
      event.next = undefined;
      this.#soonSize--;
    } else this.#popLater();
    this.#poppedUs = event.timeUs;
    return event;
  }

  #pushLater(event: Pending): void {
    const heap = this.#later;
    if (heap.length >= PENDING_MAX)
      throw new RangeError(`the simulation has more than ${PENDING_MAX} pending events; use fewer writes or members`);
    let at = heap.length;
    heap.push(event);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (isBefore(heap[parent]!, event)) break;
      heap[at] = heap[parent]!;
      at = parent;
    }
    heap[at] = event;
  }

  /** Removes the top, and finds a new place for the last event. */
  #popLater(): void {
    const heap = this.#later;
    const last = heap.pop()!;
    if (heap.length === 0) return;
    let at = 0;
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child++;
      if (isBefore(last, heap[child]!)) break;
      heap[at] = heap[child]!;
      at = child;
    }
    heap[at] = last;
  }
}

function isBefore(one: Pending, other: Pending): boolean {
  return one.timeUs < other.timeUs || (one.timeUs === other.timeUs && one.order < other.order);
}
