/** Decides what to read about the rows and values that a transaction error names. It knows schemas, but no table of OVN. */
import { type DatabaseSchema, isUuid, type Json, type TableSchema } from "@ovnha/client/core";

/** A row with the values by which people know it. */
export type FoundRow = {
  readonly table: string;
  readonly uuid: string;
  /** Its name and its indexed strings, by column. */
  readonly names: Readonly<Record<string, string>>;
};

/** The rows of one table that meet a condition. `rows` is empty if there are too many to read. */
export type FoundRows = { readonly table: string; readonly count: number; readonly rows: readonly FoundRow[] };

/** What the databases have about an error of a Southbound transaction. */
export type RowLookUp = {
  /** The line of the log, without its header. */
  readonly error: string;
  /** The Southbound rows that the error names and that exist, each with the rows that hold a strong reference to it. */
  readonly named: readonly (FoundRow & { readonly referrers: readonly FoundRows[] })[];
  /** The Northbound rows that have a value from the error, or from which one of those Southbound rows seems to be made. */
  readonly sources: readonly FoundRow[];
  /** The error is about a row that could not be deleted, which still exists without a source, while a referrer has one. */
  readonly isStillReferenced: boolean;
  /** False if a table was not searched, so that an empty list proves nothing. */
  readonly isComplete: boolean;
};

export type Search = { readonly table: TableSchema; readonly where: readonly Json[] };

export type ErrorSubjects = {
  readonly rows: readonly { readonly table: string; readonly uuid: string }[];
  /** The transaction tried to delete the row. */
  readonly isDeletion?: boolean | undefined;
  /** A value that a column does not allow. */
  readonly rejected?: string | undefined;
  /** The strings that would occur twice in an index, and its table. */
  readonly duplicate?: { readonly table: string; readonly values: readonly string[] } | undefined;
};

const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g;
const DETAILS = /"details":("(?:[^"\\]|\\.){0,4096}")/;
/** The forms of ovsdb/transaction.c. */
const REFERENCE = /^(?:cannot delete|Table|Deletion of \d+ weak .{0,200}? from column "\w+" in) "?(\w{1,80})"? /;
const DUPLICATE =
  /^Transaction causes multiple rows in "?(\w{1,80})"? table to have identical values \((.*?)\) for index/;
/** The forms of lib/ovsdb-data.c, for a number and for a string. */
const REJECTED =
  /^(-?\d{1,20}|"(?:[^"\\]|\\.){1,300}"|[\w.-]{1,300}) (?:is (?:not in the valid|not one of|less than|greater than)|length \d)/;
const SETTINGS = ["options", "other_config"];
const SUBJECTS_MAX = 2;

/** Returns the rows and values that a logged transaction error names. */
export function subjectsOf(error: string): ErrorSubjects {
  const details = parsedString(DETAILS.exec(error)?.[1]) ?? "";
  const rejected = REJECTED.exec(details)?.[1];
  if (rejected !== undefined) return { rows: [], rejected: parsedString(rejected) ?? rejected };
  const [, duplicateTable, list] = DUPLICATE.exec(details) ?? [];
  const table = duplicateTable ?? REFERENCE.exec(details)?.[1];
  if (table === undefined) return { rows: [] };
  // The values of an index can be references themselves.
  const uuids = new Set(details.replace(list ?? "", "").match(UUID));
  const rows = [...uuids].slice(0, SUBJECTS_MAX).map((uuid) => ({ table, uuid }));
  return list === undefined
    ? { rows, isDeletion: details.startsWith("cannot delete") }
    : { rows, duplicate: { table, values: stringsIn(list) } };
}

/** The server prints a string without quotes if it looks like an identifier, and joins the values with commas and "and". */
function stringsIn(list: string): string[] {
  const tokens = list.match(/"(?:[^"\\]|\\.)*"|[^\s,]+/g) ?? [];
  const values = tokens.filter((token, index) => token !== "and" || index !== tokens.length - 2);
  const isBareString = (token: string): boolean =>
    /^[a-z_][\w.-]*$/i.test(token) && !isUuid(token) && token !== "true" && token !== "false";
  return values.flatMap((token) => parsedString(token) ?? (isBareString(token) ? token : []));
}

