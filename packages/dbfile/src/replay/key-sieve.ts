/** Rules out without parsing that a row has the same index as one of some others. Parsing a table takes longer than copying it. */
import type { JsonObject } from "@ovnha/client/core";
import type { Budget } from "../budget.ts";
import type { TableRows } from "../rows/table-rows.ts";
import { SLICE_BYTES } from "../scan/slices.ts";
import { decodeText } from "../scan/text.ts";
import { Tally } from "./tally.ts";

/** One column of an index that holds exactly one string or UUID, and its values in the other rows. */
type Sieve = { readonly column: string; readonly label: string; readonly values: Tally };

export class KeySieve {
  readonly #rows: TableRows;
  /** One for each index; undefined if it has no such column. */
  readonly #sieves: readonly (Sieve | undefined)[];

  constructor(rows: TableRows, budget: Budget) {
    this.#rows = rows;
    const holdsOne = (name: string, atom: "string" | "uuid"): boolean => {
      const type = rows.schema.columns.get(name)?.type;
      return type?.key.type === atom && type.value === undefined && type.min === 1 && type.max === 1;
    };
    this.#sieves = rows.schema.indexes.map((columns) => {
      const text = columns.find((name) => holdsOne(name, "string"));
      const column = text ?? columns.find((name) => holdsOne(name, "uuid"));
      if (column === undefined) return undefined;
      return { column, label: column === text ? `"${column}":"` : `"${column}":["uuid","`, values: new Tally(budget) };
    });
  }

  /** Adds one of the other rows. Its indexed values must be valid. */
  add(row: JsonObject): void {
    for (const { column, values } of this.#sieves.flatMap((sieve) => sieve ?? [])) {
      const [codec, json] = [this.#rows.codec.codec(column), row[column]];
      values.add(String(json === undefined ? codec?.defaultValue : codec?.decode(json)), 1);
    }
  }

  /** Returns false only if the row differs from all others in every index. */
  mayMatch(row: Uint8Array): boolean {
    if (row.length > SLICE_BYTES) return true;
    const text = decodeText(row);
    for (const sieve of this.#sieves) {
      const at = sieve === undefined ? -1 : text.indexOf(sieve.label);
      // A quote behind a backslash may be part of a string.
      if (sieve === undefined || at === -1 || text[at - 1] === "\\") return true;
      const start = at + sieve.label.length;
      const value = text.slice(start, text.indexOf('"', start));
      if (value.includes("\\") || sieve.values.get(value) > 0) return true;
    }
    return false;
  }
}
