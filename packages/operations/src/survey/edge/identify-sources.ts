/** Asks the catalogue whether the sources of a restore have the site's data. */
import { bucketStore, describeDoubt, siteBucket } from "@ovnha/backup/internal";
import type { Site } from "@ovnha/cluster/internal/core";
import type { SourceFacts } from "../facts.ts";
import { type Situation, situationsOf } from "../situation.ts";
import type { Survey } from "../survey.ts";
import type { OffsiteOptions } from "./offsite-backups.ts";
import { siteCatalogue } from "./site-backups.ts";

type Options = Pick<OffsiteOptions, "env" | "signal">;

/** After this time, in ms, the other evidence decides without the bucket. */
const BUCKET_MS = 10_000;

/** Returns the survey with `isOwn` and `doubt` set for each source. */
export async function withIdentifiedSources(site: Site, survey: Survey, options: Options): Promise<Survey> {
  const identified = survey.hosts.sources.map((source) => {
    const situation = situationsOf(site, survey.observation, survey).find(({ key }) => key === source.database);
    return situation === undefined ? source : identifySource(site, situation, source, options);
  });
  return { ...survey, hosts: { ...survey.hosts, sources: await Promise.all(identified) } };
}

async function identifySource(
  site: Site,
  situation: Situation,
  source: SourceFacts,
  { env, signal }: Options,
): Promise<SourceFacts> {
  const { cid: clusterId } = source;
  if (clusterId === undefined) return source;
  const { database, lineage, options } = situation;
  const knownId = options.expected?.clusterIds?.[database] ?? options.history?.databases[database]?.clusterId;
  const isRecorded = lineage.generations(knownId ?? "").includes(clusterId);
  const openBucket = isRecorded ? undefined : siteBucket(site.offsite, env);
  const limit = AbortSignal.any([AbortSignal.timeout(BUCKET_MS), ...(signal ? [signal] : [])]);
  const catalogue = await siteCatalogue(site, situation, [], openBucket && [bucketStore(openBucket, limit)]);

  const rejection = catalogue.rejectionOf({ clusterId }, isRecorded);
  if (rejection !== undefined) return { ...source, doubt: describeDoubt(rejection) };
  return {
    ...source,
    isOwn: situation.clusterId !== undefined && catalogue.identifyBackup({ clusterId }).answer === "yes",
  };
}
