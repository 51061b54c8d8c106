/**
 * The checks that ovsdb-server makes only at the commit, for a dry run, which ends before them. Selects after the
 * operations fetch what the checks need. They report only what would certainly fail. Pure: the edge sends the probes.
 */
import { ConstraintError, type OvsdbError, ReferentialError } from "../error/index.ts";
import type { OperationEncoder } from "../operation/encoder.ts";
import { type Json, type JsonObject, stringifyJson } from "../wire/json.ts";
import type { LaidOperation } from "./layout.ts";
import { References, referringColumns } from "./references.ts";
import { Survival } from "./survival.ts";

/** Scans of a table in one probe. More of them could keep the server busy for longer than an election timer. */
const SCANS_MAX = 100;
const CHANGING = new Set(["insert", "update", "mutate", "delete"]);

/** A select, and the error that its rows mean. */
type Question = {
  readonly table: string;
  readonly where: readonly Json[];
  readonly judge: (uuids: readonly string[]) => OvsdbError | undefined;
};

/** Sends operations that end in `abort`, and returns the results. */
type Send = (operations: readonly JsonObject[]) => Promise<readonly Json[]>;

/** `results` are those of the dry run, by id. Returns the error that the commit would have. */
export async function commitError(
  encoder: OperationEncoder,
  operations: readonly LaidOperation[],
  results: ReadonlyMap<number, JsonObject>,
  send: Send,
): Promise<OvsdbError | undefined> {
  const changes = operations.filter(({ op, id }) => CHANGING.has(op) && results.get(id)?.["count"] !== 0);
  const references = new References(operations, encoder.schema);
  const survival = new Survival(references);
  // Rows that the server is about to collect count neither for an index nor for `maxRows`.
  const unsettled = new Set<string>();
  for (const row of references.inserted.values())
    if (!encoder.isRoot(row.table) && !survival.isKept(row, results)) unsettled.add(row.table);
  const settled = changes.filter(({ table = "" }) => !unsettled.has(table) && !references.mayRelease(table));
  const scans = [
    ...(await stillReferred(encoder, changes, send)),
    ...tooManyRows(encoder, settled),
    ...settled.flatMap((operation) => duplicates(encoder, operation)),
  ];
  const questions = [...missingTargets(references, results), ...scans.slice(0, SCANS_MAX)];
  if (questions.length === 0) return undefined;
  const reply = await send([...changes.map(({ json }) => json), ...questions.map(selectOf), { op: "abort" }]);
  for (const [position, { judge }] of questions.entries()) {
    const error = judge(uuidsOf(reply[changes.length + position]));
    if (error !== undefined) return error;
  }
  return undefined;
}

/** How ovsdb-server words a refused delete. It counts the remaining references, but does not say where they are. */
const REFUSED_DELETE = /^cannot delete (\w+) row /;

/** Adds the columns that can refer to the row to the server's refusal of a delete. Other refusals name their columns already. */
export function explainRefusal(encoder: OperationEncoder, error: unknown): unknown {
  if (!(error instanceof ReferentialError)) return error;
  const table = REFUSED_DELETE.exec(error.details ?? "")?.[1];
  if (table === undefined) return error;
  const columns = referringColumns(encoder.schema, table).map((one) => `${one.table}.${one.column.name}`);
  return columns.length === 0 ? error : withDeleteRemedy(encoder, error, table, columns);
}

function withDeleteRemedy(
  encoder: OperationEncoder,
  { message, details, tag, operation }: OvsdbError,
  table: string,
  columns: readonly string[],
): OvsdbError {
  const effect = encoder.isRoot(table) ? " in the same transaction" : ". Removing its last reference deletes the row";
  const remedy = `remove the reference from ${columns.join(" or ")}${effect}`;
  return new ReferentialError(`${message}; ${remedy}`, { details, tag, table, operation });
}

