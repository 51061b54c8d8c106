/** What the lab writes to its databases, and how it finds that again on servers and in files. */
import type { RawJson } from "../raw-client.ts";
import type { SiteDatabase } from "../site.ts";
import { type LoopbackServer, textOf } from "./server.ts";

/** ovn-northd deletes no rows of these tables. */
const WRITTEN = { nb: "Address_Set", sb: "Chassis" } as const;

/** Returns the operations that fill a new database. Each switch has one port. */
export function firstRows(key: SiteDatabase, switches: number): RawJson[] {
  if (key === "sb") return [{ op: "insert", table: "SB_Global", row: {} }];
  const pairs = Array.from({ length: switches }, (_none, index): RawJson[] => [
    { op: "insert", table: "Logical_Switch_Port", "uuid-name": `p${index}`, row: { name: `port${index}` } },
    { op: "insert", table: "Logical_Switch", row: { name: `switch${index}`, ports: ["named-uuid", `p${index}`] } },
  ]);
  return [{ op: "insert", table: "NB_Global", row: {} }, ...pairs.flat()];
}

/** Returns the operations of a write. It is longer than a page, so that a full disk cannot take it. */
export function writeOf(key: SiteDatabase, name: string): RawJson[] {
  const row = { name, external_ids: ["map", [["padding", "x".repeat(4_096)]]] };
  if (key === "nb") return [{ op: "insert", table: WRITTEN.nb, row }];
  return [
    { op: "insert", table: "Encap", "uuid-name": "encap", row: { type: "geneve", ip: name, chassis_name: name } },
    { op: "insert", table: WRITTEN.sb, row: { ...row, encaps: ["named-uuid", "encap"] } },
  ];
}

/** Returns the names of the writes that a server has. It has none if it does not answer. */
export async function writesOn(server: LoopbackServer): Promise<string[]> {
  if (!server.isAwake()) return [];
  const select = { op: "select", table: WRITTEN[server.key], where: [], columns: ["name"] };
  const [result] = await server.transact([select]).catch(() => []);
  return (result?.rows ?? []).map((row) => String(row["name"]));
}

/** Returns the names of the writes in a server's file, without those that a later leader has overwritten (ovsdb(5)). */
export function writesInFile(server: LoopbackServer): string[] {
  let entries: { readonly index: number; readonly line: string }[] = [];
  // The last line is empty, or a torn record.
  for (const line of textOf(server.file).split("\n").slice(0, -1)) {
    if (!line.startsWith("{")) continue;
    const { index = 0 } = JSON.parse(line) as { readonly index?: number };
    if (index > 0) entries = entries.filter((entry) => entry.index < index);
    entries.push({ index, line });
  }
  return [...new Set(entries.flatMap(({ line }) => line.match(/\bwrite_\d+/g) ?? []))];
}

/** Returns "TABLE UUID" of every row of a server. */
export async function rowsOn(server: LoopbackServer): Promise<string[]> {
  const tables = Object.keys((JSON.parse(textOf(server.schema)) as { readonly tables: object }).tables);
  const results = await server.transact(
    tables.map((table) => ({ op: "select", table, where: [], columns: ["_uuid"] })),
  );
  return tables.flatMap((table, at) =>
    (results[at]?.rows ?? []).map((row) => `${table} ${(row["_uuid"] as string[])[1]}`),
  );
}
