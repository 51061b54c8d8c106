/** What the sources of a restore show about a machine's saved state. */
import { DATABASE_NAMES, EMPTY_DATABASE, type History, type Observation } from "@ovnha/cluster/core";
import type { RestoreFacts } from "./facts.ts";
import { Lineage } from "./lineage.ts";
import { presentClusters, workedAtMs } from "./shared-identity.ts";

/**
 * Forgets a saved cluster that no member has if the source, of another cluster, is newer than this machine's last observation.
 * The site may have been rebuilt since, and a wipe destroys the record of that. The source is then checked by its addresses, as on a
 * machine without saved state.
 */
export function withoutOutdatedClusters(
  history: History,
  observation: Observation,
  { sources, records }: Pick<RestoreFacts, "sources" | "records">,
): History {
  const databases = { ...history.databases };
  for (const { database: key, cid, takenMs, addresses } of sources) {
    const saved = databases[DATABASE_NAMES[key]];
    const seen = observation.databases.find(({ database }) => database === DATABASE_NAMES[key]);
    if (saved?.clusterId === undefined || seen === undefined || cid === undefined || addresses === undefined) continue;
    const family = new Lineage(records, key, saved).generations(saved.clusterId);
    if (family.includes(cid) || presentClusters(seen).some((id) => id === cid || family.includes(id))) continue;
    if (takenMs > (workedAtMs(saved) ?? 0)) databases[seen.database] = EMPTY_DATABASE;
  }
  return { ...history, databases };
}
