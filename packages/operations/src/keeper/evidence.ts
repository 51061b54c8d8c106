/** Measures how long each need has been observed without a break. */
import type { Observation } from "@ovnha/cluster/core";
import { elapsedBetween } from "@ovnha/cluster/internal/core";

export const SIGHTINGS_MIN = 3;
/** If the keeper has not looked at the site for longer than this, the evidence time restarts. In ms. */
export const GAP_MS_MAX = 60_000;

/** How long each need has been observed without a break. It is not stored: a keeper that starts collects its own evidence. */
export interface KeeperEvidence {
  readonly last: Observation;
  /** The time since the last observation in which nothing was wrong, or since another operation began. */
  readonly wrongMs: number;
  /** `sinceMs` is the time of the first sighting, in ms since 1970. */
  readonly seen: ReadonlyMap<string, { readonly forMs: number; readonly sightings: number; readonly sinceMs?: number }>;
}

/**
 * Adds an observation to the evidence. While `isSuspended`, needs are not counted, because another operation may cause them.
 * `silences` are timed like needs, but do not mean that something is wrong. `pausedMs` is the part of the time since the last
 * observation in which the keeper did not inspect the site; by default, all of it.
 */
export function collectEvidence(
  before: KeeperEvidence | undefined,
  observation: Observation,
  needs: readonly string[],
  isSuspended: boolean,
  silences: readonly string[] = [],
  pausedMs?: number,
): KeeperEvidence {
  const gapMs = before === undefined ? 0 : elapsedBetween(before.last, observation);
  const { startedMs, endedMs } = observation.monotonic ?? observation;
  const isBroken = (pausedMs ?? gapMs) > GAP_MS_MAX;
  // An observation takes several seconds if it has to wait for a dead host.
  const watchedMs = isBroken ? GAP_MS_MAX : gapMs + Math.max(0, endedMs - startedMs);
  const elapsedMs = before === undefined ? 0 : watchedMs;
  const seen = (isSuspended ? [] : [...needs, ...silences]).map((need) => {
    const past = isBroken ? undefined : before?.seen.get(need);
    const now = past
      ? { ...past, forMs: past.forMs + elapsedMs, sightings: past.sightings + 1 }
      : { forMs: 0, sightings: 1, sinceMs: observation.endedMs };
    return [need, now] as const;
  });
  const hasOperationBegun = isSuspended && (before?.seen.size ?? 0) > 0;
  const wrongMs = needs.length === 0 || hasOperationBegun ? 0 : (before?.wrongMs ?? 0) + elapsedMs;
  return { last: { ...observation, databases: [] }, wrongMs, seen: new Map(seen) };
}

/** Returns whether a need has been observed often enough, and for at least this time. */
export function isConfirmed({ seen }: KeeperEvidence, need: string, seconds: number): boolean {
  const { forMs = 0, sightings = 0 } = seen.get(need) ?? {};
  return sightings >= SIGHTINGS_MIN && forMs >= 1_000 * seconds;
}
