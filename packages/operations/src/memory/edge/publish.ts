/** Writes identity records beside the members' database files. */
import { hostname } from "node:os";
import type { FileOperation } from "@ovnha/backup/internal";
import type { DatabaseObservation, History, Observation } from "@ovnha/cluster/core";
import { folderOf, type Site } from "@ovnha/cluster/internal/core";
import { identityRecordPath } from "@ovnha/cluster/internal";
import { keyOfDatabase, memberOf } from "../../plan/site.ts";
import { placesOf } from "../../survey/edge/places.ts";
import type { Acceptance, StandaloneAcceptance } from "../../survey/identity-records.ts";
import { type MemberUpdate, siteRecordUpdates } from "../member-updates.ts";

const LIMITS = { timeoutMs: 10_000, outputBytesMax: 65_536 };

/**
 * Tells wiped members which cluster is the site's own, and removes that record once all members have the cluster again. A keeper
 * calls it in each round. It runs no command unless the observed disks show that a record must change, and it never rejects:
 * the next round repeats a failed write.
 */
export async function publishIdentity(
  site: Site,
  observation: Observation,
  history: History | undefined,
  signal?: AbortSignal,
): Promise<void> {
  const backups = site.backups === undefined ? undefined : { host: hostname(), directory: site.backups };
  const updates = observation.databases.flatMap((seen) =>
    siteRecordUpdates(seen, history?.databases[seen.database] ?? {}, backups),
  );
  await Promise.allSettled(updates.map((update) => apply(site, update, signal)));
}

/** Stores an acceptance on each member whose host the site file reaches. Returns the reason if all of those writes fail. */
export async function publishAcceptance(
  site: Site,
  { database, members }: DatabaseObservation,
  record: Acceptance | StandaloneAcceptance,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const results = await Promise.allSettled(
    members
      .filter(({ disk }) => disk !== undefined)
      .map(({ member }) => apply(site, { member, database, kind: "accepted", record }, signal)),
  );
  const reasons = results.flatMap((result) => (result.status === "rejected" ? (result.reason as Error).message : []));
  return reasons.length === results.length ? reasons[0] : undefined;
}

async function apply(site: Site, update: MemberUpdate, signal: AbortSignal | undefined): Promise<void> {
  const { member, database, kind, record } = update;
  const key = keyOfDatabase(database);
  const file = key && memberOf(site, member)?.databases[key].file;
  if (file === undefined) return;
  const path = identityRecordPath(file, kind);
  const operation: FileOperation =
    record === undefined ? ["remove", path] : ["claim", path, JSON.stringify(record), "sync"];
  const [answer] = await placesOf(site, undefined, signal).host(member).files(folderOf(file), [operation], LIMITS);
  if (record !== undefined && answer !== "done") throw new Error(`${member}: cannot write ${path}`);
}
