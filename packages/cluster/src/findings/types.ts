/** The parts of a finding: severity, evidence and remedy. */
import type { Advice } from "../advice/advice.ts";

/** From harmless to harmful. `"info"` does not change the verdict. */
export type Severity = "info" | "warning" | "critical";

const SEVERITIES: readonly Severity[] = ["info", "warning", "critical"];

/** Compares two severities for sorting; the worst comes first. */
export function compareSeverity(one: Severity, other: Severity): number {
  return SEVERITIES.indexOf(other) - SEVERITIES.indexOf(one);
}

/**
 * Where evidence comes from: `cluster/status`, the row of `_Server`, the storage status, `memory/show`, the log, the database
 * file, a question without an answer, the operator's expectation, or earlier observations.
 */
export type EvidenceSource =
  "status" | "server" | "storage" | "memory" | "log" | "file" | "observer" | "expected" | "history";

export type Evidence = {
  readonly source: EvidenceSource;
  /** The member that reported it. */
  readonly member?: string;
  readonly text: string;
};

export type RemedyKind =
  /** Wait and observe again. */
  | "wait"
  /** Find out more; changes nothing. */
  | "inspect"
  /** Start a member with the file that it has. */
  | "start"
  /** Restart a member. */
  | "restart"
  /** Remove the id of a dead server from the cluster. */
  | "kick"
  /** Move a member's file aside and let the server join again with a new id. */
  | "rejoin"
  /** Stop a server that must not serve clients. */
  | "stop"
  /** Change the election timer. */
  | "timer"
  /** Add or remove a member, so that their number is odd. */
  | "resize"
  /** Create a new cluster from the best file. */
  | "rebuild"
  /** Repair something outside the database: disk, network, certificates, schema, versions. */
  | "repair"
  /** Install a newer release on the members. Until then, their servers crash at every start. */
  | "upgrade"
  | "none";

export type Remedy = {
  readonly kind: RemedyKind;
  readonly text: string;
  /** The parts of `text`, with their commands. */
  readonly advice?: readonly Advice[] | undefined;
  /**
   * It removes a member, moves a file aside or stops a server. True only if two independent sources agree; until then the
   * remedy is to inspect.
   */
  readonly isDestructive: boolean;
  /** Nothing can undo it, such as the removal of an id. A stopped server can be started again. */
  readonly isIrreversible: boolean;
};
