/** The survey that a restore is planned from. */
import type { Site } from "@ovnha/cluster/internal/core";
import { SiteMemory } from "../../../memory/edge/site-memory.ts";
import { PlanError } from "../../../plan/error.ts";
import { checkOptions } from "../../../safety.ts";
import { type SurveyOptions, surveyHosts } from "../../../survey/edge/hosts.ts";
import { surveySite } from "../../../survey/edge/survey-site.ts";
import type { RestoreFacts } from "../../../survey/facts.ts";

/**
 * Surveys the hosts of the members, and compares the sources of a restore with their files, also with those that earlier plans
 * have set aside. With `runners` or `hostsOnly`, those are not read. A host that cannot be reached is a fact, not an error.
 * With `stateFolder`, the clusters that are remembered there count as the site's own; `stateFolder(site)` is that of `ovnha`.
 *
 * @throws PlanError `ABORTED`; ClusterError `INVALID_CONFIG` if a member has no runner.
 */
export async function surveyRestore(
  site: Site,
  options: SurveyOptions & { readonly stateFolder?: string | undefined } = {},
): Promise<RestoreFacts> {
  checkOptions("surveyRestore", options);
  const { sources = [], runners, hostsOnly, stateFolder, signal } = options;
  // The survey of the whole site asks every server, and in the ways of the site file.
  if (sources.length === 0 || runners !== undefined || hostsOnly === true) return surveyHosts(site, options);
  try {
    const known = stateFolder === undefined ? {} : await new SiteMemory(site, stateFolder).recall();
    return (await surveySite(site, { ...options, ...known })).hosts;
  } catch (error) {
    if (signal?.aborted !== true) throw error;
    throw new PlanError("ABORTED", "interrupted while inspecting the hosts", { cause: signal.reason });
  }
}
