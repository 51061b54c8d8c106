/** Mutations of columns (RFC 7047 §5.1, `<mutation>`). */
import { applyMutation, type ColumnType, type Datum, type Json, type MutatorName } from "@ovnha/client/core";
import { constraintViolation, OperationError, syntaxError } from "../error.ts";
import type { Row } from "../table/row.ts";
import type { Column, Table } from "../table/table.ts";
import { checkAtom, checkSize, typeInEnglish } from "../value/constraints.ts";
import { isScalar } from "../value/datum.ts";
import { parseDatum, type Symbols } from "../value/parse.ts";

const ARITHMETIC = ["+=", "-=", "*=", "/=", "%="] as const;

export interface Mutation {
  readonly column: Column;
  readonly mutator: MutatorName;
  readonly argument: Datum;
}

function parseMutation(json: Json, table: Table, symbols: Symbols): Mutation {
  if (!Array.isArray(json) || json.length !== 3 || typeof json[0] !== "string" || typeof json[1] !== "string")
    throw syntaxError(json, "Parse error in mutation.");
  const [name, mutator, argument] = json as readonly Json[] as readonly [string, string, Json];
  const column = table.byName.get(name);
  if (column === undefined)
    throw syntaxError(json, `No column ${name} in table ${table.schema.name}.`, "unknown column");
  if (!column.isMutable)
    throw syntaxError(
      json,
      `Cannot mutate immutable column ${name} in table ${table.schema.name}.`,
      "constraint violation",
    );
  const { type } = column;
  const mismatch = (): Error =>
    syntaxError(
      json,
      `Type mismatch: "${mutator}" operator may not be applied to column ${name} of type ${typeInEnglish(type)}.`,
    );
  const arithmetic = ARITHMETIC.find((each) => each === mutator);
  if (arithmetic !== undefined) {
    const atom = type.key.type;
    if (type.value !== undefined || !(atom === "integer" || (atom === "real" && mutator !== "%="))) throw mismatch();
    return {
      column,
      mutator: arithmetic,
      argument: parseDatum(argument, { key: { type: atom }, min: 1, max: 1 }, symbols),
    };
  }
  if (mutator !== "insert" && mutator !== "delete")
    throw syntaxError(undefined, `No mutator named ${mutator}.`, "unknown mutator");
  if (isScalar(type)) throw mismatch();
  return { column, mutator, argument: parseElements(argument, type, mutator, symbols) };
}

function parseElements(json: Json, type: ColumnType, mutator: "insert" | "delete", symbols: Symbols): Datum {
  if (mutator === "insert") return parseDatum(json, type.min === 0 ? type : { ...type, min: 0 }, symbols);
  const { value, ...rest } = type;
  const any = { ...rest, min: 0, max: Number.POSITIVE_INFINITY } as const;
  if (value === undefined) return parseDatum(json, any, symbols);
  try {
    return parseDatum(json, { ...any, value }, symbols);
  } catch {
    // Not pairs: then the keys of the pairs to delete.
    return parseDatum(json, any, symbols);
  }
}

/** @throws OperationError */
export function parseMutations(json: readonly Json[], table: Table, symbols: Symbols): readonly Mutation[] {
  return json.map((mutation) => parseMutation(mutation, table, symbols));
}

/** Changes a row in place. @throws OperationError; the transaction then fails as a whole. */
export function mutate(row: Row, mutations: readonly Mutation[]): void {
  for (const { column, mutator, argument } of mutations) {
    const { position, type } = column;
    const datum = row.fields[position] as Datum;
    const changed = applyMutation(datum, mutator, argument, type, (result) => checkAtom(result, type.key));
    if (changed === "division by zero") throw new OperationError("domain error", "Division by zero.");
    if (changed === "out of range")
      throw new OperationError("range error", `Result of "${mutator}" operation is out of range.`);
    if (changed === "duplicates") throw constraintViolation(`Result of "${mutator}" operation contains duplicates.`);
    checkSize(changed, type);
    row.fields[position] = changed;
  }
}
