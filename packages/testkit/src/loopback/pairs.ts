/** All pairs of faults. The name of a pair decides its details, so that it can be made again. */
import { createHash } from "node:crypto";
import type { SiteDatabase } from "../site.ts";
import { FAULT_NAMES, FAULTS, type FaultName } from "./faults.ts";
import type { Demand } from "./oracle.ts";

export type Hit = { readonly fault: FaultName; readonly member: string; readonly keys: readonly SiteDatabase[] };

export type Pair = {
  /** Such as "3:dead+wiped". */
  readonly name: string;
  readonly members: number;
  readonly hits: readonly [Hit, Hit];
  /** A server with an old file or without a file is started again, as by a reboot. */
  readonly reboots: boolean;
  /** `ovnha status` has seen the healthy clusters. */
  readonly isKnown: boolean;
  readonly northd: boolean;
};

export const SIZES: readonly number[] = [3, 5];
const BOTH = ["nb", "sb"] as const;

export const PAIRS: readonly Pair[] = SIZES.flatMap((members) =>
  FAULT_NAMES.flatMap((first, index) => FAULT_NAMES.slice(index).map((second) => pairOf(members, first, second))),
);

export function nameOf(members: number, first: FaultName, second: FaultName): string {
  return `${members}:${first}+${second}`;
}

/** Returns a number that depends only on the text. */
export function hashOf(text: string): number {
  return createHash("sha256").update(text).digest().readUInt32BE();
}

function pairOf(members: number, first: FaultName, second: FaultName): Pair {
  const name = nameOf(members, first, second);
  const choose = <T>(what: string, ...choices: readonly T[]): T =>
    choices[hashOf(`${name} ${what}`) % choices.length] as T;
  // m1 leads at first.
  const [a, b] = choose<[string, string]>("members", ["m1", "m2"], ["m3", "m1"], ["m2", "m3"]);
  // At least one database has both faults.
  const some = choose<readonly SiteDatabase[]>("databases", BOTH, BOTH, ["nb"], ["sb"]);
  const narrow = choose("narrow", a, b);
  const hit = (fault: FaultName, member: string): Hit => ({
    fault,
    member,
    keys: member === narrow && fault !== "power-cut" && fault !== "full-disk" ? some : BOTH,
  });
  return {
    name,
    members,
    hits: [hit(first, a), hit(second, b)],
    // Two old files of three would elect a leader, and lose writes before the command runs.
    reboots: choose("reboots", true, false) && name !== "3:old-file+old-file",
    isKnown: choose("known", true, false),
    northd: choose("northd", true, false, false),
  };
}

/** Whether a person must repair something, or confirm that a ghost is stopped. */
export function needsPerson({ hits }: Pair): boolean {
  return hits.some(({ fault }) => FAULTS[fault].lasts || fault === "ghost");
}

/** Returns what is possible without a person. A database must work if a majority has good files, disks and links. */
export function demandOf(pair: Pair): Demand {
  if (!needsPerson(pair)) return "healthy";
  return BOTH.filter((key) => {
    const faults = pair.hits.filter(({ keys }) => keys.includes(key)).map(({ fault }) => fault);
    const unusable = faults.filter((fault) => FAULTS[fault].lasts || FAULTS[fault].forgets).length;
    const configured = pair.members + faults.filter((fault) => fault === "ghost").length;
    // A wrong site file is a reason to change nothing.
    return !faults.includes("foreign") && pair.members - unusable > configured / 2;
  });
}
