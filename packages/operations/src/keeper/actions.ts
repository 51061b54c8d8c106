/** The table of everything that the keeper can do. docs/reference/keeper-rules.md is generated from it. */
import type { KeeperRight } from "@ovnha/cluster/internal/core";
import { KEYS } from "./attempts.ts";
import {
  liveMembersVisible,
  membersVisible,
  onlyAbsentHostsOpen,
  votersHaveLastCommit,
} from "./preconditions/absent-hosts.ts";
import { knownClusterKept, noMaintenance, planIsAutomatic, podsAdmitted } from "./preconditions/common.ts";
import {
  noInterruptedRebuild,
  noUnfinishedPlan,
  northdNotPaused,
  stopsOtherNorthbound,
} from "./preconditions/containment.ts";
import { nothingDiscarded } from "./preconditions/healing.ts";
import { identityConfirmed } from "./preconditions/identity.ts";
import { sameInstallation } from "./preconditions/installation.ts";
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
import { majorityHasFiles, noRestart, noSideEffect, noSplitBrain, REPAIRABLE } from "./preconditions/repair.ts";
import {
  allMembersInSite,
  backupHasLastCommit,
  backupIsRecent,
  hasContinuousBackup,
  noMemberHasData,
  notReinstalled,
} from "./preconditions/restore.ts";
import { leaderCheckerSafe, oneCluster } from "./preconditions/retired.ts";
import { notSelfManaged } from "./preconditions/self-managed.ts";
import { ONCE_A_DAY, ONCE_PER_FAULT, type RetryPolicy, UNTIL_DONE } from "./retry.ts";
import type { ActionName } from "./types.ts";

export interface ActionRule {
  /** For the manual: what the action does, and when it is needed. */
  readonly description: string;
  /** `keeper.may` must list one of these. */
  readonly allowedBy: readonly [KeeperRight, ...KeeperRight[]];
  readonly preconditions: readonly Precondition[];
  /** How its keys in the ledger begin. They are stored on the members, so this never changes. */
  readonly ledgerKey: string;
  /** The need must last for `evidenceSeconds` or for this time, whichever is shorter. With 0, one observation is enough. */
  readonly evidenceSecondsMax: number;
  /** The same for the silence of each member that cannot be read. A host that has only just gone silent may be busy or booting. */
  readonly silenceSecondsMax?: number;
  /**
   * How `actionsPerDay` applies. `limited`: each attempt that changes something counts, and the limit refuses the action.
   * `counted`: each success counts, but the action is never refused. `exempt`: neither.
   */
  readonly dailyLimit: "limited" | "counted" | "exempt";
  readonly retry: RetryPolicy;
  /** Queued actions take turns, and one that did not help or is unsafe stops them all. The others come first, each on its own. */
  readonly isQueued: boolean;
  /** Such an action waits for the emergency backup and for a survey of several samples. Afterwards, the evidence time restarts. */
  readonly changesOwnCluster: boolean;
  /** It needs a survey of the hosts, and not only the running servers. */
  readonly needsHosts: boolean;
  /** Such an action is undone if it fails early, finished if it was interrupted, and also recorded on the keeper's machine. */
  readonly replacesCluster?: boolean;
  /** ovn-northd may still be paused after a success, so the keeper surveys the hosts until it has seen it running. */
  readonly mayLeavePause?: boolean;
  /** It has no other purpose than to get ovn-northd running, so it is repeated until the instances run. */
  readonly needsNorthd?: boolean;
  /** Whether a step waits for a host that stops answering. An urgent action fails at once instead, so that the keeper can alert. */
  readonly waitsForHosts: boolean;
  /** The damage that continues while the action is prevented. If set, the keeper alerts without waiting for `evidenceSeconds`. */
  readonly danger?: string;
}

/** The preconditions that every action has. */
export const ALWAYS: readonly Precondition<unknown>[] = [
  notSelfManaged,
  podsAdmitted,
  knownClusterKept,
  identityConfirmed,
];

const IMMEDIATE = {
  evidenceSecondsMax: 0,
  silenceSecondsMax: 30,
  dailyLimit: "exempt",
  retry: UNTIL_DONE,
  isQueued: false,
  changesOwnCluster: false,
  waitsForHosts: false,
  needsHosts: true,
} as const;

const REPAIR = {
  evidenceSecondsMax: Infinity,
  dailyLimit: "limited",
  retry: ONCE_A_DAY,
  isQueued: true,
  changesOwnCluster: true,
  waitsForHosts: true,
  needsHosts: true,
} as const;

const NEW_CLUSTER = {
  ...REPAIR,
  retry: ONCE_PER_FAULT,
  ledgerKey: KEYS.rebuild,
  replacesCluster: true,
  mayLeavePause: true,
} as const;

const MEMBERSHIP_CHANGE = [...ALWAYS, membersVisible, ...REPAIRABLE, planIsAutomatic, noMaintenance, noSideEffect];

