/**
 * Which inserted rows exist after the commit. The server answers every insert with a uuid, also if a later operation
 * deletes the row, or if no strong reference to it is left at the commit. Such a uuid must not reach the caller, and
 * such a row cannot show that a transaction was committed.
 *
 * Most rows are certain from the operations alone. For others, a `wait` at the end of the transaction holds exactly if
 * the row will exist. The rest, such as rows with parents in two tables, can only be looked up after the commit.
 */
import { type Json, type JsonObject, stringifyJson } from "../wire/json.ts";
import type { LaidOperation } from "./layout.ts";
import { ASKED_ROWS_MAX } from "./insert-guard.ts";
import { type Holder, type Insertion, onlyRow, type References } from "./references.ts";

/** Some row of `table` must meet `where` at the end. With `by`, that is so exactly if this operation has matched a row. */
type Check = { readonly table: string; readonly where: readonly Json[]; readonly by?: LaidOperation };
/** A row exists after the commit exactly if this check holds. "certain" needs none, and for "unclear" there is none. */
type Proof = Check | "certain" | "unclear";

/** What one attempt sends besides the caller's operations, and what it then knows. */
export type SurvivalPlan = {
  readonly checks: readonly LaidOperation[];
  /** Inserts, by id, whose rows exist if the transaction is committed. */
  readonly sure: ReadonlySet<number>;
  /** Rows that the caller gets, and that must be looked up after the commit. */
  readonly unclear: readonly Insertion[];
};

/** Longer chains of inserted rows count as unclear, so that the stack has a limit. */
const CHAIN_MAX = 100;
/** Ids below those of the guard's operations. */
const FIRST_CHECK_ID = -(2 ** 29);

/** Answers for the rows that one transaction inserts. */
export class Survival {
  readonly references: References;
  readonly #proofs = new Map<Insertion, Proof>();
  /** Rows with the same parents share one check. */
  readonly #checks = new Map<LaidOperation | string, Check>();

  constructor(references: References) {
    this.references = references;
  }

  /** `returned` has the ids of the inserts whose uuids the caller gets: their rows must exist. */
  plan(returned: ReadonlySet<number>): SurvivalPlan {
    const rows = [...this.references.inserted.values()];
    const checks = new Map<Check, LaidOperation>();
    const add = (check: Check): void => {
      if (checks.has(check)) return;
      const { table, where } = check;
      const json = { op: "wait", table, timeout: 0, where, columns: ["_uuid"], until: "!=", rows: [] };
      checks.set(check, {
        id: FIRST_CHECK_ID - checks.size,
        role: "keep",
        op: "wait",
        table,
        json,
        expectation: undefined,
      });
    };
    const unclear: Insertion[] = [];
    for (const row of rows) {
      const proof = returned.has(row.operation.id) ? this.#proof(row, 0) : "certain";
      if (proof === "unclear") unclear.push(row);
      else if (proof !== "certain") add(proof);
    }
    const isSure = (row: Insertion): boolean => {
      const proof = this.#proof(row, 0);
      return proof === "certain" || (proof !== "unclear" && checks.has(proof));
    };
    // The guard prefers rows whose uuid it chooses itself.
    const own = rows.filter(({ operation }) => operation.json["uuid"] === undefined);
    const witnesses = own.length > 0 ? own : rows;
    // A few rows represent all, so the others are examined only if these are of no use.
    const few = witnesses.slice(0, ASKED_ROWS_MAX);
    const asked = few.some((row) => this.#proof(row, 0) !== "unclear") ? few : witnesses;
    const sure = new Set(asked.filter(isSure).map(({ operation }) => operation.id));
    return { checks: [...checks.values()], sure, unclear };
  }

  /** Whether the counts in these results, which are by id, show that the row will exist. */
  isKept(row: Insertion, results: ReadonlyMap<number, JsonObject>): boolean {
    const proof = this.#proof(row, 0);
    if (typeof proof === "string") return proof === "certain";
    return proof.by !== undefined && Number(results.get(proof.by.id)?.["count"]) > 0;
  }

  /** Whether the row will exist, given the rows that are known to exist before the transaction. */
  isKeptGiven(row: Insertion, exists: (table: string, uuid: string) => boolean): boolean {
    const proof = this.#proof(row, 0);
    if (typeof proof === "string") return proof === "certain";
    const parent = proof.by === undefined ? undefined : onlyRow(proof.where);
    return parent !== undefined && exists(proof.table, parent[1].toLowerCase());
  }

  #proof(row: Insertion, depth: number): Proof {
    let proof = this.#proofs.get(row);
    if (proof !== undefined) return proof;
    if (depth > CHAIN_MAX) return "unclear";
    // A cycle of references ends here.
    this.#proofs.set(row, "unclear");
    proof = this.#isRoot(row.table) ? this.#proofOfRoot(row) : this.#proofOfChild(row, depth);
    this.#proofs.set(row, proof);
    return proof;
  }

