/** Compares a Northbound cluster with the backup of the cluster that it has replaced. */
import type { Site } from "@ovnha/cluster/core";
import { countRows } from "@ovnha/dbfile/stream";
import { isClientTable } from "../client-rows.ts";
import { clustersOf } from "../clusters.ts";
import { newestFirst } from "../server.ts";
import { situationsOf } from "../situation.ts";
import type { RowSample, Survey, UniqueRows } from "../survey.ts";
import { withMemberFile } from "./member-file.ts";
import { placesOf } from "./places.ts";

const EXAMPLES_MAX = 5;
/** A database with more named rows than this is not compared. */
const NAMES_MAX = 1_000_000;

/**
 * Returns the rows that only one side has, or undefined if there are no such two sides or one cannot be read. Rows are matched by
 * table and name, because a controller that refills a database gives them new UUIDs.
 */
export async function readUniqueRows(
  site: Site,
  survey: Survey,
  signal: AbortSignal | undefined,
): Promise<UniqueRows | undefined> {
  const north = situationsOf(site, survey.observation, survey).find(({ key }) => key === "nb");
  const [present = [], ...otherClusters] = clustersOf(north?.servers ?? []).values();
  const [server] = present.filter(({ flaw }) => flaw === undefined).sort(newestFirst);
  const backup = survey.backups?.find(
    ({ database, cid, problems }) => database === "nb" && cid === north?.clusterId && problems.length === 0,
  );
  if (server?.file === undefined || backup === undefined || backup.cid === server.clusterId || otherClusters.length > 0)
    return undefined;
  const { path, sizeBytes = 0 } = server.file;
  const host = placesOf(site, undefined, signal).host(server.name);
  const current = await withMemberFile(host, path, sizeBytes, (file) => namesIn(file, signal)).catch(() => undefined);
  const earlier = current && (await namesIn(backup.path, signal).catch(() => undefined));
  signal?.throwIfAborted();
  if (current === undefined || earlier === undefined) return undefined;
  return { backup: backup.path, inCluster: difference(current, earlier), inBackup: difference(earlier, current) };
}

async function namesIn(file: string, signal: AbortSignal | undefined): Promise<Set<string> | undefined> {
  const names = new Set<string>();
  const decoder = new TextDecoder();
  const onRow = (table: string, _uuid: string, row: Uint8Array): void => {
    if (names.size > NAMES_MAX || !isClientTable("nb", table)) return;
    const { name } = JSON.parse(decoder.decode(row)) as { readonly name?: unknown };
    if (typeof name === "string" && name !== "") names.add(`${table} ${name}`);
  };
  await countRows(file, { signal, includeUncommitted: true, untilBad: true, onRow });
  return names.size > NAMES_MAX ? undefined : names;
}

function difference(names: ReadonlySet<string>, others: ReadonlySet<string>): RowSample {
  const unique = [...names].filter((name) => !others.has(name)).sort();
  return { count: unique.length, examples: unique.slice(0, EXAMPLES_MAX).map((name) => name.slice(0, 100)) };
}