function missingTargets(references: References, results: ReadonlyMap<number, JsonObject>): Question[] {
  const questions: Question[] = [];
  for (const [target, holders] of references.holders) {
    const holder = holders.find(
      (each) =>
        results.get(each.operation.id)?.["count"] !== 0 &&
        !references.mayBeUndone(each) &&
        !references.mayBeDeleted(each.table, each.row, each.at),
    );
    if (holder === undefined) continue;
    const { table, column, targetTable } = holder;
    const where = [["_uuid", "==", [target.includes("-") ? "uuid" : "named-uuid", target]]];
    const details = `${table}.${column.name} would refer to the ${targetTable} row ${target}, which does not exist`;
    questions.push({
      table: targetTable,
      where,
      judge: (uuids) => (uuids.length > 0 ? undefined : broken(table, details)),
    });
  }
  return questions;
}

async function stillReferred(
  encoder: OperationEncoder,
  changes: readonly LaidOperation[],
  send: Send,
): Promise<Question[]> {
  const probe: JsonObject[] = [];
  const asked = new Map<number, string>();
  for (const { op, table = "", json } of changes) {
    if (op === "delete" && referringColumns(encoder.schema, table).length > 0)
      asked.set(probe.push(selectOf({ table, where: json["where"] as readonly Json[] })) - 1, table);
    probe.push(json);
  }
  if (asked.size === 0) return [];
  const reply = await send([...probe, { op: "abort" }]);
  const questions: Question[] = [];
  for (const [position, deleted] of asked)
    for (const { table, column } of referringColumns(encoder.schema, deleted))
      for (const uuid of column.type.value === undefined ? uuidsOf(reply[position]).slice(0, SCANS_MAX) : []) {
        const details = `cannot delete the ${deleted} row ${uuid}, because ${table}.${column.name} would still refer to it`;
        const where = [[column.name, "includes", ["uuid", uuid]]];
        const refusal = (): OvsdbError =>
          withDeleteRemedy(encoder, broken(deleted, details), deleted, [`${table}.${column.name}`]);
        questions.push({ table, where, judge: (uuids) => (uuids.length === 0 ? undefined : refusal()) });
      }
  return questions;
}

function tooManyRows(encoder: OperationEncoder, changes: readonly LaidOperation[]): Question[] {
  const tables = new Set(changes.filter(({ op }) => op === "insert").map(({ table = "" }) => encoder.table(table)));
  return [...tables]
    .filter(({ maxRows }) => Number.isFinite(maxRows))
    .map(({ name, maxRows }) => ({
      table: name,
      where: [],
      judge: ({ length }) =>
        length > maxRows
          ? violated(name, `${name} would have ${length} rows, but its maxRows is ${maxRows}`)
          : undefined,
    }));
}

function duplicates(encoder: OperationEncoder, { op, table = "", json }: LaidOperation): Question[] {
  if (op !== "insert" && op !== "update") return [];
  const row = json["row"] as JsonObject;
  const defaultOf = (column: string): Json | undefined =>
    encoder.compareRow(table, { [column]: encoder.defaultRow(table)[column] })[column];
  const { indexes, columns } = encoder.table(table);
  const isKnown = (column: string): boolean => row[column] !== undefined || op === "insert";
  // The server removes weak references to missing rows before it checks the indexes.
  const hasWeak = (column: string): boolean => columns.get(column)?.type.key.refType === "weak";
  return indexes
    .filter((index) => index.every(isKnown) && !index.some(hasWeak))
    .map((index) => {
      const where = index.map((column): Json[] => [column, "==", row[column] ?? (defaultOf(column) as Json)]);
      const values = where.map(([column, , value]) => `${column} ${stringifyJson(value as Json)}`).join(" and ");
      const details = `several ${table} rows would have ${values}, which violates a unique index`;
      return { table, where, judge: ({ length }) => (length > 1 ? violated(table, details) : undefined) };
    });
}

function selectOf({ table, where }: Pick<Question, "table" | "where">): JsonObject {
  return { op: "select", table, where, columns: ["_uuid"] };
}

function uuidsOf(result: Json | undefined): string[] {
  const rows = (result as JsonObject | null | undefined)?.["rows"];
  return Array.isArray(rows) ? rows.map((row: JsonObject) => String((row["_uuid"] as readonly Json[])[1])) : [];
}

function broken(table: string, details: string): OvsdbError {
  const tag = "referential integrity violation";
  return new ReferentialError(`${tag}: ${details}`, { details, tag, table });
}

function violated(table: string, details: string): OvsdbError {
  const tag = "constraint violation";
  return new ConstraintError(`${tag}: ${details}`, { details, tag, table });
}
