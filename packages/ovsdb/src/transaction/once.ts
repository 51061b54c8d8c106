/**
 * Guards a transaction, so that it cannot be applied twice. ovsdb-server runs a `transact` again when the cluster did not answer
 * in time, while the first run may still be committed by the next leader: one request, one reply, two effects. A guard
 * inside the transaction makes the second run fail, and shows afterwards whether the first one was committed:
 *
 * - inserts get row uuids that the client chooses: the second run fails with "duplicate uuid";
 * - transactions without inserts get a `wait` with timeout 0 on the values that they are about to change. A dry run reads
 *   these values, before and after the change.
 *
 * Equal values do not prove who wrote them: when two programs count from 5 to 6, the one whose write was refused finds 6
 * as well. A refused `wait` reports the time since the request arrived, which shows whether an earlier run is possible.
 * Where that does not decide it, equal values prove nothing about a change that depends on the old value, unless a lock
 * excludes other writers.
 *
 * Pure: the edge sends what these functions ask for.
 */
import { LimitError, type OutcomeResolution, type OvsdbError } from "../error/index.ts";
import { type Json, type JsonObject, stringifyJson } from "../wire/json.ts";
import { clausesBefore, type ElementChange, elementChange, hasElementsOf } from "./element-guard.ts";
import type { LaidOperation } from "./layout.ts";
import { writesColumn } from "./written.ts";

/** Rows that a guard may hold; more would cost too much before each write. */
export const GUARD_ROWS_MAX = 10_000;

/** Inserted rows that are looked for afterwards. */
export const ASKED_ROWS_MAX = 100;

/** A row, and what the transaction does to it; `undefined` means that it does not exist. */
export type GuardedRow = {
  readonly table: string;
  readonly uuid: string;
  readonly before: JsonObject | undefined;
  readonly after: JsonObject | undefined;
  /** The columns in which only some elements are guarded. `before` and `after` lack them. */
  readonly elements?: readonly ElementChange[];
};

export type InsertGuard = {
  readonly kind: "uuid";
  readonly rows: readonly { readonly table: string; readonly uuid: string }[];
  /** The caller chose all the uuids, so "duplicate uuid" can concern rows that existed before. */
  readonly chosen: boolean;
  /** The server may have deleted all these rows in the commit itself, so their absence proves nothing. */
  readonly mayVanish?: boolean;
};
export type WaitGuard = {
  readonly kind: "wait";
  readonly rows: readonly GuardedRow[];
  /** The new values depend on the old ones, so another writer can produce the same values. */
  readonly relative: boolean;
};
export type Guard = InsertGuard | WaitGuard;

const CHANGING = new Set(["update", "mutate", "delete"]);
const ARITHMETIC = new Set<Json | undefined>(["+=", "-=", "*=", "/=", "%="]);

/**
 * Gives every insert a uuid of its own; undefined if there is no insert. `sure` has the ids of the inserts whose rows exist
 * after the commit; without it, all do.
 */
export function guardInserts(
  operations: LaidOperation[],
  randomUuid: () => string,
  sure?: ReadonlySet<number>,
): InsertGuard | undefined {
  const mayVanish = sure?.size === 0;
  const own: { table: string; uuid: string }[] = [];
  const chosen: { table: string; uuid: string }[] = [];
  for (let position = 0; position < operations.length; position++) {
    const { id, role, op, table, json, expectation } = operations[position] as LaidOperation;
    if (op !== "insert" || table === undefined) continue;
    const isWitness = mayVanish || sure === undefined || sure.has(id);
    if (typeof json["uuid"] === "string") {
      if (isWitness) chosen.push({ table, uuid: json["uuid"] });
      continue;
    }
    const uuid = randomUuid();
    // All members of an insert (RFC 7047 §5.2.1), by name: V8 is slow to add a member to a copy. An undefined one is not sent.
    const guarded = { uuid, op, table, "uuid-name": json["uuid-name"], row: json["row"] } as JsonObject;
    operations[position] = { id, role, op, table, json: guarded, expectation };
    if (isWitness) own.push({ table, uuid });
  }
  // All rows are committed together, so a few represent all.
  const rows = (own.length > 0 ? own : chosen).slice(0, ASKED_ROWS_MAX);
  return rows.length === 0 ? undefined : { kind: "uuid", rows, chosen: own.length === 0, mayVanish };
}

