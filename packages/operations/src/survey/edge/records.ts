/** Reads and writes what the members remember of plans; see `plan/record.ts`. */
import type { Host } from "@ovnha/backup/internal";
import type { History, Observation } from "@ovnha/cluster/core";
import { DATABASE_KEYS, DATABASE_NAMES, folderOf, type Site, type SiteMember } from "@ovnha/cluster/internal/core";
import { mergeRecords, type PlanRecord, RECORD_PREFIX, recordSchema } from "../../plan/record.ts";
import { presentClusters } from "../identity-records.ts";
import { withSharedIdentity } from "../shared-identity.ts";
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

/** Removes the record of a plan from all members that answer. */
export async function removeRecord({ site, host }: Places, plan: string): Promise<void> {
  const removals = site.members.flatMap((member) =>
    foldersOf(member).map((folder) =>
      host(member.name).files(folder, [["remove", `${folder}/${RECORD_PREFIX}${plan}`]], LIMITS),
    ),
  );
  await Promise.allSettled(removals);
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
 * operator, and with what keepers and operators have recorded on the observed disks. It asks the hosts only if a member has another
 * cluster than the known one. `accepted`: the clusters that an operator has accepted on this machine.
 */
export async function followClusters(
  site: Site,
  history: History,
  observation: Observation,
  signal?: AbortSignal,
  accepted?: readonly string[],
): Promise<History> {
  const shared = withSharedIdentity(history, observation, [], accepted);
  const hasOther = observation.databases.some((seen) => {
    const known = shared.databases[seen.database]?.clusterId;
    const isOvn = DATABASE_KEYS.some((key) => DATABASE_NAMES[key] === seen.database);
    return isOvn && known !== undefined && presentClusters(seen).some((id) => id !== known);
  });
  if (!hasOther) return shared;
  return withSharedIdentity(history, observation, await readRecords(placesOf(site, undefined, signal)), accepted);
}
