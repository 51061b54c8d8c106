/** One step of a plan, as plain data: an operator reads it, `execute` carries it out, and a journal records it. */
import type { Command, DatabaseKey, Owner } from "@ovnha/cluster/internal/core";
import type { Condition } from "./condition.ts";
import type { StepEffect } from "./effect.ts";
import type { ServerSettings } from "./server-settings.ts";
import type { StepId } from "./step-id.ts";

/** A value that is known only after a step has run, such as the hash of a file that it made: the name of a fact. */
export interface FactRef {
  readonly fact: string;
}

/**
 * What a step does. `at` is the place: the name of a member, or `here` for the operator's machine. Every action can be
 * repeated, no matter where it was interrupted.
 *
 * Actions of one `lane` run one after the other, and lanes run side by side. Default: one lane per `at`.
 */
export type Action = { readonly lane?: string } & (
  | RunAction
  /** An operator has to do this. The plan stops here until the conditions after the step hold. */
  | { readonly kind: "by hand"; readonly text: string }
  /** Shows a text to the operator, and goes on. */
  | { readonly kind: "tell"; readonly text: string }
  /** Tries until the proof succeeds, for at most `waitMs`, and leaves at most one note. If it fails, the operator gets the remedy. */
  | { readonly kind: "prove"; readonly proof: Proof; readonly waitMs: number; readonly remedy: string }
  /** Runs the commands that reset a client, at each of the places. A failure is a note. */
  | {
      readonly kind: "reset";
      readonly who: string;
      readonly places: readonly string[];
      readonly commands: readonly Command[];
    }
  /**
   * Pauses or resumes the ovn-northd whose control socket is in `folder`. A resume waits while the instance is connected
   * with the wrong rows. `settleMs` extends that wait by the time that it takes to load Northbound. A failed resume is a note.
   */
  | {
      readonly kind: "northd";
      readonly verb: "pause" | "resume";
      readonly at: string;
      readonly folder: string;
      readonly settleMs: number;
    }
  /** Copies a template from each member's tools to its host, if the folder of `file` is empty there. A failure is a note. */
  | { readonly kind: "refill"; readonly members: readonly string[]; readonly template: string; readonly file: string }
  /** Makes a folder that only its owner may enter. Does nothing if it exists. */
  | { readonly kind: "folder"; readonly at: string; readonly path: string }
  /** Renames a file, but never onto another one. Does nothing if only the target exists; fails if both exist. */
  | {
      readonly kind: "move";
      readonly at: string;
      readonly from: string;
      readonly to: string;
      /** Does nothing unless this file exists. It shows that a later move was not made yet. */
      readonly onlyIf?: string;
      /** Fails if neither file exists. */
      readonly required?: boolean;
    }
  /** Removes a file that this plan has sent and that no server has used. */
  | { readonly kind: "remove"; readonly at: string; readonly path: string }
  /** Sends a file from here, and compares its SHA-256 there before the file gets its name. */
  | {
      readonly kind: "put";
      readonly from: string;
      readonly at: string;
      readonly to: string;
      readonly sha256: FactRef;
      readonly owner: Owner;
      readonly mode: number;
    }
  /**
   * Copies a member's file to a new file here, and compares the SHA-256. `mayGrow`: a server may append to it meanwhile, so the
   * hashes of its records take the place of that comparison.
   */
  | {
      readonly kind: "fetch";
      readonly at: string;
      readonly from: string;
      readonly to: string;
      readonly mayGrow?: true;
    }
  /** Copies the source, compares the copy with the plan, and makes the standalone file that is restored. */
  | {
      readonly kind: "convert";
      readonly database: DatabaseKey;
      readonly from: string;
      readonly to: string;
      readonly expect: ExpectedContent;
      /** Of a member's file: include the entries that it does not mark as committed, as a new leader would. */
      readonly includeUncommitted: boolean;
      /** Replaces the Connection and SSL rows of the source that would close these listeners, or change these key files. */
      readonly keptSettings?: ServerSettings;
      /** Set if `from` is a schema on a member, from which an empty database is made. The command prints it. */
      readonly schema?: { readonly at: string; readonly command: Command };
    }
  /**
   * Makes a member's file of a new cluster, and compares every value with the standalone file. Without `finished`, the cluster
   * has only this member, and its log begins at index 1.
   */
  | {
      readonly kind: "create-cluster";
      readonly database: DatabaseKey;
      readonly member: string;
      readonly from: string;
      readonly to: string;
      readonly address: string;
      readonly electionTimerMs: number | undefined;
      readonly cid: string;
      readonly sid: string;
      readonly finished?: FinishedCluster;
    }
  /** Makes the file with which a member joins. */
  | {
      readonly kind: "join-cluster";
      readonly database: DatabaseKey;
      readonly member: string;
      readonly to: string;
      readonly address: string;
      readonly remotes: readonly string[];
      readonly cid: string;
      readonly sid: string;
    }
  /** Takes a backup of the restored cluster, and reports how it differs from the source. Fails if it is empty. */
  | {
      readonly kind: "backup";
      readonly databases: readonly DatabaseKey[];
      readonly remotes: Readonly<Record<string, readonly string[]>>;
      /** The standalone files that were restored, by database. */
      readonly sources: Readonly<Partial<Record<DatabaseKey, string>>>;
    }
);

