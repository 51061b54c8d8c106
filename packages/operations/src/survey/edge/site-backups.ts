/** Reads the catalogue of a site's backups. Every operation that looks for a backup starts here. */
import { backupDirectoryOf, describeDoubt, directoryStore, readStores, SiteCatalogue } from "@ovnha/backup/internal";
import type { Site } from "@ovnha/cluster/core";
import { clustersOf } from "../clusters.ts";
import type { SourceFacts } from "../facts.ts";
import { type Situation, situationsOf } from "../situation.ts";
import type { Survey } from "../survey.ts";
import type { OffsiteBackups } from "./offsite-backups.ts";

export type SearchedSite = Site & {
  /** The directory of the site file, if `backups` was replaced with another, such as a keeper's emergency directory. */
  readonly configuredBackups?: string | undefined;
  /** Set if a survey may download from the off-site copy. */
  readonly bucket?: OffsiteBackups | undefined;
};

/** Returns the directories in which a site's backups are looked for. */
export function backupDirectories({ backups, configuredBackups, bucket }: SearchedSite): string[] {
  return [...new Set([configuredBackups, backups, bucket?.directory])].filter((directory) => directory !== undefined);
}

/** Returns the catalogue of a database, with what the site's records say. `others` are further directories to search. */
export async function siteCatalogue(
  site: SearchedSite,
  situation: Situation,
  others: readonly string[] = [],
): Promise<SiteCatalogue> {
  const { database, clusterId, lineage, servers, options } = situation;
  const { entries, elsewhere } = await readStores(
    [directoryStore([...backupDirectories(site), ...others])],
    database,
    site,
  );
  const own = clusterId === undefined ? undefined : lineage.generations(clusterId);
  const present = [...clustersOf(servers).keys()];
  const accepted = [
    ...(options.accepted ?? []),
    ...Object.values(options.expected?.clusterIds ?? {}),
    ...present.filter((id) => lineage.wasChosen(id)),
  ];
  const records = { own, accepted, elsewhere: elsewhere.filter((id = "") => !own?.includes(id)) };
  // The backups of a present cluster are not downloaded, but they can show that it was accepted.
  const listed = site.bucket?.listed.filter(({ clusterId: id = "" }) => present.includes(id));
  return new SiteCatalogue(entries, records, Date.now(), listed);
}

/** Returns the survey with the catalogue's answer about each source of a restore. */
export async function withIdentifiedSources(site: Site, survey: Survey): Promise<Survey> {
  const identified = survey.hosts.sources.map(async (source): Promise<SourceFacts> => {
    const { database, cid: clusterId, path, cutFrom = path } = source;
    const situation = situationsOf(site, survey.observation, survey).find(({ key }) => key === database);
    if (situation === undefined || clusterId === undefined) return source;
    const catalogue = await siteCatalogue(site, situation, [backupDirectoryOf(cutFrom)]);
    const rejection = catalogue.rejectionOf({ clusterId });
    if (rejection !== undefined) return { ...source, doubt: describeDoubt(rejection) };
    return {
      ...source,
      isOwn: situation.clusterId !== undefined && catalogue.identifyBackup({ clusterId }).answer === "yes",
    };
  });
  return { ...survey, hosts: { ...survey.hosts, sources: await Promise.all(identified) } };
}
