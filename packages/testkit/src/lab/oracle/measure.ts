/** Measures the network: it makes a change in each database, and follows it to every member and to the hypervisors. */
import type { RawJson } from "../../raw-client.ts";
import { waitFor } from "../../wait-for.ts";
import { markerOf } from "../content.ts";
import { PATHS } from "../guests.ts";
import type { Host } from "../host.ts";
import { type Lab, pauseMs, SITE } from "../lab.ts";
import { textOf } from "../../processes.ts";
import { KEYS, type Key, type Server } from "../server.ts";
import { bindingsOn } from "./bindings.ts";
import { configurationOf, fingerprintOf, flowsOn, recordsBelow, recordsIn, rowsOn, runsNorthd } from "./evidence.ts";
import { lastSentIn, type PathState, pathOf } from "./packets.ts";
import type { DatabaseState, NetworkState } from "./verdict.ts";

export type Rows = Readonly<Record<Key, readonly string[]>>;

/** A cluster that can elect a leader does so within this time. */
const ELECTION_MS = 8_000;
const REPLICATION_MS = 3_000;
/** ovn-northd and ovn-controller pause for up to 8 s between their attempts to connect. */
const CLIENT_MS = 12_000;
/** A busy machine delays a packet for less than this. */
const PACKET_MS = 5_000;
/** Longer than a block, so that a full disk cannot take a probe. */
const PADDING = "x".repeat(2_048);

let probes = 0;

/** Whether a condition becomes true in time. */
export function happens(condition: () => unknown, deadlineMs: number): Promise<boolean> {
  return waitFor(condition, { what: "", deadlineMs, pauseMs }).then(
    () => true,
    () => false,
  );
}

export async function those<T>(all: readonly T[], test: (each: T) => Promise<boolean>): Promise<T[]> {
  const results = await Promise.all(all.map(test));
  return all.filter((_each, index) => results[index]);
}

/** `rows`: those of the healthy site. */
export async function measure(lab: Lab, rows: Rows): Promise<NetworkState> {
  // A member that has the probe also has everything that was acknowledged before it.
  const acknowledged = lab.acknowledged();
  const nb = await probe(lab, "nb");
  const northds = (await those(lab.members, runsNorthd)).map(({ name }) => name);
  const inSouthbound = async (table: string, name: string, least?: number): Promise<boolean> => {
    const [row] =
      (await (await lab.leader("sb"))?.select(table, least === undefined ? ["name"] : ["nb_cfg"], name)) ?? [];
    return row !== undefined && (least === undefined || Number(row["nb_cfg"]) >= least);
  };
  // A write to Southbound would free an ovn-northd whose transaction hangs there, so it must translate before that write.
  const isDue = nb.serving.length > 0 && northds.length > 0 && (await lab.leader("sb")) !== undefined;
  const hangs = isDue && !(await happens(() => inSouthbound("Address_Set", nb.name), CLIENT_MS));
  const sb = await probe(lab, "sb");
  const databases = await Promise.all([nb, sb].map((each) => databaseState(lab, each, rows[each.key])));
  const kept = await keptWrites(lab, nb.serving, acknowledged);

  const hasAllDatapaths = async (): Promise<boolean> =>
    ((await (await lab.leader("sb"))?.select("Datapath_Binding", ["_uuid"])) ?? []).length >= lab.switches;
  const canTranslate = nb.serving.length > 0 && sb.serving.length > 0 && northds.length > 0 && !hangs;
  const isTranslating =
    canTranslate &&
    (await happens(async () => (await inSouthbound("Address_Set", nb.name)) && hasAllDatapaths(), CLIENT_MS));
  const follows = (_host: Host, index: number): Promise<boolean> =>
    happens(() => inSouthbound("Chassis_Private", `hv${index + 1}`, nb.sequence), CLIENT_MS);
  const isFollowing = isTranslating && (await Promise.all(lab.hypervisors.map(follows))).every(Boolean);
  return {
    ...{ databases, acknowledged, kept, northds, isTranslating, isFollowing },
    bindings: sb.serving[0] && (await bindingsOn(sb.serving[0])),
    wasReset: lab.hypervisors.some((host) =>
      /Resetting southbound/.test(textOf(host.path("log/ovn/ovn-controller.log"))),
    ),
    flows: (await Promise.all(lab.hypervisors.map(flowsOn))).reduce((a, b) => a + b),
    paths: await Promise.all(PATHS.map((name) => measurePath(lab, name))),
    strangers: await Promise.all(KEYS.flatMap((key) => lab.servers(key, lab.strangers)).map(fingerprintOf)),
  };
}

