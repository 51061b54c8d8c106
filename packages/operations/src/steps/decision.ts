/** What happens to one database, without commands. Planners make decisions, and the step library turns them into steps. */
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import type { PlanFinding } from "../plan/plan.ts";
import type { SourceFacts } from "../survey/facts.ts";
import type { Listed, Server } from "../survey/server.ts";
import type { Side } from "../survey/sides.ts";
import type { RowSample } from "../survey/survey.ts";

/** What a plan does to a database. Whatever the outcome, its `questions` are left for the operator. */
export type Outcome = { readonly questions: readonly Question[] } & (
  | { readonly kind: "healthy"; readonly voters: readonly Server[] }
  | Repair
  | Rebuild
  /** Other clusters are stopped, and the site's own is left as it is. */
  | { readonly kind: "contain"; readonly discard: Discard }
  /** The database is standalone, or an active-standby pair. */
  | { readonly kind: "not-clustered" }
  /** The site's cluster is known, but its repair needs manual action. */
  | { readonly kind: "needs-operator" }
  /** This plan cannot settle with which data the site continues, so nothing changes. */
  | { readonly kind: "undecided" }
  /** Southbound is left as it is, because Northbound is in doubt. */
  | { readonly kind: "wait-for-northbound" }
  /** Southbound is left as it is, and ovn-northd paused, until the operator has resynchronized Northbound. */
  | { readonly kind: "wait-for-resync"; readonly bootstrapped: Discard["bootstrapped"] }
);

/** The changes to the members of a cluster that keeps its ID, in the order in which they happen. */
export interface MemberChanges {
  /** Started or restarted before there is a leader. Only a member with the newest log can win their election. */
  readonly startFirst: readonly Server[];
  /** Started or restarted once there is a leader. */
  readonly startLater: readonly Server[];
  /** Removed from the Raft configuration, because no server has them any more. */
  readonly staleIds: readonly Listed[];
  readonly rejoins: readonly Rejoin[];
}

/** A member that gets a new database file, and joins under a new server ID. */
export interface Rejoin {
  readonly server: Server;
  /** Its old server IDs, which are removed first. */
  readonly ids: readonly Listed[];
  /** Its present server still counts toward the quorum. */
  readonly isVoting: boolean;
}

/** The cluster keeps its ID. If it works and every faulty member needs the operator, there are no changes. */
export interface Repair extends MemberChanges {
  readonly kind: "repair";
  /** The members that vote after the starts. */
  readonly voters: readonly Server[];
  /** The members that must be connected at the end. */
  readonly connected: readonly string[];
  readonly discard: Discard;
  readonly losses: readonly string[];
}

/** A new cluster replaces the old one. */
export interface Rebuild {
  readonly kind: "rebuild";
  readonly source: Source;
  readonly members: readonly Server[];
  /** The members that are left out, because the operator has confirmed that they stay stopped. */
  readonly away: readonly string[];
  /** The operator has chosen the source over the other files of its cluster, which may still accept writes. */
  readonly isChosen?: boolean | undefined;
  /** The highest log index that a client may have seen. */
  readonly highestIndex: number;
  readonly discard: Discard;
  readonly losses: readonly string[];
}

/** A member's current database file, or a saved file: a backup, a file that an earlier plan has set aside, or a schema. */
export type Source = Server | SourceFacts;

/** The data that a plan takes out of service. Its steps check again that this data is dispensable. */
export interface Discard {
  /** The servers of other clusters than the site's. They are stopped before anything else. */
  readonly servers: readonly Server[];
  /** Those of `servers` whose rows an earlier rebuild has carried over. They must not have accepted a write since. */
  readonly superseded: readonly Server[];
  /** The IDs of the discarded clusters that wiped members have bootstrapped. */
  readonly bootstrapped: readonly string[];
  /** The entries of the outcome's `losses` that describe the `bootstrapped` clusters. */
  readonly bootstrappedLosses: readonly string[];
  /** The members on which clients have stored nothing. */
  readonly empty: readonly Server[];
}

/** Something that an operator must repair or decide. */
export interface Question extends PlanFinding {
  /** The parts of `text`, if it is about one member. The summary merges equal causes; plans do not store this. */
  readonly subject?: { readonly member: string; readonly cause: string };
  /** The IDs of the sides that may have the site's data instead of the chosen cluster. Plans do not store this. */
  readonly rivals?: readonly string[] | undefined;
}

/** The question of which data is the site's. */
export type DataChoice = {
  readonly database: string;
  /** `data-lost`: all sides are of one cluster, which was rolled back or emptied. */
  readonly cause: "data-lost" | "several-clusters";
  /** The missing rows may have been deleted from the running cluster. Unlike any answer, `undelete` would keep all later writes. */
  readonly mayUndelete?: boolean | undefined;
  /** The one that loses least is first. */
  readonly answers: readonly DataAnswer[];
};

