/** Finds the rows that are rewritten again and again, in the last transactions of a database file (ovsdb(5)). */
import { isKeyMap } from "@ovnha/client/internal/core";
import { type Fields, fieldsOf, parseTransaction, programOf, SECRET } from "../recent/transactions.ts";

export type RewrittenRow = {
  readonly database: string;
  readonly table: string;
  readonly uuid: string;
  /** The row's name, if it has one and the server could be asked. */
  readonly name?: string | undefined;
  readonly column: string;
  /** The recurring values, formatted for people. For a set or a map, they are the elements that change. */
  readonly values: readonly string[];
  readonly changes: number;
  /** The time between the first and the last change, in ms. */
  readonly spanMs: number;
  /** The same few values recur, so the writers are undoing each other's work. */
  readonly isLoop: boolean;
  /** The programs that the transactions' comments name. */
  readonly writers: readonly string[];
};

/** Only the changes within this time count, in ms. */
const WINDOW_MS = 60_000;
/** A row that has not changed for this long has settled, in ms. */
const SETTLED_MS = 10_000;
const LOOP = { changesMin: 30, valuesMax: 4 };
/** Changes to ever new values can be useful work, so more of them are needed. */
const BUSY_CHANGES_MIN = 100;
const WRITERS_MAX = 3;
const VALUE_CHARACTERS_MAX = 100;
/** How many rows a report names. */
export const REPORTED_ROWS_MAX = 3;

/** Sequence numbers, timestamps and the heartbeats of agents advance all the time on a healthy site. */
const HEARTBEAT_TABLE = /_Global$|^Chassis(_Private)?$/;
const COUNTER_COLUMN = /_cfg$|timestamp$/;
/** These tables follow the ports that are created and deleted, and new ports reuse the addresses and names of old ones. */
const GROUP_TABLES: readonly string[] = ["Address_Set", "Port_Group"];

type Cell = Pick<RewrittenRow, "table" | "uuid" | "column">;
type Change = { readonly atMs: number; readonly value: unknown; readonly writer: string | undefined };
type CellHistory = Cell & { readonly changes: Change[] };

/** Returns the rewritten rows, loops first. `tail` is the end of the file, and `modifiedMs` is its modification time. */
export function findRewrittenRows(database: string, tail: string, modifiedMs: number): RewrittenRow[] {
  const found = cellHistories(tail, modifiedMs - WINDOW_MS).flatMap(({ changes, ...cell }): RewrittenRow[] => {
    const [firstMs = 0, lastMs = 0] = [changes[0]?.atMs, changes.at(-1)?.atMs];
    if (changes.length < LOOP.changesMin || modifiedMs - lastMs > SETTLED_MS) return [];
    const repeats = new Set(changes.map(({ value }) => JSON.stringify(value))).size <= LOOP.valuesMax;
    if (!repeats && (changes.length < BUSY_CHANGES_MIN || isRoutine(cell, changes))) return [];
    const writers = [...new Set(changes.flatMap(({ writer }) => writer ?? []))].slice(0, WRITERS_MAX);
    const isLoop = repeats && !isGroupMembership(cell);
    const values = isLoop ? [...new Set(changes.map(({ value }) => formatValue(cell.column, value)))].sort() : [];
    const spanMs = Math.abs(lastMs - firstMs);
    return [{ database, ...cell, values, changes: changes.length, spanMs, isLoop, writers }];
  });
  return found
    .sort((a, b) => Number(b.isLoop) - Number(a.isLoop) || b.changes - a.changes)
    .filter((row, index, all) => all.findIndex(({ uuid }) => uuid === row.uuid) === index);
}

/** Formats the value of a column, given in the notation of RFC 7047, and shortens it if it is long. */
export function formatValue(column: string, value: unknown): string {
  const [kind, content] = Array.isArray(value) ? value : [];
  const elements: unknown[] = Array.isArray(content) ? content : [];
  const pairs = elements.filter(Array.isArray);
  let text = formatAtom(column, value);
  if (kind === "set") text = `[${elements.map((atom) => formatAtom(column, atom)).join(", ")}]`;
  if (kind === "map")
    text = `{${pairs.map(([key, atom]) => `${key}=${formatAtom(`${column} ${key}`, atom)}`).join(", ")}}`;
  return text.length > VALUE_CHARACTERS_MAX ? `${text.slice(0, VALUE_CHARACTERS_MAX)}…` : text;
}

function formatAtom(name: string, atom: unknown): string {
  if (SECRET.test(name)) return "(hidden)";
  return Array.isArray(atom) ? String(atom[1]) : JSON.stringify(atom);
}

function isGroupMembership({ table, column }: Cell): boolean {
  return GROUP_TABLES.includes(table) && column !== "external_ids";
}

/** Returns whether new values are normal in this column: a heartbeat, or a set such as the ports of a busy switch. */
function isRoutine(cell: Cell, changes: readonly Change[]): boolean {
  if (HEARTBEAT_TABLE.test(cell.table) || COUNTER_COLUMN.test(cell.column) || isGroupMembership(cell)) return true;
  return changes.every(({ value }) => Array.isArray(value) && value[0] !== "map");
}

function cellHistories(tail: string, sinceMs: number): CellHistory[] {
  const histories = new Map<string, CellHistory>();
  for (const line of tail.split("\n")) {
    const { _date: atMs, _comment: comment, ...tables } = parseTransaction(line);
    if (typeof atMs !== "number" || atMs < sinceMs) continue;
    // The rest of a comment can be a command line with secrets.
    const writer = programOf(comment);
    for (const { value, ...cell } of changedCells(tables)) {
      const key = `${cell.table} ${cell.uuid} ${cell.column}`;
      const history = histories.get(key) ?? { ...cell, changes: [] };
      history.changes.push({ atMs, value, writer });
      histories.set(key, history);
    }
  }
  return [...histories.values()];
}

function* changedCells(tables: Fields): Generator<Cell & { readonly value: unknown }> {
  for (const [table, rows] of Object.entries(tables))
    for (const [uuid, row] of Object.entries(fieldsOf(rows)))
      for (const [column, value] of Object.entries(fieldsOf(row)))
        if (!isKeyMap(value) && /^[\w-]{1,200}$/.test(table + uuid + column)) yield { table, uuid, column, value };
}
