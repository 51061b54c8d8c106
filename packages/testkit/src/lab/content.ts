/** The content of a site's databases, and the finished files that its members start from (ovsdb(5)). */
import { createHash, randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import type { RawJson } from "../raw-client.ts";
import { releaseFolder } from "./machine.ts";
import { DATABASES, type Key, type Server } from "./server.ts";

/** A site that has run for a while has a long log. Its clients refuse a cluster with a shorter one as stale. */
export const FIRST_INDEX = 10_000;
export const ELECTION_TIMER_MS = 1_500;

/** A database with this row has the content of the site. The Southbound row is a hypervisor that ovn-northd cannot bring back. */
export function markerOf(site: string, key: Key): { readonly table: string; readonly name: string } {
  return key === "nb"
    ? { table: "Logical_Switch", name: `${site}-switch1` }
    : { table: "Chassis", name: `${site}-silent` };
}

/** Returns the operations that insert a hypervisor into Southbound. */
export function insertChassis(name: string, ip: string): RawJson[] {
  return [
    { op: "insert", table: "Encap", "uuid-name": "encap", row: { type: "geneve", ip, chassis_name: name } },
    { op: "insert", table: "Chassis", row: { name, encaps: ["named-uuid", "encap"] } },
  ];
}

/** Returns a record of a clustered file. */
export function recordOf(json: RawJson): string {
  const text = `${JSON.stringify(json)}\n`;
  return `OVSDB CLUSTER ${Buffer.byteLength(text)} ${createHash("sha1").update(text).digest("hex")}\n${text}`;
}

export type NewCluster = {
  readonly key: Key;
  readonly schemaText: string;
  readonly raftAddresses: readonly string[];
  readonly timerMs: number;
  readonly site: string;
  readonly switches: number;
};

/** Returns the text of each member's file. Southbound is empty: ovn-northd fills it with its first transaction. */
export function clusterFiles({ key, schemaText, raftAddresses, timerMs, site, switches }: NewCluster): string[] {
  // A clustered database has no ephemeral columns.
  const schema = JSON.parse(schemaText, (name, value) => (name === "ephemeral" ? undefined : value)) as RawJson;
  const members = raftAddresses.map((address) => [randomUUID(), address] as const);
  const shared = {
    name: DATABASES[key].name,
    cluster_id: randomUUID(),
    prev_term: 1,
    prev_index: FIRST_INDEX,
    prev_eid: randomUUID(),
    prev_election_timer: timerMs,
    prev_servers: Object.fromEntries(members),
    prev_data: [schema, key === "nb" ? northboundRows(site, switches) : { SB_Global: { [randomUUID()]: {} } }],
  };
  return members.map(([id, address]) => recordOf({ ...shared, server_id: id, local_address: address }));
}

/** Writes the files of one new cluster. */
export function writeClusterFiles(servers: readonly Server[], site: string, switches: number): void {
  const key = servers[0]?.key;
  if (key === undefined) return;
  const schemaText = readFileSync(`${releaseFolder() ?? ""}/usr/share/ovn/ovn-${key}.ovsschema`, "utf8");
  const raftAddresses = servers.map((server) => server.raftAddress);
  const texts = clusterFiles({ key, schemaText, raftAddresses, timerMs: ELECTION_TIMER_MS, site, switches });
  for (const [index, server] of servers.entries())
    writeFileSync(server.host.path(server.file), texts[index] ?? "", { mode: 0o640 });
}

function northboundRows(site: string, count: number): RawJson {
  const switches: Record<string, RawJson> = {};
  const ports: Record<string, RawJson> = {};
  for (let number = 1; number <= count; number++) {
    const port = randomUUID();
    const address = `02:00:00:${number
      .toString(16)
      .padStart(6, "0")
      .replace(/(..)(?=.)/g, "$1:")}`;
    ports[port] = { name: `${site}-port${number}`, addresses: address };
    switches[randomUUID()] = { name: `${site}-switch${number}`, ports: ["uuid", port] };
  }
  // A real site has far more rows than a writer adds in a minute. These cost ovn-northd no time, because no port uses them.
  const subnets = Array.from({ length: 20 * count }, (_none, index) => [
    randomUUID(),
    { cidr: `10.${index >> 8}.${index & 255}.0/24` },
  ]);
  return {
    NB_Global: { [randomUUID()]: {} },
    Logical_Switch: switches,
    Logical_Switch_Port: ports,
    DHCP_Options: Object.fromEntries(subnets),
  };
}
