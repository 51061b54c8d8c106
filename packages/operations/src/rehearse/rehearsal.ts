/** A rehearsal: a plan runs in one variation after another, until one of them shows a harm. */
import type { Observation, Site } from "@ovnha/cluster/core";
import type { Plan, PlanFinding } from "../plan/plan.ts";
import { type Knowledge, type KnownDatabase, knownOf } from "./known.ts";
import { runVariation, type Variation } from "./variation.ts";

/** A status can list any number of servers. With more than this, a plan is not rehearsed. */
const SERVERS_MAX = 32;

/**
 * Yields the plan with the result so far, after each variation. It ends after a harm, and at once if the observation shows
 * nothing of a database that the plan changes. Variations count only once the plan has reached its last effect in one of them.
 */
export function* rehearse<P extends Plan>(plan: P, site: Site, seen: Observation, knowledge: Knowledge): Generator<P> {
  const effects = plan.steps.flatMap((step) => step.effects ?? []);
  const names = new Set([...plan.databases, ...effects.map(({ database }) => database)]);
  const known = seen.databases
    .filter(({ database }) => names.has(database))
    .map((one) => knownOf(site, one, knowledge, plan.clusterIds?.[one.database]));
  const isShown = (database: string, member: string): boolean =>
    known.some(
      (one) => one.seen.database === database && hasFacts(one) && one.members.some(({ name }) => name === member),
    );
  if (!effects.every(({ database, member }) => isShown(database, member))) return;
  if (known.some(({ members }) => members.length > SERVERS_MAX)) return;
  let wasComplete = false;
  for (let count = 1; ; count++) {
    const variation = runVariation(plan, site, known, count - 1);
    if (variation.harm !== undefined) {
      yield { ...plan, rehearsal: { variations: count }, blockers: [...plan.blockers, blockerOf(variation, count)] };
      return;
    }
    wasComplete ||= variation.isComplete;
    yield { ...plan, rehearsal: { variations: wasComplete ? count : 0 } };
  }
}

function hasFacts({ members }: KnownDatabase): boolean {
  return members.some(({ isLogGuessed }) => isLogGuessed !== true);
}

function blockerOf({ harm, assumed, course }: Variation, count: number): PlanFinding {
  const how = [...assumed, ...course].join("; ");
  return {
    code: "REHEARSAL",
    text: `${harm}, in variation ${count} of the rehearsal${how === "" ? "" : ` (${how})`}`,
    remedy:
      assumed.length > 0
        ? "make the silent members reachable, or stop them and confirm that with ovnha recover --stopped MEMBER"
        : "repair what ovnha doctor reports, then make a new plan",
  };
}
