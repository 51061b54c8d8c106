/**
 * What the members remember of a rejoin. Between the removal of the old server ID and the join, the cluster does not list the
 * member's address. If the plan is interrupted there, only this record shows that the address belongs to the cluster.
 */
import { DATABASE_NAMES, type DatabaseKey, type Site } from "@ovnha/cluster/internal/core";
import { isSameAddress } from "@ovnha/cluster/internal";
import type { Plan } from "./plan.ts";
import type { PlanState } from "./progress.ts";
import type { PendingRejoin, PlanRecord } from "./record.ts";
import type { Step } from "./step.ts";

export type RejoinProgress = { readonly rejoin: PendingRejoin; readonly stage: "removed" | "joined" };

/** Returns the members that have joined, and those at whose join address the plan has begun to remove a server ID. */
export function rejoinProgress({ steps }: Plan, state: PlanState): RejoinProgress[] {
  const begun = steps.filter(({ id }) => (state.steps.get(id) ?? "waiting") !== "waiting");
  const joins = steps.flatMap((step) => step.do).filter((action) => action.kind === "join-cluster");
  return joins.flatMap(({ database, member, address }): RejoinProgress[] => {
    const rejoin = { database, member, address };
    if (state.steps.get(`start.${member}`) === "done") return [{ rejoin, stage: "joined" }];
    return begun.some((step) => removesServerAt(step, rejoin)) ? [{ rejoin, stage: "removed" }] : [];
  });
}

function removesServerAt({ after }: Step, { database, address }: PendingRejoin): boolean {
  return after.some((check) => {
    if (check.kind !== "observed" || check.condition.type !== "absent") return false;
    const { database: name, server } = check.condition;
    return name === DATABASE_NAMES[database] && isSameAddress(server.slice(server.indexOf("@") + 1), address);
  });
}

/** Returns the record of a pending rejoin. It has the form of a plan's record, with the other fields left empty. */
export function rejoinRecord(id: string, rejoin: PendingRejoin): PlanRecord {
  return {
    version: 1,
    plan: id,
    kind: "rejoin",
    atMs: 0,
    stage: "prepared",
    successions: [],
    ran: [],
    isPaused: false,
    isFrozen: false,
    supersedes: [],
    rejoin,
  };
}

/** Returns the addresses of the pending rejoins of a database, except for members that have since left the site file or moved. */
export function removedAddresses(
  records: readonly PlanRecord[],
  { members }: Pick<Site, "members">,
  key: DatabaseKey,
): string[] {
  const isInSite = ({ member, address }: PendingRejoin): boolean =>
    members.some(({ name, addresses: { [key]: own } }) =>
      own === undefined ? name === member : isSameAddress(own, address),
    );
  return records.flatMap(({ rejoin }) => (rejoin?.database === key && isInSite(rejoin) ? [rejoin.address] : []));
}
