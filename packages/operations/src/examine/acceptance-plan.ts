/** What an acceptance keeps and gives up, as the operator sees it before agreeing. */
import type { PlanFinding } from "../plan/plan.ts";
import type { RowSample } from "../survey/survey.ts";

/** The data of a cluster on the members, or of a backup. What could not be read is undefined. */
export type ComparedData = {
  /** Undefined for a standalone database. */
  readonly clusterId: string | undefined;
  /** Empty for a backup. */
  readonly members: readonly string[];
  /** The path of a backup. */
  readonly backup?: string | undefined;
  readonly rows: number | undefined;
  /** In ms since 1970. */
  readonly lastWriteMs: number | undefined;
  /** For Northbound: the rows that the accepted data lacks. */
  readonly missingRows?: RowSample | undefined;
};

export type AcceptedDatabase = {
  readonly database: string;
  readonly kept: ComparedData;
  readonly givenUp: readonly ComparedData[];
  /** The members whose cluster is unknown. Their guards are not updated, and a recovery asks before it discards their data. */
  readonly unread: readonly string[];
  /** A server of the cluster is down, or a member lacks it. An acceptance starts and stops nothing. */
  readonly needsRecovery: boolean;
  /** A recovery skips a standalone database, so its stopped servers need these shell commands, each on the machine `at`. */
  readonly starts: readonly { readonly at: string; readonly command: string }[];
};

export type AcceptancePlan = {
  readonly databases: readonly AcceptedDatabase[];
  /** If there is any, nothing is accepted. */
  readonly blockers: readonly PlanFinding[];
};
