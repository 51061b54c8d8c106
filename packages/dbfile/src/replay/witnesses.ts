/** Finds the rows that a log does not change, and that decide whether ovsdb-server accepts its entries. */
import type { JsonObject } from "@ovnha/client/core";
import type { Budget } from "../budget.ts";
import type { DatabaseContent } from "../rows/database-content.ts";
import { RowMap } from "../rows/row-map.ts";
import type { RowBefore } from "../rows/table-rows.ts";
import { readUuidText } from "../rows/uuid-bytes.ts";
import { KeySieve } from "./key-sieve.ts";
import { type Link, TableCounts, targetOf } from "./table-counts.ts";
import { Tally } from "./tally.ts";

/** The bytes of a row in a `RowMap` that is used as a set. */
export const MARK: Uint8Array = new Uint8Array(1);

/** A row that an entry has changed, and what it was before. */
export type Change = { readonly table: string; readonly uuid: string; readonly before: RowBefore };

/** Picks the witnesses among the unchanged rows of one table. */
export type Search = {
  /** Whether the row is a witness whatever its columns are. */
  isNamed(uuid: Uint32Array): boolean;
  /** False if the row need not be parsed. */
  mayBeWitness(row: Uint8Array): boolean;
  isWitness(uuid: string, row: JsonObject): boolean;
};

/** What the entries ask about one table. */
type Questions = {
  readonly counts: TableCounts;
  /** Do these rows exist? */
  readonly targets: RowMap;
  /** Does a row refer to these, which were deleted or have lost a reference? */
  readonly released: Tally;
  hasReleased: boolean;
  /** Has a row one of these values of an index? */
  readonly keys: Tally;
  hasKeys: boolean;
  readonly sieve: KeySieve;
};

export class Witnesses {
  readonly #tables: ReadonlyMap<string, Questions>;
  readonly #budget: Budget;
  readonly #uuid = new Uint32Array(4);

  /** `content` has the rows that the log changes. */
  constructor(content: DatabaseContent, budget: Budget) {
    this.#budget = budget;
    this.#tables = new Map(
      [...content.tables].map(([name, rows]) => [
        name,
        {
          counts: new TableCounts(rows, budget),
          targets: new RowMap(budget),
          released: new Tally(budget),
          hasReleased: false,
          keys: new Tally(budget),
          hasKeys: false,
          sieve: new KeySieve(rows, budget),
        },
      ]),
    );
  }

  /** Notes what a change asks, after its whole entry was applied. */
  *follow({ table: name, uuid, before }: Change): Generator<undefined, void> {
    const table = this.#table(name);
    const { rows, links } = table.counts;
    if (!rows.has(uuid)) this.#release(table, uuid);
    if (links.length === 0 && rows.schema.indexes.length === 0) return;
    const [old, now] = yield* rows.sidesOf(uuid, before);
    const keys = yield* table.counts.follow(uuid, old, now, (link, to, amount) => {
      const target = this.#table(link.target);
      const isKnown = !readUuidText(to, this.#uuid) || target.targets.get(this.#uuid) !== undefined;
      if (!isKnown) target.targets.set(this.#uuid, MARK);
      if (amount < 0 && link.isStrong && !target.counts.rows.schema.isRoot) this.#release(target, to);
    });
    for (const key of keys) table.keys.add(key, 1);
    table.hasKeys ||= keys.length > 0;
    if (keys.length > 0 && now !== undefined) table.sieve.add(now);
  }

  /** Whether a table may have a witness. `isChanged`: the log changes some of its rows. */
  isNeeded(name: string, isChanged: boolean): boolean {
    const table = this.#table(name);
    const isLimited = isChanged && Number.isFinite(table.counts.rows.schema.maxRows);
    return isLimited || table.hasKeys || table.targets.size > 0 || this.#askedLinks(table).length > 0;
  }

  searchIn(name: string): Search {
    const table = this.#table(name);
    const { counts, targets, keys, hasKeys, sieve } = table;
    // One row that refers to a target answers the question, however many others do.
    const links = this.#askedLinks(table).map((link) => ({ link, answered: new Tally(this.#budget) }));
    // The limit is on all rows of the table.
    const isLimited = Number.isFinite(counts.rows.schema.maxRows);
    return {
      isNamed: (uuid) => isLimited || targets.get(uuid) !== undefined,
      mayBeWitness: (row) => links.length > 0 || (hasKeys && sieve.mayMatch(row)),
      isWitness: (uuid, row) => {
        let isWitness = hasKeys && counts.keysOf(uuid, row).some((key) => keys.get(key) > 0);
        for (const { link, answered } of links) {
          const { released } = this.#table(link.target);
          for (const element of counts.elementsOf(link, row)) {
            const to = targetOf(link, element);
            if (released.get(to) === 0 || answered.get(to) > 0) continue;
            // A reference of a row to itself is not counted, so it does not spare the search for another.
            if (to !== uuid) answered.add(to, 1);
            isWitness = true;
          }
        }
        return isWitness;
      },
    };
  }

  #askedLinks({ counts }: Questions): Link[] {
    return counts.links.filter(({ target }) => this.#table(target).hasReleased);
  }

  #release(table: Questions, uuid: string): void {
    table.released.add(uuid, 1);
    table.hasReleased = true;
  }

  /** A schema names only tables that it has. */
  #table(name: string): Questions {
    return this.#tables.get(name) as Questions;
  }
}
