/** A second controller deletes the security groups and the routers, and the operator pastes the command that doctor prints. */
import assert from "node:assert/strict";
import type { RawJson } from "../raw-client.ts";
import type { PodServer } from "./server.ts";
import type { Trial } from "./trial.ts";

const GROUPS = Array.from({ length: 200 }, (_none, number) => `group${number}`);
const ROUTERS = Array.from({ length: 20 }, (_none, number) => `router${number}`);
const CLIENT = "second-controller";

function insertGroup(name: string): RawJson[] {
  const rule = { direction: "to-lport", priority: 1001, match: `outport == @${name} && ip`, action: "drop" };
  return [
    { op: "insert", table: "ACL", "uuid-name": name, row: rule },
    { op: "insert", table: "Port_Group", row: { name, acls: ["named-uuid", name] } },
  ];
}

async function deleteRow(server: PodServer, table: string, name: string): Promise<void> {
  await server.transact([
    { op: "delete", table, where: [["name", "==", name]] },
    { op: "comment", comment: CLIENT },
  ]);
}

async function rowsOn(server: PodServer): Promise<string[]> {
  const rows = [
    ...(await server.select("Port_Group", ["_uuid", "name", "acls"])),
    ...(await server.select("ACL", ["_uuid", "match", "action"])),
    ...(await server.select("Logical_Router", ["_uuid", "name"])),
  ];
  return rows.map((row) => JSON.stringify(row)).sort();
}

export const MASS_DELETION: Trial = {
  about: "a client deletes 200 port groups and 20 routers while others write; doctor's command brings them back",
  // No other trial may use a lab with these rows.
  install: async () => {},
  async act(lab) {
    const server = lab.server("master1", "nb");
    const routers = ROUTERS.map((name) => ({ op: "insert", table: "Logical_Router", row: { name } }));
    await server.transact([...GROUPS.flatMap(insertGroup), ...routers]);
    const before = await rowsOn(server);
    for (const name of GROUPS) await deleteRow(server, "Port_Group", name);
    for (const name of ROUTERS) await deleteRow(server, "Logical_Router", name);
    await lab.moreWrites(2);

    const command = /^ +ovnha (undelete .*)/m.exec((await lab.operator.ovnha(["doctor"])).output)?.[1];
    assert(command !== undefined, "doctor prints no undelete command");
    await lab.operator.must(...command.split(" "), "--yes");
    assert.deepEqual(await rowsOn(server), before);
    const { output } = await lab.operator.ovnha(["doctor"]);
    assert(!output.includes("mass-deletion"), "doctor still reports the deletion");
  },
};
