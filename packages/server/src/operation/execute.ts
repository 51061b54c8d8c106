/** The operations of one `transact` request (RFC 7047 §5.2), carried out one after the other. */
import { type Datum, isUuid, type Json, type JsonObject } from "@ovnha/client/core";
import { exhausted, OperationError, refusal, syntaxError } from "../error.ts";
import { SELECTED_BYTES_MAX } from "../limits.ts";
import type { Database } from "../table/database.ts";
import { type Row, UUID } from "../table/row.ts";
import { type Column, indexKey, type Table } from "../table/table.ts";
import { Transaction } from "../transaction/transaction.ts";
import { checkDatum } from "../value/constraints.ts";
import { compareDatums } from "../value/datum.ts";
import { type Symbols, symbolOf } from "../value/parse.ts";
import { findRows, parseCondition } from "./condition.ts";
import { Members } from "./members.ts";
import { mutate, parseMutations } from "./mutation.ts";
import { parseColumns, readInto, rowToJson, sizeOf } from "./row.ts";

export interface ExecuteOptions {
  readonly isReadOnly: boolean;
  /** Whether the session has a lock. */
  readonly hasLock: (name: string) => boolean;
  /** Since the request arrived, in ms. */
  readonly elapsedMs: number;
  readonly newUuid: () => string;
}

export type Outcome =
  /** All operations succeeded; the transaction is not checked yet. */
  | {
      readonly type: "ready";
      readonly transaction: Transaction;
      readonly results: Json[];
      readonly selectedBytes: number;
    }
  | { readonly type: "failed"; readonly results: readonly Json[]; readonly selectedBytes: number }
  /** A `wait` is not satisfied: try again after the next change, or when its time is over. */
  | { readonly type: "waiting"; readonly timeoutMs: number };

class Unsatisfied extends Error {
  readonly timeoutMs: number;

  constructor(timeoutMs: number) {
    super("a wait is not satisfied");
    this.timeoutMs = timeoutMs;
  }
}

interface Execution {
  readonly options: ExecuteOptions;
  readonly database: Database;
  readonly transaction: Transaction;
  readonly symbols: Symbols;
  selectedBytes: number;
}

type Executor = (execution: Execution, members: Members) => JsonObject;

/** Those that write need a server that is not read-only. `commit` counts as one of them, as on the real server. */
const EXECUTORS: Readonly<Record<string, { readonly run: Executor; readonly isReadOnly: boolean }>> = {
  insert: { run: insert, isReadOnly: false },
  select: { run: select, isReadOnly: true },
  update: { run: update, isReadOnly: false },
  mutate: { run: mutateRows, isReadOnly: false },
  delete: { run: remove, isReadOnly: false },
  wait: { run: wait, isReadOnly: true },
  commit: { run: commit, isReadOnly: false },
  abort: {
    run: () => {
      throw new OperationError("aborted", "aborted by request");
    },
    isReadOnly: true,
  },
  comment: { run: comment, isReadOnly: true },
  assert: { run: assert, isReadOnly: true },
};

/** Carries out the operations in the database itself; the caller commits or aborts a transaction that is ready. */
export function execute(database: Database, operations: readonly Json[], options: ExecuteOptions): Outcome {
  const transaction = new Transaction(database, options.newUuid);
  const symbols: Symbols = { uuids: new Map(), newUuid: options.newUuid };
  const execution: Execution = { options, database, transaction, symbols, selectedBytes: 0 };
  const results: Json[] = [];
  for (let at = 0; at < operations.length; at++) {
    const members = new Members(operations[at] as Json, `ovsdb operation ${at + 1} of ${operations.length}`);
    const result = executeOne(execution, members);
    if (!(result instanceof Error)) {
      results.push(result);
      continue;
    }
    transaction.abort();
    if (result instanceof Unsatisfied) return { type: "waiting", timeoutMs: result.timeoutMs };
    results.push((result as OperationError).toJson());
    while (results.length < operations.length) results.push(null);
    return { type: "failed", results, selectedBytes: execution.selectedBytes };
  }
  return { type: "ready", transaction, results, selectedBytes: execution.selectedBytes };
}

