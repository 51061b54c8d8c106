/** Tells when the disk guards have proved a wipe, so that a repair need not wait for evidence. */
import { changesOf, type Decision } from "../steps/decision.ts";
import type { Server } from "../survey/server.ts";
import type { KeeperContext } from "./context.ts";
import type { Candidate } from "./types.ts";
import { changedVolume } from "./volumes.ts";

/**
 * Returns whether every member that the repair takes for wiped is proved to be so.
 *
 * The evidence time exists because an empty directory may get its volume a little later. That doubt is gone if the member has tried
 * to start in this boot, its guard has blocked it for a missing file, and the directory is where the keeper last saw that file. For
 * example, three masters boot with empty disks, and the restore begins at once. If one of them has not mounted its disk, or has no
 * guard, the keeper waits.
 */
export function isProvenWipe({ facts: { volumes = {} } }: KeeperContext, { decisions }: Candidate): boolean {
  const isProved = (decision: Decision): boolean => {
    const wiped = takenForWiped(decision);
    const isInPlace = ({ name, disk }: Server): boolean =>
      disk?.guard?.directory === volumes[`${decision.database} ${name}`]?.directory;
    const areBlocked = wiped.every((server) => isBlockedAsWiped(server) && isInPlace(server));
    return areBlocked && changedVolume(decision, wiped, volumes) === undefined;
  };
  return decisions.flatMap(takenForWiped).length > 0 && decisions.every(isProved) && !decisions.some(hasOtherFault);
}

/** Returns the servers that get a new file because they have none of the site's cluster. */
function takenForWiped(decision: Decision): Server[] {
  const { outcome, clusterId } = decision;
  if (outcome.kind !== "rebuild") return changesOf(decision).rejoins.map(({ server }) => server);
  return decision.servers.filter(({ file }) => file === undefined || file.clusterId !== clusterId);
}

/** A rebuild that no wipe explains needs its evidence time, even if the other database was wiped. */
function hasOtherFault(decision: Decision): boolean {
  return decision.outcome.kind === "rebuild" && takenForWiped(decision).length === 0;
}

function isBlockedAsWiped({ state, disk }: Server): boolean {
  return state === "stopped" && disk?.file === undefined && disk?.guard?.verdict === "wiped";
}
