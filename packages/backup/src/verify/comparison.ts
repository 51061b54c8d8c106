/** Compares rows that arrive one by one with the content of a backup. */
import type { DatabaseContent, TableRows } from "@ovnha/dbfile";
import { type JsonObject, stringifyJson } from "@ovnha/client/core";

export type TableDifference = { readonly added: number; readonly removed: number; readonly changed: number };

export type RowDifference = {
  readonly kind: "added" | "removed" | "changed";
  readonly table: string;
  readonly uuid: string;
  /** The columns that differ, for a changed row. */
  readonly columns: readonly string[];
};

export type Difference = {
  /** Tables that differ. `added`: rows that are missing in the backup. `removed`: rows that are only in the backup. */
  readonly tables: { readonly [table: string]: TableDifference };
  readonly rows: number;
  readonly equal: number;
  /** Some of the rows that differ, 20 at most. */
  readonly examples: readonly RowDifference[];
};

const DECODER = new TextDecoder();

export class Comparison {
  readonly #content: DatabaseContent;
  readonly #examplesMax: number;
  readonly #seen = new Map<string, number>();
  readonly #added = new Map<string, number>();
  readonly #changed = new Map<string, number>();
  readonly #examples: RowDifference[] = [];
  #rows = 0;
  #equal = 0;

  constructor(content: DatabaseContent, examplesMax = 20) {
    this.#content = content;
    this.#examplesMax = examplesMax;
    for (const table of content.tables.values()) table.begin();
  }

  /** Compares a row of the other side. Columns that it leaves out have their default. */
  take(table: string, uuid: string, row: JsonObject): void {
    this.#rows++;
    const held = this.#content.tables.get(table);
    const bytes = held?.bytesOf(uuid);
    if (held === undefined || bytes === undefined) {
      count(this.#added, table);
      this.#example({ kind: "added", table, uuid, columns: [] });
      return;
    }
    if (held.mark(uuid)) count(this.#seen, table);
    // A backup holds the text that a server sends, so most rows are equal as texts.
    if (stringifyJson(row) === DECODER.decode(bytes)) {
      this.#equal++;
      return;
    }
    const columns = differing(held, uuid, row);
    if (columns.length === 0) this.#equal++;
    else {
      count(this.#changed, table);
      this.#example({ kind: "changed", table, uuid, columns });
    }
  }

  /** Returns the result. Call it once, after all rows of the other side. */
  finish(): Difference {
    const tables: Record<string, TableDifference> = {};
    const names = new Set([...this.#content.tables.keys(), ...this.#added.keys()]);
    for (const table of names) {
      const held = this.#content.tables.get(table);
      const removed = (held?.size ?? 0) - (this.#seen.get(table) ?? 0);
      const difference = { added: this.#added.get(table) ?? 0, removed, changed: this.#changed.get(table) ?? 0 };
      if (Object.values(difference).every((rows) => rows === 0)) continue;
      tables[table] = difference;
      if (removed === 0 || held === undefined) continue;
      for (const uuid of held.uuids()) {
        if (this.#examples.length >= this.#examplesMax) break;
        if (held.mark(uuid)) this.#example({ kind: "removed", table, uuid, columns: [] });
      }
    }
    return { tables, rows: this.#rows, equal: this.#equal, examples: this.#examples };
  }

  #example(example: RowDifference): void {
    if (this.#examples.length < this.#examplesMax) this.#examples.push(example);
  }
}

/** Returns the columns of the backup's schema whose values differ. */
function differing(held: TableRows, uuid: string, row: JsonObject): string[] {
  const known = Object.fromEntries(Object.entries(row).filter(([name]) => held.schema.columns.has(name)));
  const before = held.get(uuid);
  if (before === undefined) return [];
  return held.codec.changedColumns(before, held.decode(uuid, known)).filter((name) => {
    const column = held.schema.columns.get(name);
    return column !== undefined && !column.ephemeral;
  });
}

function count(counts: Map<string, number>, table: string): void {
  counts.set(table, (counts.get(table) ?? 0) + 1);
}

export function isSame({ tables }: Difference): boolean {
  return Object.keys(tables).length === 0;
}
