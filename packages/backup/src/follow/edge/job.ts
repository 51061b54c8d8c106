/** The settings of one database's continuous backup. */
import type { Bucket } from "../../offsite/bucket.ts";
import type { Site } from "@ovnha/cluster";
import type { Members, Servers } from "../../take/edge/ask.ts";
import type { ClusterCheck } from "../../identify/edge/identify-cluster.ts";
import type { FollowEvent } from "../events.ts";
import type { RetentionRequest } from "../policy.ts";

export type FollowSource = {
  readonly site?: Site | undefined;
  readonly servers: Servers;
  readonly members: Members;
  readonly siteCopy: { readonly text: string; readonly mode: number } | undefined;
};

export type FollowJob = {
  readonly database: string;
  /** Returns what the last valid site file says. */
  readonly source: () => FollowSource;
  /** The backup directory, and its subdirectory for the continuous backup. */
  readonly backups: string;
  readonly directory: string;
  readonly retention: RetentionRequest;
  /** Undefined without an off-site copy. It throws if the keys are missing. */
  readonly openBucket: (() => Bucket) | undefined;
  readonly logBytesMin: number;
  readonly isSiteCluster: ClusterCheck | undefined;
  readonly signal: AbortSignal;
  readonly emit: (event: FollowEvent) => void;
};
