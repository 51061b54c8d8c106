/** Finds the proof that a member's disk guard has run. */
import type { DiskFacts, Observation } from "@ovnha/cluster/core";
import { diskOf } from "@ovnha/cluster/internal/core";

/** Returns one entry for each of a member's database files, which is undefined if its directory was not read. */
export function disksOn(name: string, { databases }: Observation): (DiskFacts | undefined)[] {
  return databases
    .flatMap(({ members }) => members.filter(({ member, asked }) => member === name && asked?.isRelay !== true))
    .map(diskOf);
}

/** Returns whether a member's data directory was read, and has no verdict of the guard from the present boot. */
export function lacksVerdict(name: string, observation: Observation): boolean {
  return disksOn(name, observation).some((disk) => disk !== undefined && disk.guard === undefined);
}