/** Data with which the site could continue. Times are in ms since 1970, and what is undefined is not known. */
export type DataAnswer = {
  /** The value of the option `keep` that chooses this data. The first word names it, and the second its Southbound. */
  readonly keep: readonly string[];
  /** Such as `cluster 1a2b3c4d, in service on m1, m2`. */
  readonly place: string;
  /** The rows that clients have stored in it. */
  readonly rows: number | undefined;
  readonly lastWriteMs: number | undefined;
  /** When it was created without rows, as after an installation or a disk wipe. */
  readonly beganEmptyMs: number | undefined;
  /** The sum of the losses. A side that could not be compared counts with all its rows. */
  readonly lostRows: number;
  /** For each other answer, by its first word: the rows that it has and this one lacks, if they were compared. */
  readonly losses: readonly ({ readonly from: string } & Partial<RowSample>)[];
};

/** The description of a database's state for the operator. */
export interface Report {
  /** What is wrong, a few words each. */
  readonly problems: readonly string[];
  /** A table of the clusters that were found, if there are several. */
  readonly comparison: readonly string[];
  /** Why no client can connect to a working cluster. This needs manual action, but must not delay the repair of another database. */
  readonly clientOutages: readonly Question[];
  /** Problems of a cluster that needs no recovery. */
  readonly warnings: readonly Question[];
  readonly choice?: DataChoice | undefined;
}

/** An outcome, with the facts about its database that the steps need. */
export interface Decision {
  readonly key: DatabaseKey;
  readonly database: string;
  readonly clusterId: string | undefined;
  readonly servers: readonly Server[];
  /** The servers that ovnha cannot inspect, and that may be running in another cluster. */
  readonly unverified: readonly Server[];
  /** The cluster has a leader and a quorum now. */
  readonly works: boolean;
  /** The cluster has lost rows, or a second cluster may have the site's data. */
  readonly isContested: boolean;
  readonly timerMs: number;
  readonly outcome: Outcome;
  readonly report: Report;
  /** While it is open which data is the site's: the data that an answer can name. */
  readonly sides?: readonly Side[] | undefined;
}

export type Rebuilt = Decision & { readonly outcome: Rebuild };

export const NO_CHANGES: MemberChanges = { startFirst: [], startLater: [], staleIds: [], rejoins: [] };
export const NO_DISCARD: Discard = { servers: [], superseded: [], bootstrapped: [], bootstrappedLosses: [], empty: [] };
export const NO_REPORT: Report = { problems: [], comparison: [], clientOutages: [], warnings: [] };

export function isRebuilt(decision: Decision): decision is Rebuilt {
  return decision.outcome.kind === "rebuild";
}

export function isSavedFile(source: Source): source is SourceFacts {
  return "takenMs" in source;
}

/** Returns whether a database gets a new cluster without rows. */
export function startsEmpty({ outcome }: Pick<Decision, "outcome">): boolean {
  return outcome.kind === "rebuild" && isSavedFile(outcome.source) && outcome.source.kind === "schema";
}

/** Returns whether it is still open with which data the site continues. */
export function isInDoubt({ isContested, outcome: { kind } }: Decision): boolean {
  return isContested || kind === "undecided" || kind === "wait-for-northbound" || kind === "wait-for-resync";
}

/** Returns whether the plan gives a leader to a cluster that keeps its ID. */
export function needsElection({ outcome, works }: Decision): boolean {
  return outcome.kind === "repair" && !works;
}

export function awaitsResync(decisions: readonly Decision[]): boolean {
  return decisions.some(({ outcome }) => outcome.kind === "wait-for-resync");
}

/** Returns whether the plan ends with a verified, working cluster. */
export function endsWorking({ outcome: { kind } }: Pick<Decision, "outcome">): boolean {
  return kind === "healthy" || kind === "repair" || kind === "rebuild";
}

/** Returns the members that must be connected at the end of the plan. */
export function connectedAfter(decision: Decision): readonly string[] {
  const { outcome } = decision;
  if (outcome.kind === "repair") return outcome.connected;
  return (outcome.kind === "rebuild" ? outcome.members : votersOf(decision)).map(({ name }) => name);
}

export function votersOf({ outcome }: Decision): readonly Server[] {
  return "voters" in outcome ? outcome.voters : [];
}

export function changesOf({ outcome }: Decision): MemberChanges {
  return outcome.kind === "repair" ? outcome : NO_CHANGES;
}

/** Returns the servers that are started or restarted with their own files. */
export function startedBy(decision: Decision): Server[] {
  const { startFirst, startLater } = changesOf(decision);
  return [...startFirst, ...startLater];
}

export function discardOf({ outcome }: Decision): Discard {
  return "discard" in outcome ? outcome.discard : NO_DISCARD;
}

/** Returns the IDs of the clusters that the plan records as bootstrapped on wiped disks. */
export function bootstrappedIn(decision: Decision): readonly string[] {
  const { outcome } = decision;
  return outcome.kind === "wait-for-resync" ? outcome.bootstrapped : discardOf(decision).bootstrapped;
}

export function hasQuestion({ outcome }: Decision, code: Question["code"]): boolean {
  return outcome.questions.some((question) => question.code === code);
}
