/** Finds out whether a change of the database can concern a desired state, so that `keep` does not plan again for every change. */
import type { Inventory, Stored } from "./inventory.ts";
import type { Planned } from "./planner.ts";
import { GLOBAL } from "./tables.ts";

/**
 * The rows on which a plan depends: those that the owner has, has written into or lists, the rows below them, and the rows with the
 * same keys. It follows the inventory until it is disposed.
 */
export class Footprint implements Disposable {
  /** Whether one of these rows has changed since the desired state was asked for. */
  isOutdated = false;
  readonly #inventory: Inventory;
  readonly #owner: string;
  readonly #listed: ReadonlyMap<Stored, unknown>;
  readonly #hasAllRows: boolean;
  readonly #observe = (row: Stored): void => {
    this.isOutdated ||= this.#hasAllRows || this.#has(row);
  };

  /** Call it before the inventory changes again. `changed` has the uuids of the rows that are newer than the desired state. */
  constructor({ matching, drafts }: Planned, changed: Iterable<string> = []) {
    this.#inventory = matching.inventory;
    this.#owner = matching.owner;
    this.#listed = matching.byStored;
    // The checks of a change or of a kept row read further rows, and a `$key` can find the row of another party under another key.
    this.#hasAllRows =
      drafts.all.size > 0 || matching.rows.some(({ mode, given }) => mode !== "own" && given["$key"] !== undefined);
    this.#inventory.observers.add(this.#observe);
    for (const uuid of changed) {
      const row = this.#inventory.get(uuid);
      if (row !== undefined) this.#observe(row);
    }
  }

  [Symbol.dispose](): void {
    this.#inventory.observers.delete(this.#observe);
  }

  #has(changed: Stored): boolean {
    if (changed.shape.name === GLOBAL) return true;
    const rows = new Set([changed, ...this.#inventory.withKey(changed.shape, changed.key)]);
    // A name takes precedence over a uuid with the same text.
    const shadowed = this.#inventory.get(changed.key);
    if (shadowed !== undefined) rows.add(shadowed);
    // The loop also visits the rows that it adds.
    for (const row of rows) {
      if (this.#listed.has(row) || row.owner === this.#owner) return true;
      if (row.claims.some(({ owner }) => owner === this.#owner)) return true;
      for (const { from } of row.referrers) rows.add(from);
    }
    return false;
  }
}
