/** What the site file allows the keeper. */
import type { KeeperRight, Site } from "@ovnha/cluster/core";

const DEFAULTS = { evidenceSeconds: 300, actionsPerDay: 6, restoreMaxAgeSeconds: 3_600 } as const;

/** Returns the keeper's limits, with defaults for those that the site file omits. */
export function limitsOf({ keeper }: Site): Readonly<Record<keyof typeof DEFAULTS, number>> {
  return {
    evidenceSeconds: keeper?.evidenceSeconds ?? DEFAULTS.evidenceSeconds,
    actionsPerDay: keeper?.actionsPerDay ?? DEFAULTS.actionsPerDay,
    restoreMaxAgeSeconds: keeper?.restoreMaxAgeSeconds ?? DEFAULTS.restoreMaxAgeSeconds,
  };
}

/** Returns whether `keeper.may` lists at least one of these entries. */
export function mayDo({ keeper }: Site, ...rights: readonly KeeperRight[]): boolean {
  return rights.some((right) => keeper?.may?.includes(right) === true);
}
