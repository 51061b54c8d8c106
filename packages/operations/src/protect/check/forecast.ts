/** What the keeper will do about the present fault, according to its last decision. */
import { isKeeperSilent } from "@ovnha/cluster/internal";
import type { ClaimState } from "../../execute/lock/claim.ts";
import { NOT_ALLOWED } from "../../keeper/authorize.ts";
import type { FoundServices, Installation } from "./facts.ts";

export interface KeeperForecast {
  /**
   * `repairing`: it is running a repair. `will-repair`: it will begin one at `dueMs`, if the fault persists. `undecided`: it runs,
   * but has not seen the fault yet, or is still examining it. `will-not`: it may not or cannot repair the fault at present.
   * `not-running`: it has exited or is hung. `unknown`: it could not be read. `none`: no keeper was found.
   */
  readonly state: (typeof BEST_FIRST)[number];
  /** A host, a node, or "this machine". */
  readonly host?: string | undefined;
  /** In ms since 1970, by the keeper's clock. */
  readonly dueMs?: number | undefined;
  /** The time until `dueMs`. It is 0 if the repair is due now. */
  readonly dueInMs?: number | undefined;
  /** The age of its last decision, in ms. */
  readonly ageMs?: number | undefined;
  /** The repair that it runs, or the reason for any other state but `will-repair`. */
  readonly text?: string | undefined;
}

const BEST_FIRST = ["repairing", "will-repair", "undecided", "unknown", "will-not", "not-running", "none"] as const;

/**
 * A keeper that was killed leaves its last decision behind, so a promise counts only for this long after it was made, in ms.
 * So does a repair, unless a process still renews its claim.
 */
const PROMISE_MS = 90_000;

/** Returns the forecast of the keeper that is most likely to act, because one is enough. */
export function forecastKeeper(
  { installations, others }: FoundServices,
  claims: readonly { readonly state: ClaimState }[] = [],
): KeeperForecast {
  const isPlanRunning = claims.some(({ state }) => state === "running");
  const unread: KeeperForecast[] = others.keeper === undefined ? [] : [{ state: "unknown", text: others.keeper.text }];
  const all = [...installations.flatMap((installation) => forecastOf(installation, isPlanRunning) ?? []), ...unread];
  return BEST_FIRST.flatMap((best) => all.filter(({ state }) => state === best))[0] ?? { state: "none" };
}

function forecastOf({ host, files, services }: Installation, isPlanRunning: boolean): KeeperForecast | undefined {
  const { keeper } = services;
  const decision = files instanceof Error ? undefined : files.decision;
  if (files instanceof Error || decision === undefined) {
    if (keeper?.state === "failing") return { state: "not-running", host, text: keeper.text };
    return keeper && { state: "unknown", host, text: files instanceof Error ? files.message : undefined };
  }
  const { state, text, atMs, dueMs, obstacle, hasExited } = decision;
  const seen = { host, ageMs: Math.abs(files.nowMs - atMs) };
  if (hasExited === true || isKeeperSilent(state, seen.ageMs))
    return { state: "not-running", ...seen, text: keeper?.state === "failing" ? keeper.text : undefined };
  if (state === "needs-person" || state === "stopped") return { state: "will-not", ...seen, text };
  if (state === "proposing") return { state: "will-not", ...seen, text: NOT_ALLOWED };
  if (obstacle !== undefined) return { state: "will-not", ...seen, text: obstacle };
  // The unit may have failed since the decision.
  if (keeper?.state === "failing") return { state: "unknown", ...seen, text: keeper.text };
  const isRecent = seen.ageMs <= PROMISE_MS;
  if (state === "acting" && (isRecent || isPlanRunning)) return { state: "repairing", ...seen, text };
  if (!isRecent) return { state: "unknown", ...seen };
  if (dueMs === undefined) return { state: "undecided", ...seen, text: state === "idle" ? undefined : text };
  return { state: "will-repair", ...seen, dueMs, dueInMs: Math.max(0, dueMs - files.nowMs) };
}
