/** The OVSDB operations that read, advance and remove a client's write key. */
import { ProtocolError } from "../../error/index.ts";
import { isJsonObject, type Json, type JsonObject } from "../../wire/json.ts";
import type { LaidOperation } from "../layout.ts";
import { KEY_ROW, KEY_ROW_NAME, type KeyPlace } from "./place.ts";
import { ENTRY_PREFIX, EPOCH, type FoundKeys, type KeyChange } from "./sequence.ts";

/** Part of the stored format: this entry marks a row that a client has inserted only to hold the keys. */
const CREATED = [`${ENTRY_PREFIX}s:row`, "created"] as const;
/** Ids below those of all other operations. */
const FIRST_ID = -(2 ** 30);
const PREPARATION = { op: "comment", comment: "ovnha: prepare a write key" } as const;

/**
 * Surrounds a transaction with the change of the key. The condition comes first, because everything else may fail in a second
 * run. The new value comes last, so that it outlasts a transaction that replaces the whole map.
 */
export function withKeyChange(
  place: KeyPlace,
  change: KeyChange,
  operations: readonly LaidOperation[],
): LaidOperation[] {
  const lay = layerFor(place);
  const before = condition(place, change);
  if (insertsSingleRow(place, operations)) before.push(...deletePlaceholder(place, change));
  return [...before.map(lay), ...operations, lay(storeValue(place, change))];
}

function layerFor({ table }: KeyPlace): (json: JsonObject) => LaidOperation {
  let id = FIRST_ID;
  return (json) => ({ id: id--, role: "sequence", op: json["op"] as string, table, json, expectation: undefined });
}

function condition(place: KeyPlace, { key, from, found }: KeyChange): JsonObject[] {
  const { column } = place;
  const holds = (...entries: readonly Entry[]): JsonObject =>
    wait(place, [...rowOf(place), [column, "includes", ["map", entries]]], "!=");
  if (from !== undefined) return [holds([key, from])];
  // OVSDB has no condition for a missing key, but `insert` leaves an existing key unchanged.
  const epoch = found.get(EPOCH) ?? "";
  return [insertEntry(place, [key, ""]), holds([key, ""], [EPOCH, epoch]), removeKey(place, key)];
}

function storeValue(place: KeyPlace, { key, from, to, dead }: KeyChange): JsonObject {
  const { column } = place;
  // The server parses a set only after it has failed to parse a map. In a shared row, the transaction may have changed the value.
  const old = place.isOwnRow && from !== undefined ? ["map", [[key, from]]] : ["set", [key]];
  const mutations: Json[] = [
    [column, "delete", old],
    [column, "insert", ["map", [[key, to]]]],
  ];
  // With its value, a key is removed only if its client has not written meanwhile.
  if (dead.length > 0) mutations.push([column, "delete", ["map", dead]]);
  return mutate(place, mutations);
}

/** Whether the program inserts the one row of the table that has the keys. */
export function insertsSingleRow(place: KeyPlace, operations: readonly LaidOperation[]): boolean {
  return !place.isOwnRow && operations.some(({ op, table }) => op === "insert" && table === place.table);
}

/** Makes room for the program's row, if the present one was created for the keys, and has nothing else. */
function deletePlaceholder(place: KeyPlace, { key, found }: KeyChange): JsonObject[] {
  const { table, column, defaults } = place;
  const isPlaceholder = found.has(CREATED[0]) && found.keys().every((name) => name.startsWith(ENTRY_PREFIX));
  if (!isPlaceholder) return [];
  // If the row was replaced or its map has gained an entry since the last read, a `wait` makes the client read it again.
  return [
    wait(place, [[column, "includes", ["map", [CREATED]]]], "!="),
    mutate(place, [[column, "delete", ["set", [...new Set(found.keys()).add(key)]]]]),
    wait(place, [[column, "==", ["map", []]]], "!="),
    { op: "delete", table, where: defaults() },
  ];
}

export function removeKey(place: KeyPlace, key: string): JsonObject {
  return mutate(place, [[place.column, "delete", ["set", [key]]]]);
}

export function readKeys(place: KeyPlace): JsonObject[] {
  return [{ op: "select", table: place.table, where: rowOf(place), columns: [place.column] }, PREPARATION];
}

/** Gives the map an epoch unless it has one. */
export function startEpoch(place: KeyPlace, hasRow: boolean, epoch: string): LaidOperation[] {
  const operations = hasRow ? [insertEntry(place, [EPOCH, epoch])] : createRow(place, epoch);
  return [...operations, PREPARATION].map(layerFor(place));
}

/** The `wait` fails if another client has just created the row. */
function createRow(place: KeyPlace, epoch: string): JsonObject[] {
  const { table, column, isOwnRow, nameColumns } = place;
  const map = { [column]: ["map", [CREATED, [EPOCH, epoch]]] };
  const isMissing = wait(place, rowOf(place), "==");
  if (!isOwnRow) return [isMissing, { op: "insert", table, row: map }];
  const row = { ...Object.fromEntries(nameColumns.map((name) => [name, KEY_ROW_NAME])), ...map };
  // `ovsdb-client restore` leaves a copy of the row under another UUID.
  const marks = [[column, "includes", ["map", [CREATED]]], ...nameColumns.map((name) => [name, "==", KEY_ROW_NAME])];
  const copies = marks.map((clause) => ({ op: "delete", table, where: [clause] }));
  return [isMissing, ...copies, { op: "insert", table, uuid: KEY_ROW, row }];
}

/** Whether these parameters of a `transact` come from {@link readKeys} or {@link startEpoch}. */
export function isKeyPreparation(params: readonly Json[]): boolean {
  return params.some((each) => Object(each).comment === PREPARATION.comment);
}

/** Interprets the reply to {@link readKeys}. */
export function keysIn({ column }: KeyPlace, reply: Json): Omit<FoundKeys, "clusterId"> {
  const rows: unknown = Array.isArray(reply) ? Object(reply[0]).rows : undefined;
  if (!Array.isArray(rows)) throw new ProtocolError("the reply to a select of the write keys has no rows");
  const [row] = rows as readonly Json[];
  if (!isJsonObject(row)) return { hasRow: false, keys: new Map() };
  const entries: unknown = Object(row[column])[1];
  if (!Array.isArray(entries) || !entries.every(isEntry))
    throw new ProtocolError(`the write keys in ${column} are not a map of strings`);
  return { hasRow: true, keys: new Map(entries) };
}

type Entry = readonly [string, string];

function isEntry(value: unknown): value is Entry {
  return Array.isArray(value) && typeof value[0] === "string" && typeof value[1] === "string";
}

function insertEntry(place: KeyPlace, entry: Entry): JsonObject {
  return mutate(place, [[place.column, "insert", ["map", [entry]]]]);
}

function mutate(place: KeyPlace, mutations: readonly Json[]): JsonObject {
  return { op: "mutate", table: place.table, where: rowOf(place), mutations };
}

function wait({ table }: KeyPlace, where: readonly Json[], until: "==" | "!="): JsonObject {
  return { op: "wait", table, timeout: 0, where, columns: ["_uuid"], until, rows: [] };
}

function rowOf({ isOwnRow }: KeyPlace): Json[] {
  return isOwnRow ? [["_uuid", "==", ["uuid", KEY_ROW]]] : [];
}