export async function measurePath(lab: Lab, name: string): Promise<PathState> {
  const output = (): string => textOf(lab.chassis.path(`log/ping-${name}`));
  const sent = lastSentIn(output());
  await happens(() => pathOf(name, output(), sent).isAlive, PACKET_MS);
  return pathOf(name, output(), sent);
}

type Probe = {
  readonly key: Key;
  readonly name: string;
  /** The value of `nb_cfg` that the hypervisor reports when it has this change. */
  readonly sequence: number;
  readonly serving: readonly Server[];
};

function operationsOf(key: Key, name: string): RawJson[] {
  const external_ids = ["map", [[name, PADDING]]];
  const marker = markerOf(SITE, "sb");
  if (key === "sb")
    return [{ op: "update", table: marker.table, where: [["name", "==", marker.name]], row: { external_ids } }];
  return [
    { op: "insert", table: "Address_Set", row: { name, external_ids } },
    { op: "mutate", table: "NB_Global", where: [], mutations: [["nb_cfg", "+=", 1]] },
    { op: "select", table: "NB_Global", where: [], columns: ["nb_cfg"] },
  ];
}

async function probe(lab: Lab, key: Key): Promise<Probe> {
  const servers = lab.servers(key);
  let [name, sequence] = ["", 0];
  const write = async (): Promise<boolean> => {
    name = `probe_${++probes}`;
    const results = await (await lab.leader(key))?.transact(operationsOf(key, name));
    sequence = Number(results?.at(-1)?.[0]?.["nb_cfg"]);
    return results !== undefined;
  };
  const mayElect = servers.filter((server) => server.isAwake()).length > servers.length / 2;
  if (!(await happens(write, mayElect ? ELECTION_MS : 0))) return { key, name, sequence, serving: [] };

  const marker = markerOf(SITE, "sb");
  const has = async (server: Server): Promise<boolean> => {
    const rows = await (key === "nb"
      ? server.select("Address_Set", ["name"], name)
      : server.select(marker.table, ["external_ids"], marker.name));
    // A server with a full disk returns rows that it has not stored.
    return JSON.stringify(rows).includes(`"${name}"`) && recordsIn(server.host.path(server.file)).includes(`"${name}"`);
  };
  // The leader of another cluster never receives the probe.
  const mayReceive = async (server: Server): Promise<boolean> =>
    server.isAwake() && !((await server.row())?.leader && !(await lab.hasContent(server)));
  const serving = await those(servers, async (server) =>
    happens(() => has(server), (await mayReceive(server)) ? REPLICATION_MS : 0),
  );
  return { key, name, sequence, serving };
}

async function databaseState(
  lab: Lab,
  { key, serving }: Probe,
  healthyRows: readonly string[],
): Promise<DatabaseState> {
  const servers = lab.servers(key);
  const answering = await those(servers, (server) => lab.hasContent(server));
  const leaders = (await Promise.all(answering.map((server) => server.row()))).filter(
    (row) => row?.leader && row.connected,
  );
  const served = await Promise.all(serving.map(async (server) => new Set(await rowsOn(server))));
  const witness = (await lab.leader(key)) ?? serving[0];
  const hasCopy = ({ host, database }: Server): boolean =>
    recordsBelow(host.path("var/lib/ovn"), database).includes(`"${markerOf(SITE, key).name}"`);
  const namesOf = (some: readonly Server[]): string[] => some.map(({ host }) => host.name);
  return {
    key,
    serving: namesOf(serving),
    answering: namesOf(answering),
    copies: namesOf(servers.filter(hasCopy)),
    missingRows: healthyRows.filter((row) => served.some((rows) => !rows.has(row))),
    clusters: new Set(leaders.map((row) => row?.cid)).size,
    configured: witness === undefined ? [] : await configurationOf(witness),
    addresses: servers.map(({ raftAddress }) => raftAddress).sort(),
  };
}

async function keptWrites(lab: Lab, serving: readonly Server[], acknowledged: readonly string[]): Promise<string[]> {
  const served = async (server: Server): Promise<string[]> => {
    const [rows = []] = await server.transact([{ op: "select", table: "Address_Set", where: [], columns: ["name"] }]);
    return rows.map((row) => String(row["name"]));
  };
  const stored = (): string[] => {
    const folders = [
      ...lab.members.map((host) => host.path("var/lib/ovn")),
      ...[lab.operator, lab.colleague].map(({ host }) => host.path("backups")),
    ];
    // Southbound has copies of the writer's rows, but Northbound cannot be restored from them.
    return folders.flatMap((folder) => recordsBelow(folder, "OVN_Northbound").match(/\bwrite_\d+/g) ?? []);
  };
  const sets = (serving.length > 0 ? await Promise.all(serving.map(served)) : [stored()]).map(
    (names) => new Set(names),
  );
  return acknowledged.filter((name) => sets.every((names) => names.has(name)));
}
