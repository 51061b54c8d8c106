/** The OVSDB operations that read, advance and remove a client's write key. */
import { ProtocolError } from "../../error/index.ts";
import { isJsonObject, type Json, type JsonObject } from "../../wire/json.ts";
import type { LaidOperation } from "../layout.ts";
import { KEY_ROW, KEY_ROW_NAME, type KeyPlace } from "./place.ts";
import type { FoundKeys, KeyChange } from "./sequence.ts";

/** Ids below those of all other operations. */
const FIRST_ID = -(2 ** 30);
const READ_COMMENT = "ovnha: read the write keys";

/**
 * Surrounds a transaction with the change of the key. The condition comes first, because everything else may fail in a second
 * run. The new value comes last, so that it outlasts a transaction that replaces the whole map.
 */
export function withKeyChange(
  place: KeyPlace,
  change: KeyChange,
  operations: readonly LaidOperation[],
): LaidOperation[] {
  let id = FIRST_ID;
  const lay = (json: JsonObject): LaidOperation => {
    return { id: id--, role: "sequence", op: json["op"] as string, table: place.table, json, expectation: undefined };
  };
  const insertsRow = (): boolean =>
    !place.isOwnRow && operations.some(({ op, table }) => op === "insert" && table === place.table);
  const storing = change.hasRow || insertsRow() ? [storeValue(place, change)] : insertRow(place, change);
  return [...condition(place, change).map(lay), ...operations, ...storing.map(lay)];
}

function condition(place: KeyPlace, { key, from, hasRow }: KeyChange): JsonObject[] {
  const { table, column } = place;
  const wait = (where: readonly Json[], until: "==" | "!="): JsonObject => {
    return { op: "wait", table, timeout: 0, where, columns: ["_uuid"], until, rows: [] };
  };
  const holds = (value: string): JsonObject => wait([...rowOf(place), [column, "includes", pair(key, value)]], "!=");
  if (from !== undefined) return [holds(from)];
  if (!hasRow) return [wait(rowOf(place), "==")];
  // OVSDB has no condition for a missing key, but `insert` leaves an existing key unchanged.
  return [mutate(place, [[column, "insert", pair(key, "")]]), holds(""), removeKey(place, key)];
}

function storeValue(place: KeyPlace, { key, to, dead }: KeyChange): JsonObject {
  const { column } = place;
  const mutations: Json[] = [
    [column, "delete", ["set", [key]]],
    [column, "insert", pair(key, to)],
  ];
  // With its value, a key is removed only if its client has not written meanwhile.
  if (dead.length > 0) mutations.push([column, "delete", ["map", dead]]);
  return mutate(place, mutations);
}

function insertRow({ table, column, isOwnRow, nameColumns }: KeyPlace, { key, to }: KeyChange): JsonObject[] {
  if (!isOwnRow) return [{ op: "insert", table, row: { [column]: pair(key, to) } }];
  const row = { ...Object.fromEntries(nameColumns.map((name) => [name, KEY_ROW_NAME])), [column]: pair(key, to) };
  // `ovsdb-client restore` gives the row another UUID, under which it would still occupy the name.
  const copies = nameColumns.map((name) => ({ op: "delete", table, where: [[name, "==", KEY_ROW_NAME]] }));
  return [...copies, { op: "insert", table, uuid: KEY_ROW, row }];
}

export function removeKey(place: KeyPlace, key: string): JsonObject {
  return mutate(place, [[place.column, "delete", ["set", [key]]]]);
}

export function readKeys(place: KeyPlace): JsonObject[] {
  return [
    { op: "select", table: place.table, where: rowOf(place), columns: [place.column] },
    { op: "comment", comment: READ_COMMENT },
  ];
}

/** Whether these parameters of a `transact` come from {@link readKeys}. */
export function isKeyRead(params: readonly Json[]): boolean {
  return Object(params.at(-1)).comment === READ_COMMENT;
}

/** Interprets the reply to {@link readKeys}. */
export function keysIn({ column }: KeyPlace, reply: Json): Omit<FoundKeys, "clusterId"> {
  const rows: unknown = Object(Object(reply)[0]).rows;
  if (!Array.isArray(rows)) throw new ProtocolError("the reply to a select of the write keys has no rows");
  const [row] = rows as readonly Json[];
  if (!isJsonObject(row)) return { hasRow: false, keys: new Map() };
  const pairs: unknown = Object(row[column])[1];
  if (!Array.isArray(pairs) || !pairs.every(isPair))
    throw new ProtocolError(`the write keys in ${column} are not a map of strings`);
  return { hasRow: true, keys: new Map(pairs) };
}

function isPair(value: unknown): value is [string, string] {
  return Array.isArray(value) && typeof value[0] === "string" && typeof value[1] === "string";
}

function mutate(place: KeyPlace, mutations: readonly Json[]): JsonObject {
  return { op: "mutate", table: place.table, where: rowOf(place), mutations };
}

function rowOf({ isOwnRow }: KeyPlace): Json[] {
  return isOwnRow ? [["_uuid", "==", ["uuid", KEY_ROW]]] : [];
}

function pair(key: string, value: string): Json {
  return ["map", [[key, value]]];
}
