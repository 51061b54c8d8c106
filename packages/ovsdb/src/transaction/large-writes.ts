/**
 * Sends the update of a large set or map as a mutation with the changed elements. Both have the same result only if the server
 * has the value that the client has compared with, so an edit does this only for columns that it verifies.
 */
import type { ColumnType, DatabaseSchema } from "../schema/schema.ts";
import { holdsStrings } from "../value/collections.ts";
import { type Collection, isLarge } from "../value/difference.ts";
import { membersOf, textOf } from "../value/encoded-members.ts";
import type { Value } from "../value/value.ts";
import type { Json, JsonObject } from "../wire/json.ts";
import type { LaidOperation } from "./layout.ts";
import { onlyRow } from "./references.ts";
import { writesColumn } from "./written.ts";

/** Returns the value that a column has before the transaction, if the transaction verifies it. */
export type VerifiedValue = (table: string, uuid: string, column: string) => Value;

/** Ids below those of the waits for large reads. */
const FIRST_ID = -(2 ** 27);

/** Returns the operations with mutations in place of the large values of updates. */
export function withDifferences(
  operations: readonly LaidOperation[],
  schema: DatabaseSchema,
  verified: VerifiedValue,
): LaidOperation[] {
  /** The earlier changes, by table for those with a condition, and by table and uuid for the others. */
  const earlier = new Map<string, JsonObject[]>();
  return operations.flatMap((operation, position) => {
    const { op, table = "", json } = operation;
    if (op !== "update" && op !== "mutate" && op !== "delete") return operation;
    const uuid = onlyRow(json["where"] as readonly Json[])?.[1];
    const place = uuid === undefined ? table : `${table} ${uuid}`;
    const mutationsFor = (column: string, value: Json): Json[] | undefined => {
      const before = uuid === undefined ? undefined : verified(table, uuid, column);
      const type = schema.tables.get(table)?.columns.get(column)?.type;
      if (!canDiffer(before, type)) return undefined;
      if ([table, place].some((each) => earlier.get(each)?.some((write) => writesColumn(write, column))))
        return undefined;
      const { deleted, inserted } = encodedDifference(before, value, type as ColumnType);
      if (deleted.length + inserted.length >= membersOf(value).length) return undefined;
      return [
        [column, "delete", ["set", deleted]],
        [column, "insert", [before instanceof Map ? "map" : "set", inserted]],
      ];
    };
    const laid = op === "update" ? split(operation, FIRST_ID - position, mutationsFor) : operation;
    if (earlier.get(place)?.push(json) === undefined) earlier.set(place, [json]);
    return laid;
  });
}

/** The first of the resulting operations keeps the identity of the update, so that the caller gets its row count. */
function split(
  update: LaidOperation,
  spareId: number,
  mutationsFor: (column: string, value: Json) => Json[] | undefined,
): LaidOperation[] {
  const { row: given, ...target } = update.json;
  const row: Record<string, Json> = {};
  const mutations: Json[] = [];
  for (const [column, value] of Object.entries(given as JsonObject)) {
    const changes = mutationsFor(column, value);
    if (changes === undefined) row[column] = value;
    else mutations.push(...changes);
  }
  if (mutations.length === 0) return [update];
  const mutate = { ...update, op: "mutate", json: { ...target, op: "mutate", mutations } };
  if (Object.keys(row).length === 0) return [mutate];
  return [
    { ...update, json: { ...target, row } },
    { ...mutate, id: spareId, role: "difference" },
  ];
}

/**
 * Returns whether a value can be compared with an encoded one member by member. Numbers are left out because they have several spellings, and
 * references as map values because the client cannot foresee whether a mutation keeps them.
 */
export function canDiffer(value: unknown, type: ColumnType | undefined): value is Collection<string> {
  if (!isLarge(value) || !holdsStrings(value)) return false;
  // The server checks the size after each mutation, and the deletion comes first.
  return type?.min === 0 && (type.value?.type ?? "string") === "string";
}

/** Returns whether a value that passes {@link canDiffer} equals an encoded one. */
export function isSameEncoded(value: Collection<string>, json: Json): boolean {
  const members = membersOf(json);
  return members.length === value.size && members.every((member) => keyIn(value, member) !== undefined);
}

/** Returns the encoded keys to delete and members to insert, so that `before` becomes the encoded value `after`. */
function encodedDifference(
  before: Collection<string>,
  after: Json,
  type: ColumnType,
): { readonly deleted: Json[]; readonly inserted: Json[] } {
  const kept: string[] = [];
  const inserted: Json[] = [];
  for (const member of membersOf(after)) {
    const key = keyIn(before, member);
    if (key === undefined) inserted.push(member);
    else kept.push(key);
  }
  if (kept.length === before.size) return { deleted: [], inserted };
  const staying = new Set(kept);
  const gone = [...before.keys()].filter((key) => !staying.has(key));
  return { deleted: type.key.type === "uuid" ? gone.map((uuid) => ["uuid", uuid]) : gone, inserted };
}

/** Returns the key of an encoded element or pair, if the collection has that element or pair. */
function keyIn(collection: Collection<string>, member: Json): string | undefined {
  const key = textOf(collection instanceof Map ? ((member as readonly Json[])[0] as Json) : member);
  const isThere =
    collection instanceof Map ? collection.get(key) === (member as readonly Json[])[1] : collection.has(key);
  return isThere ? key : undefined;
}
