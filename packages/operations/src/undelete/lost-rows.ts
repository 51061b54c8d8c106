/** What belonged to a row while it existed: its children, and the references of other rows to them. */
import type { DatabaseContent, TableRows } from "@ovnha/dbfile";
import { describeRow } from "@ovnha/dbfile/internal";
import type { AnyRow, Atom, BaseType, ColumnSchema, JsonObject, TableSchema, Value } from "@ovnha/client/core";

export type TableRow = { readonly table: string; readonly row: AnyRow };

/** One element of a set, or one pair of a map, that refers to a row. */
export type Reference = {
  readonly from: TableRow;
  readonly column: ColumnSchema;
  readonly key: Atom;
  readonly value: Atom | undefined;
  readonly table: string;
  readonly uuid: string;
  readonly isStrong: boolean;
};

export type LostRows = {
  /** The whole database at that time. */
  readonly content: DatabaseContent;
  readonly first: TableRow;
  /** The row and all that the server deletes with it unless another row holds them, by uuid. */
  readonly rows: ReadonlyMap<string, TableRow>;
  /** From other rows to these. */
  readonly incoming: readonly Reference[];
  /** The rows that define or use names, and that were deleted shortly before. */
  readonly deletedBefore: readonly TableRow[];
};

/** Returns the elements of a value, each with its partner if the value is a map. */
export function elementsOf(value: Value): (readonly [Atom, Atom | undefined])[] {
  if (value instanceof Map) return [...value];
  if (value instanceof Set) return [...value].map((key) => [key, undefined]);
  return value === undefined ? [] : [[value as Atom, undefined]];
}

export function referencesOf({ tables }: DatabaseContent, from: TableRow): Reference[] {
  const columns = [...(tables.get(from.table)?.schema.columns.values() ?? [])];
  return columns.flatMap((column) =>
    elementsOf(from.row[column.name]).flatMap(([key, value]) => {
      const to = (base: BaseType | undefined, atom: Atom | undefined): Reference[] =>
        base?.refTable === undefined
          ? []
          : [
              {
                from,
                column,
                key,
                value,
                table: base.refTable,
                uuid: String(atom),
                isStrong: base.refType === "strong",
              },
            ];
      return [...to(column.type.key, key), ...to(column.type.value, value)];
    }),
  );
}

export function isChild({ tables }: DatabaseContent, { table, isStrong }: Reference): boolean {
  return isStrong && tables.get(table)?.schema.isRoot === false;
}

export function lostRows(content: DatabaseContent, first: TableRow, deletedBefore: readonly TableRow[]): LostRows {
  const rows = new Map([[first.row._uuid as string, first]]);
  for (const parent of rows.values())
    for (const reference of referencesOf(content, parent).filter((one) => isChild(content, one))) {
      const row = content.tables.get(reference.table)?.get(reference.uuid);
      if (row !== undefined) rows.set(reference.uuid, { table: reference.table, row });
    }
  const lostTables = new Set([...rows.values()].map(({ table }) => table));
  const mayRefer = ({ schema }: TableRows): boolean =>
    [...schema.columns.values()].some(({ type }) =>
      [type.key, type.value].some((base) => lostTables.has(base?.refTable ?? "")),
    );
  const incoming: Reference[] = [];
  for (const table of [...content.tables.values()].filter(mayRefer))
    for (const row of table) {
      if (rows.has(row._uuid)) continue;
      for (const one of referencesOf(content, { table: table.name, row })) if (rows.has(one.uuid)) incoming.push(one);
    }
  return { content, first, rows, incoming, deletedBefore };
}

/** Returns the name of a row, if its table has names. */
export function nameOf({ name }: AnyRow): string | undefined {
  return typeof name === "string" && name !== "" ? name : undefined;
}

/** Returns the main columns of a row that has no name, as `file show` prints them. */
export function descriptionOf({ table, row }: TableRow, schema?: TableSchema): string | undefined {
  // Only single strings and numbers are read, which are the same in a decoded row as in JSON.
  return nameOf(row) === undefined ? describeRow(schema ?? { name: table }, row as JsonObject) : undefined;
}

/** Such as `Logical_Router edge`, or `NAT dd50743a (snat 192.0.2.5 10.0.0.0/24)`. */
export function labelOf(one: TableRow): string {
  const description = descriptionOf(one);
  const label = `${one.table} ${nameOf(one.row) ?? one.row._uuid.slice(0, 8)}`;
  return description === undefined ? label : `${label} (${description})`;
}

export function undeleteCommand({ table, row }: TableRow): string {
  return `\`ovnha undelete ${table} ${row._uuid.slice(0, 8)}\``;
}
