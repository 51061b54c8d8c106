/** Decides which plans have replaced a cluster, and which have only prepared files for that. */
import type { MemberObservation, Observation } from "@ovnha/cluster/core";
import { DATABASE_NAMES, diskOf, serverRowOf } from "@ovnha/cluster/internal/core";
import type { PlanRecord } from "../plan/record.ts";
import { aheadMs, COMMAND_MS, isWrittenAfter } from "./clocks.ts";
import { hasLeader } from "./clusters.ts";
import { hostFacts, type SourceFacts } from "./facts.ts";
import type { Server } from "./server.ts";
import type { Evidence } from "./survey.ts";

/**
 * Returns the plans whose new clusters have no claim to be the site's.
 *
 * A restore or rebuild uploads its new files while the old cluster still serves clients. Its commit point is the first rename on a
 * member. Before that point, the plan has changed no data, and the operator may have interrupted it on purpose. After it, any machine
 * can finish the plan, unless it was undone, or the old cluster has gone back into service.
 *
 * For example, a restore is killed after it has stopped the servers, and the operator starts them again. Three weeks later, two
 * disks are wiped. The third member has every write, and also the restore's unused file, which must play no part in the recovery.
 */
export function abandonedPlans({ hosts }: Pick<Evidence, "hosts">, observation: Observation): PlanRecord[] {
  return (hosts?.records ?? []).filter((record) => {
    const { stage, successions, atMs, updatedMs = atMs } = record;
    if (stage === "placed" || stage === "done" || successions.every(({ source }) => source === undefined)) return false;
    if (stage !== "moved") return true;
    // The record reaches this stage just before the first rename, so only the files show whether that has happened.
    const inPlace = membersWithFormerFiles(record, observation);
    const members = observation.databases.flatMap((database) => database.members);
    const stoppedMs = updatedMs + COMMAND_MS + aheadMs(members);
    const isBackInService = inPlace.some((seen) => {
      const disk = diskOf(seen);
      // A wipe bootstrap restarts by itself, so that is no decision of the operator's.
      if (record.accidental?.includes(disk?.file?.clusterId ?? "") === true) return false;
      return serverRowOf(seen)?.leader === true || isWrittenAfter(disk?.file?.lastWriteMs, stoppedMs, members);
    });
    // A recovery keeps the site's data, so it can be finished if there is no file to rename.
    const needsRename = inPlace.length > 0 || record.kind === "restore";
    return isBackInService || (needsRename && !hasMovedFile(record, hosts));
  });
}

/**
 * Returns whether clients have written to the files of these servers after a plan last acted. A plan records its stop just before the
 * stop commands, and may have been killed between the two, so the writes during those commands do not count. While a cluster
 * can still commit, there is no such margin, and none for a clock that is ahead.
 */
export function wasWrittenSince({ stage, atMs, updatedMs = atMs }: PlanRecord, servers: readonly Server[]): boolean {
  const mayRun = stage === "prepared" || hasLeader(servers);
  const members = servers.map(({ view }) => view.seen);
  const sinceMs = mayRun ? updatedMs : updatedMs + COMMAND_MS + aheadMs(members);
  return servers.some(({ file }) => isWrittenAfter(file?.lastWriteMs, sinceMs, members));
}

/** A recovery keeps the site's data, so its record names that data at any stage. A restore's source may be any other data. */
export function isAbandonedRestore(record: PlanRecord, abandoned: readonly PlanRecord[]): boolean {
  return record.kind === "restore" && abandoned.includes(record);
}

/** Returns whether one of these plans has made the file. Such a file was either never served, or discarded by an undo. */
export function isPreparedBy(plans: readonly PlanRecord[], { cid }: SourceFacts): boolean {
  return plans.some(({ successions }) => successions.some(({ to, source }) => to === cid && source !== undefined));
}

/** Returns the members that still have a file of a cluster that the plan was to replace. */
function membersWithFormerFiles({ successions }: PlanRecord, { databases }: Observation): MemberObservation[] {
  return successions
    .filter(({ source }) => source !== undefined)
    .flatMap(({ database: key, from }) =>
      databases
        .filter(({ database }) => database === DATABASE_NAMES[key])
        .flatMap(({ members }) => members)
        .filter((seen) => from.includes(diskOf(seen)?.file?.clusterId ?? "")),
    );
}

/** A member that cannot be reached may have moved its file. */
function hasMovedFile({ plan, successions }: PlanRecord, hosts: Evidence["hosts"]): boolean {
  return (hosts?.members ?? []).some(
    ({ name, reachable }) =>
      !reachable ||
      successions.some(({ database }) =>
        hostFacts(hosts, name, database)?.aside?.some((file) => file.plan === plan && file.state === "old"),
      ),
  );
}
