/**
 * Proves in one pass that a transaction which inserts all rows has no fault, without keeping or decoding the rows.
 *
 * It never describes a fault. It gives up at the first thing that is wrong or unusual, and leaves that file to `replay` and
 * `checkContent`. So the only rule for this folder is: never accept what those two would report.
 */
import type { DatabaseSchema, TableSchema } from "@ovnha/client/core";
import type { Budget } from "../budget.ts";
import { SLICE_BYTES } from "../scan/slices.ts";
import type { Readable, Span } from "../scan/window.ts";
import { AtomReader, AtomRule } from "./atoms.ts";
import type { Shared } from "./column-reader.ts";
import { bytesOf, Cursor } from "./cursor.ts";
import { Repeats } from "./fingerprint.ts";
import { RowReader } from "./row-reader.ts";
import { TableKeys } from "./table-keys.ts";
import { isUsualSchema } from "./usual-schema.ts";

/** A row that fits into the window, about 11,000 references, is checked in one step. A longer one is checked in several. */
const WINDOW_BYTES = 1 << 19;
const COMMA = 0x2c;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
const LINE_FEED = 0x0a;

/** A member of a transaction: an annotation, or a table. */
type Member = { readonly label: Uint8Array; readonly rule?: AtomRule; readonly table?: TableSchema };

const ANNOTATIONS: readonly Member[] = [
  { label: bytesOf('"_date":'), rule: new AtomRule({ type: "integer" }) },
  { label: bytesOf('"_comment":'), rule: new AtomRule({ type: "string" }) },
  { label: bytesOf('"_is_diff":'), rule: new AtomRule({ type: "boolean" }) },
];

/**
 * Returns the number of rows in each table of the schema, or undefined if it gives up. `body` is the body of a standalone
 * record, or the transaction of a snapshot. `spans` receives the place of each table in it. Yields now and then.
 *
 * @throws DbFileError `LIMIT`, `IO`
 */
export function* countSoundRows(
  schema: DatabaseSchema,
  source: Readable,
  body: Span,
  budget: Budget,
  windowBytes: number = WINDOW_BYTES,
  spans?: Map<string, Span>,
): Generator<undefined, ReadonlyMap<string, number> | undefined> {
  if (!isUsualSchema(schema)) return undefined;
  const cursor = new Cursor(source, windowBytes);
  const tables = new Map([...schema.tables].map(([name, table]) => [name, new TableKeys(table, budget)]));
  const atoms = new AtomReader(cursor);
  const shared: Shared = { cursor, atoms, seen: new Repeats(), rowUuid: new Uint32Array(4), tables };
  const members = [...schema.tables.values()].map((table) => ({ label: bytesOf(`"${table.name}":{`), table }));
  // Each member may come once.
  const left = new Set<Member>([...ANNOTATIONS, ...members]);
  cursor.moveTo(body.start);
  for (let separator = OPEN_OBJECT; ; separator = COMMA) {
    yield undefined;
    cursor.moveTo(cursor.offset);
    if (separator === COMMA && cursor.skip(CLOSE_OBJECT)) break;
    const member = cursor.skip(separator) ? [...left].find(({ label }) => cursor.skipAll(label)) : undefined;
    if (member === undefined) return undefined;
    left.delete(member);
    if (member.rule !== undefined && !atoms.read(member.rule, false)) return undefined;
    if (member.table === undefined) continue;
    const start = cursor.offset - "{".length;
    if (!(yield* readRows(cursor, new RowReader(member.table, shared, budget)))) return undefined;
    spans?.set(member.table.name, { start, end: cursor.offset });
  }
  if (cursor.offset < body.end) cursor.skip(LINE_FEED);
  if (cursor.offset !== body.end || ![...tables.values()].every(({ isSound }) => isSound)) return undefined;
  return new Map([...tables].map(([name, { rows }]) => [name, rows]));
}

/** Passes the rows of a table, and its closing brace. */
function* readRows(cursor: Cursor, rows: RowReader): Generator<undefined, boolean> {
  let isFirst = true;
  const next = (): "row" | "end" | undefined => {
    if (cursor.skip(CLOSE_OBJECT)) return "end";
    return (isFirst || cursor.skip(COMMA)) && rows.read() ? "row" : undefined;
  };
  for (let restAt = cursor.offset + SLICE_BYTES; ; isFirst = false) {
    const { offset } = cursor;
    if (offset >= restAt) {
      restAt = offset + SLICE_BYTES;
      yield undefined;
    }
    let found = next();
    // Usually the window has ended inside the row. It grows in steps, so that each attempt has few new references to note,
    // and code that is not compiled yet does not get a long row at once.
    for (let isMoved = false; found === undefined && (!isMoved || cursor.widen()); isMoved = true) {
      yield undefined;
      cursor.moveTo(offset);
      found = next();
    }
    if (found === undefined) {
      yield undefined;
      cursor.moveTo(offset);
      if (!(isFirst || cursor.skip(COMMA)) || !(yield* rows.readInSteps())) return false;
    } else if (found === "end") return true;
    if (!rows.add()) return false;
  }
}
