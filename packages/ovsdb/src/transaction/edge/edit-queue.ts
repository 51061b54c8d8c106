/**
 * Lets the edits of one client take turns where they would conflict with each other, and run side by side everywhere else.
 *
 * For example, 100 requests add an address to the same set. Sent together, only one edit would commit in each round. Instead, the
 * first is sent, and the others wait in the order of their calls, and then run again on the new row.
 */
import { LimitError } from "../../error/index.ts";

const WAITING_MAX = 100_000;

/** What is known about one key of `EditBuilder.contestedKeys`. */
type Line = { holder: Turn | undefined; readonly waiting: Set<Turn> };

/** The place of one call of `edit`. */
export class Turn {
  held: readonly string[] = [];
  /** Stays set after the wake-up, until the edit has run again. */
  waitsFor: string | undefined;
  wake: () => void = () => {};
}

export class EditQueue {
  /** A key has an entry while an edit holds it or waits for it. */
  readonly #lines = new Map<string, Line>();
  /** How many edits have committed a write to each table. */
  readonly #commits = new Map<string, number>();

  /** Takes all keys, or none. Returns undefined if it has them, and otherwise a promise for the time to try again. */
  take(turn: Turn, keys: readonly string[]): Promise<void> | undefined {
    // A new call must not overtake the waiting ones. Those wait only for a holder, so they cannot block each other.
    const isBusy = (line: Line | undefined): boolean =>
      line !== undefined && line.holder !== turn && (line.holder !== undefined || turn.waitsFor === undefined);
    const busy = keys.find((key) => isBusy(this.#lines.get(key)));
    if (busy !== undefined) {
      this.leave(turn);
      return this.#wait(turn, busy);
    }
    const earlier = turn.held;
    for (const key of keys) this.#lineOf(key).holder = turn;
    turn.held = earlier.length === 0 ? keys : [...new Set([...earlier, ...keys])];
    this.#stopWaiting(turn);
    return undefined;
  }

  /** Gives up the turn's keys, and its place among the waiting edits. */
  leave(turn: Turn): void {
    this.#stopWaiting(turn);
    for (const key of turn.held) {
      this.#lineOf(key).holder = undefined;
      this.#advance(key);
    }
    turn.held = [];
  }

  noteCommit(tables: Iterable<string>): void {
    for (const table of tables) this.#commits.set(table, (this.#commits.get(table) ?? 0) + 1);
  }

  /** Returns a number that grows with each committed edit of one of these tables. */
  countCommits(tables: Iterable<string>): number {
    let count = 0;
    for (const table of tables) count += this.#commits.get(table) ?? 0;
    return count;
  }

  #wait(turn: Turn, key: string): Promise<void> {
    const { waiting } = this.#lineOf(key);
    if (waiting.size >= WAITING_MAX)
      throw new LimitError("WAITING_MAX", `${WAITING_MAX} edits are waiting for the same row; wait for some to finish`);
    waiting.add(turn);
    turn.waitsFor = key;
    return new Promise((resolve) => {
      turn.wake = resolve;
    });
  }

  #stopWaiting(turn: Turn): void {
    const key = turn.waitsFor;
    if (key === undefined) return;
    turn.waitsFor = undefined;
    this.#lineOf(key).waiting.delete(turn);
    this.#advance(key);
  }

  /** Wakes the first edit that waits for a free key. */
  #advance(key: string): void {
    const { holder, waiting } = this.#lineOf(key);
    if (holder !== undefined) return;
    const [next] = waiting;
    if (next === undefined) this.#lines.delete(key);
    else next.wake();
  }

  #lineOf(key: string): Line {
    const line = this.#lines.get(key) ?? { holder: undefined, waiting: new Set() };
    this.#lines.set(key, line);
    return line;
  }
}
