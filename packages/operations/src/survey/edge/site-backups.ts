/** Reads the catalogue of a site's backups. Every operation that looks for a backup starts here. */
import type { CatalogueEntry } from "@ovnha/backup";
import { byCluster, hasManifest, isContinuous, readableEntries, withPredecessors } from "@ovnha/backup/internal";
import type { Site } from "@ovnha/cluster/core";
import { sharesAddress } from "../server.ts";
import type { Situation } from "../situation.ts";
import type { OffsiteBackups } from "./offsite-backups.ts";
import { addressesBeside } from "./source.ts";

export type SearchedSite = Site & {
  /** The directory of the site file, if `backups` was replaced with another, such as a keeper's emergency directory. */
  readonly configuredBackups?: string | undefined;
  /** Set if a survey may download from the off-site copy. */
  readonly bucket?: OffsiteBackups | undefined;
};

/** The backups of one database, the most recent data first. */
export type SiteBackups = {
  readonly own: readonly CatalogueEntry[];
  /** The backups that seem to belong to another site. */
  readonly foreign: readonly CatalogueEntry[];
};

/** Returns the directories in which a site's backups are looked for. */
export function backupDirectories({ backups, configuredBackups, bucket }: SearchedSite): string[] {
  return [...new Set([configuredBackups, backups, bucket?.directory])].filter((directory) => directory !== undefined);
}

/**
 * Lists the backups of a database. A cluster is the site's if the records or the data's identity connect it to the present one.
 * Otherwise the members' addresses decide, because nothing else is left after all disks were wiped.
 */
export async function siteBackups(site: SearchedSite, situation: Situation): Promise<SiteBackups> {
  const { key, database, clusterId = "", lineage } = situation;
  const all = await readableEntries(backupDirectories(site), database);
  const present = site.members.flatMap(({ addresses }) => addresses[key] ?? []);
  const known = new Set<string | undefined>(lineage.generations(clusterId));
  for (const cluster of byCluster(all).filter(([first]) => !known.has(first?.clusterId))) {
    const latest = [cluster.find(isContinuous), cluster.find(hasManifest)].filter((entry) => entry !== undefined);
    for (const entry of latest) {
      const addresses = await addressesBeside(entry.path, key);
      if (addresses === undefined || sharesAddress(addresses, present)) known.add(entry.clusterId);
    }
  }
  const ownIds = withPredecessors(known, all);
  return {
    own: all.filter((entry) => ownIds.has(entry.clusterId)),
    foreign: all.filter((entry) => !ownIds.has(entry.clusterId)),
  };
}
