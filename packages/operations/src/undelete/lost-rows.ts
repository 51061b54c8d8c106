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
  /** The whole database before the first deletion. */
  readonly content: DatabaseContent;
  /** The rows that were asked for. */
  readonly requested: readonly TableRow[];
  /** They are the deletions of a transaction or a period, instead of one named row. */
  readonly isBulk: boolean;
  /** Those rows and all that the server deletes with them unless another row holds them, by uuid. */
  readonly rows: ReadonlyMap<string, TableRow>;
  /** From other rows to these. */
  readonly incoming: readonly Reference[];
  /** The rows that define or use names, and that were deleted shortly before. */
  readonly deletedBefore: readonly TableRow[];
  /** The UUIDs of the rows that stay deleted because of a conflict, or because their table is not selected. Their children stay deleted too. */
  readonly leftOut?: ReadonlySet<string>;
};

/** Returns whether each child of a row makes sense without its siblings, as a port does, but not the gateway chassis of a port. */
export function hasSeparateChildren({ table }: TableRow): boolean {
  return table === "Logical_Switch" || table === "Logical_Router" || table === "Port_Group";
}

/** Returns the elements of a value, each with its partner if the value is a map. */
export function elementsOf(value: Value): (readonly [Atom, Atom | undefined])[] {
  if (value instanceof Map) return [...value];
  if (value instanceof Set) return [...value].map((key) => [key, undefined]);
  return value === undefined ? [] : [[value as Atom, undefined]];
}

export function referencesOf({ tables }: DatabaseContent, from: TableRow): Reference[] {
  return referencesIn(tables.get(from.table)?.schema, from);
}

export function referencesIn(schema: TableSchema | undefined, from: TableRow): Reference[] {
  const columns = [...(schema?.columns.values() ?? [])].filter(({ type }) => type.key.refTable ?? type.value?.refTable);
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

/** Returns the rows with all their descendants, by uuid. `find` returns a child's state. */
export function withChildren(
  content: DatabaseContent,
  parents: readonly TableRow[],
  find: (reference: Reference) => AnyRow | undefined,
): Map<string, TableRow> {
  const rows = new Map(parents.map((one) => [one.row._uuid as string, one]));
  for (const parent of rows.values())
    for (const reference of referencesOf(content, parent).filter((one) => isChild(content, one))) {
      const row = rows.has(reference.uuid) ? undefined : find(reference);
      if (row !== undefined) rows.set(reference.uuid, { table: reference.table, row });
    }
  return rows;
}

/** Leaves out the rows that come back with one of the others. */
export function withoutChildren(content: DatabaseContent, rows: readonly TableRow[]): TableRow[] {
  const references = rows.flatMap((one) => referencesOf(content, one));
  const children = new Set(references.filter((one) => isChild(content, one)).map(({ uuid }) => uuid));
  return rows.filter(({ row }) => !children.has(row._uuid));
}

export function lostRows(content: DatabaseContent, first: TableRow, deletedBefore: readonly TableRow[]): LostRows {
  const rows = withChildren(content, [first], ({ table, uuid }) => content.tables.get(table)?.get(uuid));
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
  return { content, requested: [first], isBulk: false, rows, incoming, deletedBefore };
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
