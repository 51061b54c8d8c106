/** The places that hold backups, as the catalogue reads them. A store knows no rules. */
import { DATABASE_KEYS, DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";
import { parseStoredSite, sharesAddress } from "@ovnha/cluster/internal";
import { type CatalogueEntry, hasManifest, isContinuous } from "./entry.ts";
import { byCluster } from "./order.ts";

/** A directory, an archive or a bucket. The backups of another host are copied to a directory first. */
export type BackupStore = {
  /** Lists the backups of a database, the most recent first. */
  list(database: string): Promise<readonly CatalogueEntry[]>;
  /** Returns the text of the site file that is stored with a backup, if there is one. */
  readSiteCopy(entry: CatalogueEntry): Promise<string | undefined>;
};

/** `elsewhere` and `unread` are those of `SiteRecords`. */
export type StoreContents = {
  readonly entries: readonly CatalogueEntry[];
  readonly elsewhere: readonly (string | undefined)[];
  readonly unread: string | undefined;
};

/** Returns a store that answers from an earlier listing. */
export function listedStore(
  { readSiteCopy }: Pick<BackupStore, "readSiteCopy">,
  entries: readonly CatalogueEntry[],
): BackupStore {
  return { list: async (database) => entries.filter((entry) => entry.database === database), readSiteCopy };
}

/** Reads the backups of one database. A store that fails is reported in the result, and hides nothing in the others. */
export async function readStores(
  stores: readonly BackupStore[],
  database: string,
  site: Site | undefined,
): Promise<StoreContents> {
  const present = site && addressesOf(site, database);
  const entries: CatalogueEntry[] = [];
  const here = new Set<string | undefined>();
  let unread: string | undefined;
  for (const store of stores) {
    try {
      for (const cluster of byCluster(await store.list(database))) {
        if (present === undefined || (await mayHaveRunAt(present, cluster, store))) here.add(cluster[0]?.clusterId);
        entries.push(...cluster);
      }
    } catch (error) {
      unread ??= (error as Error).message;
    }
  }
  const elsewhere = [...new Set(entries.map(({ clusterId }) => clusterId))].filter((id) => !here.has(id));
  return { entries, elsewhere, unread };
}

/** Compares addresses with the site file of a cluster's last backup of each kind. A missing copy rules out nothing. */
async function mayHaveRunAt(
  present: readonly string[],
  cluster: readonly CatalogueEntry[],
  store: BackupStore,
): Promise<boolean> {
  for (const entry of [cluster.find(isContinuous), cluster.find(hasManifest)]) {
    if (entry === undefined) continue;
    const addresses = addressesIn(await store.readSiteCopy(entry), entry.database);
    if (addresses === undefined || sharesAddress(addresses, present)) return true;
  }
  return false;
}

/** Returns the Raft addresses of a database in the copy of a site file, or undefined if it is invalid or has none. */
export function addressesIn(siteCopy: string | undefined, database: string): string[] | undefined {
  if (siteCopy === undefined) return undefined;
  try {
    return addressesOf(parseStoredSite(siteCopy, "site.yaml"), database);
  } catch {
    return undefined;
  }
}

function addressesOf({ members }: Site, database: string): string[] | undefined {
  const key = DATABASE_KEYS.find((each) => DATABASE_NAMES[each] === database);
  const addresses = members.flatMap((member) => (key && member.addresses[key]) ?? []);
  return addresses.length === 0 ? undefined : addresses;
}
