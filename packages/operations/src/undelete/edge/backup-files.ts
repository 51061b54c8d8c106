/** Lists the files in the site's backup directory that can contain a deleted row. */
import { listStreams } from "@ovnha/backup/internal";
import type { Site } from "@ovnha/cluster/core";
import { addressesBeside } from "../../survey/edge/source.ts";
import { backupsOf } from "../../survey/edge/spares.ts";
import { sharesAddress } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";

/** Returns the site's backups and the files of its continuous backup, the one that reaches furthest first. */
export async function backupFiles(site: Site, situation: Situation): Promise<string[]> {
  const { key, database, lineage, clusterId = "" } = situation;
  const backups = await backupsOf(site, situation);
  const files = backups.map(({ path, manifest }) => ({ path, endMs: Date.parse(manifest.createdAt) }));
  const own = site.members.flatMap(({ addresses }) => addresses[key] ?? []);
  const family = lineage.generations(clusterId);
  const streams = site.backups === undefined ? [] : await listStreams(site.backups).catch(() => []);
  for (const { path, state } of streams.filter((stream) => stream.state.database === database)) {
    const addresses = family.includes(state.clusterId) ? undefined : await addressesBeside(path, key);
    if (addresses === undefined || sharesAddress(addresses, own)) files.push({ path, endMs: state.currentMs });
  }
  return files.sort((a, b) => b.endMs - a.endMs).map(({ path }) => path);
}
