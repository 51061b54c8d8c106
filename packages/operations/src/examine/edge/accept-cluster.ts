/** Says "this cluster is the right one", after showing what that gives up. */
import { ClusterError } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { advised } from "@ovnha/cluster/internal";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import { operationsUnderWay } from "../../execute/lock/edge/under-way.ts";
import { type Selection, selectClusters } from "../../memory/acceptance.ts";
import { observeCandidates, storeAcceptance } from "../../memory/edge/accept.ts";
import { withChartBackups } from "../../memory/edge/chart-backups.ts";
import { SiteMemory } from "../../memory/edge/site-memory.ts";
import type { PlanFinding } from "../../plan/plan.ts";
import { checkOptions } from "../../safety.ts";
import { placesOf } from "../../survey/edge/places.ts";
import { readRecords } from "../../survey/edge/records.ts";
import { keyOfDatabase } from "../../plan/site.ts";
import { Lineage } from "../../survey/lineage.ts";
import { STANDALONE } from "../../survey/server.ts";
import type { AcceptancePlan, AcceptedDatabase } from "../acceptance-plan.ts";
import { compareAccepted } from "./compare-accepted.ts";

export type AcceptOptions = {
  /** Cluster IDs or their first digits, at most one for each database. Default: each database's only cluster. */
  readonly clusters?: readonly string[] | undefined;
  /** Short names or schema names. Default: Northbound and Southbound. */
  readonly databases?: readonly string[] | undefined;
  /** The directory of the saved state. Default: `stateFolder(site)`. */
  readonly stateFolder?: string | undefined;
  /** Called before anything changes, unless the plan has blockers. Return false to change nothing. Default: accept. */
  readonly confirm?: ((plan: AcceptancePlan) => boolean | Promise<boolean>) | undefined;
  /** Called with the reason if the Helm chart's backups cannot be read. */
  readonly onNote?: ((text: string) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
};

export type AcceptResult = {
  readonly outcome: "accepted" | "refused" | "declined";
  readonly plan: AcceptancePlan;
  /** One message for each place that could not be updated. Accepting again is safe. */
  readonly failures: readonly string[];
};

/**
 * Records that a cluster on the members, or a standalone database, has the site's data. Its servers may be down. It updates the
 * saved state, the members' records, the backup directory and the disk guards, but no database file and no server.
 * The next recovery continues with that cluster, and may discard what the plan lists as given up.
 *
 * @throws ClusterError `LOCKED` if an operation is running.
 */
export async function acceptCluster(site: Site, options: AcceptOptions = {}): Promise<AcceptResult> {
  checkOptions("acceptCluster", options);
  const { clusters = [], confirm, signal } = options;
  const [observation, operations] = await Promise.all([
    observeCandidates(site, options.databases, signal),
    operationsUnderWay(site),
  ]);
  // The members' files may be halfway through a change.
  const running = operations.find(({ state }) => state === "running");
  if (running !== undefined) throw new ClusterError("LOCKED", withRemedy(running));

  const { selected, refusals } = selectClusters(site, observation, clusters);
  // A database without any data must not keep the other one from being accepted.
  const relevant = refusals.filter(({ code }) => code !== "NOT_HEALTHY" || selected.length === 0);
  const blockers = [...relevant, ...(await pinnedOthers(site, selected, signal))];
  if (blockers.length > 0) return { outcome: "refused", plan: { databases: [], blockers }, failures: [] };

  const searched = await withChartBackups(site, options);
  const databases: AcceptedDatabase[] = [];
  const agreed: Selection[] = [];
  for (const seen of observation.databases) {
    const selection = selected.find(({ database }) => database === seen.database);
    if (selection === undefined) continue;
    const compared = await compareAccepted(searched, seen, selection, signal);
    databases.push(compared);
    agreed.push({ ...selection, discards: discardsOf(compared) });
  }
  const plan = { databases, blockers };
  if (confirm !== undefined && !(await confirm(plan))) return { outcome: "declined", plan, failures: [] };

  const memory = new SiteMemory(site, options.stateFolder);
  return { outcome: "accepted", plan, failures: await storeAcceptance(site, observation, agreed, { memory, signal }) };
}

/** Returns the IDs under which a recovery knows what the operator has been shown. */
function discardsOf({ kept, givenUp }: AcceptedDatabase): string[] {
  const ids = givenUp.flatMap(({ clusterId, members }) => clusterId ?? members.map((name) => `${STANDALONE}${name}`));
  return [...new Set(ids)].filter((id) => id !== kept.clusterId);
}

/** The site file outranks an acceptance, so accepting another cluster than the one that it names would have no effect. */
async function pinnedOthers(
  site: Site,
  selected: readonly Selection[],
  signal: AbortSignal | undefined,
): Promise<PlanFinding[]> {
  const pins = site.expected?.clusterIds;
  if (pins === undefined) return [];
  const records = await readRecords(placesOf(site, undefined, signal));
  return selected.flatMap(({ database, kept, others }): PlanFinding[] => {
    const [pinned, key] = [pins[database], keyOfDatabase(database)];
    if (pinned === undefined) return [];
    const present = new Set([kept, ...others].flatMap(({ clusterId }) => clusterId ?? []));
    const expected = key === undefined ? pinned : new Lineage(records, key).follow(pinned, present);
    if (expected === kept.clusterId) return [];
    const setting = `expected.clusterIds.${database}`;
    const edit = kept.clusterId === undefined ? `remove ${setting}` : `set ${setting} to ${kept.clusterId}`;
    const remedy = advised({ text: `${edit} in the site file, and repeat this command`, needs: "site-file" });
    return [{ code: "SECOND_CLUSTER", text: `${database}: the site file expects cluster ${pinned}`, ...remedy }];
  });
}