function executeOne(execution: Execution, members: Members): JsonObject | Error {
  const name = members.required("op", "id");
  const executor = name !== undefined && Object.hasOwn(EXECUTORS, name) ? EXECUTORS[name] : undefined;
  if (name !== undefined && executor === undefined) members.fail(`No operation "${name}"`);
  let result: JsonObject | Error = {};
  try {
    if (executor !== undefined) result = executor.run(execution, members);
  } catch (error) {
    result = error instanceof Unsatisfied ? error : refusal(error);
  }
  // An error of syntax counts more than what the operation found.
  const wrong = members.finish();
  if (wrong !== undefined) return wrong;
  if (result instanceof Error || executor?.isReadOnly !== false) return result;
  if (execution.options.isReadOnly)
    return new OperationError("not allowed", `${name} operation not allowed when database server is in read only mode`);
  return execution.database.name.startsWith("_")
    ? new OperationError(
        "not allowed",
        `${name} operation not allowed on table in reserved database ${execution.database.name}`,
      )
    : result;
}

function tableOf({ database }: Execution, members: Members): Table | undefined {
  const name = members.required("table", "id");
  const table = name === undefined ? undefined : database.tables.get(name);
  if (name !== undefined && table === undefined) members.fail(`No table named ${name}.`);
  return table;
}

/** After `members.check()`, everything that is required is there. */
function given<T>(value: T | undefined): T {
  if (value === undefined) throw new Error("a required member is missing after its check");
  return value;
}

function insert(execution: Execution, members: Members): JsonObject {
  const { transaction, symbols } = execution;
  const tableGiven = tableOf(execution, members);
  const uuidGiven = members.optional("uuid", "string");
  const name = members.optional("uuid-name", "id");
  const json = members.required("row", "object");
  members.check();
  const table = given(tableGiven);
  let uuid = uuidGiven?.toLowerCase();
  if (uuid !== undefined) {
    if (!isUuid(uuid)) throw syntaxError(given(uuidGiven), "bad uuid");
    if (!transaction.mayInsert(table, uuid))
      throw syntaxError(
        given(uuidGiven),
        "This UUID would duplicate a UUID already present within the table or deleted within the same transaction.",
        "duplicate uuid",
      );
  }
  if (name !== undefined) {
    const symbol = symbolOf(symbols, name);
    if (symbol.isCreated)
      throw syntaxError(name, 'This "uuid-name" appeared on an earlier "insert" operation.', "duplicate uuid-name");
    if (uuid !== undefined) symbol.uuid = uuid;
    uuid = symbol.uuid;
    symbol.isCreated = true;
  }
  const row = table.newRow(uuid ?? execution.options.newUuid());
  readInto(row, given(json), table, symbols);
  // A default value may break a constraint; a value with several elements cannot be a default and was checked.
  for (const { position, type } of table.required) {
    const datum = row.fields[position] as Datum;
    if (datum.keys.length === 1) checkDatum(datum, type);
  }
  transaction.insert(table, row);
  return { uuid: ["uuid", row.uuid] };
}

function select(execution: Execution, members: Members): JsonObject {
  const tableGiven = tableOf(execution, members);
  const where = members.required("where", "array");
  const columnsGiven = members.optional("columns", "array");
  const sort = members.optional("sort", "array");
  members.check();
  const table = given(tableGiven);
  const clauses = parseCondition(given(where), table, execution.symbols);
  const columns = parseColumns(columnsGiven, table);
  const order = sort === undefined ? [] : parseColumns(sort, table);
  const seen = columns.some(({ position }) => position === UUID) ? undefined : new Set<string>();
  const rows: Row[] = [];
  for (const row of findRows(table, clauses)) {
    if (seen !== undefined && !isAdded(seen, indexKey({ columns }, row))) continue;
    execution.selectedBytes += sizeOf(row, columns);
    if (execution.selectedBytes > SELECTED_BYTES_MAX)
      throw exhausted(
        `the transaction selects more than ${SELECTED_BYTES_MAX / 2 ** 20} MiB; select less, or use a monitor`,
      );
    rows.push(row);
  }
  if (order.length > 0) rows.sort((a, b) => compareRows(a, b, order));
  return { rows: rows.map((row) => rowToJson(row, columns)) };
}

function isAdded(keys: Set<string>, key: string): boolean {
  return keys.size < keys.add(key).size;
}

function compareRows(a: Row, b: Row, columns: readonly Column[]): number {
  for (const { position } of columns) {
    const order = compareDatums(a.fields[position] as Datum, b.fields[position] as Datum);
    if (order !== 0) return order;
  }
  return 0;
}

