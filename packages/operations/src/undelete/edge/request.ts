/** What `planUndelete` is asked, and what it returns. All times are in ms since 1970. */
import type { SiteCatalogue } from "@ovnha/backup/internal";
import type { FoundRow } from "@ovnha/dbfile";
import { PlanError } from "../../plan/error.ts";
import type { PlanFinding } from "../../plan/plan.ts";
import type { SiteSurveyOptions } from "../../survey/edge/survey-site.ts";
import type { RestoreFacts } from "../../survey/facts.ts";
import type { Situation } from "../../survey/situation.ts";
import type { UndeleteRisk } from "../draft.ts";
import type { NamedRow, UndeleteChanges } from "../plan.ts";
import type { LiveDatabase } from "./live.ts";

type CommonRequest = Pick<SiteSurveyOptions, "history" | "accepted" | "records" | "signal"> & {
  /** The files to take the rows from, in place of the members' logs and the site's backups: in this order, but the site's own data first. */
  readonly from?: readonly string[] | undefined;
  readonly accept?: readonly UndeleteRisk[] | undefined;
  /** Where a large restore copies the members' logs, and where earlier copies are. Default: the folder that `ovnha` uses. */
  readonly stateFolder?: string | undefined;
};

export type RowRequest = CommonRequest & {
  readonly table: string;
  /** Its name, its uuid, or at least eight characters with which that begins. */
  readonly row: string;
  /** Takes the state of this moment, if that is before the deletion. */
  readonly atMs?: number | undefined;
};

/** It needs either `transaction` or `sinceMs`. */
export type DeletionsRequest = CommonRequest & {
  /** The index of a transaction in the members' Raft logs, or in the one file of `from`. */
  readonly transaction?: number | undefined;
  /** The first and the last moment of a period. Default for `untilMs`: now. */
  readonly sinceMs?: number | undefined;
  readonly untilMs?: number | undefined;
  /** Restores only the rows of these tables, with their children. */
  readonly tables?: readonly string[] | undefined;
  /**
   * Considers only the transactions whose comment starts with one of these program names, separated by commas. `none` selects those
   * that name no client, and `unknown` those that are only in the continuous backup.
   */
  readonly client?: string | undefined;
  /** Leaves out the rows that a newer row has replaced, even if that row was deleted again, and those that would lack their drop rules. */
  readonly skipConflicts?: boolean | undefined;
};

/** Names one row, or selects the deletions of a transaction or a period. */
export type UndeleteRequest = RowRequest | DeletionsRequest;

export type UndeletePlan = UndeleteChanges & {
  /** The cluster that the plan is for. Undefined for a standalone server. */
  readonly clusterId: string | undefined;
  /** Where the last state of a named row was found. */
  readonly found?: {
    readonly place: string;
    /** Undefined if the file ends before the deletion, as a backup does. */
    readonly deleted: FoundRow["deleted"];
    /** The time of the last write before that state. */
    readonly stateMs: number | undefined;
    /** The file belongs to the continuous backup, which does not record the comments of clients. */
    readonly isContinuous?: boolean;
  };
  /** The selected deletions of a transaction or a period. */
  readonly deletions?: {
    readonly places: readonly string[];
    readonly transactions: number;
    readonly firstMs: number;
    readonly lastMs: number;
    /** One shortened comment for each client. */
    readonly comments: readonly string[];
    /** The rows that stay deleted, because of a conflict. The list omits their children. */
    readonly skipped: readonly NamedRow[];
  };
  /** A large restore can make the members compact their logs, so it first copies one to `folder`. It tries `members` in order. */
  readonly logCopies?: { readonly folder: string; readonly members: readonly string[] };
  /** What the operator must do afterwards: on a Neutron database, the synchronization. */
  readonly next?: PlanFinding;
};

export type Planned = Omit<UndeletePlan, "clusterId">;

export type SearchContext = {
  readonly database: LiveDatabase;
  readonly situation: Situation;
  readonly catalogue: SiteCatalogue;
  readonly hosts: RestoreFacts;
};

export type SearchResult = {
  readonly plan: Planned;
  /** Why files were not searched. */
  readonly unread: readonly string[];
  /** The files that the rows come from, other than the members' logs. */
  readonly paths: readonly string[];
  /** The members' logs do not reach back far enough, or do not have the row. */
  readonly isBeyondLogs: boolean;
};

export function isForRow(request: UndeleteRequest): request is RowRequest {
  return (request as Partial<RowRequest>).row !== undefined;
}

/** @throws PlanError `ARGUMENT` if a request could be read in two ways, or would ignore one of its limits */
export function checkRequest(request: UndeleteRequest): void {
  const problem = problemOf(request);
  if (problem !== undefined) throw new PlanError("ARGUMENT", problem);
}

function problemOf(request: Partial<RowRequest> & DeletionsRequest): string | undefined {
  const { table, row, atMs, transaction, sinceMs, untilMs, tables, client, from = [] } = request;
  const hasSelection = [transaction, sinceMs, untilMs, tables, client].some((value) => value !== undefined);
  if (table !== undefined || row !== undefined) {
    if (hasSelection) return "select either one row, or a transaction or a period";
    return table === undefined || row === undefined ? "name both a table and a row" : undefined;
  }
  if (atMs !== undefined) return "an earlier state can be restored only for one row";
  if (client?.split(",").includes("") === true || tables?.length === 0)
    return "the client or the list of tables is empty";
  if (transaction === undefined && sinceMs === undefined)
    return "select a row, a transaction, or the start of a period";
  if (transaction === undefined)
    return (sinceMs ?? 0) > (untilMs ?? Number.POSITIVE_INFINITY) ? "the period ends before it starts" : undefined;
  if ((sinceMs ?? untilMs) !== undefined) return "select either a transaction or a period";
  if (!Number.isSafeInteger(transaction)) return `the index of a transaction must be an integer, not ${transaction}`;
  return from.length > 1 ? "each file numbers its transactions differently, so name only one" : undefined;
}
