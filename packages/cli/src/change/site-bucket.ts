/** The site's off-site copy as a default source of `restore` and `undelete`. */
import { BackupError, listBucket, openBucket } from "@ovnha/backup";
import {
  bucketStore,
  directoryStore,
  listedStore,
  readableEntries,
  readStores,
  SiteCatalogue,
} from "@ovnha/backup/internal";
import type { Site } from "@ovnha/cluster";
import { DATABASE_NAMES, databasesOf } from "@ovnha/cluster/internal/core";
import { findOffsiteAddress } from "@ovnha/cluster/internal";
import { PlanError } from "@ovnha/operations";
import type { Inputs, Selection } from "../backup/input.ts";
import { quoted } from "../site/site.ts";

/** Returns the site with its bucket's Northbound backups beside the local ones, or unchanged if it has no readable bucket. */
export async function withBucket(site: Site, inputs: Inputs, selection: Selection): Promise<Site> {
  const { signal, err } = inputs.terminal;
  const address = await findOffsiteAddress(site, signal);
  if (address === undefined) return site;
  try {
    const backups = await inputs.download(address, { ...selection, database: DATABASE_NAMES.nb });
    const searched = { configuredBackups: site.backups, ...site, backups };
    return searched;
  } catch (error) {
    if (!(error instanceof BackupError) || signal.aborted) throw error;
    err(`warning: the off-site copy was not searched: ${error.message}\n`);
    return site;
  }
}

/**
 * Returns the address of the site's bucket, unless the backup directory has equally recent data.
 * @throws PlanError `REFUSED` if the bucket cannot be read
 */
export async function bucketIfNewer(site: Site, { terminal }: Inputs): Promise<string | undefined> {
  const { signal, environment: env, err } = terminal;
  const { backups } = site;
  const address = await findOffsiteAddress(site, signal);
  if (address === undefined || backups === undefined) return address;
  const databases = databasesOf(site).map((key) => DATABASE_NAMES[key]);
  const local = (await Promise.all(databases.map((database) => readableEntries([backups], database)))).flat();
  if (local.length === 0) return address;
  try {
    const bucket = openBucket(address, { env });
    const listing = await listBucket(bucket, { signal });
    for (const { message } of listing.problems) err(`warning: ${message}\n`);
    const stores = [
      directoryStore([backups]),
      listedStore(
        bucketStore(() => bucket, signal),
        listing.entries,
      ),
    ];
    for (const database of databases) {
      const { entries, elsewhere, unread } = await readStores(stores, database, site);
      if (unread !== undefined) throw new BackupError("IO", unread);
      const [newest] = new SiteCatalogue(entries, { elsewhere }, Date.now()).verified();
      if (newest !== undefined && listing.entries.includes(newest)) return address;
    }
    return undefined;
  } catch (cause) {
    if (!(cause instanceof BackupError) || signal.aborted) throw cause;
    throw new PlanError("REFUSED", `the off-site copy may have more recent backups, but ${cause.message}`, {
      remedy: `to use only the local backups, run \`ovnha restore ${quoted(backups)}\``,
      cause,
    });
  }
}
