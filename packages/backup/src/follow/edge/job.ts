/** The settings of one database's continuous backup. */
import type { Members } from "../../take/edge/ask.ts";
import type { FollowEvent } from "../events.ts";

/** Returns true for the site's own cluster, false for any other, and undefined if that is not known. */
export type ClusterCheck = (database: string, clusterId: string) => Promise<boolean | undefined>;

export type FollowJob = {
  readonly database: string;
  readonly members: Members;
  /** The backup directory, and its subdirectory for the continuous backup. */
  readonly backups: string;
  readonly directory: string;
  readonly siteCopy: { readonly text: string; readonly mode: number } | undefined;
  readonly keepBytes: number;
  readonly logBytesMin: number;
  readonly isSiteCluster: ClusterCheck | undefined;
  readonly signal: AbortSignal;
  readonly emit: (event: FollowEvent) => void;
};
