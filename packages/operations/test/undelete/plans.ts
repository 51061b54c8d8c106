/** Plans an undelete between two states of a database with the newest Northbound schema, without a server. */
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type DatabaseContent, replay } from "@ovnha/dbfile";
import { Northbound } from "@ovnha/ovn";
import { type AnyRow, formatSchema } from "@ovnha/client/core";
import { temporaryFolder } from "@ovnha/testkit";
import { lostRows } from "../../src/undelete/lost-rows.ts";
import { neededColumns, planChanges, type UndeleteChanges } from "../../src/undelete/plan.ts";

/** The table, a number that stands for the uuid, and the columns as JSON. */
export type Given = readonly [table: string, id: number, columns: object];

const uuidOf = (id: number): string => `${String(id).padStart(8, "0")}-0000-4000-8000-000000000000`;
export const refs = (...ids: number[]): unknown => ["set", ids.map((id) => ["uuid", uuidOf(id)])];
export const map = (entries: object): unknown => ["map", Object.entries(entries)];

/** Returns the row, and ancestors if it needs them. Its parent has the number `id + 10`. */
export function rooted(row: Given): Given[] {
  const [table, id] = row;
  const { tables } = Northbound.parsed;
  if (tables.get(table)?.isRoot && table !== "DNS") return [row];
  for (const parent of tables.values())
    for (const { name, type } of parent.columns.values())
      if (type.key.refTable === table && type.max > 1)
        return [row, ...rooted([parent.name, id + 10, { name: `parent${id}`, [name]: refs(id) }])];
  throw new Error(`${table} has no parent`);
}

async function contentOf(rows: readonly Given[]): Promise<DatabaseContent> {
  const tables: Record<string, object> = {};
  for (const [table, id, columns] of rows) tables[table] = { ...tables[table], [uuidOf(id)]: columns };
  const records = [formatSchema(Northbound.parsed), tables].map((record) => {
    const body = `${JSON.stringify(record)}\n`;
    return `OVSDB JSON ${Buffer.byteLength(body)} ${createHash("sha1").update(body).digest("hex")}\n${body}`;
  });
  const path = join(temporaryFolder(), "nb.db");
  writeFileSync(path, records.join(""));
  return (await replay(path)).content;
}

/** Plans the return of the first row of `before`. The planner sees only the present columns that it asks for. */
export async function planOf(before: readonly Given[], now: readonly Given[]): Promise<UndeleteChanges> {
  const [old, present] = [await contentOf(before), await contentOf(now)];
  const [table, id] = before[0]!;
  const lost = lostRows(old, { table, row: old.tables.get(table)!.get(uuidOf(id))! }, []);
  const tables = new Map<string, Map<string, AnyRow>>();
  for (const [name, columns] of neededColumns(lost, present.schema)) {
    const narrow = (row: AnyRow) => Object.fromEntries(["_uuid", ...columns].map((one) => [one, row[one]])) as AnyRow;
    tables.set(name, new Map([...present.tables.get(name)!].map((row) => [row._uuid, narrow(row)])));
  }
  return planChanges(lost, { schema: present.schema, tables }, [], true);
}

export const codesOf = ({ blockers }: UndeleteChanges): string[] => blockers.map(({ code }) => code);
