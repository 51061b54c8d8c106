/** Preconditions for restoring the continuous backup. Together they show that it has the most recent data that is left. */
import { hostOf } from "@ovnha/cluster/internal/core";
import { asBackup, continuousBackupOf, restoredBackup } from "../../planners/recover/continuous.ts";
import { timeText } from "../../planners/recover/time-text.ts";
import type { Rebuilt } from "../../steps/decision.ts";
import { clustersOf } from "../../survey/clusters.ts";
import type { SourceFacts } from "../../survey/facts.ts";
import { isSameAddress } from "../../survey/server.ts";
import type { KeeperContext } from "../context.ts";
import { limitsOf, mayDo } from "../limits.ts";
import { knownOf, lostEntries } from "../last-commit.ts";
import { standaloneKey } from "../observed-clusters.ts";
import { reliesOnBucket } from "../without-state.ts";
import { aboutMembers, type Precondition } from "./precondition.ts";
import { eachRebuilt, notMemberFile } from "./rebuild.ts";

export const noMemberHasData: Precondition = {
  code: "no-member-has-data",
  rule: "No member has a file of the lost cluster. If `keeper.may` also lists `rebuild`, such a file may exist, and each database gets the more recent of that file and the continuous backup.",
  violations: eachRebuilt(({ database, servers, clusterId = "" }, { site, interruptedRebuilds }) => {
    if (mayDo(site, "rebuild") || interruptedRebuilds.length > 0) return [];
    return aboutMembers(
      clustersOf(servers).get(clusterId) ?? [],
      (names) =>
        `the ${database} database file has survived on ${names}, but keeper.may does not allow a rebuild from it`,
    );
  }),
};

export const hasContinuousBackup: Precondition = {
  code: "has-continuous-backup",
  rule: "Each database that needs a backup has an intact continuous backup of the lost cluster. That includes Southbound, because an older copy would take newer ports offline. An ordinary backup is used only if it is even more recent.",
  violations: eachRebuilt((decision, context) => {
    if (restoredBackup(decision) === undefined) return notMemberFile(decision, context);
    if (fileFor(decision, context) !== undefined) return [];
    return [`the lost ${decision.database} cluster has no intact continuous backup`];
  }),
};

export const backupHasLastCommit: Precondition = {
  code: "backup-has-last-commit",
  rule: "This keeper has observed the cluster while it worked, and the backup reaches the last commit that it observed. The backup may lack up to `restoreMaxLostEntries` entries if the keeper has read the disk of every server in the cluster, which excludes a cluster that still lists a retired host. A keeper that has never observed the cluster must have read the off-site copy instead. A standalone database has no log, so its backup must reach the time at which the keeper last saw it serving. If `restoreMaxLostEntries` is above 0, it may end five minutes earlier.",
  violations: eachRestored((file, decision, context) => {
    const { database } = decision;
    const served = file.cid === undefined ? context.facts.observed?.[standaloneKey(database)]?.commit : undefined;
    if (served !== undefined) return endsBefore(file, served.atMs, context);
    const { clusterId, committed } = knownOf(decision, context);
    if (committed === undefined && wasAuthorized(file, context)) return [];
    if (reliesOnBucket(decision, context))
      return (context.facts.unread ?? [])
        .filter((unread) => unread.database === decision.key)
        .map(
          ({ path }) =>
            `this keeper has never observed the lost ${database} cluster, and cannot read ${path}, which may have newer data`,
        );
    if (committed === undefined || clusterId !== file.cid)
      return [
        `this keeper has never observed the lost ${database} cluster working, so it cannot tell whether the continuous backup is current`,
      ];
    if (committed.cutTo !== undefined)
      return [
        `${database} has lost committed Raft log entries before, so the keeper cannot tell whether the surviving data is up to date`,
      ];
    const lost = lostEntries(decision, context);
    const { restoreMaxLostEntries } = limitsOf(context.site);
    const [unread] = addressesOutsideSite(decision, context) ?? [];
    if (lost <= (unread === undefined ? restoreMaxLostEntries : 0)) return [];
    const reason =
      unread === undefined
        ? `keeper.restoreMaxLostEntries is ${restoreMaxLostEntries}`
        : `the server at ${unread} may still have it`;
    return [
      `a restore could lose writes: the backup of ${database} ends at Raft log entry ${committed.index - lost}, but the keeper saw entry ${committed.index} committed (${reason})`,
    ];
  }),
};

/** How long before its last sighting the backup of a standalone database may end, without and with an accepted loss. In ms. */
const STANDALONE_LAG_MS = { usual: 5_000, accepted: 300_000 };

