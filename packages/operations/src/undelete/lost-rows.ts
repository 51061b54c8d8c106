/** What belonged to a row while it existed: its children, and the references of other rows to them. */
import type { DatabaseContent, TableRows } from "@ovnha/dbfile";
import type { AnyRow, Atom, BaseType, ColumnSchema, Value } from "@ovnha/ovsdb/core";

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

export function lostRows(content: DatabaseContent, first: TableRow): LostRows {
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
  return { content, first, rows, incoming };
}

/** Returns the name of a row, if its table has names. */
export function nameOf({ name }: AnyRow): string | undefined {
  return typeof name === "string" && name !== "" ? name : undefined;
}

/** Such as `Logical_Router edge`. */
export function labelOf({ table, row }: TableRow): string {
  return `${table} ${nameOf(row) ?? row._uuid.slice(0, 8)}`;
}