/** Returns whether the effect depends on values that were read, as in arithmetic, a compare-and-set, and changes after a `wait`. */
export function isRelative(operations: readonly LaidOperation[]): boolean {
  const isVerified = operations.some(({ op, json }) => op === "wait" && json["until"] === "==");
  return isVerified || hasArithmetic(operations) || operations.some(isCompareAndSet);
}

/** Of two writers that expect a value and replace it, only one may be told that it has succeeded. */
function isCompareAndSet({ op, json, expectation }: LaidOperation): boolean {
  if ((op !== "update" && op !== "mutate") || (expectation?.min ?? 0) === 0) return false;
  const clauses = json["where"] as readonly Json[];
  return clauses.some((clause) => Array.isArray(clause) && writesColumn(json, String(clause[0])));
}

export function hasArithmetic(operations: readonly LaidOperation[]): boolean {
  return operations.some(({ json }) => {
    const mutations = json["mutations"];
    return (
      Array.isArray(mutations) && mutations.some((mutation) => Array.isArray(mutation) && ARITHMETIC.has(mutation[1]))
    );
  });
}

/**
 * Twice the shortest election timer that a cluster can have: nothing is run again before that (ovsdb-server's raft.c).
 * Servers before 2.13.8, 2.14.6, 2.15.5, 2.16.4 and 2.17.2 run a request again as soon as they lose the leadership.
 */
const RERUN_MS_MIN = 200;

/**
 * Whether a `wait` with timeout 0 was refused so soon that no earlier run of the request can be under way: the refusal
 * names the milliseconds since the request came, and no milliseconds in other words (ovsdb's execution.c).
 */
export function isFirstRun(details: string | undefined): boolean {
  if (details === '"where" clause test failed') return true;
  const elapsedMs = /timed out after (\d+) ms/.exec(details ?? "")?.[1];
  return elapsedMs !== undefined && Number(elapsedMs) < RERUN_MS_MIN;
}

/**
 * A dry run that lists the rows which the operations touch: a `select` before each changing operation, then `abort`.
 */
export function touchProbe(operations: readonly LaidOperation[]): JsonObject[] {
  const probe: JsonObject[] = [];
  for (const { op, table, json } of operations) {
    if (CHANGING.has(op) && table !== undefined)
      probe.push({ op: "select", table, where: json["where"] ?? [], columns: ["_uuid"] });
    if (op !== "wait" && op !== "assert" && op !== "commit" && op !== "comment") probe.push(json);
  }
  return [...probe, { op: "abort" }];
}

/** Reads the reply to {@link touchProbe}: table and uuid of each row, once. */
export function touchedRows(probe: readonly JsonObject[], reply: readonly Json[]): { table: string; uuid: string }[] {
  const touched = new Map<string, { table: string; uuid: string }>();
  for (const [position, asked] of probe.entries()) {
    const table = asked["table"];
    if (asked["op"] !== "select" || typeof table !== "string") continue;
    for (const row of rowsAt(reply, position)) {
      const uuid = uuidOf(row);
      if (uuid !== undefined) touched.set(`${table} ${uuid}`, { table, uuid });
    }
  }
  if (touched.size > GUARD_ROWS_MAX) {
    throw new LimitError(
      "GUARD_ROWS_MAX",
      `{ once: true } and { retryWrites: true } support at most ${GUARD_ROWS_MAX} rows, but this transaction affects ${touched.size}; narrow the where condition, or split the transaction`,
    );
  }
  return [...touched.values()];
}

/** A second dry run: the touched rows as they are, the operations, and the rows as they would be. */
export function stateProbe(
  operations: readonly LaidOperation[],
  touched: readonly { table: string; uuid: string }[],
): JsonObject[] {
  const selects = touched.map(({ table, uuid }) => selectRow(table, uuid));
  const changes = operations.filter(({ op }) => CHANGING.has(op) || op === "insert").map(({ json }) => json);
  return [...selects, ...changes, ...selects, { op: "abort" }];
}

