/** Reads what keepers have done, and whether another operation is under way. */
import type { Site } from "@ovnha/cluster/internal/core";
import { operationsUnderWay } from "../../execute/lock/edge/under-way.ts";
import { KEYS } from "../attempts.ts";
import { mayDo } from "../limits.ts";
import { replacedCluster } from "../past-actions.ts";
import type { KeeperFacts } from "../types.ts";
import { type Entry, readLedger } from "./ledger.ts";
import { pastRebuilds, type SavedState } from "./saved-state.ts";

export type Activity = Pick<
  KeeperFacts,
  "otherOperation" | "unfinishedRemedy" | "isGateHeld" | "halfDone" | "cleanedUp" | "endedStops"
> & {
  readonly actions: readonly Entry[];
};

/** Reads the ledger and the operation lock from the members. */
export async function readActivity(site: Site, state: SavedState): Promise<Activity> {
  const [{ entries }, locks, saved] = await Promise.all([readLedger(site), operationsUnderWay(site), state.read()]);
  // A wipe can delete every copy of the ledger, and the daily limits must still apply.
  const forgotten = pastRebuilds(saved)
    .filter((past) => !entries.some(({ id }) => id === past.id))
    .map(
      ({ id, atMs, hasFailed }): Entry => ({
        id,
        key: KEYS.rebuild,
        outcome: hasFailed === true ? "failed" : "done",
        ageMs: Math.abs(Date.now() - atMs),
      }),
    );
  const rebuilds = mayDo(site, "rebuild", "restore") ? entries.filter(replacedCluster) : [];
  const own = locks.filter((lock) => lock.state === "unfinished" && rebuilds.some(({ id }) => id === lock.plan));
  const other = locks.find((lock) => !own.includes(lock));
  return {
    actions: [...entries, ...forgotten],
    cleanedUp: saved.cleanedUp,
    endedStops: saved.endedStops,
    otherOperation: other?.text,
    unfinishedRemedy: other?.state === "unfinished" ? other.remedy : undefined,
    isGateHeld: other?.state === "holding",
    halfDone: own.flatMap(({ plan }) => plan ?? []),
  };
}
