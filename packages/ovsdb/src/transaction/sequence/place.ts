/** Where the clients of a database keep their write keys. */
import { ValueError } from "../../error/index.ts";
import type { BaseType, ColumnSchema, DatabaseSchema, TableSchema } from "../../schema/schema.ts";
import { defaultAtom, encodeAtom } from "../../value/atom.ts";
import type { Json, JsonObject } from "../../wire/json.ts";
import { onlyRow } from "../references.ts";

/** Names a column that maps strings to strings, in a root table. */
export type WriteKeys = { readonly table: string; readonly column: string };

export type KeyPlace = WriteKeys & {
  /** The keys are in a row of their own, with the UUID {@link KEY_ROW}. Otherwise they are in the table's only row. */
  readonly isOwnRow: boolean;
  /** The string columns in a unique index. A row of their own has {@link KEY_ROW_NAME} in each. */
  readonly nameColumns: readonly string[];
  /** Returns the clauses for a row whose other columns have their default values. */
  defaults(): Json[];
};

/** Part of the stored format, like the name. The first digits spell "ovnha" in ASCII. */
export const KEY_ROW: string = "6f766e68-6100-4000-8000-000000000001";
export const KEY_ROW_NAME: string = "ovnha_write_keys";

/**
 * In these databases, a key in the single-row table would make ovn-northd or ovn-controller recompute after every write. In OVN
 * 23.03, only a change of an address set spares ovn-northd that. A row of their own also keeps the keys from failing the
 * optimistic checks of other programs that write `NB_Global.external_ids`.
 */
const KNOWN_PLACES = new Map<string, WriteKeys>([
  ["OVN_Northbound", { table: "Address_Set", column: "external_ids" }],
  ["Open_vSwitch", { table: "Queue", column: "external_ids" }],
]);

/** Returns the place that the program has named, or else the default: a known place, or a string map in a single-row table. */
export function findPlace(schema: DatabaseSchema, named: WriteKeys | undefined): KeyPlace | undefined {
  if (named !== undefined) return placeIn(schema, named);
  const singleRows = [...schema.tables.values()].filter(({ maxRows }) => maxRows === 1);
  const candidates = [
    KNOWN_PLACES.get(schema.name),
    ...singleRows.map(({ name }) => ({ table: name, column: "external_ids" })),
    ...singleRows.flatMap(({ name, columns }) => [...columns.keys()].map((column) => ({ table: name, column }))),
  ];
  return candidates.map((each) => each && placeIn(schema, each)).find((place) => place !== undefined);
}

/** @throws ValueError if the program has named a place, and {@link findPlace} has not accepted it. */
export function checkNamedPlace(named: WriteKeys | undefined, found: KeyPlace | undefined): void {
  if (named === undefined || found !== undefined) return;
  const remedy = "give { table, column } for a column of a root table that maps strings to strings, without limits";
  throw new ValueError(named.table, named.column, `cannot hold writeKeys; ${remedy}`);
}

function placeIn(schema: DatabaseSchema, { table: name, column }: WriteKeys): KeyPlace | undefined {
  const table = schema.tables.get(name);
  if (table?.isRoot !== true || !isFreeMap(table.columns.get(column))) return undefined;
  const defaults = (): Json[] =>
    [...table.columns.values()].flatMap((each) => (each.name === column ? [] : [[each.name, "==", defaultOf(each)]]));
  return { table: name, column, isOwnRow: table.maxRows > 1, nameColumns: nameColumnsOf(table), defaults };
}

function isFreeMap(column: ColumnSchema | undefined): boolean {
  if (column === undefined || column.ephemeral || !column.mutable) return false;
  const { key, value, min, max } = column.type;
  const isFreeText = (base: BaseType | undefined): boolean =>
    base?.type === "string" && (base.enum ?? base.minLength ?? base.maxLength) === undefined;
  return isFreeText(key) && isFreeText(value) && min === 0 && max === Number.POSITIVE_INFINITY;
}

/** The default of a column is empty, or one default atom (RFC 7047 §5.2.1). */
function defaultOf({ type: { key, value, min } }: ColumnSchema): Json {
  const atom = ({ type }: BaseType): Json => encodeAtom(type, defaultAtom(type));
  if (value === undefined) return ["set", min === 0 ? [] : [atom(key)]];
  return ["map", min === 0 ? [] : [[atom(key), atom(value)]]];
}

function nameColumnsOf({ indexes, columns }: TableSchema): string[] {
  return [...new Set(indexes.flat())].filter((name) => {
    const type = columns.get(name)?.type;
    return type?.key.type === "string" && type.value === undefined;
  });
}

/** Returns the UUID of the keys' own row, if that is in this table. */
export function ownRowIn(place: KeyPlace | undefined, table: unknown): string | undefined {
  return place?.isOwnRow === true && place.table === table ? KEY_ROW : undefined;
}

/** Makes an operation skip the keys' own row, so that a program neither sees nor deletes it. */
export function withoutKeyRow(place: KeyPlace | undefined, operation: JsonObject): JsonObject {
  if (ownRowIn(place, operation["table"]) === undefined) return operation;
  const where = operation["where"] as readonly Json[] | undefined;
  if (where === undefined || onlyRow(where) !== undefined) return operation;
  return { ...operation, where: [...where, ["_uuid", "!=", ["uuid", KEY_ROW]]] };
}
