/** Makes a site's off-site copy available to a survey. */
import type { Site } from "@ovnha/cluster/internal/core";
import { findOffsiteAddress } from "@ovnha/cluster/internal";
import { OffsiteBackups, type OffsiteOptions } from "../../survey/edge/offsite-backups.ts";
import type { SearchedSite } from "../../survey/edge/site-backups.ts";

/**
 * Returns a site for `surveyRecovery` that also considers the bucket of the site file or of the Helm chart. The survey downloads
 * backups only if the members and the local backups may lack data, and lists an unreadable bucket in `unread`.
 */
export async function withOffsiteBackups(site: Site, options: OffsiteOptions): Promise<Site> {
  const address = await findOffsiteAddress(site, options.signal);
  if (address === undefined) return site;
  const searched: SearchedSite = { ...site, bucket: new OffsiteBackups(address, "operator", options) };
  return searched;
}
