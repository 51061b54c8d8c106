/** What interrupted plans have left, and whether a restore ends their work. */
import { DATABASE_KEYS, type DatabaseKey, type Site } from "@ovnha/cluster/core";
import { openRecords, type PlanRecord } from "../../plan/record.ts";
import { hasQuorum, isWorking } from "../../plan/server.ts";
import { serving } from "../../steps/context.ts";
import type { RestoreFacts } from "../../survey/facts.ts";
import type { Findings } from "../findings.ts";
import { serversOf } from "./check-cluster.ts";
import { clustersOnHosts } from "./check-origin.ts";

/**
 * Returns the interrupted plans that a restore of these databases finishes. It finishes none unless every other database of the
 * site works: a recovery still needs their records then, and ovn-northd stays as they have left it.
 */
export function finishedPlans(
  site: Site,
  facts: RestoreFacts,
  databases: readonly DatabaseKey[],
  findings: Findings,
): PlanRecord[] {
  const records = openRecords(facts.records ?? []);
  const others = DATABASE_KEYS.filter((key) => !databases.includes(key) && serving(site, key).length > 0);
  if (others.every((key) => isSettled(site, facts, key, records))) return records;
  for (const { kind, plan, isPaused } of records)
    findings.warn(
      "NOT_HEALTHY",
      `an earlier operation (${kind} ${plan}) is unfinished, ` +
        `and this restore does not finish it${isPaused ? ", so ovn-northd stays paused" : ""}`,
      "after the restore, run `ovnha recover`",
    );
  return [];
}

/** Whether the database works, with one cluster that no start script has put in the place of files that were moved away. */
function isSettled(site: Site, facts: RestoreFacts, key: DatabaseKey, records: readonly PlanRecord[]): boolean {
  const [cluster, ...others] = clustersOnHosts(facts, key);
  const connected = serversOf(facts, key).filter(({ server }) => isWorking(server));
  const isMeant = records
    .flatMap(({ successions }) => successions)
    .every(({ database, to, source }) => database !== key || [to, source?.clusterId].includes(cluster));
  return others.length === 0 && isMeant && hasQuorum(connected, serving(site, key).length);
}
