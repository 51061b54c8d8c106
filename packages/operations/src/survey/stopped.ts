/** Interprets the operator's statement that some servers are off and will stay off. */
import { hostOf } from "@ovnha/cluster/core";

/** Returns whether `stopped` names a Raft address, or its host. A host stands for its servers of both databases. */
export function isDeclaredStopped(stopped: readonly string[] | undefined, address: string | undefined): boolean {
  if (stopped === undefined || address === undefined) return false;
  return stopped.some((word) => word === address || word.toLowerCase() === hostOf(address));
}