/** Reads the reply to {@link stateProbe}; rows that stay as they are need no guard. `byElements`: see `elementColumns`. */
export function guardedRows(
  touched: readonly { table: string; uuid: string }[],
  probe: readonly JsonObject[],
  reply: readonly Json[],
  byElements: ReadonlySet<string> = new Set(),
): GuardedRow[] {
  const afterStart = probe.length - 1 - touched.length;
  const rows: GuardedRow[] = [];
  for (const [position, { table, uuid }] of touched.entries()) {
    const before = withoutVersion(rowsAt(reply, position)[0]);
    const after = withoutVersion(rowsAt(reply, afterStart + position)[0]);
    if (same(before, after)) continue;
    const row = { table, uuid, before: onlyChanged(before, after), after: onlyChanged(after, before) };
    const columns = Object.keys(row.after ?? {}).filter((column) => byElements.has(`${table} ${column}`));
    rows.push(columns.length === 0 ? row : withElements(row, columns));
  }
  return rows;
}

/** Replaces the values of these columns by their changed elements. */
function withElements({ table, uuid, before, after }: GuardedRow, columns: readonly string[]): GuardedRow {
  const rest = (row: JsonObject | undefined): JsonObject =>
    Object.fromEntries([
      ["_uuid", ["uuid", uuid]],
      ...Object.entries(row ?? {}).filter(([column]) => !columns.includes(column)),
    ]);
  const elements = columns.map((column) => elementChange(column, before?.[column], after?.[column]));
  return { table, uuid, before: rest(before), after: rest(after), elements };
}

/**
 * The `wait` operations that hold the values of {@link guardedRows}; for rows to be inserted, that they are not there.
 */
export function guardWaits(rows: readonly Omit<GuardedRow, "after">[]): JsonObject[] {
  return rows.map(({ table, uuid, before, elements = [] }) => ({
    op: "wait",
    table,
    timeout: 0,
    where: [["_uuid", "==", ["uuid", uuid]], ...elements.flatMap(clausesBefore)],
    columns: Object.keys(before ?? { _uuid: null }),
    until: "==",
    rows: before === undefined ? [] : [before],
  }));
}

/**
 * The `wait` that goes with an insert guard: "the first of these rows does not exist yet". It is not needed if an
 * insert with a new uuid is the first operation. Otherwise a second run could fail on what the first run has changed,
 * and hide that it was committed; and "duplicate uuid" does not tell a second run from a row that the caller's uuid
 * belonged to before.
 */
export function insertWaits(guard: InsertGuard, operations: readonly LaidOperation[]): JsonObject[] {
  const first = operations.find(({ op }) => op !== "comment");
  if (!guard.chosen && !guard.mayVanish && first?.op === "insert" && first.json["uuid"] === guard.rows[0]?.uuid)
    return [];
  return guardWaits(
    (guard.mayVanish ? guard.rows : guard.rows.slice(0, 1)).map((row) => ({ ...row, before: undefined })),
  );
}

/**
 * What the refusal of a guarded transaction means. "own": its guard held, so the error is the transaction's own.
 * "beaten": other writers changed the rows before the first run. "ask": an earlier run may have been committed.
 */
export function judgeRefusal(
  guard: Guard,
  error: OvsdbError,
  failed: LaidOperation | undefined,
): "own" | "committed before" | "beaten" | "ask" {
  const isGuard = failed?.role === "once";
  if (guard.kind === "uuid" && !guard.chosen) {
    const uuid = failed?.json["uuid"];
    const isOurs = error.code === "DUPLICATE_UUID" && guard.rows.some((row) => row.uuid === uuid);
    return isGuard || isOurs ? "committed before" : "own";
  }
  if (!isGuard) return "own";
  return isFirstRun((error as { details?: string | undefined }).details) ? "beaten" : "ask";
}

