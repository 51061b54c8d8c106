/** The rehearsal of a plan that was made from a survey. */
import { DATABASE_KEYS, DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";
import type { Plan } from "../../plan/plan.ts";
import { VARIATIONS_MIN } from "../../plan/render.ts";
import { resumeBlockers } from "../../planners/resume.ts";
import { type RehearsePlanOptions, rehearsePlan } from "../../rehearse/edge/rehearse-plan.ts";
import { hostFacts } from "../../survey/facts.ts";
import { findRelays, markRelays } from "../../survey/relays.ts";
import type { Survey } from "../../survey/survey.ts";

/** Clients wait for a rebuild, so its simulation ends after twice the runs that a verdict needs. */
export const REBUILD_VARIATIONS: number = 2 * VARIATIONS_MIN;

/**
 * Rehearses a plan against the survey that it was made from, ovn-northd included. The plan has decided which cluster is the site's
 * own, whatever this machine remembers. A plan that is resumed must first pass the permission again.
 */
export async function rehearseInSurvey<P extends Plan>(
  plan: P,
  site: Site,
  survey: Survey,
  options: RehearsePlanOptions = {},
): Promise<P> {
  const { observation, history, rows, hosts, backups, notices = [] } = survey;
  const { state, undo = false } = options;
  const refusals = state === undefined || undo !== false ? [] : resumeBlockers(plan, site, state, survey);
  if (refusals.length > 0) return { ...plan, blockers: [...refusals, ...plan.blockers] };

  const expected = { ...site.expected, clusterIds: { ...site.expected?.clusterIds, ...plan.clusterIds } };
  const unlocked = DATABASE_KEYS.map((key) => [
    DATABASE_NAMES[key],
    hosts.members.map(({ name }) => name).filter((name) => hostFacts(hosts, name, key)?.lock === "free"),
  ]);
  const isSouthboundErased = notices.some(({ code }) => code === "southbound-erased");
  const { northd, northdCaches, northboundProbes = {} } = hosts;
  const known = { history, rows, northd, northdCaches, northboundProbes, unlocked: Object.fromEntries(unlocked) };
  const actions = plan.steps.flatMap((step) => step.do);
  const joining = actions.flatMap((action) => (action.kind === "join-cluster" ? [action.member] : []));
  const relays = findRelays(site, observation, { history, hosts, backups, joining });
  return await rehearsePlan(plan, { ...site, expected }, markRelays(observation, relays), {
    ...options,
    ...known,
    ...(Object.keys(survey.kept ?? {}).length > 0 && { accept: ["SECOND_CLUSTER", "NEWER_FILE"] }),
    isSouthboundErased,
  });
}
