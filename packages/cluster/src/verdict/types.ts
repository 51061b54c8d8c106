/** A verdict as plain data, safe to store as JSON. Times are milliseconds of the wall clock (Unix time). */
import type { FindingCode } from "../findings/index.ts";
import type { Evidence, Remedy, Severity } from "../findings/types.ts";
import type { Layout } from "../quorum/layout.ts";
import type { Quorum } from "../quorum/types.ts";

/** `"unknown"`: no member answered, or too few to know. `"not-applicable"`: the database is not clustered. */
export type Health = "ok" | "warning" | "critical" | "unknown" | "not-applicable";

export type Finding = {
  readonly code: FindingCode;
  readonly severity: Severity;
  readonly database: string;
  readonly title: string;
  /** The members that it concerns: the operator's names, or `9c20 (tcp:10.0.0.3:6643)`. Empty: the whole database. */
  readonly members: readonly string[];
  /** Keys of the configured servers that it concerns, as `short@address`. */
  readonly servers: readonly string[];
  readonly evidence: readonly Evidence[];
  /** Independent sources that agree: names of members, and `"observer"`. */
  readonly witnesses: readonly string[];
  /** When it was first seen. Without a history: the time of the observation. */
  readonly sinceMs: number;
  /** How many observations in a row have shown it, and how many are needed to confirm it. */
  readonly sightings: number;
  readonly sightingsNeeded: number;
  /** Seen often enough and for long enough. Until then, it does not change the health. */
  readonly isConfirmed: boolean;
  /**
   * Its only evidence is log lines or counts that a client, a scanner or ovnha itself can cause. It is only information unless other
   * evidence supports it, and the gate ignores it.
   */
  readonly isHint?: true;
  readonly remedy: Remedy;
};

/** The leader, as far as it is known. */
export type KnownLeader = {
  /** The operator's name. Absent if only the id is known. */
  readonly member?: string;
  readonly short?: string;
  readonly term?: number;
};

export type DatabaseVerdict = {
  readonly database: string;
  readonly health: Health;
  readonly quorum: Quorum;
  /** Absent in verdicts that earlier releases stored. */
  readonly layout?: Layout;
  /** Undefined if no member reports one. */
  readonly leader: KnownLeader | undefined;
  readonly clusterId: string | undefined;
  readonly term: number | undefined;
  readonly electionTimerMs: number | undefined;
  /** How many members answered, and how many were asked. */
  readonly answered: number;
  readonly asked: number;
  /** No server answered, and every member's host has reported that its server is not running. The health is not changed by this. */
  readonly isStopped?: true;
  /** The worst first. */
  readonly findings: readonly Finding[];
};

export type Verdict = {
  readonly atMs: number;
  /** The worst health of all databases. */
  readonly health: Health;
  readonly databases: readonly DatabaseVerdict[];
};

const HEALTHS: readonly Health[] = ["not-applicable", "ok", "warning", "unknown", "critical"];

/** Returns the worst of these health values, or `not-applicable` if there are none. */
export function worstHealth(healths: readonly Health[]): Health {
  return healths.reduce<Health>(
    (worst, health) => (HEALTHS.indexOf(health) > HEALTHS.indexOf(worst) ? health : worst),
    "not-applicable",
  );
}
