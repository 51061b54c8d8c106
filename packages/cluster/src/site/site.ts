/** A cluster as its operator describes it once, with every path and command of its distribution filled in. Plain data. */
import type { Runner } from "@ovnha/runner";
import { ClusterError } from "../error.ts";
import type { KubeOvnMasters } from "./masters.ts";
import type { KeeperLimits } from "./keeper.ts";
import {
  type Command,
  DATABASE_KEYS,
  type DatabaseKey,
  type DatabaseLayout,
  type LayoutProfile,
  type NorthdCommands,
} from "./profile.ts";

/** How commands reach a place; the options are those of `@ovnha/runner`. */
export type RunnerSpec =
  /** `sudo`: every command runs as root, with `sudo -n`. */
  | { readonly kind: "local"; readonly sudo?: boolean | undefined }
  | {
      readonly kind: "ssh";
      readonly host: string;
      readonly sudo?: boolean | undefined;
      readonly user?: string | undefined;
      readonly port?: number | undefined;
      readonly identityFile?: string | undefined;
      readonly options?: Readonly<Record<string, string>> | undefined;
    }
  /** A pod by its name, or the pod with the labels of `selector` on `node`: its name changes with every restart. */
  | {
      readonly kind: "pod";
      readonly pod?: string | undefined;
      readonly selector?: string | undefined;
      readonly node?: string | undefined;
      readonly namespace?: string | undefined;
      readonly container?: string | undefined;
      readonly context?: string | undefined;
      readonly kubeconfig?: string | undefined;
      readonly kubectl?: string | undefined;
      /** The spec of a pod that is started on `node` for the commands, in place of the database pod; see `withWorkloads`. */
      readonly filePod?: Readonly<Record<string, unknown>> | undefined;
    }
  /** No command reaches the place: only the addresses for clients are known. */
  | { readonly kind: "none" };

/** Another database of a member than OVN's two. It is observed, and never changed. */
export interface OtherDatabase {
  readonly remote?: string | undefined;
  readonly controlSocket?: string | undefined;
  readonly logFile?: string | undefined;
  readonly file?: string | undefined;
}

export interface SiteMember {
  /** Unique; in Kubernetes the name of the node. Never `here`, which is the operator's machine. */
  readonly name: string;
  /** Where its files are, and where its servers are started and stopped. */
  readonly host: RunnerSpec;
  /** Where `ovs-appctl` and `ovsdb-client` reach its servers: its pod, or its host. */
  readonly tools: RunnerSpec;
  /** Raft addresses as the members write them, such as `tcp:10.0.0.1:6643`. Members compare them as text. */
  readonly addresses: Readonly<Partial<Record<DatabaseKey, string>>>;
  /** Its Raft addresses have `ssl:` only because the site file has `tls`, which may be meant for clients alone. */
  readonly isSslAssumed?: boolean | undefined;
  /** Where clients reach its servers. Default: the Unix socket of the layout, through `tools`. */
  readonly remotes: Readonly<Partial<Record<DatabaseKey, string>>>;
  /** Its servers are reached only through its pod. On this machine's network, `remotes` may belong to another cluster. */
  readonly isPodOnly?: boolean | undefined;
  /** Where it serves these databases. Default: both. */
  readonly serves: readonly DatabaseKey[];
  /** The databases in `serves` for which its server is a relay, and not a Raft member. */
  readonly relays?: readonly DatabaseKey[] | undefined;
  readonly databases: Readonly<Record<DatabaseKey, DatabaseLayout>>;
  readonly others: Readonly<Record<string, OtherDatabase>>;
  /** They run on `host`. Undefined if neither the profile nor the site file has commands for its ovn-northd. */
  readonly northd?: NorthdCommands | undefined;
}

/** Paths of PEM files, and what the certificates of the servers must show. */
export interface SiteTls {
  readonly ca?: string | undefined;
  readonly certificate?: string | undefined;
  readonly key?: string | undefined;
  /** The name in the certificates of the servers. Default: the host of each remote. */
  readonly serverName?: string | undefined;
  /** False accepts any name, as Open vSwitch's own tools do. Default: true. */
  readonly verifyHost?: boolean | undefined;
}

