/** Preconditions for replacing a lost cluster with a new one. Together they show that no newer data exists than the source file. */
import { restoredBackup } from "../../planners/recover/continuous.ts";
import { discardOf, isRebuilt, isSavedFile, type Rebuilt } from "../../steps/decision.ts";
import { hostFacts } from "../../survey/facts.ts";
import type { KeeperContext } from "../context.ts";
import { mayDo } from "../limits.ts";
import { knownOf } from "../last-commit.ts";
import { repairParts } from "../repair-parts.ts";
import { changedVolume, unmountedId } from "../volumes.ts";
import { reliesOnBucket } from "../without-state.ts";
import { aboutMembers, firstViolation, type Precondition } from "./precondition.ts";
import { REPAIRABLE } from "./repair.ts";

export const noOperatorPlan: Precondition = {
  code: "no-operator-plan",
  rule: "No operation that an operator started is unfinished.",
  violations: ({ attempts }, { plan: { supersedes = [] } }) =>
    supersedes
      .filter((plan) => !attempts.some(({ id }) => id === plan))
      .map(
        (plan) =>
          `operation ${plan} is unfinished, and the keeper will not take over an operation that it has no record of starting`,
      ),
};

export const noLeader: Precondition = {
  code: "no-leader",
  rule: "The database has no leader.",
  violations: eachRebuilt(({ database, works }) =>
    works ? [`the keeper will not rebuild ${database} while it still has a leader`] : [],
  ),
};

export const sourceIsMemberFile: Precondition = {
  code: "source-is-member-file",
  rule: "The newest data is in a member's current file, or in a file that the keeper's own interrupted rebuild has moved. A more recent ordinary backup prevents a rebuild. A more recent continuous backup does not, but the keeper reports its path afterwards.",
  violations: eachRebuilt(notMemberFile),
};

/** Returns why the source does not count as a member's file. */
export function notMemberFile(
  { database, outcome: { source } }: Rebuilt,
  { interruptedRebuilds }: KeeperContext,
): string[] {
  if (!isSavedFile(source)) return [];
  if (source.isContinuous === true)
    return [`the newest ${database} data is only in the continuous backup, and keeper.may does not allow a restore`];
  if (source.kind === "backup")
    return [`the newest ${database} data is only in a backup, which the keeper will not restore automatically`];
  return interruptedRebuilds.length > 0
    ? []
    : [
        `the newest ${database} data is in a file that an earlier operation moved, which the keeper will not use automatically`,
      ];
}

export const filesIntact: Precondition = {
  code: "files-intact",
  rule: "No member's database file is corrupt, except for a truncated last record. Newer rows may follow the corrupt part.",
  violations: eachRebuilt(({ servers }) =>
    aboutMembers(
      servers.filter(({ file }) => file?.damage !== undefined && file.isTorn !== true),
      (names) => `the database file on ${names} is corrupt, and a rebuild could lose newer rows after the corrupt part`,
    ),
  ),
};

export const sourceHasLastCommit: Precondition = {
  code: "source-has-last-commit",
  rule: "This keeper has seen the cluster working. A member file that the rebuild uses must contain the last commit that the keeper observed.",
  violations: eachRebuilt((decision, context) => {
    if (restoredBackup(decision) !== undefined || wasCheckedBefore(decision, context)) return [];
    const { database, clusterId } = decision;
    const { member, index, term } = sourceOf(decision);
    const { clusterId: knownId, committed } = knownOf(decision, context);
    if (committed === undefined || knownId !== clusterId)
      return [
        `this keeper has never seen the ${database} cluster working, so it cannot tell whether the database file on ${member} is up to date`,
      ];
    if (committed.cutTo !== undefined)
      return [
        `${database} has lost committed Raft log entries before, so the keeper cannot tell whether the surviving data is up to date`,
      ];
    if (index >= committed.index && term >= committed.term) return [];
    return [
      `a rebuild could lose writes: the ${database} file on ${member} ends at Raft log entry ${index} (term ${term}), but the keeper saw entry ${committed.index} committed (term ${committed.term} or later)`,
    ];
  }),
};

export const noOldDisk: Precondition = {
  code: "no-old-disk",
  rule: "Every surviving file contains all entries that the keeper saw its server apply. If one disk was restored from a snapshot, the file that the rebuild uses may have been too, and may not list every member.",
  violations: eachRebuilt(({ clusterId = "", servers }, { facts }) => {
    const applied = facts.observed?.[clusterId]?.applied ?? {};
    return aboutMembers(
      servers.filter(
        ({ file, isJoining, id = "", log }) =>
          file?.format === "clustered" && !isJoining && log.index < (applied[id] ?? 0),
      ),
      (names) =>
        `the database file on ${names} has older data than before the outage. The disk may have been restored from a snapshot`,
    );
  }),
};

