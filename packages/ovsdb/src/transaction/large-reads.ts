/**
 * Verifies that a large set or map is unchanged, without sending it. A server gives a row a new `_version` with every change.
 *
 * The client asks for the version, and the server sends its updates before that reply. If the replica then still has the value
 * that the edit has read, the row with that version has it too, and a `wait` for the version verifies the value.
 */
import type { OperationEncoder } from "../operation/encoder.ts";
import { sameColumns } from "../replica/same-value.ts";
import { isLarge } from "../value/difference.ts";
import type { Row } from "../value/row-codec.ts";
import type { Value } from "../value/value.ts";
import type { Json, JsonObject } from "../wire/json.ts";
import type { LaidOperation } from "./layout.ts";
import type { ReadableTable } from "./searches.ts";

/** The columns of a row that an edit has read, and that it has not put into a `wait`. */
export type LargeRead = { readonly table: ReadableTable; readonly row: Row; readonly columns: readonly string[] };

/** A smaller value takes the server less time to compare than a round trip takes. */
const ELEMENTS_MIN = 1_000;
/** Ids below those of the caller's operations. */
const FIRST_ID = -(2 ** 26);

/** Returns whether it is cheaper to ask for the version of a row than to send this value. */
export function isCostlyToSend(value: Value): boolean {
  return isLarge(value) && value.size >= ELEMENTS_MIN;
}

/** Returns whether the replica still has the values that were read. */
export function stillHolds({ table, row, columns }: LargeRead): boolean {
  const now = table.get(row._uuid);
  return now !== undefined && sameColumns(row, now, columns);
}

/** Returns the operations that ask for the versions. */
export function selectVersions(reads: readonly LargeRead[]): JsonObject[] {
  return reads.map((read) => ({ op: "select", ...rowOf(read), columns: ["_version"] }));
}

/** Takes the reply to {@link selectVersions}. Returns undefined if it lacks a version. */
export function waitsForVersions(reads: readonly LargeRead[], reply: Json): LaidOperation[] | undefined {
  const versions = reads.map((_, position): Json | undefined => Object(reply)[position]?.rows?.[0]?._version);
  if (!versions.every((version) => Array.isArray(version))) return undefined;
  return reads.map((read, position) => waitFor(read, position, { _version: versions[position] as Json }));
}

/** Returns waits that have the values themselves. */
export function waitsForValues(reads: readonly LargeRead[], encoder: OperationEncoder): LaidOperation[] {
  return reads.map((read, position) => {
    const values = Object.fromEntries(read.columns.map((column) => [column, read.row[column]]));
    return waitFor(read, position, encoder.compareRow(read.table.name, values));
  });
}

function waitFor(read: LargeRead, position: number, row: JsonObject): LaidOperation {
  const json = { op: "wait", ...rowOf(read), timeout: 0, columns: Object.keys(row), until: "==", rows: [row] };
  return { id: FIRST_ID - position, role: "verify", op: "wait", table: read.table.name, json, expectation: undefined };
}

function rowOf({ table, row }: LargeRead): JsonObject {
  return { table: table.name, where: [["_uuid", "==", ["uuid", row._uuid]]] };
}
