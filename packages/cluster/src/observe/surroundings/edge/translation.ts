/** Whether ovn-northd runs and keeps up: its state on the members, and the sequence numbers of both databases. */
import { localRunner } from "@ovnha/runner";
import { DATABASE_OF } from "../../../site/targets.ts";
import { type Observation, serverRowOf } from "../../types.ts";
import { globalRowOf, hasOtherOrigin } from "../global-row.ts";
import type { DatapathCounts, MemberClients, ServiceReading } from "../types.ts";
import { readClients } from "./northd.ts";
import { readStoppedNorthd } from "./northd-container.ts";
import { type Asked, askRows, type Reach, type Select } from "./questions.ts";

/** A question that failed after this time, in ms, shows a host that keeps commands waiting. */
const WAY_MS = 5_000;

/** Kolla's upgrade stops and recreates the ovn-northd containers of all members at once. A shorter stop is not reported, in ms. */
const RECREATION_MS = 60_000;

/** Begins one reading. `before`: as in {@link askRows}. */
export function askReading(reach: Reach, before?: Observation): Asked<ServiceReading> {
  const globalRows = askGlobalRows(reach, before);
  const clients = askClients(reach, before);
  // Only an abort rejects it, after which the reading may never be finished.
  clients.catch(() => {});
  return async (observation) => {
    const [rows, members] = await Promise.all([globalRows(observation), clients]);
    return { atMs: Date.now(), members, ...rows };
  };
}

/** Begins the part of a reading that needs only one row of each database. */
export function askGlobalRows(reach: Reach, before?: Observation): Asked<Omit<ServiceReading, "atMs" | "members">> {
  const asked = [
    askRows(reach, DATABASE_OF.nb, [{ table: "NB_Global" }], before),
    askRows(reach, DATABASE_OF.sb, [{ table: "SB_Global" }], before),
  ];
  return async (observation) => {
    const [north, south] = await Promise.all(asked.map(async (finish) => (await finish(observation))?.[0]?.[0]));
    const isFromOtherNorthbound = hasOtherOrigin(north, south);
    return { north: globalRowOf(north), southCfg: globalRowOf(south)?.nbCfg, isFromOtherNorthbound };
  };
}

/** Returns the UUID of a cluster's `NB_Global` or `SB_Global` row, if it has one. @throws if none of its servers answers */
export async function readGlobalRowId(
  reach: Reach,
  observation: Observation,
  database: string,
  clusterId: string,
): Promise<string | undefined> {
  const databases = observation.databases.map((seen) => ({
    ...seen,
    members: seen.members.filter((member) => serverRowOf(member)?.cid === clusterId),
  }));
  const select = { table: database === DATABASE_OF.nb ? "NB_Global" : "SB_Global", columns: ["_uuid"] };
  const tables = await askRows(reach, database, [select], observation)({ ...observation, databases });
  if (tables === undefined) throw new Error(`no server has returned the ${select.table} row`);
  const { _uuid: uuid } = (tables[0]?.[0] ?? {}) as { readonly _uuid?: unknown };
  return Array.isArray(uuid) ? String(uuid[1]) : undefined;
}

/** Counts the switches and routers in both databases. These tables are small, and a select also works on a read-only listener. */
export async function countDatapaths(reach: Reach, observation: Observation): Promise<DatapathCounts | undefined> {
  const count = async (database: string, ...selects: Select[]): Promise<number | undefined> => {
    const onlyIds = selects.map((select) => ({ ...select, columns: ["_uuid"] }));
    const tables = await askRows(reach, database, onlyIds, observation)(observation);
    return tables?.[0] && tables.reduce((sum, rows = []) => sum + rows.length, 0);
  };
  const [north, south] = await Promise.all([
    count(DATABASE_OF.nb, { table: "Logical_Switch" }, { table: "Logical_Router", where: [["enabled", "!=", false]] }),
    count(DATABASE_OF.sb, { table: "Datapath_Binding" }),
  ]);
  return north === undefined || south === undefined ? undefined : { north, south };
}

/** Returns no member if ovn-northd runs on none of them. */
async function askClients({ site, targets, signal }: Reach, before: Observation | undefined): Promise<MemberClients[]> {
  const seen = before?.databases.find(({ database }) => database === DATABASE_OF.nb)?.members ?? [];
  const asked = site.members.flatMap((member) => {
    const target = targets.get(DATABASE_OF.nb)?.find((each) => each.member === member.name);
    if (target === undefined) return [];
    const status = seen.find((each) => each.member === member.name)?.status;
    // A host that has just kept the observation waiting would do so again.
    const isLost = target.runner !== undefined && status?.ok === false && status.tookMs >= WAY_MS;
    const runner = isLost || target.control === undefined ? undefined : (target.runner ?? localRunner());
    const read = async (): Promise<MemberClients | undefined> => {
      const stopped = await readStoppedNorthd(site, member, runner, signal);
      if (stopped === undefined || stopped.forMs < RECREATION_MS) return readClients(site, member, runner, signal);
      return { member: member.name, state: "stopped", cutOff: [], absentSinceMs: stopped.sinceMs };
    };
    return { member: member.name, read: read() };
  });
  const all = await Promise.all(asked.map(({ read }) => read));
  if (all.every((clients) => clients === undefined)) return [];
  // The instance of a member that cannot be asked may be the one that works.
  return asked.map(({ member }, index) => all[index] ?? { member, state: "unknown", cutOff: [] });
}
