/** What tests write to loopback servers, and how they find it again. */
import type { RawJson } from "../raw-client.ts";
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import type { LoopbackServer } from "./server.ts";

/** ovn-northd deletes no rows of these tables. */
const WRITTEN = { nb: "Address_Set", sb: "Chassis" } as const;

/** Returns the operations that fill a new database. Each switch has one port. */
export function firstRows(key: DatabaseKey, switches: number): RawJson[] {
  if (key === "sb") return [{ op: "insert", table: "SB_Global", row: {} }];
  const pairs = Array.from({ length: switches }, (_none, index): RawJson[] => [
    { op: "insert", table: "Logical_Switch_Port", "uuid-name": `p${index}`, row: { name: `port${index}` } },
    { op: "insert", table: "Logical_Switch", row: { name: `switch${index}`, ports: ["named-uuid", `p${index}`] } },
  ]);
  return [{ op: "insert", table: "NB_Global", row: {} }, ...pairs.flat()];
}

/** Returns the operations of a write. It is longer than a page, so that a full disk cannot take it. */
export function writeOf(key: DatabaseKey, name: string): RawJson[] {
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
