/** What an admitted bootstrap gives up, as the operator sees it before agreeing, and when it is refused. */
import type { DatabaseObservation } from "@ovnha/cluster/core";
import { advised, ovnha } from "@ovnha/cluster/internal";
import type { Site } from "@ovnha/cluster/internal/core";
import type { Selection } from "../memory/acceptance.ts";
import type { PlanFinding } from "../plan/plan.ts";
import { raftMembersOf } from "../survey/raft-members.ts";
import type { AcceptedDatabase } from "./acceptance-plan.ts";

/** `givenUp` has the clusters on the members, and the last backups. `starts` is empty where a blocked server starts by itself. */
export type AdmittedDatabase = Pick<AcceptedDatabase, "database" | "givenUp" | "unread" | "starts">;

export type AdmissionPlan = {
  readonly databases: readonly AdmittedDatabase[];
  /** If there is any, nothing is admitted. */
  readonly blockers: readonly PlanFinding[];
};

export const NO_GUARD: PlanFinding = {
  code: "NOT_HEALTHY",
  text: "no member that responds has a disk guard, so there is nothing to admit",
  ...advised({ text: "create the new cluster, and then run {command}", command: ovnha("accept") }),
};

/** Returns why a bootstrap of a database must not be admitted. */
export function admissionBlockers(site: Site, seen: DatabaseObservation, selection: Selection): PlanFinding[] {
  return [...besideSurvivors(seen, selection), ...pinned(site, seen)];
}

/** A member that has already lost its data would use the admission at its next start, while the others still have theirs. */
function besideSurvivors(seen: DatabaseObservation, { database, others, unread }: Selection): PlanFinding[] {
  const survivors = others.flatMap(({ members }) => members);
  const wiped = raftMembersOf(seen).flatMap(({ member }) => ([...survivors, ...unread].includes(member) ? [] : member));
  if (survivors.length === 0 || wiped.length === 0) return [];
  return [
    {
      code: "SECOND_CLUSTER",
      text: `${database}: the data still exists on ${survivors.join(", ")}, so a bootstrap on ${wiped.join(", ")} would cause a split brain`,
      ...advised([
        { text: "to repair the cluster with that data, run {command}.", command: ovnha("recover") },
        "To give the data up, stop all servers, move their database files away, and repeat this command",
      ]),
    },
  ];
}

/** The site file outranks an acceptance, so the new cluster would never become the site's. */
function pinned({ expected }: Site, { database }: DatabaseObservation): PlanFinding[] {
  const clusterId = expected?.clusterIds?.[database];
  if (clusterId === undefined) return [];
  const text = `remove expected.clusterIds.${database} from the site file, and repeat this command`;
  const remedy = advised({ text, needs: "site-file" });
  return [{ code: "SECOND_CLUSTER", text: `${database}: the site file expects cluster ${clusterId}`, ...remedy }];
}
