/** The events of which a site's history consists. An event that is impossible when its turn comes is skipped. */
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import type { Progress } from "./execution.ts";
import { DAY_MS, HOUR_MS } from "./world.ts";

export type Databases = readonly DatabaseKey[];
/** Member numbers, which start at 1. */
export type Members = readonly number[];
/** `foreign`: a dump of another site. */
export type SourceName = "last backup" | "first backup" | "dump" | "foreign";

export type Event =
  | { readonly type: "install" }
  /** Removes OVN from all members. The operator no longer wants its data, but no record says so. */
  | { readonly type: "uninstall" }
  | { readonly type: "wait"; readonly ms: number }
  /** If several clusters work, clients reach the oldest or the newest. `entries`: the log entries that this takes. */
  | {
      readonly type: "write";
      readonly databases: Databases;
      readonly rows: number;
      readonly to?: "oldest" | "newest";
      readonly entries?: number;
    }
  /** Controllers and chassis store all their rows again in the newest cluster. */
  | { readonly type: "refill"; readonly databases: Databases }
  /** Tenants delete their oldest rows, unless those are more than a quarter of all. */
  | { readonly type: "delete" }
  | { readonly type: "convert schemas" }
  /** The data directories are copied to new disks. */
  | { readonly type: "renew lock files" }
  /** ovnha replaces m3 with a host at a new address. */
  | { readonly type: "replace member" }
  | { readonly type: "host down"; readonly member: number }
  | { readonly type: "hosts up"; readonly staysStopped?: boolean }
  | { readonly type: "compact"; readonly databases: Databases }
  /** A wipe of one database removes its files. `keepsLockFiles`: only the database files are removed, also if both are. */
  | {
      readonly type: "wipe";
      readonly members: Members;
      readonly databases: Databases;
      readonly keepsLockFiles?: boolean;
    }
  /** The start script creates one new cluster on all members that have no file. */
  | { readonly type: "bootstrap"; readonly databases: Databases }
  | { readonly type: "start servers" }
  | { readonly type: "snapshot disks" }
  | { readonly type: "return disks"; readonly members: Members; readonly snapshot: "first" | "last" }
  | { readonly type: "set clocks"; readonly offsetMs: number }
  | { readonly type: "backup" }
  | { readonly type: "schedule backups"; readonly kind: "nightly" | "continuous" }
  | { readonly type: "dump" }
  | { readonly type: "doctor" }
  | { readonly type: "accept clusters" }
  | { readonly type: "lose saved state" }
  /** The operator empties the disks, and creates the clusters with `ovsdb-tool`. */
  | { readonly type: "manual restore"; readonly source: SourceName }
  /** The operator creates the clusters again from a member's files, with `ovsdb-tool`. */
  | { readonly type: "manual rebuild" }
  /** `ovsdb-client restore` puts the last dump into the running clusters. Every row gets a new UUID. */
  | { readonly type: "client restore" }
  /** The operator overrides every refusal of this restore. The commands that the oracle judges get no flag. */
  | { readonly type: "restore"; readonly source: SourceName; readonly until: Progress }
  | { readonly type: "recover"; readonly until: Progress }
  /** The operator runs `recover`, and gives its first or its last answer. */
  | { readonly type: "answer"; readonly which: "first" | "last"; readonly until: Progress }
  | { readonly type: "undo" }
  | { readonly type: "put old files back" };

export interface History {
  readonly events: readonly Event[];
  /** Set if the history ends in a situation that a recovery must resolve without a question. Its past must raise no alarm. */
  readonly automatic?: "no fault" | "refill" | "one surviving disk" | "total wipe" | "interrupted plan";
}

export const BOTH: Databases = ["nb", "sb"];
export const ALL: Members = [1, 2, 3];

/** Returns one line, such as `wipe members=1,2 databases=nb,sb`. */
export function describeEvent({ type, ...fields }: Event): string {
  const parts = Object.entries(fields)
    .filter(([, value]) => value !== undefined && value !== false)
    .map(([name, value]) => (/^ms$|Ms$/.test(name) ? describeTime(Number(value)) : `${name}=${value}`));
  return [type, ...parts].join(" ");
}

function describeTime(ms: number): string {
  if (Math.abs(ms) >= DAY_MS) return `${ms / DAY_MS} d`;
  return Math.abs(ms) >= HOUR_MS ? `${ms / HOUR_MS} h` : `${ms / 60_000} min`;
}
