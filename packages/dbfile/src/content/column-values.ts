/** References to other rows, and the keys of indexes (RFC 7047 §3.2). */
import { type ColumnSchema, columnKind } from "@ovnha/client/core";

/** A value as `ColumnCodec` decodes it. */
export type ColumnValue = unknown;

/** A column whose keys or values refer to rows. */
export type ColumnReference = {
  readonly column: string;
  readonly place: "key" | "value";
  /** The table of those rows. */
  readonly target: string;
  readonly isStrong: boolean;
  /** True if ovsdb-server refuses the transaction when the row is missing. */
  readonly isFatal: boolean;
};

/** Returns the references that a column can have. */
export function columnReferences({ name: column, type }: ColumnSchema): ColumnReference[] {
  // ovsdb-server removes a weak reference to a missing row. If the column must not be empty, the transaction fails.
  const mustHold = type.min > 0;
  const of = (place: "key" | "value", base: ColumnSchema["type"]["value"]): ColumnReference[] => {
    if (base?.refTable === undefined) return [];
    const isStrong = base.refType === "strong";
    return [{ column, place, target: base.refTable, isStrong, isFatal: isStrong || (mustHold && type.max === 1) }];
  };
  return [...of("key", type.key), ...of("value", type.value)];
}

/** Returns the uuids in the value of a column with references. */
export function referredUuids(value: ColumnValue, place: "key" | "value"): Iterable<string> {
  if (value === undefined) return [];
  if (value instanceof Map) return (place === "key" ? value.keys() : value.values()) as Iterable<string>;
  return value instanceof Set ? (value as Iterable<string>) : [value as string];
}

/**
 * Returns the values of an index as one text. Two rows have the same text only if their values are equal. `columnOf` returns
 * the value of a column, or its default.
 */
export function indexKey(
  columns: ReadonlyMap<string, ColumnSchema>,
  index: readonly string[],
  columnOf: (column: string) => ColumnValue,
): string {
  return JSON.stringify(index.map((name) => canonical(columns.get(name), columnOf(name))));
}

/** Elements of sets and maps are sorted; an integer may be a `bigint`, which JSON does not know. */
function canonical(column: ColumnSchema | undefined, value: ColumnValue): unknown {
  switch (column === undefined ? "scalar" : columnKind(column.type)) {
    case "set":
      return [...(value as ReadonlySet<unknown>)].map(String).sort();
    case "map":
      return [...(value as ReadonlyMap<unknown, unknown>)]
        .map(([key, of]) => JSON.stringify([String(key), String(of)]))
        .sort();
    default:
      // An optional column that is empty holds no text, not even "undefined".
      return value === undefined ? null : String(value);
  }
}