  #proofOfRoot({ table, name, at }: Insertion): Proof {
    if (!this.references.mayBeDeleted(table, name, at)) return "certain";
    return { table, where: [["_uuid", "==", ["named-uuid", name]]] };
  }

  /** A delete of the row itself needs no check: while a reference to it is left, the server refuses the commit. */
  #proofOfChild({ name }: Insertion, depth: number): Proof {
    const holders = this.references.holders.get(name) ?? [];
    const [first] = holders;
    if (first === undefined) return "unclear";
    if (holders.length === 1) {
      const proof = this.#proofThrough(first, depth);
      if (proof !== "unclear") return proof;
    } else if (holders.some((holder) => this.#proofThrough(holder, depth, false) === "certain")) return "certain";
    const { table, column } = first;
    const isOneColumn = holders.every((holder) => holder.column === column && holder.table === table);
    if (!isOneColumn || !this.#isRoot(table) || column.type.value !== undefined) return "unclear";
    const parent = holders.every(({ row }) => row === first.row) ? this.#clausesFor(first.row) : [];
    return { table, where: [...parent, [column.name, "includes", ["named-uuid", name]]] };
  }

  /** Whether this reference will keep its target. Without `isOnly`, no check is made, because another one may keep it. */
  #proofThrough(holder: Holder, depth: number, isOnly = true): Proof {
    const { references } = this;
    const { operation, table, row, at } = holder;
    if (references.mayBeUndone(holder)) return "unclear";
    const parent = row === undefined ? undefined : references.inserted.get(row);
    if (parent !== undefined)
      return parent.at < at && parent.table === table ? this.#proof(parent, depth + 1) : "unclear";
    if (references.mayBeDeleted(table, row, at)) return "unclear";
    if (!this.#isRoot(table) && (references.mayRelease(table) || (row === undefined && references.insertsInto(table))))
      return "unclear";
    if ((operation.expectation?.min ?? 0) >= 1) return "certain";
    return isOnly ? this.#hasMatched(holder) : "unclear";
  }

  #hasMatched({ operation, table, column, row, target }: Holder): Check {
    const known = this.#checks.get(operation);
    if (known !== undefined) return known;
    const given = operation.json["where"] as readonly Json[];
    const isSame = row !== undefined || this.references.isStable(table, given);
    const key = isSame ? `${table} ${row ?? stringifyJson(given)}` : operation;
    // Where the condition may select other rows at the end, the reference itself is looked for. Only an update writes a map.
    const written =
      column.type.value === undefined ? ["named-uuid", target] : (operation.json["row"] as JsonObject)[column.name];
    const where = isSame ? given : [[column.name, "includes", written as Json]];
    const check = this.#checks.get(key) ?? { table, where, by: operation };
    this.#checks.set(key, check).set(operation, check);
    return check;
  }

  #clausesFor(row: string | undefined): Json[] {
    if (row === undefined) return [];
    return [["_uuid", "==", [row.includes("-") ? "uuid" : "named-uuid", row]]];
  }

  #isRoot(table: string): boolean {
    return this.references.schema.tables.get(table)?.isRoot === true;
  }
}
