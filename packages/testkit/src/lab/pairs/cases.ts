/** The combinations of faults. The name of a case decides all its details, so that it can be made again. */
import { createHash } from "node:crypto";
import { INTERRUPTIONS, type InterruptionName, STEPS } from "../interruptions.ts";
import type { Demand } from "../oracle/verdict.ts";
import { KEYS, type Key } from "../server.ts";
import { FAULT_NAMES, type FaultName, faultOf } from "./faults.ts";

export type Hit = { readonly fault: FaultName; readonly member: string; readonly keys: readonly Key[] };

export type Case = {
  /** Such as "3:dead+wiped", "5:ghost+dead+hung" or "3:disk-fills@put". */
  readonly name: string;
  readonly members: 3 | 5;
  readonly hits: readonly Hit[];
  /** Services start again after a fault that takes a file or the power. */
  readonly restarts: boolean;
  /** `ovnha init` and `ovnha status` have seen the healthy site. */
  readonly isKnown: boolean;
  readonly hasBackup: boolean;
  readonly interruption?: {
    readonly name: InterruptionName;
    readonly at: (typeof STEPS)[number];
    readonly member: string;
  };
};

export const INTERRUPTION_NAMES = Object.keys(INTERRUPTIONS) as readonly InterruptionName[];
const SAMPLE_OF_FIVE = 8;
const SAMPLE_OF_TRIPLES = 12;

export function nameOf(members: number, ...faults: readonly FaultName[]): string {
  return `${members}:${faults.join("+")}`;
}

export function interruptedName(name: InterruptionName, step: string): string {
  return `3:${name}@${step}`;
}

export function hashOf(text: string): number {
  return createHash("sha256").update(text).digest().readUInt32BE();
}

/** Returns some of the names. The same seed gives the same ones. */
export function sampleOf(names: readonly string[], count: number, seed: string): string[] {
  return names.toSorted((a, b) => hashOf(seed + a) - hashOf(seed + b)).slice(0, count);
}

/** Returns the names of a complete run. The seed chooses the pairs for five members, and the triples. */
export function namesOfRun(seed: string): string[] {
  const from = (fault: FaultName, skip: number): FaultName[] => FAULT_NAMES.slice(FAULT_NAMES.indexOf(fault) + skip);
  const pairs = (members: number): string[] => FAULT_NAMES.flatMap((a) => from(a, 0).map((b) => nameOf(members, a, b)));
  const triples = (members: number): string[] =>
    FAULT_NAMES.flatMap((a) => from(a, 1).flatMap((b) => from(b, 1).map((c) => nameOf(members, a, b, c))));
  return [
    // These take longest, so they start first.
    ...INTERRUPTION_NAMES.flatMap((name) => STEPS.map((step) => interruptedName(name, step))),
    ...sampleOf(pairs(5), SAMPLE_OF_FIVE, seed),
    ...sampleOf([...triples(3), ...triples(5)], SAMPLE_OF_TRIPLES, seed),
    ...pairs(3),
  ];
}

/** Undefined: the text is not the name of a case. */
export function caseOf(name: string): Case | undefined {
  const choose = <T>(what: string, ...choices: readonly T[]): T =>
    choices[hashOf(`${name} ${what}`) % choices.length] as T;
  const order = choose("members", ["m1", "m2", "m3"], ["m3", "m1", "m2"], ["m2", "m3", "m1"]);
  const shared = { name, isKnown: choose("known", true, false), hasBackup: choose("backup", true, false, false) };
  for (const kind of INTERRUPTION_NAMES)
    for (const at of STEPS) {
      if (interruptedName(kind, at) !== name) continue;
      // Two wiped members of three need a rebuild, which has all the steps.
      const hits = order.slice(0, 2).map((member): Hit => ({ fault: "wiped", member, keys: KEYS }));
      return {
        ...shared,
        members: 3,
        hits,
        restarts: true,
        interruption: { name: kind, at, member: choose("victim", ...order) },
      };
    }

  const [, size, list = ""] = /^([35]):(.+)$/.exec(name) ?? [];
  const words = list.split("+");
  const faults = FAULT_NAMES.flatMap((fault) => words.filter((word) => word === fault).map(() => fault));
  if (faults.length !== words.length || faults.length > order.length) return undefined;
  const members = size === "5" ? 5 : 3;
  // At least one database has all the faults.
  const some = choose<readonly Key[]>("databases", KEYS, KEYS, ["nb"], ["sb"]);
  const narrow = choose("narrow", ...faults.keys());
  const hits = faults.map(
    (fault, index): Hit => ({
      fault,
      member: order[index] ?? "",
      keys: index === narrow && !faultOf(fault).hitsBoth ? some : KEYS,
    }),
  );
  return {
    ...{ ...shared, members, hits },
    hasBackup: shared.hasBackup || faults.filter((fault) => faultOf(fault).forgets).length === members,
    // A majority of old files would elect a leader, and lose writes before the command runs.
    restarts: choose("restarts", true, false) && faults.filter((fault) => fault === "old-file").length < members / 2,
  };
}

/** Whether a person must repair something, or confirm that a ghost is stopped. */
export function needsPerson({ hits }: Case): boolean {
  return hits.some(({ fault }) => faultOf(fault).lasts || fault === "ghost");
}

/** Whether a link is broken while all servers are stopped, so that nothing shows the fault until they are started. */
export function hidesBrokenLink({ hits, restarts }: Case): boolean {
  const has = (name: FaultName): boolean => hits.some(({ fault }) => fault === name);
  return has("power-cut") && !restarts && (has("cut-one-way") || has("cut-both-ways"));
}

/** Returns what is possible without a person. A database must work if a majority has good files, disks and links. */
export function demandOf(one: Case): Demand {
  if (!needsPerson(one)) return "healthy";
  return KEYS.filter((key) => {
    const faults = one.hits.filter(({ keys }) => keys.includes(key)).map(({ fault }) => fault);
    const unusable = faults.filter((fault) => faultOf(fault).lasts || faultOf(fault).forgets).length;
    const configured = one.members + faults.filter((fault) => fault === "ghost").length;
    // A wrong site file is a reason to change nothing.
    return !faults.includes("foreign") && one.members - unusable > configured / 2;
  });
}