function parsedString(json: string | undefined): string | undefined {
  try {
    return json?.startsWith('"') === true ? (JSON.parse(json) as string) : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the columns by which people know a row: its name, and the strings that are part of an index. */
function nameColumns({ columns, indexes }: TableSchema): string[] {
  return [...new Set(["name", ...indexes.flat()])].filter((name) => {
    const type = columns.get(name)?.type;
    return type?.key.type === "string" && type.value === undefined && type.min === 1 && type.max === 1;
  });
}

/** Returns the columns to select for {@link toFoundRow}. A row without a name of its own may have one in `external_ids`. */
export function columnsToRead(table: TableSchema): string[] {
  const names = nameColumns(table);
  return ["_uuid", ...(names.length === 0 && table.columns.has("external_ids") ? ["external_ids"] : names)];
}

/** Converts a selected row. */
export function toFoundRow(table: string, row: Readonly<Record<string, unknown>>): FoundRow {
  const { _uuid: uuid, external_ids: ids, ...columns } = row;
  const name = pairsOf(ids).find(([key]) => key === "name")?.[1];
  const names = Object.entries({ ...columns, "external_ids:name": name }).filter(
    ([, value]) => typeof value === "string",
  );
  return {
    table,
    uuid: String(Array.isArray(uuid) ? uuid[1] : uuid),
    names: Object.fromEntries(names) as FoundRow["names"],
  };
}

function pairsOf(map: unknown): unknown[][] {
  const pairs: unknown = Array.isArray(map) ? map[1] : undefined;
  return Array.isArray(pairs) ? pairs.filter(Array.isArray) : [];
}

/** Returns one search for the rows that have any entry in a column of free-form settings. */
export function searchesForSettings(schema: DatabaseSchema): (Search & { readonly column: string })[] {
  return [...schema.tables.values()].flatMap((table) =>
    SETTINGS.filter((column) => table.columns.get(column)?.type.value !== undefined).map((column) => ({
      table,
      column,
      where: [[column, "!=", ["map", []]]],
    })),
  );
}

/** Converts a selected row if one of its settings has a value, and adds that setting to its names. */
export function withSetting(
  table: string,
  row: Readonly<Record<string, unknown>>,
  column: string,
  value: string,
): FoundRow | undefined {
  const key = pairsOf(row[column]).find((pair) => pair[1] === value)?.[0];
  return key === undefined
    ? undefined
    : toFoundRow(table, {
        ...row,
        [`${column}:${String(key)
          .replace(/[^\w.-]/g, "?")
          .slice(0, 80)}`]: value,
      });
}

/** Returns one search for each column that can hold a strong reference to a row. Only such a reference blocks a deletion. */
export function searchesForReferrers(schema: DatabaseSchema, row: Pick<FoundRow, "table" | "uuid">): Search[] {
  return [...schema.tables.values()].flatMap((table) =>
    [...table.columns.values()]
      .filter(({ type: { key, value } }) => key.refTable === row.table && key.refType === "strong" && !value)
      .map(({ name }) => ({ table, where: [[name, "includes", ["uuid", row.uuid]]] })),
  );
}

/**
 * Returns the searches for the Northbound rows from which a Southbound row can be made.
 *
 * If Northbound has a table of the same name, every shared name column must match. For example, many routers can have a static MAC
 * binding for one gateway address, and only the one with the same port is the source. A row of any other table is searched by
 * name, and only if a single string identifies it, as `logical_port` does for a port binding.
 */
export function searchesForSources(northbound: DatabaseSchema, { table, names }: Omit<FoundRow, "uuid">): Search[] {
  const twin = northbound.tables.get(table);
  const shared = twin === undefined ? [] : nameColumns(twin).filter((column) => Object.hasOwn(names, column));
  if (twin !== undefined && shared.length > 0)
    return [{ table: twin, where: shared.map((column) => [column, "==", names[column] ?? ""]) }];
  const [name, another] = Object.values(names);
  if (name === undefined || another !== undefined) return [];
  return [...northbound.tables.values()]
    .filter((each) => nameColumns(each).includes("name"))
    .map((each) => ({ table: each, where: [["name", "==", name]] }));
}

/** Returns the row that a duplicate index value would have been. Its values are printed in the order of the index. */
export function duplicateRow(
  southbound: DatabaseSchema,
  { table, values }: NonNullable<ErrorSubjects["duplicate"]>,
): Omit<FoundRow, "uuid"> {
  const schema = southbound.tables.get(table);
  const strings = schema === undefined ? [] : nameColumns(schema);
  const columns = schema?.indexes
    .map((index) => index.filter((column) => strings.includes(column)))
    .find(({ length }) => length === values.length);
  return { table, names: Object.fromEntries(columns?.map((column, index) => [column, values[index] ?? ""]) ?? []) };
}
