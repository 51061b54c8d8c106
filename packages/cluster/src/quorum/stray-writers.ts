/** Finds a second cluster that ovnha can see on a client port, but cannot stop. */
import { isSameAddress } from "../address.ts";
import type { Quorum } from "./types.ts";
import type { DatabaseView, MemberView } from "./view.ts";

/**
 * Returns the members that accept writes for a cluster of their own, and whose hosts are out of reach, as after a reinstallation.
 * Stopping them costs nothing: the judged cluster has a quorum without them, still lists their addresses, and has the longer log.
 */
export function strayWriters({ foreign, leader, configured }: DatabaseView, { state }: Quorum): MemberView[] {
  const ownIndex = leader?.row?.index;
  if (ownIndex === undefined || (state !== "yes" && state !== "presumed")) return [];
  return foreign.filter(({ row, status, seen }) => {
    const isListed = configured.some(({ address }) => isSameAddress(address, seen.asked.address));
    const isOutOfReach = status === undefined && seen.disk?.ok === false;
    return isOutOfReach && isListed && row?.connected === true && row.leader && (row.index ?? 0) < ownIndex;
  });
}
