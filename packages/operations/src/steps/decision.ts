/** What is to happen to one database, without commands. Planners make decisions, and the step library turns them into steps. */
import type { DatabaseKey } from "@ovnha/cluster/core";
import type { PlanFinding } from "../plan/plan.ts";
import type { SourceFacts } from "../survey/facts.ts";
import type { Listed, Server } from "../survey/server.ts";

/** A member that gets a new file and a new id. */
export interface Renewal {
  readonly server: Server;
  /** The ids that the cluster may list for it. */
  readonly ids: readonly Listed[];
  /** Its present server still counts for the majority. */
  readonly isVoting: boolean;
}

/** The cluster keeps its id. */
export interface ClusterRepair {
  /** Started or restarted before there is a leader. Only a member with the newest log can win their election. */
  readonly first: readonly Server[];
  /** Started or restarted when there is a leader. */
  readonly later: readonly Server[];
  /** Listed ids that no machine has. */
  readonly ghosts: readonly Listed[];
  readonly renewals: readonly Renewal[];
  /** The members that work after the starts. */
  readonly voters: readonly Server[];
}

/** A new cluster takes the place of the old one. */
export interface Rebuild {
  readonly source: Server | SourceFacts;
  readonly members: readonly Server[];
  /** The members that are left out, because the operator has confirmed that they stay stopped. */
  readonly away: readonly string[];
  /** The highest log index of which anything is known. */
  readonly highestIndex: number;
}

/** Something that an operator must repair or decide. */
export interface Question extends PlanFinding {
  /** The parts of `text`, if it is about one member. The summary merges equal causes; plans do not store this. */
  readonly subject?: { readonly member: string; readonly cause: string };
}

export interface Decision {
  readonly key: DatabaseKey;
  readonly database: string;
  readonly clusterId: string | undefined;
  readonly servers: readonly Server[];
  /** It has a leader and a quorum now. */
  readonly works: boolean;
  readonly timerMs: number;
  /** What is wrong, a few words each. */
  readonly problems: readonly string[];
  /** The members on which clients have stored nothing. */
  readonly empty?: readonly Server[];
  /** The servers of other clusters than the site's own that are given up. They are stopped before anything else. */
  readonly givenUp?: readonly Server[];
  /** Those among them whose rows a rebuild has taken over. They must not take another write. */
  readonly superseded?: readonly Server[];
  /** The ids of their clusters that wiped members have created. */
  readonly accidental?: readonly string[];
  /** The servers that ovnha cannot inspect, and that may be running in another cluster. */
  readonly unverified?: readonly Server[];
  /** Of Northbound: it is not settled which one is the real one, so nothing is done to Southbound or to ovn-northd. */
  readonly isOpen?: boolean;
  /** Of Southbound: it is left as it is, and ovn-northd paused, until the operator has resynchronized Northbound. */
  readonly isHeld?: boolean;
  /** A table of the clusters that were found, if there are several. */
  readonly comparison?: readonly string[];
  readonly repair?: ClusterRepair;
  readonly rebuild?: Rebuild;
  /** The members that must be connected at the end. Undefined: the database cannot be made to work. */
  readonly proved?: readonly string[];
  readonly losses: readonly string[];
  /** Those of `losses` that describe the `accidental` clusters. */
  readonly accidentalLosses?: readonly string[];
  /** Why no client can connect to a working cluster. This needs manual action, but must not delay the repair of another database. */
  readonly clientOutages?: readonly Question[];
  /** Problems of a cluster that needs no recovery. */
  readonly warnings?: readonly Question[];
  /** What only a person can repair or decide. */
  readonly questions: readonly Question[];
}
