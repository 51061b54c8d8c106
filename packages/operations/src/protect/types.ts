/** A plan of `protect`, or of its undo. */
import type { KeeperRight } from "@ovnha/cluster/internal/core";

export type Command = readonly string[];

export type ProtectionStep = {
  /** The name of a member, or `here`. */
  readonly at: string;
  readonly title: string;
  readonly commands: readonly Command[];
  /** The path of a file of this machine, which the commands get as their input. */
  readonly input?: string | undefined;
  /** They run if a command fails, so that no unit stays that does not work. */
  readonly onFailure?: readonly Command[] | undefined;
  /** Tells the operator what `onFailure` has done. */
  readonly failureNote?: string | undefined;
};

export type ProtectionPlan = {
  /** Why the plan must not be carried out, each with its remedy. */
  readonly blockers: readonly string[];
  /** What the plan leaves as it is, although the operator may expect otherwise. */
  readonly warnings: readonly string[];
  /** The servers that were found healthy. The plan is valid only while they run. */
  readonly serverIds?: readonly string[] | undefined;
  /** The plan leaves out hosts, and names them in the warnings: they lack a recent Node.js, or do not answer an undo. */
  readonly isPartial?: boolean | undefined;
  /** The keeper's allowed actions once the plan is carried out. Undefined if the plan is an undo, or cannot install a keeper. */
  readonly may?: readonly KeeperRight[] | undefined;
  /** None if nothing is left to do. */
  readonly steps: readonly ProtectionStep[];
};

export type Unprotected = {
  /** Stable; safe to switch on. */
  readonly code:
    | "keeper-rights"
    | "no-guard"
    | "no-backups"
    | "no-continuous-backup"
    | "no-keeper"
    | "no-chart"
    | "in-ram";
  readonly text: string;
  /** The command that adds the protection. Empty if the text says what to do. */
  readonly command: string;
};
