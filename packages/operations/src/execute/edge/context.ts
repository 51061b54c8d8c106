/** What actions and checks of one execution are carried out with. */
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import type { FactRef, ServerRef } from "../../plan/step.ts";
import type { Places } from "../../survey/edge/places.ts";

/**
 * Takes a backup at the end of a restore, from the given remotes of each database. Returns the paths of the files, not
 * compressed, so that they can be compared with the source. `execute` then verifies them, and marks those that pass.
 */
export type FreshBackup = (
  databases: Readonly<Partial<Record<DatabaseKey, readonly string[]>>>,
  signal?: AbortSignal,
) => Promise<Readonly<Partial<Record<DatabaseKey, string>>>>;

export interface Context extends Places {
  /** The kind and the id of the plan, for the holds that it creates. */
  readonly planName?: string;
  readonly signal: AbortSignal | undefined;
  readonly freshBackup: FreshBackup | undefined;
  /** Called if work that does not use these places has failed, which an outage may explain. */
  readonly suspectLinks?: () => void;
  /** Returns the error of any of these servers that this execution has started, and that stays down. */
  readonly findFailedStart?: (servers: readonly ServerRef[]) => Promise<string | undefined>;
  /** Whether the plan sends this local file to a host, and therefore needs its hash. */
  readonly isUploaded?: (path: string) => boolean;
  /** The value that an earlier step has recorded. Throws BackupError `JOURNAL` if there is none. */
  readonly fact: (ref: FactRef) => string;
}
