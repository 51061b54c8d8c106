/** Detects a short erasure of Southbound: ovn-northd recreates each binding under its old name, but with a new UUID. */
import type { Row, Server } from "../server.ts";

/** The UUID of each binding, by table and name, such as "Port_Binding home-port1". */
export type Bindings = ReadonlyMap<string, string>;

/** Reads the port and datapath bindings of a Southbound server. */
export async function bindingsOn(server: Pick<Server, "transact">): Promise<Bindings> {
  const [ports = [], datapaths = []] = await server.transact([
    { op: "select", table: "Port_Binding", where: [], columns: ["_uuid", "logical_port"] },
    { op: "select", table: "Datapath_Binding", where: [], columns: ["_uuid", "external_ids"] },
  ]);
  return new Map([
    ...ports.map((row) => [`Port_Binding ${row["logical_port"]}`, uuidOf(row)] as const),
    ...datapaths.map((row) => [`Datapath_Binding ${datapathName(row)}`, uuidOf(row)] as const),
  ]);
}

function uuidOf(row: Row): string {
  return (row["_uuid"] as readonly ["uuid", string])[1];
}

function datapathName(row: Row): string {
  const [, pairs] = row["external_ids"] as readonly ["map", readonly (readonly [string, string])[]];
  return new Map(pairs).get("name") ?? uuidOf(row);
}

/**
 * Returns a complaint if bindings of the healthy site were deleted or recreated after the fault. Each binding that the fault has
 * left must keep its UUID, or return to its original UUID, as it does when a backup is restored.
 */
export function erasureOf(healthy: Bindings, now: Bindings, afterFault: Bindings = healthy): string[] {
  const expected = [...healthy.keys()].filter((name) => afterFault.has(name));
  const erased = expected.filter((name) => ![healthy, afterFault].some((old) => old.get(name) === now.get(name)));
  if (erased.length === 0) return [];
  const recreated = erased.filter((name) => now.has(name)).length;
  return [
    `${erased.length} of ${expected.length} Southbound bindings were erased, such as ${erased[0]}; ${recreated} are back with new UUIDs`,
  ];
}
