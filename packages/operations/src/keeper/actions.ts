/** The table of everything that the keeper can do. docs/reference/keeper-rules.md is generated from it. */
import type { KeeperRight } from "@ovnha/cluster/core";
import {
  knownClusterKept,
  membersVisible,
  noMaintenance,
  planIsAutomatic,
  podsAdmitted,
} from "./preconditions/common.ts";
import {
  noInterruptedRebuild,
  northdNotPaused,
  pauseIsVisible,
  stopsOtherNorthbound,
} from "./preconditions/containment.ts";
import type { Precondition } from "./preconditions/precondition.ts";
import {
  filesIntact,
  noLeader,
  noOldDisk,
  noNewerCluster,
  noUnknownServer,
  noOperatorPlan,
  otherRepairsAllowed,
  sameFileSystems,
  sourceHasLastCommit,
  sourceIsMemberFile,
} from "./preconditions/rebuild.ts";
import { noSideEffect, REPAIRABLE } from "./preconditions/repair.ts";
import {
  allMembersInSite,
  backupHasLastCommit,
  backupIsRecent,
  hasContinuousBackup,
  noMemberHasData,
} from "./preconditions/restore.ts";
import { ONCE_A_DAY, type RetryPolicy, UNTIL_DONE } from "./retry.ts";
import type { ActionName } from "./types.ts";

export interface ActionRule {
  /** For the manual: what the action does, and when it is needed. */
  readonly description: string;
  /** `keeper.may` must list one of these. */
  readonly allowedBy: readonly [KeeperRight, ...KeeperRight[]];
  readonly preconditions: readonly Precondition[];
  /** Whether the need must last for `evidenceSeconds`. Otherwise the keeper acts in the first round that shows it. */
  readonly needsEvidence: boolean;
  /** Whether the action is refused once `actionsPerDay` is reached. */
  readonly obeysDailyLimit: boolean;
  readonly retry: RetryPolicy;
}

/** The preconditions that every action has. */
export const ALWAYS: readonly Precondition<unknown>[] = [podsAdmitted, knownClusterKept, membersVisible];

const REPAIR = {
  preconditions: [...ALWAYS, ...REPAIRABLE, planIsAutomatic, noMaintenance, noSideEffect],
  needsEvidence: true,
  obeysDailyLimit: true,
  retry: ONCE_A_DAY,
} as const;

export const ACTIONS: Readonly<Record<ActionName, ActionRule>> = {
  contain: {
    description:
      "Pauses ovn-northd, and stops [a cluster that wiped members have bootstrapped](../operate/recovery.md#resolve-a-split-brain), if it has at most a third of the original cluster's rows. The database files stay in place. If an ovn-northd does not respond, the new cluster's Northbound servers are stopped first, without the pause.",
    allowedBy: ["contain"],
    preconditions: [...ALWAYS, noInterruptedRebuild, stopsOtherNorthbound, pauseIsVisible, planIsAutomatic],
    needsEvidence: false,
    obeysDailyLimit: false,
    retry: UNTIL_DONE,
  },
  resume: {
    description:
      "Resumes an ovn-northd that a keeper has paused, once the original Northbound cluster is working and no other cluster is running.",
    allowedBy: ["contain", "rejoin", "start"],
    preconditions: [...ALWAYS, noInterruptedRebuild],
    needsEvidence: false,
    obeysDailyLimit: false,
    retry: UNTIL_DONE,
  },
  "close-records": {
    description:
      "Marks the keeper's failed or interrupted operations as finished on the members, once the databases are healthy.",
    allowedBy: ["contain", "rejoin", "start"],
    preconditions: [...ALWAYS, noInterruptedRebuild, northdNotPaused],
    needsEvidence: false,
    obeysDailyLimit: false,
    retry: UNTIL_DONE,
  },
  rebuild: {
    description:
      "Creates a new cluster from the newest member file, when too few files are left for a quorum. It runs the plan of `ovnha recover`.",
    allowedBy: ["rebuild"],
    preconditions: [
      ...ALWAYS,
      planIsAutomatic,
      noOperatorPlan,
      noMaintenance,
      noLeader,
      sourceIsMemberFile,
      filesIntact,
      sourceHasLastCommit,
      noOldDisk,
      noNewerCluster,
      noUnknownServer,
      sameFileSystems,
      otherRepairsAllowed,
    ],
    needsEvidence: true,
    obeysDailyLimit: true,
    retry: ONCE_A_DAY,
  },
  restore: {
    description:
      "Creates a new cluster from the continuous backup, when no member has the data any more. It runs the plan of `ovnha recover`, and shares its daily attempt with `rebuild`.",
    allowedBy: ["restore"],
    preconditions: [
      ...ALWAYS,
      planIsAutomatic,
      noOperatorPlan,
      noMaintenance,
      noLeader,
      noMemberHasData,
      hasContinuousBackup,
      filesIntact,
      backupHasLastCommit,
      backupIsRecent,
      sourceHasLastCommit,
      noOldDisk,
      noNewerCluster,
      noUnknownServer,
      allMembersInSite,
      sameFileSystems,
      otherRepairsAllowed,
    ],
    needsEvidence: true,
    obeysDailyLimit: true,
    retry: ONCE_A_DAY,
  },
  start: {
    ...REPAIR,
    description:
      "Starts a stopped server that has its own intact file, and ovn-northd if it stopped on the same member.",
    allowedBy: ["start"],
  },
  "remove-ids": {
    ...REPAIR,
    description: "Removes a stale server ID whose host now has another ID, or is listed in `keeper.retired`.",
    allowedBy: ["remove-ids"],
  },
  rejoin: {
    ...REPAIR,
    description:
      "Removes the old server ID of a member that has lost its data, and joins the member again with a new file. Events call this `replace`.",
    allowedBy: ["rejoin"],
  },
  "hand-over": {
    ...REPAIR,
    description: "Transfers leadership away from a member with a slow disk, if all other members are healthy.",
    allowedBy: ["hand-over"],
    preconditions: [...ALWAYS, ...REPAIRABLE],
  },
};
