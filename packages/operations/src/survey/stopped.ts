/** Interprets the operator's statement that some servers are off and will stay off. */
import { hostOf } from "@ovnha/cluster/internal/core";
import type { Server } from "./server.ts";
import { idsAt, isHeard, type Situation } from "./situation.ts";

/** Returns whether `stopped` names a Raft address, or its host. A host stands for its servers of both databases. */
export function isDeclaredStopped(stopped: readonly string[] | undefined, address: string | undefined): boolean {
  if (stopped === undefined || address === undefined) return false;
  return stopped.some((word) => word === address || word.toLowerCase() === hostOf(address));
}

/** Returns whether the operator has declared this member stopped, by its name or its address. */
export function isNamedStopped({ options: { stopped } }: Situation, { name, address }: Server): boolean {
  return stopped?.includes(name) === true || isDeclaredStopped(stopped, address);
}

/** The operator's word counts only where no observation contradicts it. */
export function mayBeStopped(situation: Situation, server: Server): boolean {
  const isAlive = server.view.hasAnswered || idsAt(situation, server).some((line) => isHeard(situation, line));
  return server.disk === undefined && !isAlive;
}
