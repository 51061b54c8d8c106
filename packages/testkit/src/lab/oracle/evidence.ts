/** Reads rows from servers, and names from files. It treats files as text, and uses no code of the product. */
import { type Dirent, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { rawCall } from "../../raw-client.ts";
import type { Host } from "../host.ts";
import { textOf } from "../../processes.ts";
import type { Key, Server } from "../server.ts";

/** The columns that never change in a healthy lab. ovn-northd may give a logical flow a new id, but no other row. */
const STABLE: Readonly<Record<Key, Readonly<Record<string, readonly string[]>>>> = {
  nb: {
    NB_Global: ["_uuid"],
    Logical_Switch: ["_uuid", "name", "ports"],
    Logical_Switch_Port: ["_uuid", "name", "addresses"],
    DHCP_Options: ["_uuid", "cidr"],
  },
  sb: {
    SB_Global: ["_uuid"],
    Chassis: ["_uuid", "name", "encaps"],
    Encap: ["_uuid", "ip"],
    Datapath_Binding: ["_uuid", "tunnel_key"],
    Port_Binding: ["_uuid", "logical_port", "tunnel_key", "datapath", "chassis"],
    Multicast_Group: ["_uuid", "name", "tunnel_key"],
    Logical_Flow: ["pipeline", "table_id", "priority", "match", "actions"],
  },
};

/** Returns a line of text for each row of a server. */
export async function rowsOn(server: Pick<Server, "key" | "transact">): Promise<string[]> {
  const tables = Object.entries(STABLE[server.key]);
  const results = await server.transact(
    tables.map(([table, columns]) => ({ op: "select", table, where: [], columns })),
  );
  return tables.flatMap(([table, columns], index) =>
    (results[index] ?? []).map((row) => `${table} ${JSON.stringify(columns.map((column) => row[column]))}`),
  );
}

/** Returns the complete lines of a file, which may be compressed. A torn record does not count. */
export function recordsIn(path: string): string {
  try {
    const bytes = readFileSync(path);
    const text = (path.endsWith(".gz") ? gunzipSync(bytes) : bytes).toString("latin1");
    return text.startsWith("OVSDB ") ? text.slice(0, text.lastIndexOf("\n")) : "";
  } catch {
    return "";
  }
}

/** Returns the records of all files of a database below a folder. Files may come and go meanwhile. */
export function recordsBelow(folder: string, database: string): string {
  const read = (entry: Dirent): string => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return recordsBelow(path, database);
    const records = entry.name === "filler" || !entry.isFile() ? "" : recordsIn(path);
    return records.includes(`"name":"${database}"`) ? records : "";
  };
  try {
    return readdirSync(folder, { withFileTypes: true }).map(read).join("\n");
  } catch {
    return "";
  }
}

/** Returns the Raft addresses in a server's configuration, sorted. */
export async function configurationOf(server: Pick<Server, "control" | "database">): Promise<string[]> {
  const status = await server.control("cluster/status", server.database);
  return [...status.matchAll(/^ {4}\w{4} \(\w{4} at (\S+?)\)/gm)].map(([, address = ""]) => address).sort();
}

/** Runs a command of ovn-appctl for the ovn-northd of a host. The answer is empty if there is none. */
export async function askNorthd(
  host: Host,
  command: "status" | "pause" | "resume" | `${Key}-connection-status`,
): Promise<string> {
  const pid = textOf(host.path("run/ovn/ovn-northd.pid")).trim();
  return String(await rawCall(`unix:${host.path(`run/ovn/ovn-northd.${pid}.ctl`)}`, command, []).catch(() => ""));
}

export async function runsNorthd(host: Host): Promise<boolean> {
  return /active|standby/.test(await askNorthd(host, "status"));
}

export async function flowsOn(chassis: Host): Promise<number> {
  const flows = await rawCall(`unix:${chassis.path("run/openvswitch/vswitchd.ctl")}`, "bridge/dump-flows", ["br-int"]);
  return String(flows).split("\n").length - 1;
}

/** Returns a text that changes if a server is restarted, gets another file, commits data, or gets other members. */
export async function fingerprintOf(server: Server): Promise<string> {
  const path = server.host.path(server.file);
  return `${server.key} on ${server.host.name} ${JSON.stringify({
    pid: server.pid(),
    inode: statSync(path, { throwIfNoEntry: false })?.ino,
    // Elections add records too, but none with data.
    transactions: recordsIn(path).match(/"data":/g)?.length,
    members: await configurationOf(server).catch(() => []),
  })}`;
}