/** What the files of all members of a new cluster have in common, so that no member has to join. */
export interface FinishedCluster {
  /** Raft addresses by server id. */
  readonly servers: Readonly<Record<string, string>>;
  /** The log index of the snapshot. It is above every index that a client has seen, so that no client calls the cluster stale. */
  readonly index: number;
  readonly entryId: string;
  readonly dateMs: number;
}

/** A program with its arguments; never a line for a shell. */
export interface RunAction {
  readonly kind: "run";
  readonly at: string;
  readonly command: Command;
  readonly timeoutMs: number;
  /** Runs where `ovs-appctl` reaches the member's servers, which can be a pod. Default: on the member's host. */
  readonly tools?: true;
  /** Changes files in this folder, so it runs with the rights of the folder's owner. */
  readonly folder?: string;
  /** A failure is reported, and the step goes on. */
  readonly mayFail?: boolean;
  /** No signal interrupts it: half a restart is worse than a late one. */
  readonly uncut?: true;
  /** A file that the command makes. If the step is repeated and the file exists, the command has run. */
  readonly makes?: string;
}

/** What the source is known to contain. */
export interface ExpectedContent {
  readonly databaseName: string;
  /** The cluster that it is from. */
  readonly clusterId?: string | undefined;
  /** The log index of its last entry. A member's file must reach at least this far. */
  readonly index?: number | undefined;
  /** Of a member's file: the term of that entry. */
  readonly term?: number | undefined;
  /** Of the first `sizeBytes` bytes: a running server may append to its file. Undefined: the plan fetches the file itself. */
  readonly sha256: string | undefined;
  readonly sizeBytes: number;
  /** Size of a backup when uncompressed, by its manifest. Undefined for a file without a manifest. */
  readonly contentBytes: number | undefined;
  readonly schemaVersion: string | undefined;
  /** Rows of each table, if a manifest lists them. */
  readonly rows: Readonly<Record<string, number>> | undefined;
}

/** How one server of one database is asked. */
export interface ServerRef {
  readonly member: string;
  readonly databaseName: string;
  /** Tried in this order. `unix:` sockets are reached through the member's tools, all others from this machine. */
  readonly remotes: readonly string[];
  readonly control: string;
  /** Put before the names of `ovsdb-client` and `ovs-appctl`. */
  readonly toolPrefix: readonly string[];
  /** The plan gives the server a standalone file, so a standalone server counts as connected. */
  readonly isStandalone?: true;
}

/** What shows that a site works. Unlike a check, a proof may write, and may find that it does not apply. */
export type Proof =
  /** The servers are together in one cluster, and it commits a write. */
  | { readonly type: "write"; readonly servers: readonly ServerRef[] }
  /** Each server that answers has loaded the rows that the step `convert` has counted in the source. */
  | { readonly type: "loaded"; readonly servers: readonly ServerRef[]; readonly counted: FactRef }
  /** The server and the `others` still have most of the switches and routers, or their datapaths, of the source. */
  | {
      readonly type: "rows";
      readonly server: ServerRef;
      readonly others?: readonly ServerRef[] | undefined;
      readonly counted: FactRef;
    }
  /** ovn-northd carries a new `nb_cfg` to the southbound database, and reports it back. */
  | { readonly type: "northd"; readonly nb: ServerRef; readonly sb: ServerRef }
  /** The pods with these labels are ready, except those that `absent` nodes cannot run. */
  | { readonly type: "pods"; readonly selector: string; readonly absent: readonly string[] }
  | { readonly type: "ping"; readonly command: Command };

/** A condition that must hold before a step, or that has to follow it. */
export type Check =
  /** An observation of all members shows it. */
  | { readonly kind: "observed"; readonly condition: Condition }
  /** All databases have been healthy for a settle time, and the cluster keeps its quorum if the member goes down. */
  | {
      readonly kind: "gate";
      readonly member: string;
      readonly accept?: readonly string[] | undefined;
      /** The member only hands its leadership over. */
      readonly staysUp?: true;
    }
  /** Commands can be run there. */
  | { readonly kind: "reachable"; readonly at: string }
  /** The file system of the folder has that many bytes free. */
  | { readonly kind: "space"; readonly at: string; readonly path: string; readonly bytes: number }
  | { readonly kind: "writable"; readonly at: string; readonly path: string }
  /** The database file does not exist, or clients have stored no more than `atMost` rows in it. Default: none. */
  | {
      readonly kind: "no rows";
      readonly at: string;
      readonly database: DatabaseKey;
      readonly path: string;
      readonly atMost?: number;
    }
  /** The file has been moved away, or it equals its copy on this machine. */
  | { readonly kind: "copied"; readonly at: string; readonly path: string; readonly copy: string }
  /** The new database file is still in its place. */
  | { readonly kind: "placed"; readonly at: string; readonly path: string }
  /** No process holds the lock of the database file. */
  | { readonly kind: "unlocked"; readonly at: string; readonly path: string }
  /**
   * The servers are not a working part of a cluster: of several, most are disconnected or none leads; a single one is
   * disconnected. `cid` counts only servers of that cluster. Until `acceptedUntilMs`, the operator has accepted a cluster
   * that works; milliseconds since 1970.
   */
  | {
      readonly kind: "lost";
      readonly servers: readonly ServerRef[];
      readonly cid?: string | undefined;
      readonly acceptedUntilMs?: number | undefined;
    }
  /** No server answers there. */
  | { readonly kind: "silent"; readonly server: ServerRef }
  /** Serves the database, connected to its cluster. */
  | { readonly kind: "connected"; readonly server: ServerRef; readonly cid: string | undefined }
  /** Most of the servers are connected to this cluster, so that it commits writes. */
  | { readonly kind: "majority"; readonly servers: readonly ServerRef[]; readonly cid: string }
  /** All servers are connected in one cluster with different server ids and one leader, and have applied the same index. */
  | { readonly kind: "together"; readonly servers: readonly ServerRef[]; readonly cid: string | undefined }
  /** The member no longer lists a server with this id. */
  | { readonly kind: "forgotten"; readonly server: ServerRef; readonly sid: string };