/** Whether a server refuses the `uuid` member of an insert, as those before 2.13 do. */
export function refusesUuid(guard: Guard, error: OvsdbError): boolean {
  const isOurs = guard.kind === "uuid" && !guard.chosen;
  return isOurs && error.code === "SYNTAX" && /\buuid\b/.test(`${error.details} ${error.message}`);
}

/** Asks for the present state of what a guard holds. */
export function askGuard(guard: Guard): JsonObject[] {
  return guard.rows.map(({ table, uuid }) => selectRow(table, uuid));
}

/**
 * What the present state says about the guarded transaction. `alone`: no other client can have written since. Rows that
 * were inserted and have been deleted by another since look as if they had never been there.
 */
export function judgeGuard(guard: Guard, reply: readonly Json[], alone: boolean): OutcomeResolution {
  const present = guard.rows.map((_row, position) => withoutVersion(rowsAt(reply, position)[0]));
  if (guard.kind === "uuid") {
    const exists = present.some((row) => row !== undefined);
    if (!exists && guard.mayVanish)
      return {
        committed: "unknown",
        canAskAgain: false,
        why: "the inserted rows are missing, but the commit itself may have removed them. Check whether the transaction's other changes were applied. To avoid this ambiguity, use { once: true }, or expect() on the parent row",
      };
    if (!exists || !guard.chosen) return { committed: exists };
    return {
      committed: "unknown",
      canAskAgain: false,
      why: "a row with the uuid that you chose exists, but it may be older than this transaction; compare its columns with the values that you inserted",
    };
  }
  const like = (side: "before" | "after"): boolean =>
    guard.rows.every(
      ({ elements = [], ...row }, position) =>
        matches(row[side], present[position]) &&
        elements.every((change) => hasElementsOf(side, change, present[position])),
    );
  if (like("before")) return { committed: false };
  if (!like("after"))
    return {
      committed: "unknown",
      canAskAgain: false,
      why: "another writer has since changed the same rows, so their values do not show whether the transaction was committed",
    };
  if (!guard.relative || alone) return { committed: true };
  return {
    committed: "unknown",
    canAskAgain: false,
    why: "the rows have the expected values, but another writer may have made the same relative change (an edit, add() or a compare-and-set). If your edit only sets a desired state, it is safe to retry. Otherwise a retry may apply the change twice. To avoid this ambiguity, keep holding a { lock }, or insert a row in the same transaction",
  };
}

function selectRow(table: string, uuid: string): JsonObject {
  return { op: "select", table, where: [["_uuid", "==", ["uuid", uuid]]] };
}

function rowsAt(reply: readonly Json[], position: number): readonly JsonObject[] {
  const result = reply[position] as JsonObject | null | undefined;
  const rows = result?.["rows"];
  return Array.isArray(rows) ? (rows as readonly JsonObject[]) : [];
}

function uuidOf(row: JsonObject): string | undefined {
  const atom = row["_uuid"];
  return Array.isArray(atom) && typeof atom[1] === "string" ? atom[1] : undefined;
}

function withoutVersion(row: JsonObject | undefined): JsonObject | undefined {
  if (row === undefined) return undefined;
  const { _version, ...rest } = row;
  return rest;
}

function onlyChanged(row: JsonObject | undefined, other: JsonObject | undefined): JsonObject | undefined {
  if (row === undefined) return undefined;
  if (other === undefined) return { _uuid: row["_uuid"] ?? null };
  return Object.fromEntries(Object.entries(row).filter(([column, value]) => !same(value, other[column])));
}

/** ovsdb-server writes sets and maps in one order, so equal values have equal texts. */
function same(a: Json | undefined, b: Json | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return stringifyJson(sorted(a)) === stringifyJson(sorted(b));
}

function sorted(json: Json): Json {
  if (typeof json !== "object" || json === null || Array.isArray(json)) return json;
  return Object.fromEntries(Object.entries(json).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function matches(expected: JsonObject | undefined, present: JsonObject | undefined): boolean {
  if (expected === undefined || present === undefined) return expected === present;
  return Object.entries(expected).every(([column, value]) => same(value, present[column]));
}
