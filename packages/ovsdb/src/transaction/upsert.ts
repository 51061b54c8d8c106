/** Splits the row of an upsert into its key and its other columns. */
import { ValueError } from "../error/index.ts";
import type { OperationEncoder } from "../operation/encoder.ts";
import { sameValue } from "../replica/same-value.ts";
import type { TableSchema } from "../schema/schema.ts";
import type { Value } from "../value/value.ts";

type Values = Readonly<Record<string, unknown>>;

export type UpsertPlan = {
  readonly table: string;
  /** Selects the rows that have the key. */
  readonly where: readonly (readonly [string, "==" | "includes", unknown])[];
  /** What is inserted if there is none. */
  readonly row: Values;
  /** The immutable columns of the row, which a look-up must read. */
  readonly fixed: readonly string[];
  /** Returns what an existing row gets. An immutable column is left out if it already has the value. */
  changesFor(existing: Values): Values;
};

/**
 * Without `key`, the key is the first unique index for which the row has all columns. A map in the key matches the rows that
 * have its entries, so a tag in `external_ids` can identify a row.
 *
 * @throws ValueError if there is no key, or a value does not fit its column.
 */
export function planUpsert(
  encoder: OperationEncoder,
  table: string,
  given: Values,
  key: readonly string[] | undefined,
): UpsertPlan {
  const schema = encoder.table(table);
  // The call may wait for earlier writes, and the caller may change its object meanwhile.
  const defined = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
  const row = encoder.decodeRow(table, encoder.compareRow(table, defined));
  const columns = key ?? schema.indexes.find((index) => index.every((column) => given[column] !== undefined));
  if (!Array.isArray(columns) || columns.length === 0)
    throw new ValueError(table, undefined, `upsert needs a key; ${keyAdvice(schema)}`);
  const where = columns.map((column: string) => {
    const value = row[column];
    // An empty map is included in every row's map.
    if (given[column] === undefined || (value instanceof Map && value.size === 0))
      throw new ValueError(table, column, "is part of the key of this upsert, so the row needs a value for it");
    return [column, value instanceof Map ? "includes" : "==", value] as const;
  });
  const others = Object.keys(row).filter((column) => !columns.includes(column));
  const fixed = others.filter((column) => schema.columns.get(column)?.mutable === false);
  const changesFor = (existing: Values): Values => {
    const changed = others.filter(
      (column) => !fixed.includes(column) || !sameValue(existing[column] as Value, row[column]),
    );
    return Object.fromEntries(changed.map((column) => [column, row[column]]));
  };
  return { table, where, row, fixed, changesFor };
}

function keyAdvice({ indexes: [index] }: TableSchema): string {
  const byOption = 'name its columns, as in { key: ["name"] }';
  return index === undefined ? byOption : `give the row a value for ${index.join(" and ")}, or ${byOption}`;
}
