/** What the site file allows the keeper. */
import type { KeeperRight, Site } from "@ovnha/cluster/internal/core";
import { KEEPER_DEFAULTS } from "../survey/keeper-defaults.ts";

/** Returns the keeper's limits, with defaults for those that the site file omits. */
export function limitsOf({ keeper }: Site): Readonly<Record<keyof typeof KEEPER_DEFAULTS, number>> {
  return {
    evidenceSeconds: keeper?.evidenceSeconds ?? KEEPER_DEFAULTS.evidenceSeconds,
    actionsPerDay: keeper?.actionsPerDay ?? KEEPER_DEFAULTS.actionsPerDay,
    restoreMaxAgeSeconds: keeper?.restoreMaxAgeSeconds ?? KEEPER_DEFAULTS.restoreMaxAgeSeconds,
    restoreMaxLostEntries: keeper?.restoreMaxLostEntries ?? KEEPER_DEFAULTS.restoreMaxLostEntries,
  };
}

/** The entries that `heal` stands for. Without `contain`, none of them may set a client's rows aside. */
export const HEALING: readonly KeeperRight[] = ["start", "remove-ids", "rejoin", "hand-over", "rebuild", "restore"];

/** Returns whether `keeper.may` allows at least one of these entries, by its name or through `heal`. */
export function mayDo({ keeper }: Site, ...rights: readonly KeeperRight[]): boolean {
  const { may = [] } = keeper ?? {};
  return rights.some((right) => may.includes(right) || (may.includes("heal") && HEALING.includes(right)));
}
