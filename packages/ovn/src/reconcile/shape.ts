/** Joins {@link TABLES} with the schema of a server: which columns the reconciler manages there, and how. */
import { type ColumnCodec, type ColumnSchema, columnCodec, columnKind, type DatabaseSchema } from "@ovnha/client/core";
import { NORTHBOUND_RELEASES, Northbound } from "../schema/northbound.ts";
import { describeSchema } from "../schema/releases.ts";
import { canonical, keyColumns, TABLES, type TableEntry, TEXTS, type TextEntry } from "./tables.ts";

export type Column = {
  readonly name: string;
  /** A "scalar" belongs to the owner of its row. The others have an owner for each element. */
  readonly kind: "scalar" | "set" | "map" | "reference" | "children";
  readonly type: ColumnSchema["type"];
  readonly codec: ColumnCodec;
  /** The table of a reference or of the children. */
  readonly target: string;
  /** The column has no usable default. */
  readonly isRequired: boolean;
};

export type Shape = {
  readonly name: string;
  readonly entry: TableEntry & TextEntry;
  readonly columns: ReadonlyMap<string, Column>;
  readonly children: readonly Column[];
  /** The children and the references. */
  readonly links: readonly Column[];
  /** The columns whose rows the server deletes with this one, those of tables that are not managed included. */
  readonly holds: readonly string[];
  /** The server refuses two rows with one key. */
  readonly isIndexed: boolean;
  /** A key identifies a row in the whole database, and not only in its parent. */
  readonly isGlobal: boolean;
  /** The key is the column `name`, which `$key` cannot replace. */
  readonly isNamed: boolean;
};

const ENTRIES: ReadonlyMap<string, TableEntry> = new Map(Object.entries(TABLES));

/** Returns the columns to replicate, by table. */
export function replicatedColumns(): Record<string, string[]> {
  return Object.fromEntries([...ENTRIES].map(([table, entry]) => [table, readColumns(table, entry)]));
}

function readColumns(table: string, { northd, only }: TableEntry): string[] {
  const names = [...(Northbound.parsed.tables.get(table)?.columns.keys() ?? [])];
  return names.filter((name) => only?.includes(name) ?? northd?.includes(name) !== true);
}

/** Returns the shapes of the managed tables that the server has. */
export function shapesOf(served: DatabaseSchema): ReadonlyMap<string, Shape> {
  const shapes = new Map<string, Shape>();
  for (const [name, entry] of ENTRIES) {
    const table = served.tables.get(name);
    if (table === undefined) continue;
    const read = readColumns(name, entry).flatMap((column) => table.columns.get(column) ?? []);
    const columns = read.flatMap((column) => columnOf(name, column) ?? []);
    const holdsRows = ({ type: { key, max } }: ColumnSchema): boolean =>
      max > 1 && key.refType === "strong" && served.tables.get(key.refTable ?? "")?.isRoot === false;
    const isIndexed = table.indexes.some((index) => index.join() === entry.key.join());
    shapes.set(name, {
      name,
      entry: { ...entry, ...TEXTS[name] },
      columns: new Map(columns.map((column) => [column.name, column])),
      children: columns.filter(({ kind }) => kind === "children"),
      links: columns.filter(({ target }) => target !== ""),
      holds: read.filter(holdsRows).map((column) => column.name),
      isIndexed,
      isGlobal: isIndexed || entry.parents === undefined,
      isNamed: entry.key.join() === "name",
    });
  }
  return shapes;
}

function columnOf(table: string, schema: ColumnSchema): Column | undefined {
  const { name, type } = schema;
  const target = type.key.refTable ?? "";
  if (target !== "" && !ENTRIES.has(target)) return undefined;
  const codec = columnCodec(table, schema, "auto");
  const plain = columnKind(type);
  let kind: Column["kind"] = plain === "optional" ? "scalar" : plain;
  if (target !== "") kind = ENTRIES.get(target)?.parents?.includes(`${table}.${name}`) ? "children" : "reference";
  // The server fills a set that must not be empty with "", which no program means.
  const isRequired = type.min > 0 && (kind !== "scalar" || !accepts(codec, codec.defaultValue));
  return { name, kind, type, codec, target, isRequired };
}

function accepts(codec: ColumnCodec, value: unknown, test = (_value: unknown): boolean => true): boolean {
  try {
    return test(codec.decode(codec.encode(value)));
  } catch {
    return false;
  }
}

/** Returns why a column that the shape lacks is refused. Undefined: the server is too old for it, and it is not needed. */
export function whyRefused(served: DatabaseSchema, shape: Shape, name: string, value: unknown): string | undefined {
  const known = Northbound.parsed.tables.get(shape.name)?.columns.get(name);
  if (known === undefined) return `is not a column of ${shape.name}; use ${[...shape.columns.keys()].join(", ")}`;
  if (shape.entry.northd?.includes(name)) return "is written by ovn-northd; leave it out";
  if (served.tables.get(shape.name)?.columns.has(name)) return "is not managed by the reconciler; use transact for it";
  const codec = columnCodec(shape.name, known, "auto");
  if (accepts(codec, value, (given) => codec.equal(given as never, codec.defaultValue))) return undefined;
  const since = NORTHBOUND_RELEASES.find(({ adds }) => adds.includes(`${shape.name}.${name}`));
  const found = `the server lacks this column: it has ${describeSchema(NORTHBOUND_RELEASES, served)}`;
  return `${found}; leave it out, or upgrade${since === undefined ? "" : ` to OVN ${since.name}`}`;
}

/** Returns the key of a row as text. `nameOf` gives the name for the value of a reference. */
export function keyOf(
  shape: Shape,
  row: Readonly<Record<string, unknown>>,
  nameOf: (reference: unknown) => unknown,
): string {
  const names = keyColumns(shape, row);
  if (names.length === 1) return String(row[names[0] as string] ?? "");
  const parts: string[] = [];
  for (const name of names) {
    const column = shape.columns.get(name);
    const value = column?.kind === "reference" ? nameOf(row[name]) : row[name];
    // Defaults are left out, so a key stays the same when a new release adds a column to it.
    if (column !== undefined && String(value ?? "") !== "" && value !== 0 && value !== 0n)
      parts.push(`${name}=${quoted(String(value))}`);
  }
  return parts.join(" ");
}

/** As {@link keyOf}, but equal for all spellings of a row. */
export function canonicalKeyOf(...[shape, row, nameOf]: Parameters<typeof keyOf>): string {
  const entries = keyColumns(shape, row).map((name) => [name, canonical(shape, name, row[name])]);
  return keyOf(shape, Object.fromEntries(entries), nameOf);
}

/** Puts a text in quotes unless it is one plain word. */
export function quoted(text: string): string {
  return /^[\w.:/@-]+$/.test(text) ? text : JSON.stringify(text);
}
