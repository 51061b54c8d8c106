/**
 * Lets the edits of one client take turns where they would conflict with each other, and run side by side everywhere else.
 *
 * For example, 100 requests add an address to the same set. Sent together, only one edit would commit in each round. Instead, the
 * first is sent, and the others wait in the order of their calls, and then run again on the new row.
 */
import { LimitError } from "../../error/index.ts";
import type { Place } from "../written.ts";

const WAITING_MAX = 100_000;

/** What is known about one key of `EditBuilder.contestedKeys`. */
type Line = { holder: Turn | undefined; readonly waiting: Set<Turn> };

/** The place of one call of `edit`. */
export class Turn {
  held: readonly string[] = [];
  /** Stays set after the wake-up, until the edit has run again. */
  waitsFor: readonly string[] = [];
  wake: () => void = () => {};
}

export class EditQueue {
  /** A key has an entry while an edit holds it or waits for it. */
  readonly #lines = new Map<string, Line>();
  /** How many edits have committed a write, by {@link counterOf}. */
  readonly #commits = new Map<string, number>();

  /**
   * Takes all keys, or none. Returns undefined if it has them, and otherwise a promise for the time to try again.
   *
   * An edit that must wait holds nothing, and joins the lines of all its keys at once. So all lines agree on the order: the
   * oldest edit waits only for running ones, and none is overtaken.
   */
  take(turn: Turn, keys: readonly string[]): Promise<void> | undefined {
    if (!keys.every((key) => this.#isFreeFor(turn, key))) {
      this.leave(turn);
      return this.#wait(turn, keys);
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
    for (const key of turn.held) this.#lineOf(key).holder = undefined;
    for (const key of turn.held) this.#advance(key);
    turn.held = [];
  }

  noteCommit(places: readonly Place[]): void {
    for (const counter of new Set(places.map(counterOf)))
      this.#commits.set(counter, (this.#commits.get(counter) ?? 0) + 1);
  }

  /** Returns a function whose result grows with each committed edit that may have written one of these places. */
  commitCounter(places: readonly Place[]): () => number {
    const counters = [...new Set(places.flatMap((place) => [counterOf(place), place.table]))];
    return () => counters.reduce((sum, counter) => sum + (this.#commits.get(counter) ?? 0), 0);
  }

  #isFreeFor(turn: Turn, key: string): boolean {
    const line = this.#lines.get(key);
    if (line === undefined || line.holder === turn) return true;
    const [first = turn] = line.waiting;
    return line.holder === undefined && first === turn;
  }

  #wait(turn: Turn, keys: readonly string[]): Promise<void> {
    if (keys.some((key) => (this.#lines.get(key)?.waiting.size ?? 0) >= WAITING_MAX))
      throw new LimitError("WAITING_MAX", `${WAITING_MAX} edits are waiting for the same row; wait for some to finish`);
    for (const key of keys) this.#lineOf(key).waiting.add(turn);
    turn.waitsFor = keys;
    return new Promise((resolve) => {
      turn.wake = resolve;
    });
  }

  #stopWaiting(turn: Turn): void {
    const keys = turn.waitsFor;
    turn.waitsFor = [];
    for (const key of keys) this.#lineOf(key).waiting.delete(turn);
    for (const key of keys) this.#advance(key);
  }

  /** Wakes the first edit that waits for a free key, if its other keys are free too. */
  #advance(key: string): void {
    const { holder, waiting } = this.#lineOf(key);
    if (holder !== undefined) return;
    const [next] = waiting;
    if (next === undefined) this.#lines.delete(key);
    else if (next.waitsFor.every((each) => this.#isFreeFor(next, each))) next.wake();
  }

  #lineOf(key: string): Line {
    const line = this.#lines.get(key) ?? { holder: undefined, waiting: new Set() };
    this.#lines.set(key, line);
    return line;
  }
}

/** Rows whose uuids begin alike share a counter, which limits a table to 4,096 counters. */
function counterOf({ table, uuid }: Place): string {
  return uuid === undefined ? table : `${table} ${uuid.slice(0, 3)}`;
}
