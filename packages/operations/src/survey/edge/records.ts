/** Reads and writes what the members remember of plans; see `plan/record.ts`. */
import type { Host } from "@ovnha/backup";
import {
  DATABASE_KEYS,
  DATABASE_NAMES,
  diskOf,
  EMPTY_DATABASE,
  folderOf,
  type History,
  type MemberObservation,
  serverRowOf,
  statusOf,
  type Observation,
  type Site,
  type SiteMember,
} from "@ovnha/cluster/core";
import { mergeRecords, type PlanRecord, RECORD_PREFIX, recordSchema } from "../../plan/record.ts";
import { clustersOf } from "../clusters.ts";
import { Lineage } from "../lineage.ts";
import { situationsOf } from "../situation.ts";
import { parseListed } from "../small-files.ts";
import { type Places, placesOf } from "./places.ts";

/** A host that is down must not delay a recovery for long. */
const LIMITS = { timeoutMs: 10_000, outputBytesMax: 4 << 20 };

function foldersOf({ serves, databases }: SiteMember): string[] {
  return [...new Set(serves.map((key) => folderOf(databases[key].file)))];
}

/** Returns the records in one folder. A folder that cannot be read has none. */
export async function recordsIn(host: Host, folder: string): Promise<PlanRecord[]> {
  const options = { ...LIMITS, isRepeatable: true };
  const lines = await host.files(folder, [["claims", `${folder}/${RECORD_PREFIX}`]], options).catch(() => []);
  return parseListed(lines, recordSchema).flatMap(({ value }) => value ?? []);
}

/** Returns the records of all members that answer, the newest first. */
export async function readRecords({ site, host }: Places): Promise<PlanRecord[]> {
  const found = site.members.flatMap((member) =>
    foldersOf(member).map((folder) => recordsIn(host(member.name), folder)),
  );
  return mergeRecords((await Promise.all(found)).flat());
}

/** Stores a record on these members. Returns those that could be reached, whether or not their disk had room for it. */
export async function writeRecord(
  { host }: Places,
  members: readonly SiteMember[],
  record: PlanRecord,
): Promise<SiteMember[]> {
  const store = async (member: SiteMember): Promise<SiteMember[]> => {
    const writes = foldersOf(member).map((folder) =>
      host(member.name).files(
        folder,
        [["claim", `${folder}/${RECORD_PREFIX}${record.plan}`, JSON.stringify(record), "sync"]],
        LIMITS,
      ),
    );
    return (await Promise.allSettled(writes)).some(({ status }) => status === "fulfilled") ? [member] : [];
  };
  return (await Promise.all(members.map(store))).flat();
}

/**
 * Returns the history with the ids of the clusters that have taken the places of the known ones, as after a rebuild by another
 * operator. It asks the hosts only if a member has another cluster than the known one.
 */
export async function followClusters(
  site: Site,
  history: History,
  observation: Observation,
  signal?: AbortSignal,
): Promise<History> {
  const knownOf = (database: string): string | undefined => history.databases[database]?.clusterId;
  const hasOther = observation.databases.some(
    ({ database, members }) =>
      DATABASE_KEYS.some((key) => DATABASE_NAMES[key] === database) &&
      members.some((seen) => {
        const id = clusterIdOf(seen);
        return id !== undefined && id !== (knownOf(database) ?? id);
      }),
  );
  if (!hasOther) return history;
  const records = await readRecords(placesOf(site, undefined, signal));
  const databases = { ...history.databases };
  for (const { key, database, servers } of situationsOf(site, observation, { history })) {
    const known = knownOf(database);
    const clusterId = known && new Lineage(records, key).follow(known, new Set(clustersOf(servers).keys()));
    if (clusterId !== undefined && clusterId !== known) databases[database] = { ...EMPTY_DATABASE, clusterId };
  }
  return { ...history, databases };
}

function clusterIdOf(seen: MemberObservation): string | undefined {
  const reported = statusOf(seen)?.clusterId;
  return typeof reported === "object" ? reported.uuid : (serverRowOf(seen)?.cid ?? diskOf(seen)?.file?.clusterId);
}
