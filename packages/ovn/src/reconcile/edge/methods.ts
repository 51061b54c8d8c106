/** The methods that the reconciler adds to the Northbound database. */
import type { Database, OpenOptions, WaitOptions } from "@ovnha/client";
import { type OvnVerbs, recordVerbs } from "../../verbs/verbs.ts";
import type { DesiredState } from "../desired.ts";
import type { ExportFilter } from "../export.ts";
import type { NorthboundPlan, OtherParties, ReconcileOptions, Reconciliation } from "../plan.ts";
import { KeepLoop, type KeepStateOptions, type KeptState } from "./keep.ts";
import { Reconciler } from "./reconciler.ts";

/** The first call of `plan`, `apply`, `keep` or `change` replicates the managed tables, until the database is closed. */
export interface ReconcilerMethods {
  /**
   * Returns the changes that lead to the desired state, and writes nothing.
   *
   * @throws DesiredStateError with the place of a mistake.
   */
  plan(desired: DesiredState, options?: WaitOptions): Promise<NorthboundPlan & OtherParties>;
  /**
   * Brings about the desired state in one transaction, and returns the changes. It plans again if another writer was
   * faster, so do not modify `desired` before the call ends. The calls of one owner on this database object are
   * committed in their order. It always writes with `retryWrites`.
   *
   * @throws DesiredStateError; ConflictError after 30 attempts; OutcomeUnknownError if a reply was lost, and the cluster
   * stayed unavailable or refuses the write key. It is always safe to call it again.
   */
  apply(desired: DesiredState, options?: ReconcileOptions): Promise<Reconciliation & OtherParties>;
  /** Applies what `desired` returns: when this instance gets the lock, when rows that it depends on change, and after `refresh`. */
  keep(desired: () => DesiredState | Promise<DesiredState>, options: KeepStateOptions): KeptState;
  /** Commits the verbs that `write` calls, as {@link apply} does. All that they do not name stays as it is. */
  change(
    owner: string,
    write: (ovn: OvnVerbs) => unknown,
    options?: ReconcileOptions,
  ): Promise<Reconciliation & OtherParties>;
  /**
   * Returns a desired state with all that the owner has, and with the rows that have no owner and pass `filter`.
   * Applying it adopts those rows, and changes only marks.
   *
   * @throws ValueError if such a row has no name, or shares its name.
   */
  export(owner: string, options?: WaitOptions & { readonly filter?: ExportFilter | undefined }): Promise<DesiredState>;
  /**
   * Waits until all these switch ports are up. Default limit: 60 s.
   *
   * @throws ValueError if a port does not exist; TimeoutError.
   */
  untilUp(ports: string | readonly string[], options?: WaitOptions): Promise<void>;
}

export function reconcilerMethods(database: Database, clock: OpenOptions["clock"]): ReconcilerMethods {
  const reconciler = new Reconciler(database, clock);
  return {
    plan: (desired, options) => reconciler.plan(desired, options),
    apply: (desired, options) => reconciler.apply({ desired, isPartial: false }, options),
    keep: (desired, options) => new KeepLoop(reconciler, desired, options),
    change: async (owner, write, options) =>
      reconciler.apply({ desired: recordVerbs(owner, write), isPartial: true }, options),
    export: (owner, options) => reconciler.export(owner, options) as Promise<DesiredState>,
    untilUp: (ports, options) => reconciler.untilUp(ports, options),
  };
}
