/** Compares a Northbound cluster with the other side of a question: a backup, or a second cluster. */
import { namesIn } from "@ovnha/backup/internal";
import type { Site } from "@ovnha/cluster/internal/core";
import { clustersOf } from "../clusters.ts";
import { newestFirst, type Server } from "../server.ts";
import { situationsOf } from "../situation.ts";
import type { RowSample, Survey } from "../survey.ts";
import { withMemberFile } from "./member-file.ts";
import { placesOf } from "./places.ts";

const EXAMPLES_MAX = 5;

/**
 * Returns the rows that only one side has. The sides are the two clusters on the members, or else their only one and a backup:
 * `backupPath`, or that of the site's cluster. Nothing is returned if a side cannot be read. Rows are matched by table and name,
 * because a controller that refills a database gives them new UUIDs.
 */
export async function readUniqueRows(
  site: Site,
  survey: Survey,
  backupPath: string | undefined,
  signal: AbortSignal | undefined,
): Promise<Pick<Survey, "uniqueRows" | "uniqueRowsByCluster">> {
  const north = situationsOf(site, survey.observation, survey).find(({ key }) => key === "nb");
  const [first, second, third] = clustersOf(north?.servers ?? []);
  const backup =
    backupPath ??
    survey.backups?.find(
      ({ database, cid, problems }) =>
        database === "nb" && cid === north?.clusterId && cid !== first?.[0] && problems.length === 0,
    )?.path;
  if (first === undefined || third !== undefined || (second ?? backup) === undefined) return {};

  const namesOn = async (servers: readonly Server[]): Promise<Set<string> | undefined> => {
    const [server] = servers.filter(({ flaw }) => flaw === undefined).sort(newestFirst);
    if (server?.file === undefined) return undefined;
    const host = placesOf(site, undefined, signal).host(server.name);
    return await withMemberFile(host, server.file.path, server.file.sizeBytes ?? 0, (file) => namesIn(file, signal));
  };
  const one = await namesOn(first[1]).catch(() => undefined);
  const other = one && (await (second ? namesOn(second[1]) : namesIn(backup ?? "", signal)).catch(() => undefined));
  signal?.throwIfAborted();
  if (one === undefined || other === undefined) return {};
  const [onlyInOne, onlyInOther] = [difference(one, other), difference(other, one)];
  return second === undefined
    ? { uniqueRows: { backup: backup ?? "", inCluster: onlyInOne, inBackup: onlyInOther } }
    : { uniqueRowsByCluster: { [first[0]]: onlyInOne, [second[0]]: onlyInOther } };
}

/** Returns the names that `others` lacks. */
export function difference(names: ReadonlySet<string>, others: ReadonlySet<string>): RowSample {
  const unique = [...names].filter((name) => !others.has(name)).sort();
  return { count: unique.length, examples: unique.slice(0, EXAMPLES_MAX).map((name) => name.slice(0, 100)) };
}