export const noNewerCluster: Precondition = {
  code: "no-newer-cluster",
  rule: "No backup from after the last observed commit has an unknown cluster ID. Such a backup shows that someone has rebuilt the cluster since.",
  violations: eachRebuilt((decision, context) => {
    if (wasCheckedBefore(decision, context)) return [];
    const { key, clusterId } = decision;
    const backup = reliesOnBucket(decision, context) ? restoredBackup(decision) : undefined;
    const knownIds = [clusterId ?? backup?.cid, ...discardOf(decision).servers.map((server) => server.clusterId)];
    const committedMs = backup?.takenMs ?? knownOf(decision, context).committed?.atMs ?? 0;
    return (context.facts.backups ?? [])
      .filter(({ database, cid, takenMs }) => database === key && !knownIds.includes(cid) && takenMs > committedMs)
      .map(
        ({ path }) =>
          `the backup ${path} is newer and has a different cluster ID, so the cluster may already have been rebuilt`,
      );
  }),
};

export const noUnknownServer: Precondition = {
  code: "no-unknown-server",
  rule: "Since the cluster last had a leader, no unknown server has opened a Raft connection to a member. A server that is in neither the Raft configuration nor the site file may have joined later, and have newer data.",
  violations: eachRebuilt(({ database, clusterId = "" }, { facts }) =>
    (facts.observed?.[clusterId]?.unknownServers ?? []).map(
      (id) =>
        `server ${id} has connected to the ${database} cluster and may have newer data, but it is not in the site file. Add its host to the site file first`,
    ),
  ),
};

export const sameFileSystems: Precondition = {
  code: "same-file-systems",
  rule: "Each data directory that has lost its file is on a file system of the same type and size as when the keeper last saw the file. Otherwise the disk may only be unmounted. A keeper that knows the cluster only from the off-site copy cannot check this.",
  violations: (context) =>
    context.recovery.flatMap((decision) => {
      const { interruptedRebuilds, facts } = context;
      const { hosts, volumes = {} } = facts;
      if (!isRebuilt(decision)) return unmountedId(decision, volumes) ?? [];
      // A directory with files of the first attempt was checked then, possibly by another keeper.
      const unchecked = decision.servers.filter(
        ({ name }) =>
          !hostFacts(hosts, name, decision.key)?.aside?.some(({ plan }) => interruptedRebuilds.includes(plan)),
      );
      const seen = unchecked.filter(({ name }) => volumes[`${decision.database} ${name}`] !== undefined);
      return changedVolume(decision, reliesOnBucket(decision, context) ? seen : unchecked, volumes) ?? [];
    }),
};

export const otherRepairsAllowed: Precondition = {
  code: "other-repairs-allowed",
  rule: "If the same plan repairs the other database, `keeper.may` allows those repairs, and their preconditions hold.",
  violations(context) {
    // An interrupted rebuild has stopped the servers and moved their files itself.
    if (context.interruptedRebuilds.length > 0) return [];
    const repairs = context.recovery.filter((decision) => !isRebuilt(decision));
    const others = { ...context, recovery: repairs, repairs, attempts: [], retired: [] };
    const refusal = firstViolation(REPAIRABLE, others, undefined);
    if (refusal !== undefined) return [refusal.text];
    return repairParts(repairs)
      .filter(({ action }) => !mayDo(context.site, action))
      .map(({ key }) => `the rebuild also needs the action "${key}", which keeper.may does not allow`);
  },
};

/** Applies a check to each database that would get a new cluster. */
export function eachRebuilt(
  check: (decision: Rebuilt, context: KeeperContext) => readonly string[],
): Precondition["violations"] {
  return (context) => context.recovery.filter(isRebuilt).flatMap((decision) => check(decision, context));
}

interface SourcePosition {
  readonly member: string;
  readonly clusterId: string | undefined;
  readonly index: number;
  readonly term: number;
}

function sourceOf({ outcome: { source } }: Rebuilt): SourcePosition {
  if (isSavedFile(source))
    return { member: source.at, clusterId: source.cid, index: source.index ?? 0, term: source.term ?? 0 };
  return { member: source.name, clusterId: source.clusterId, index: source.log.index, term: source.log.term ?? 0 };
}

/** Returns whether an interrupted rebuild has checked the source, and this keeper has no commit to compare it with. */
function wasCheckedBefore(decision: Rebuilt, context: KeeperContext): boolean {
  const { clusterId, committed } = knownOf(decision, context);
  const isComparable = sourceOf(decision).clusterId === clusterId && committed !== undefined;
  return context.interruptedRebuilds.length > 0 && !isComparable;
}
