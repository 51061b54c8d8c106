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

/** Returns whether `keeper.may` lists at least one of these entries. */
export function mayDo({ keeper }: Site, ...rights: readonly KeeperRight[]): boolean {
  return rights.some((right) => keeper?.may?.includes(right) === true);
}