function update(execution: Execution, members: Members): JsonObject {
  const tableGiven = tableOf(execution, members);
  const where = members.required("where", "array");
  const json = members.required("row", "object");
  members.check();
  const table = given(tableGiven);
  const changes = table.newRow("");
  const columns = readInto(changes, given(json), table, execution.symbols);
  const fixed = columns.find(({ isMutable }) => !isMutable);
  if (fixed !== undefined)
    throw members.error(
      `Cannot update immutable column ${fixed.name} in table ${table.schema.name}.`,
      "constraint violation",
    );
  const rows = findRows(table, parseCondition(given(where), table, execution.symbols));
  for (const row of rows) {
    const isSame = columns.every(({ position }) =>
      (row.fields[position] as Datum).equals(changes.fields[position] as Datum),
    );
    if (isSame) continue;
    const copy = execution.transaction.modify(table, row);
    for (const { position } of columns) copy.fields[position] = changes.fields[position] as Datum;
  }
  return { count: rows.length };
}

function mutateRows(execution: Execution, members: Members): JsonObject {
  const tableGiven = tableOf(execution, members);
  const where = members.required("where", "array");
  const json = members.required("mutations", "array");
  members.check();
  const table = given(tableGiven);
  const mutations = parseMutations(given(json), table, execution.symbols);
  const rows = findRows(table, parseCondition(given(where), table, execution.symbols));
  for (const row of rows) mutate(execution.transaction.modify(table, row), mutations);
  return { count: rows.length };
}

function remove(execution: Execution, members: Members): JsonObject {
  const where = members.required("where", "array");
  const tableGiven = tableOf(execution, members);
  members.check();
  const table = given(tableGiven);
  const rows = findRows(table, parseCondition(given(where), table, execution.symbols));
  for (const row of rows) execution.transaction.delete(table, row);
  return { count: rows.length };
}

function wait(execution: Execution, members: Members): JsonObject {
  const timeout = members.optional("timeout", "integer");
  const where = members.required("where", "array");
  const columnsGiven = members.optional("columns", "array");
  const until = members.required("until", "string");
  const rows = members.required("rows", "array");
  const tableGiven = tableOf(execution, members);
  members.check();
  const table = given(tableGiven);
  const clauses = parseCondition(given(where), table, execution.symbols);
  const columns = parseColumns(columnsGiven, table);
  if (timeout !== undefined && timeout < 0) throw syntaxError(timeout, "timeout must be nonnegative");
  if (until !== "==" && until !== "!=") throw syntaxError(given(until), '"until" must be "==" or "!="');
  const expected = new Set<string>();
  for (const json of given(rows)) {
    const row = table.newRow("");
    readInto(row, json, table, execution.symbols);
    expected.add(indexKey({ columns }, row));
  }
  // Only expected rows are remembered, so the request limits the memory.
  const missing = new Set(expected);
  const isExpected = (row: Row): boolean => {
    const key = indexKey({ columns }, row);
    return missing.delete(key) || expected.has(key);
  };
  const isEqual = findRows(table, clauses).every(isExpected) && missing.size === 0;
  if (isEqual === (until === "==")) return {};
  const { elapsedMs } = execution.options;
  const timeoutMs = Number(timeout ?? Number.POSITIVE_INFINITY);
  if (elapsedMs < timeoutMs) throw new Unsatisfied(timeoutMs);
  throw new OperationError(
    "timed out",
    elapsedMs > 0 ? `"wait" timed out after ${elapsedMs} ms` : '"where" clause test failed',
  );
}

function commit({ transaction }: Execution, members: Members): JsonObject {
  if (members.required("durable", "boolean") === true) transaction.isDurable = true;
  return {};
}

function comment({ transaction }: Execution, members: Members): JsonObject {
  const text = members.required("comment", "text");
  // A comment need not be UTF-8, but ovsdb-server must be able to read the file.
  if (text !== undefined) transaction.comments.push(text.replace(/[\0\p{Surrogate}]/gu, "\ufffd"));
  return {};
}

function assert({ options: { hasLock } }: Execution, members: Members): JsonObject {
  const lock = members.required("lock", "id");
  if (lock === undefined || hasLock(lock)) return {};
  throw new OperationError("not owner", `Asserted lock ${lock} not held.`);
}
