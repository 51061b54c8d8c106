/** What one keeper stores on its own machine, because the members' disks may be wiped. */
import type { SetAsideWrites } from "@ovnha/cluster/internal";
import { z } from "zod";
import { readState, writeState } from "../../memory/edge/state-files.ts";
import { setAsideSchema } from "../../memory/formats.ts";
import type { ObservedClusters } from "../observed-clusters.ts";
import type { Volumes } from "../volumes.ts";

/** An emergency copy of one database. */
export interface RescuedCopy {
  readonly clusterId: string;
  readonly index: number;
  readonly path: string;
}

/** An emergency copy with the result of its verification. */
export interface CheckedCopy extends RescuedCopy {
  readonly database: string;
  readonly result: "verified" | "smaller" | "damaged";
}

/** A rebuild or restore of this keeper. */
export interface PastRebuild {
  /** The ID of its plan. */
  readonly id: string;
  /** When it began, in ms since 1970. */
  readonly atMs: number;
  /** Earlier releases did not store this. */
  readonly hasFailed?: boolean | undefined;
}

export interface KeeperState {
  readonly volumes: Volumes;
  /** This keeper's last rebuild or restore. */
  readonly rebuilt?: PastRebuild | undefined;
  /** Those of the 24 hours before it. */
  readonly rebuiltBefore?: readonly PastRebuild[] | undefined;
  /** See `KeeperFacts.workloadUid`. */
  readonly workloadUid?: string | undefined;
  /** This keeper began without state, and has not yet seen the site's own clusters working. */
  readonly isNew?: true | undefined;
  readonly observed: ObservedClusters;
  /** The last good emergency copy of each database, by schema name. */
  readonly rescued: Readonly<Record<string, RescuedCopy>>;
  /** The emergency copies from sets that failed verification. */
  readonly rejected: readonly CheckedCopy[];
  /** See `KeeperFacts.cleanedUp`. */
  readonly cleanedUp: readonly string[];
  /** See `KeeperFacts.endedStops`. */
  readonly endedStops?: readonly string[] | undefined;
  readonly setAside: readonly SetAsideWrites[];
}

export const KEEPER_STATE_FILE = "keeper-recollection";
const EMPTY: KeeperState = {
  isNew: true,
  volumes: {},
  observed: {},
  rescued: {},
  rejected: [],
  cleanedUp: [],
  setAside: [],
};

const volume = z.object({
  type: z.string(),
  sizeBytes: z.number(),
  isRoot: z.boolean(),
  serverId: z.string().optional(),
  directory: z.string().optional(),
});
const observedCluster = z.object({
  commit: z.object({ index: z.number(), atMs: z.number() }).optional(),
  applied: z.record(z.string(), z.number()),
  addresses: z.array(z.string()).optional(),
  memberServers: z.array(z.string()),
  unknownServers: z.array(z.string()),
});
const pastRebuild = z.object({ id: z.string(), atMs: z.number(), hasFailed: z.boolean().optional() });
const rescuedCopy = z.object({ clusterId: z.string(), index: z.number(), path: z.string() });
const checkedCopy = rescuedCopy.extend({ database: z.string(), result: z.enum(["verified", "smaller", "damaged"]) });
export const keeperStateSchema: z.ZodType<KeeperState> = z.object({
  version: z.literal(1),
  volumes: z.record(z.string(), volume),
  rebuilt: pastRebuild.optional(),
  rebuiltBefore: z.array(pastRebuild).optional(),
  workloadUid: z.string().optional(),
  isNew: z.literal(true).optional(),
  observed: z.record(z.string(), observedCluster).default({}),
  rescued: z.record(z.string(), rescuedCopy).default({}),
  rejected: z.array(checkedCopy).default([]),
  cleanedUp: z.array(z.string()).default([]),
  endedStops: z.array(z.string()).optional(),
  setAside: z.array(setAsideSchema).default([]),
});

/** Returns this keeper's rebuilds and restores, the oldest first. */
export function pastRebuilds({ rebuiltBefore = [], rebuilt }: KeeperState): PastRebuild[] {
  return rebuilt === undefined ? [] : [...rebuiltBefore, rebuilt];
}

export class SavedState {
  readonly #folder: string | undefined;
  #latest: Promise<KeeperState> | undefined;

  /** Without a directory, the state lasts only as long as this object. */
  constructor(folder: string | undefined) {
    this.#folder = folder;
  }

  read(): Promise<KeeperState> {
    this.#latest ??= this.#load();
    return this.#latest;
  }

  /**
   * Applies a change, after any that are under way, and writes the file if the state differs. A failed write is ignored: this
   * keeper still has the state, and `ovnha keep` reports an unwritable directory when it stores its decision.
   */
  update(change: (state: KeeperState) => Partial<KeeperState>): Promise<KeeperState> {
    this.#latest = this.read().then(async (before) => {
      const state = { ...before, ...change(before) };
      if (this.#folder !== undefined && JSON.stringify(state) !== JSON.stringify(before))
        await writeState(this.#folder, KEEPER_STATE_FILE, { ...state, version: 1 }).catch(() => {});
      return state;
    });
    return this.#latest;
  }

  async #load(): Promise<KeeperState> {
    return (
      (this.#folder === undefined ? undefined : await readState(this.#folder, KEEPER_STATE_FILE, keeperStateSchema)) ??
      EMPTY
    );
  }
}
