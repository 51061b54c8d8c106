/** What the notices about ovn-northd share. */
import type { MemberClients } from "../observe/surroundings/types.ts";
import { refusalIn } from "./client-logs.ts";
import { bothWork } from "./databases.ts";
import { hasAdvanced, hasNoWorker, isRunning, lasting } from "./readings.ts";
import type { NoticeFacts } from "./types.ts";

export const NO_CHANGE = "so changes do not reach Southbound";

/** Returns the instances of the last reading. */
export const membersOf = ({ readings }: NoticeFacts): readonly MemberClients[] => readings?.at(-1)?.members ?? [];

/** Lists the members of these instances. */
export const namesOf = (members: readonly MemberClients[]): string => members.map(({ member }) => member).join(", ");

/** Returns the command that shows the end of an instance's log. */
export const readLog = (one: MemberClients): string[] => ["tail", "-n", "50", one.northdLog?.path ?? "ovn-northd.log"];

/** Returns the instances that run, if it is confirmed that none of them works. */
export function idleInstances(facts: NoticeFacts): readonly MemberClients[] {
  const run = bothWork(facts) ? lasting(facts.readings ?? [], hasNoWorker) : undefined;
  return run === undefined || hasAdvanced(run.slice(-3)) ? [] : membersOf(facts).filter(isRunning);
}

/** Returns whether an instance rejects a database as stale. */
export const isStale = (one: MemberClients): boolean =>
  one.cutOff.length > 0 && refusalIn(one.northdLog)?.reason === "stale";