export type Phase =
  | "look"
  | "preflight"
  | "prepare"
  | "freeze"
  | "stop"
  | "move away"
  | "place"
  | "start"
  | "restart"
  | "change"
  | "remove"
  | "verify"
  | "after"
  /** The change is complete. A failure from here on is no reason to take it back. */
  | "prove";

/** How a step is taken back. */
export type Undo =
  | {
      readonly kind: "actions";
      readonly title: string;
      readonly before: readonly Check[];
      readonly actions: readonly Action[];
      readonly effects?: readonly StepEffect[];
    }
  /** There is nothing to take back. */
  | { readonly kind: "nothing" }
  /** After this step, the plan can only go forward. */
  | { readonly kind: "impossible"; readonly reason: string };

export interface Step {
  /** Unique in its plan, such as `start.m2`. */
  readonly id: string;
  readonly phase: Phase;
  readonly title: string;
  /** The schema name of the database that it is about, if it is one. */
  readonly database?: string;
  /** The member that it is about, if it is one. */
  readonly member?: string;
  /** All must hold, or the plan stops before the step. */
  readonly before: readonly Check[];
  /** How long observed conditions in `before` may take to hold, in ms. Default: 10 s. All others must hold at once. */
  readonly patienceMs?: number;
  readonly do: readonly Action[];
  /** What the actions mean for the cluster. A rehearsal applies these to simulated servers. */
  readonly effects?: readonly StepEffect[];
  /** The step is done when all of these hold; if there are none, when its actions are done. */
  readonly after: readonly Check[];
  /** How long `after` may take to hold, in ms. */
  readonly waitMs: number;
  /** The actions are requests that can get lost: they are repeated after this time until `after` holds, in ms. */
  readonly repeatMs?: number;
  /** Conditions without which waiting for `after` is pointless, such as free space. */
  readonly during: readonly Check[];
  /**
   * What to do if `after` holds before the step has run: `skip` it, or `act` all the same. Stopping a server that is down
   * keeps its supervisor from starting it. Default: skip it only if an earlier process has begun it.
   */
  readonly ifDone?: "skip" | "act";
  /** During the step, ovnha holds the `ovn_northd` lock on these members' Southbound servers, so that no ovn-northd writes there. */
  readonly fence?: readonly string[];
  /** Changes something outside of the work folder. */
  readonly acts: boolean;
  /** Takes something away: a member, a file, or a running server. */
  readonly isDestructive: boolean;
  /** For people, such as a reason. */
  readonly note?: string;
  readonly undo: Undo;
}

export const NOTHING: Undo = { kind: "nothing" };

/** How long a stopped server may keep its lock, and the usual limit for what follows a step, in ms. */
const WAIT_MS = 60_000;

/** How long observed conditions may take to hold before a step, in ms. */
export const PATIENCE_MS = 10_000;

/** Fills in what most steps have in common. */
export function step(fields: { readonly id: StepId } & Pick<Step, "phase" | "title"> & Partial<Step>): Step {
  return {
    before: [],
    do: [],
    after: [],
    during: [],
    waitMs: WAIT_MS,
    acts: true,
    isDestructive: false,
    undo: NOTHING,
    ...fields,
  };
}

/** Conditions as checks of a step. */
export function observed(...conditions: readonly Condition[]): Check[] {
  return conditions.map((condition) => ({ kind: "observed", condition }));
}

/** Whether a check is judged by observations of the cluster, and may need time to hold. */
export function isObserved(check: Check): check is Extract<Check, { readonly kind: "observed" | "gate" }> {
  return check.kind === "observed" || check.kind === "gate";
}

/** Whether a step is for the operator: the plan itself only shows it. */
export function isByHand({ do: actions }: Step): boolean {
  return actions.length > 0 && actions.every(({ kind }) => kind === "tell" || kind === "by hand");
}
