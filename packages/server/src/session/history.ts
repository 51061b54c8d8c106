/** The last transactions of a database, from which a client that comes back continues (`monitor_cond_since`). */
import { ZERO_UUID } from "@ovnha/client/core";
import type { Database } from "../table/database.ts";
import { atomsOf } from "../table/row.ts";
import type { Change } from "../table/table.ts";

export const NO_TRANSACTION: string = ZERO_UUID;

/** As many as ovsdb-server keeps. */
const TRANSACTIONS_MAX = 100;

export class History {
  #transactions: { readonly id: string; readonly changes: readonly Change[]; readonly size: number }[] = [];
  #size = 0;

  get last(): string | undefined {
    return this.#transactions.at(-1)?.id;
  }

  /** The rows before and after the transactions never have more atoms than the database, whose content is then the shorter answer. */
  add(id: string, changes: readonly Change[], database: Database): void {
    const rows = changes.filter(({ changed }) => changed === "all" || changed.size > 0);
    const size = rows.reduce((atoms, { before, after }) => atoms + atomsOf(before) + atomsOf(after), 0);
    this.#transactions.push({ id, changes: rows, size });
    this.#size += size;
    while (
      this.#transactions.length > 1 &&
      (this.#transactions.length > TRANSACTIONS_MAX || this.#size > database.atoms)
    )
      this.#size -= this.#transactions.shift()?.size ?? 0;
  }

  /** The changes after a transaction; undefined if it is not known any more. */
  since(id: string): (readonly Change[])[] | undefined {
    const at = this.#transactions.findIndex((each) => each.id === id);
    return at < 0 ? undefined : this.#transactions.slice(at + 1).map(({ changes }) => changes);
  }

  clear(): void {
    this.#transactions = [];
    this.#size = 0;
  }
}
