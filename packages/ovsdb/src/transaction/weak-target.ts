/**
 * A weak reference to a missing row is dropped at the commit. If the transaction did nothing else, a cluster still logs it, as
 * an entry that changes no row. ovsdb-server leaves the transactions of other clients waiting behind such an entry until the
 * next real write (`ovsdb_txn_complete` in its transaction.c).
 */
import type { DatabaseSchema } from "../schema/schema.ts";
import type { Json } from "../wire/json.ts";
import type { LaidOperation } from "./layout.ts";

/** Below the ids of the guard and of the checks for inserted rows. */
const CHECK_ID = -(2 ** 30);

/**
 * Returns a last operation for a transaction that only adds weak references to one row. It fails if that row is missing, so
 * that nothing is logged. The database and the results of the other operations are then what a commit would have given.
 */
export function targetCheck(operations: readonly LaidOperation[], schema: DatabaseSchema): LaidOperation[] {
  let target: { readonly table: string; readonly uuid: string } | undefined;
  for (const { op, table = "", json } of operations) {
    if (op === "insert" || op === "update" || op === "delete") return [];
    if (op !== "mutate") continue;
    for (const [column, mutator, value] of json["mutations"] as readonly [string, string, Json][]) {
      const type = schema.tables.get(table)?.columns.get(column)?.type;
      const refTable = type?.key.refType === "weak" && type.value === undefined ? type.key.refTable : undefined;
      const uuid = mutator === "insert" && refTable !== undefined ? onlyUuid(value) : undefined;
      if (uuid === undefined || refTable === undefined) return [];
      target ??= { table: refTable, uuid };
      if (target.table !== refTable || target.uuid !== uuid) return [];
    }
  }
  if (target === undefined) return [];
  const { table, uuid } = target;
  const where = [["_uuid", "==", ["uuid", uuid]]];
  const json = { op: "wait", table, timeout: 0, where, columns: ["_uuid"], until: "!=", rows: [] };
  return [{ id: CHECK_ID, role: "target", op: "wait", table, json, expectation: undefined }];
}

function onlyUuid(value: Json): string | undefined {
  const [tag, content] = value as readonly [string, Json];
  if (tag === "uuid") return content as string;
  return tag === "set" && Array.isArray(content) && content.length === 1 ? onlyUuid(content[0]) : undefined;
}
