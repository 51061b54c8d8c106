/** Changes that monitors have not sent yet. Monitors that sent their last update at the same moment share them. */
import type { Row } from "../table/row.ts";
import type { Change, Table } from "../table/table.ts";

/** The row that the client knows, and the row of now. */
interface Unsent {
  readonly before: Row | undefined;
  after: Row | undefined;
}

/** Each row is here once, however often it changes, so a client that does not read costs at most one copy of the database. */
export class Backlog {
  readonly tables: Map<Table, Map<string, Unsent>> = new Map();
  /** The update for each kind of monitor, once one of them has taken it; undefined if they get none. */
  readonly texts: Map<string, Iterable<string> | undefined> = new Map();

  add(changes: readonly Change[]): void {
    if (this.texts.size > 0) this.texts.clear();
    for (const { table, uuid, before, after, changed } of changes) {
      if (changed === "all" ? before === after : changed.size === 0) continue;
      const rows = this.tables.get(table) ?? new Map<string, Unsent>();
      this.tables.set(table, rows);
      const known = rows.get(uuid);
      if (known === undefined) rows.set(uuid, { before, after });
      else if (known.before === undefined && after === undefined) rows.delete(uuid);
      else known.after = after;
    }
  }
}

/** The backlogs of one database. */
export class Backlogs {
  /** The number of monitors of each. */
  readonly #users = new Map<Backlog, number>();
  #empty: Backlog | undefined;

  /** Returns a backlog that gets all changes from now on. */
  join(): Backlog {
    this.#empty ??= new Backlog();
    this.#users.set(this.#empty, (this.#users.get(this.#empty) ?? 0) + 1);
    return this.#empty;
  }

  leave(backlog: Backlog): void {
    const users = (this.#users.get(backlog) ?? 0) - 1;
    if (users > 0) this.#users.set(backlog, users);
    else this.#users.delete(backlog);
  }

  add(changes: readonly Change[]): void {
    this.#empty = undefined;
    for (const backlog of this.#users.keys()) backlog.add(changes);
  }
}
