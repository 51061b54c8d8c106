/** The content of a site's databases, and the finished files that its members start from (ovsdb(5)). */
import { createHash, randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import type { RawJson } from "../raw-client.ts";
import { releaseFolder } from "./machine.ts";
import type { Key, Server } from "./server.ts";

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

/** Writes the files of one new cluster. Southbound is empty: ovn-northd fills it with its first transaction. */
export function writeClusterFiles(servers: readonly Server[], site: string, switches: number): void {
  const [first] = servers;
  if (first === undefined) return;
  const text = readFileSync(`${releaseFolder() ?? ""}/usr/share/ovn/ovn-${first.key}.ovsschema`, "utf8");
  // A clustered database has no ephemeral columns.
  const schema = JSON.parse(text, (name, value) => (name === "ephemeral" ? undefined : value)) as RawJson;
  const members = servers.map((server) => ({ server, id: randomUUID() }));
  const shared = {
    name: first.database,
    cluster_id: randomUUID(),
    prev_term: 1,
    prev_index: FIRST_INDEX,
    prev_eid: randomUUID(),
    prev_election_timer: ELECTION_TIMER_MS,
    prev_servers: Object.fromEntries(members.map(({ server, id }) => [id, server.raftAddress])),
    prev_data: [schema, first.key === "nb" ? northboundRows(site, switches) : { SB_Global: { [randomUUID()]: {} } }],
  };
  for (const { server, id } of members) {
    const header = recordOf({ ...shared, server_id: id, local_address: server.raftAddress });
    writeFileSync(server.host.path(server.file), header, { mode: 0o640 });
  }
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