function endsBefore({ databaseName, takenMs }: SourceFacts, servedMs: number, { site }: KeeperContext): string[] {
  const lagMs = limitsOf(site).restoreMaxLostEntries > 0 ? STANDALONE_LAG_MS.accepted : STANDALONE_LAG_MS.usual;
  if (servedMs - takenMs <= lagMs) return [];
  return [
    `a restore could lose writes: the backup of ${databaseName} ends at ${timeText(takenMs)}, but the keeper saw the database serving at ${timeText(servedMs)}`,
  ];
}

export const backupIsRecent: Precondition = {
  code: "backup-is-recent",
  rule: "The continuous backup was current at most `restoreMaxAgeSeconds` plus `evidenceSeconds` ago. If the keeper and the backup were down or cut off together, the cluster may have kept working without them.",
  violations: eachRestored((file, { database }, context) => {
    const { restoreMaxAgeSeconds, evidenceSeconds } = limitsOf(context.site);
    const ageMs = Math.abs(context.facts.observation.endedMs - file.takenMs);
    if (ageMs <= 1_000 * (restoreMaxAgeSeconds + evidenceSeconds) || wasAuthorized(file, context)) return [];
    return [
      `the continuous backup of ${database} ends at ${timeText(file.takenMs)}, which is outside the age limit for an automatic restore (keeper.restoreMaxAgeSeconds is ${restoreMaxAgeSeconds})`,
    ];
  }),
};

export const notReinstalled: Precondition = {
  code: "not-reinstalled",
  rule: "On Kubernetes, if the keeper knows the lost cluster only from the off-site copy, the database workload is older than the backup. A newer workload shows that an operator has reinstalled OVN.",
  violations: eachRestored(({ takenMs, startMs = takenMs }, decision, context) =>
    reliesOnBucket(decision, context) && (context.site.platform?.installedMs ?? startMs) > startMs
      ? ["the backups are of an earlier installation. To keep the new cluster, run `ovnha accept`"]
      : [],
  ),
};

export const allMembersInSite: Precondition = {
  code: "all-members-in-site",
  rule: "Every server that the keeper last saw in the cluster's configuration is a member in the site file, or is listed in `keeper.retired`. Any other server has a disk that the keeper has not read. A keeper that knows the cluster only from the off-site copy uses the members in the backup's site file.",
  violations: eachRestored((file, decision, context) => {
    const { database } = decision;
    const addresses = addressesOutsideSite(
      decision,
      context,
      reliesOnBucket(decision, context) ? file.addresses : undefined,
    );
    if (addresses === undefined)
      return wasAuthorized(file, context)
        ? []
        : [
            `this keeper has never seen the ${database} member list, so it cannot tell whether another server still has the data`,
          ];
    const retired = context.site.keeper?.retired?.map((host) => host.toLowerCase()) ?? [];
    return addresses
      .filter((address) => !retired.includes(hostOf(address) ?? address))
      .map(
        (address) =>
          `the ${database} server at ${address} may still have the data, but it is not in the site file. Add its host to the site file first`,
      );
  }),
};

/** Returns the servers of the lost cluster whose disks the keeper has not read, or undefined if it never saw the configuration. */
function addressesOutsideSite(
  { database, servers, clusterId = standaloneKey(database) }: Rebuilt,
  { facts }: KeeperContext,
  backedUp?: readonly string[],
): string[] | undefined {
  const addresses = facts.observed?.[clusterId]?.addresses ?? backedUp;
  return addresses?.filter((address) => !servers.some((server) => isSameAddress(server.address, address)));
}

function fileFor({ key, clusterId, outcome }: Rebuilt, { facts }: KeeperContext): SourceFacts | undefined {
  const backup = asBackup(outcome.source);
  return backup && continuousBackupOf(facts, key, clusterId ?? backup.cid);
}

/** Applies a check to the continuous backup of each database that would be restored. */
function eachRestored(
  check: (file: SourceFacts, decision: Rebuilt, context: KeeperContext) => readonly string[],
): Precondition["violations"] {
  return eachRebuilt((decision, context) => {
    const file = fileFor(decision, context);
    return file === undefined ? [] : check(file, decision, context);
  });
}

/** Returns whether the file is as recent as the source that a keeper has checked for an interrupted attempt. */
function wasAuthorized(file: SourceFacts, { facts, interruptedRebuilds }: KeeperContext): boolean {
  return (facts.hosts.records ?? [])
    .filter(({ plan }) => interruptedRebuilds.includes(plan))
    .flatMap(({ successions }) => successions)
    .some(
      ({ database, source }) =>
        database === file.database &&
        source?.clusterId === file.cid &&
        (source?.index ?? Infinity) <= (file.index ?? 0),
    );
}
