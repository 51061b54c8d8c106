/** Detects that the latest backups may be of an empty cluster, which a wiped backup host took for the site's own. */
import type { CatalogueEntry } from "@ovnha/backup";
import { DATABASE_NAMES } from "@ovnha/cluster/core";
import { YOUNG_MS } from "./own-cluster.ts";

type Backup = Pick<CatalogueEntry, "database" | "globalRow" | "endMs">;

/** Returns the last Northbound backup from before all recent bootstraps, if any. `entries` has the most recent backup first. */
export function lastBeforeBootstrap<Entry extends Backup>(entries: readonly Entry[]): Entry | undefined {
  const north = entries.filter(({ database }) => database === DATABASE_NAMES.nb);
  const [latest] = north;
  if (latest === undefined) return undefined;
  const earlier = north
    .slice(north.findLastIndex(({ globalRow }) => globalRow === latest.globalRow) + 1)
    .filter(({ globalRow, endMs }) => globalRow !== undefined && endMs > latest.endMs - YOUNG_MS);
  return earlier.find(({ globalRow }) => globalRow === earlier.at(-1)?.globalRow);
}
