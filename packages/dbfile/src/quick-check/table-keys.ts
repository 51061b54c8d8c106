/** What is remembered of the rows of one table: which exist, and which are referred to. */
import type { TableSchema } from "@ovnha/client/core";
import type { Budget } from "../budget.ts";
import { KeyMarks } from "./key-marks.ts";

const EXISTS = 1;
const STRONG = 2;
const WEAK = 4;

export class TableKeys {
  rows = 0;
  readonly #schema: TableSchema;
  /** Whole UUIDs, because a fingerprint could not prove that a row exists. */
  readonly #uuids: KeyMarks;
  /** The number of all UUIDs, and of those with a strong reference to them. */
  #known = 0;
  #strong = 0;

  constructor(schema: TableSchema, budget: Budget) {
    this.#schema = schema;
    this.#uuids = new KeyMarks(4, budget);
  }

  /** Returns false if the table has this row already. */
  add(uuid: Uint32Array): boolean {
    this.rows++;
    return (this.#mark(uuid, EXISTS) & EXISTS) === 0;
  }

  /** Notes a reference to a row, which may come later. */
  refer(uuid: Uint32Array, isStrong: boolean): void {
    const before = this.#mark(uuid, isStrong ? STRONG : WEAK);
    if (isStrong && (before & STRONG) === 0) this.#strong++;
  }

  /** After the last row of all tables: true if no row is missing, unreferenced or too many. */
  get isSound(): boolean {
    const { maxRows, isRoot } = this.#schema;
    return this.#known === this.rows && this.rows <= maxRows && (isRoot || this.#strong === this.rows);
  }

  #mark(uuid: Uint32Array, mark: number): number {
    const before = this.#uuids.mark(uuid, mark);
    if (before === 0) this.#known++;
    return before;
  }
}