export const ACTIONS: Readonly<Record<ActionName, ActionRule>> = {
  contain: {
    ...IMMEDIATE,
    description:
      "Stops [a cluster that wiped members have bootstrapped](../operate/recovery.md#choose-the-data-to-keep), if it has at most a third of the original cluster's rows. The database files stay in place. Northbound is stopped first, so [ovn-northd needs no pause](../safety.md#protecting-southbound). If no member has the original data, the keeper does this only if its `restore` can follow.",
    allowedBy: ["contain"],
    preconditions: [
      ...ALWAYS,
      sameInstallation,
      liveMembersVisible,
      noInterruptedRebuild,
      stopsOtherNorthbound,
      planIsAutomatic,
    ],
    ledgerKey: KEYS.contain,
    dailyLimit: "counted",
    mayLeavePause: true,
    danger: "a newly bootstrapped cluster is accepting writes",
  },
  hold: {
    ...IMMEDIATE,
    description:
      "On Kubernetes without the disk guard, keeps the pods of wiped members from starting while the keeper waits for the evidence of a `rebuild` or `restore` that can follow.",
    allowedBy: ["contain", "heal"],
    preconditions: [...ALWAYS, noInterruptedRebuild],
    ledgerKey: KEYS.hold,
  },
  release: {
    ...IMMEDIATE,
    description:
      "Lets the members that the keeper has stopped or held start again, if no member has the original data and its `restore` cannot follow after all. They then serve a new cluster, unless the disk guard blocks them.",
    allowedBy: ["contain", "restore"],
    preconditions: [...ALWAYS, membersVisible, noInterruptedRebuild, noUnfinishedPlan, planIsAutomatic],
    ledgerKey: KEYS.release,
    evidenceSecondsMax: 30,
  },
  resume: {
    ...IMMEDIATE,
    description:
      "Resumes an ovn-northd that a keeper has paused, once the original Northbound cluster is working and the instance cannot read another one.",
    allowedBy: ["contain", "rejoin", "start"],
    preconditions: [...ALWAYS, noInterruptedRebuild, planIsAutomatic],
    ledgerKey: KEYS.resume,
    silenceSecondsMax: 0,
    needsNorthd: true,
    mayLeavePause: true,
    danger: "ovn-northd is paused",
  },
  "close-records": {
    ...IMMEDIATE,
    description:
      "Marks the keeper's failed or interrupted operations as finished on the members, once the databases are healthy.",
    allowedBy: ["contain", "rejoin", "start"],
    preconditions: [...ALWAYS, membersVisible, noInterruptedRebuild, northdNotPaused],
    ledgerKey: KEYS.closeRecords,
  },
  rebuild: {
    ...NEW_CLUSTER,
    description:
      "Creates a new cluster from the newest member file, when too few files are left for a quorum. It runs the plan of `ovnha recover`.",
    allowedBy: ["rebuild"],
    preconditions: [
      ...ALWAYS,
      sameInstallation,
      membersVisible,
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
      noRestart,
      nothingDiscarded,
    ],
  },
  restore: {
    ...NEW_CLUSTER,
    description:
      "Creates a new cluster from the continuous backup, when no member has the data any more. It runs the plan of `ovnha recover`, and shares its attempts with `rebuild`.",
    allowedBy: ["restore"],
    preconditions: [
      ...ALWAYS,
      sameInstallation,
      membersVisible,
      planIsAutomatic,
      noOperatorPlan,
      noMaintenance,
      noLeader,
      noMemberHasData,
      hasContinuousBackup,
      filesIntact,
      backupHasLastCommit,
      backupIsRecent,
      notReinstalled,
      sourceHasLastCommit,
      noOldDisk,
      noNewerCluster,
      noUnknownServer,
      allMembersInSite,
      sameFileSystems,
      otherRepairsAllowed,
      noRestart,
      nothingDiscarded,
    ],
  },
  start: {
    ...REPAIR,
    description:
      "Starts a stopped server that has its own intact file, and ovn-northd if it stopped on the same member.",
    allowedBy: ["start"],
    preconditions: [
      ...ALWAYS,
      liveMembersVisible,
      majorityHasFiles,
      onlyAbsentHostsOpen,
      noSplitBrain,
      noRestart,
      votersHaveLastCommit,
      planIsAutomatic,
      noMaintenance,
      noSideEffect,
    ],
    ledgerKey: "start",
    mayLeavePause: true,
  },
  "remove-ids": {
    ...REPAIR,
    description: "Removes a stale server ID whose host now has another ID, or is listed in `keeper.retired`.",
    allowedBy: ["remove-ids"],
    preconditions: MEMBERSHIP_CHANGE,
    ledgerKey: "remove-ids",
    needsHosts: false,
  },
  "remove-retired": {
    ...REPAIR,
    description:
      "Removes the voter of [a retired Kube-OVN master](../operate/keeper.md#remove-retired-kube-ovn-masters): its Node was deleted or unlabelled, two sources report its server as down, and a labelled successor is Ready or has joined. Both databases must have a quorum before and after the removal.",
    allowedBy: ["remove-retired"],
    preconditions: [...ALWAYS, noInterruptedRebuild, oneCluster, leaderCheckerSafe, planIsAutomatic],
    ledgerKey: "remove-retired",
    evidenceSecondsMax: 10,
    dailyLimit: "exempt",
    retry: UNTIL_DONE,
    needsHosts: false,
  },
  rejoin: {
    ...REPAIR,
    description:
      "Removes the old server ID of a member that has lost its data, and joins the member again with a new file. Events call this `replace`.",
    allowedBy: ["rejoin"],
    preconditions: MEMBERSHIP_CHANGE,
    ledgerKey: "rejoin",
    mayLeavePause: true,
  },
  "hand-over": {
    ...REPAIR,
    description: "Transfers leadership away from a member with a slow disk, if all other members are healthy.",
    allowedBy: ["hand-over"],
    preconditions: [...ALWAYS, membersVisible, ...REPAIRABLE],
    ledgerKey: "hand-over",
    needsHosts: false,
  },
};