export interface Site {
  /** The file it was read from, or how it was found; for messages. */
  readonly source: string;
  /** The absolute path of the site file, if this machine has read it. */
  readonly path?: string | undefined;
  /** Of a site that was found in Kubernetes: the uid of its workload, which tells it from a cluster with the same addresses. */
  readonly workloadUid?: string | undefined;
  /** The text of the site file, so that a backup can keep a copy of it. Undefined: the site was not read from a file. */
  readonly text?: string | undefined;
  readonly profile: LayoutProfile;
  /** If a cluster is created, the first member creates it. */
  readonly members: readonly SiteMember[];
  /** Set by `siteOfRemotes` if a member is a host name, which may stand for several servers. */
  readonly hasUnresolvedNames?: boolean | undefined;
  /** The operator's machine, where `kubectl` runs. */
  readonly here: RunnerSpec;
  readonly tls?: SiteTls | undefined;
  readonly expected?: Expected | undefined;
  /** The folder of its backups. */
  readonly backups?: string | undefined;
  /** The address of the off-site copy, as `s3://BUCKET/PREFIX`. */
  readonly offsite?: string | undefined;
  /** How much history the continuous backup keeps of each database. */
  readonly retention?: { readonly days?: number | undefined; readonly sizeGiB?: number | undefined } | undefined;
  /** Where each host remembers which members it has (`backup check-dirs`). */
  readonly identity?: string | undefined;
  readonly keeper?: KeeperLimits | undefined;
  /** Set by `withWorkloads`. */
  readonly platform?: PlatformState | undefined;
}

/** A Kube-OVN leader checker that deletes the database file of a leader that lists too few servers. */
export interface UnsafeLeaderChecker {
  /** The Kube-OVN version, such as `v1.15.10`. */
  readonly version: string;
  /** The version to upgrade to. */
  readonly fixedIn: string;
  /** The number of addresses in `NODE_IPS`. */
  readonly serversMin: number;
}

/** What in a Kube-OVN cluster can obstruct a repair. */
export interface RepairObstacles {
  /** ovn-central removes members and rebuilds the cluster by itself (`DYNAMIC_PEERS`). */
  readonly isSelfManaged?: boolean | undefined;
  readonly leaderChecker?: UnsafeLeaderChecker | undefined;
  /** The API server's answer, if it rejects the pods that a repair needs. */
  readonly podRejection?: string | undefined;
  /** The fail-closed admission webhooks that match those pods. */
  readonly webhooks?: readonly string[] | undefined;
  /** The labelled nodes and the address lists, which differ while a master is being replaced. */
  readonly masters?: KubeOvnMasters | undefined;
}

/** What earlier plans have left in Kubernetes, and what obstructs a new plan. */
export interface PlatformState extends Omit<RepairObstacles, "webhooks"> {
  /** The members whose database pod is kept away. */
  readonly held: readonly string[];
  /** A pod starts only while all others exist, because its start script looks up their DNS names. */
  readonly needsAllPods?: boolean | undefined;
  /** The controllers are kept away. */
  readonly isFrozen: boolean;
  /** The members whose nodes may lack the label that ovn-central requires. */
  readonly unlabelled: readonly string[];
  /** Why a member would get no new database pod, by its name. Empty while a new master waits, or if the site file has start commands. */
  readonly startObstacles?: Readonly<Record<string, "no-label" | "no-replica">> | undefined;
  /** When the workload of the databases was created, in ms since 1970. */
  readonly installedMs?: number | undefined;
  /** The UID of that workload, which changes with a reinstallation. */
  readonly workloadUid?: string | undefined;
  /** The chart's disk guard keeps wiped members from bootstrapping a cluster, and has proven that it runs in their pods, unless none has started. */
  readonly hasDiskGuard?: boolean | undefined;
  /** The databases of which an operator has admitted a bootstrap within the last hour. Missing without the chart's disk guard. */
  readonly admitted?: readonly DatabaseKey[] | undefined;
  /** Gives the workload of the databases its replicas back. Empty if it has them. */
  readonly scaleUp: readonly Command[];
  /** The same for the controller. */
  readonly scaleUpController: readonly Command[];
}

/** The name of the operator's machine among the places where commands run. */
export const HERE = "here";

/** Returns the databases that at least one member serves. */
export function databasesOf(site: Site): DatabaseKey[] {
  return DATABASE_KEYS.filter((key) => site.members.some(({ serves }) => serves.includes(key)));
}

/** Returns the runner of a member. @throws ClusterError `INVALID_CONFIG` if the site has no such member. */
export function runnerAt(runners: Readonly<Record<string, Runner>>, place: string): Runner {
  const runner = Object.hasOwn(runners, place) ? runners[place] : undefined;
  if (runner !== undefined) return runner;
  throw new ClusterError(
    "INVALID_CONFIG",
    `the site has no member ${place}; choose one of ${Object.keys(runners).join(", ")}`,
  );
}

/** What the operator expects of the cluster. What is left out is not checked. */
export type Expected = {
  /** How many members each database should have, or a number per database. */
  readonly members?: number | Readonly<Record<string, number>>;
  /** Raft addresses that should be members, per database. */
  readonly addresses?: Readonly<Record<string, readonly string[]>>;
  readonly clusterIds?: Readonly<Record<string, string>>;
  /** The election timer in ms, or one per database. */
  readonly electionTimerMs?: number | Readonly<Record<string, number>>;
  /** The greatest age of the last good backup. */
  readonly backupAgeHours?: number;
};
