/** Gathers every place in which a site's backups may be, for the commands that look for one. */
import type { Site } from "@ovnha/cluster/internal/core";
import { withChartBackups } from "./chart-backups.ts";
import { withOffsiteBackups } from "./offsite.ts";
import { withRescuedBackups } from "./rescued.ts";

type Options = NonNullable<Parameters<typeof withChartBackups>[1]> &
  NonNullable<Parameters<typeof withOffsiteBackups>[1]> & {
    readonly stateFolder: string;
    /** Leaves out the Helm chart's volume and the bucket, which can take long to read. */
    readonly isLocalOnly?: boolean | undefined;
  };

/** Returns the site with the chart's volume, the bucket and a keeper's emergency copies as further sources. */
export async function withAllBackups(site: Site, options: Options): Promise<Site> {
  const reached =
    options.isLocalOnly === true ? site : await withOffsiteBackups(await withChartBackups(site, options), options);
  return await withRescuedBackups(reached, options.stateFolder);
}
