/** What the site file allows the keeper. */
import type { KeeperRight, Site } from "@ovnha/cluster/internal/core";
import { KEEPER_DEFAULTS } from "../survey/keeper-defaults.ts";
import type { ActionName } from "./types.ts";

/** These entries are on no disk, so a restore discards none of them. The limit covers a reboot of the backup's machine. */
const HEALING_LOST_ENTRIES = 1_000;

/** Returns the keeper's limits, with defaults for those that the site file omits. */
export function limitsOf({ keeper }: Site): Readonly<Record<keyof typeof KEEPER_DEFAULTS, number>> {
  const lostEntries = keeper?.may?.includes("heal") ? HEALING_LOST_ENTRIES : KEEPER_DEFAULTS.restoreMaxLostEntries;
  return {
    evidenceSeconds: keeper?.evidenceSeconds ?? KEEPER_DEFAULTS.evidenceSeconds,
    actionsPerDay: keeper?.actionsPerDay ?? KEEPER_DEFAULTS.actionsPerDay,
    restoreMaxAgeSeconds: keeper?.restoreMaxAgeSeconds ?? KEEPER_DEFAULTS.restoreMaxAgeSeconds,
    restoreMaxLostEntries: keeper?.restoreMaxLostEntries ?? lostEntries,
  };
}

/** The entries that `heal` stands for. Without `contain`, none of them may set a client's rows aside. */
export const HEALING: readonly KeeperRight[] = ["start", "remove-ids", "rejoin", "hand-over", "rebuild", "restore"];

/** Returns whether `keeper.may` allows at least one of these entries, by its name or through `heal`. */
export function mayDo({ keeper }: Site, ...rights: readonly KeeperRight[]): boolean {
  const { may = [] } = keeper ?? {};
  return rights.some((right) => may.includes(right) || (may.includes("heal") && HEALING.includes(right)));
}

/** Returns whether an action may take data out of service. `heal` alone does not allow that. */
export function mayDiscard({ keeper }: Site, action: ActionName): boolean {
  return keeper?.may?.some((right) => right === "contain" || right === action) === true;
}
