/** A plan as programs and people see it. */
import { ConflictError, type Json, type Lock, type WaitOptions } from "@ovnha/client";

/** The change of one column. Of a set or a map, `from` has only what is removed, and `to` what is added. */
export type ColumnChange = { readonly column: string; readonly from: Json; readonly to: Json };

/** What a plan does to one row. */
export type PlannedChange = {
  /** "keep": the row is no longer desired, but another owner depends on it. */
  readonly action: "create" | "update" | "delete" | "keep";
  readonly table: string;
  /** The row with its parents, for people: `Logical_Switch web / ports vm1`. */
  readonly row: string;
  /** Absent for a new row. */
  readonly uuid?: string;
  /** `null` stands for no value. References are names. */
  readonly columns: readonly ColumnChange[];
  /** Reasons and side effects, for people. */
  readonly notes: readonly string[];
};

/** What a plan does to another party: another owner, or a program that writes without the reconciler. */
export type PlannedEffect = {
  /**
   * - "adopt": the party's row becomes the owner's.
   * - "change", "delete": the plan writes the party's row, or deletes it.
   * - "remove": the plan removes or replaces what the party has put into a row that is not its own.
   * - "indirect": the party's row stays as it is, but its traffic can change, because it depends on a changed row.
   */
  readonly kind: "adopt" | "change" | "delete" | "remove" | "indirect";
  /** `null` if no owner has recorded it. */
  readonly owner: string | null;
  readonly table: string;
  readonly row: string;
  readonly uuid: string;
  /** The `row` of the first change that has this effect. */
  readonly cause: string;
};

/** What another party has added to a row of the owner, and the plan leaves there. `table`, `row` and `uuid` are that row. */
export type Stranger = {
  /** `null` if no owner has recorded it. */
  readonly owner: string | null;
  readonly table: string;
  readonly row: string;
  readonly uuid: string;
  readonly column: string;
  /** The key of a map, the element of a set, or the key of a child or of a row that is referred to. */
  readonly element: string;
};

/** What every plan and every result says about other parties. */
export type OtherParties = { readonly effects: readonly PlannedEffect[]; readonly strangers: readonly Stranger[] };

/** The changes of one transaction. `String` prints them, and `JSON.stringify` gives the data. */
export interface Reconciliation {
  readonly changes: readonly PlannedChange[];
  /** Nothing needs to be written. `changes` can still list rows that are kept. */
  readonly isEmpty: boolean;
  toString(): string;
}

/** Changes that have not been made yet. */
export interface NorthboundPlan extends Reconciliation {
  /**
   * Commits exactly these changes, all or none.
   *
   * @throws StalePlanError if the rows have changed so that the plan would have other changes or new effects.
   */
  apply(options?: ReconcileOptions): Promise<Reconciliation>;
}

/** `timeoutMs` limits the whole call. By default, each request has the client's limit, and `wait` has 60 s. */
export type ReconcileOptions = WaitOptions & {
  /**
   * Also waits until ovn-northd ("sb"), or every chassis ("hv"), has processed the change. It increments `nb_cfg`.
   * A new port's VLAN tag can reach Southbound shortly after the wait has finished.
   */
  readonly wait?: "sb" | "hv" | undefined;
  /** Commits only while this lock is held. */
  readonly lock?: Lock;
  /** Returns the changes, and neither writes nor waits. */
  readonly dryRun?: boolean | undefined;
};

/** The rows have changed since a plan was made, and nothing was committed. */
export class StalePlanError extends ConflictError {
  override readonly name: string = "StalePlanError";
  /** The plan for the same desired state and the present rows. */
  readonly plan: NorthboundPlan & OtherParties;
  constructor(plan: NorthboundPlan) {
    super(1, "the rows have changed since the plan was made, and nothing was committed; review and apply error.plan");
    this.plan = Object.assign(plan, { effects: [], strangers: [], ...plan });
  }
}

const LINE_MAX = 80;
const SIGNS = { create: "+", update: "~", delete: "-", keep: "!" } as const;

const VERBS = { change: "changes", delete: "deletes", remove: "removes entries from", indirect: "can affect" } as const;

export function asJson(value: unknown): Json {
  return typeof value === "bigint" ? String(value) : ((value ?? null) as Json);
}

export function formatPlan({ changes, effects, strangers }: Pick<Reconciliation, "changes"> & OtherParties): string {
  const lines = changes.length === 0 ? ["no changes"] : changes.map(formatChange);
  const party = (owner: string | null): string => (owner === null ? "another program" : `the owner ${owner}`);
  // The line of an adopted row has that effect already.
  for (const { kind, owner, row, cause } of effects)
    if (kind !== "adopt")
      lines.push(`* ${party(owner)}: ${VERBS[kind]} ${row}${cause === row ? "" : `\n    through ${cause}`}`);
  for (const { owner, row, column, element } of strangers)
    lines.push(`? ${party(owner)} has added to ${row}: ${column} ${element}`);
  return lines.join("\n");
}

function formatChange({ action, row, columns, notes }: PlannedChange): string {
  const values = columns.map(({ column, from, to }) => {
    if (from !== null && to !== null) return `${column} ${JSON.stringify(from)} -> ${JSON.stringify(to)}`;
    return `${column} ${action === "create" ? "" : to === null ? "- " : "+ "}${JSON.stringify(to ?? from)}`;
  });
  if (action === "keep") values.push(notes.join("; "));
  const title = `${SIGNS[action]} ${row}${action === "keep" ? " is kept" : ""}${values.length === 0 ? "" : ":"}`;
  const remarks = action === "keep" || notes.length === 0 ? [] : [`(${notes.join("; ")})`];
  const line = [title, values.join(", "), ...remarks].filter(Boolean).join(" ");
  return line.length <= LINE_MAX ? line : [title, ...values, ...remarks].join("\n    ");
}
