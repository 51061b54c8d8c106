/** One monitor of a client: what it asked for, and what it has not been sent yet. Updates are pieces of JSON text. */
import { type Json, stringifyJson } from "@ovnha/client/core";
import { type Clause, matchesAny } from "../operation/condition.ts";
import type { Row } from "../table/row.ts";
import type { Change } from "../table/table.ts";
import { Backlog, type Backlogs } from "./backlog.ts";
import {
  isSame,
  type Kind,
  type MonitoredTable,
  type MonitorVersion,
  type RowUpdate,
  type Updates,
  updateText,
} from "./update.ts";

const NONE: ReadonlySet<Kind> = new Set();

export class Monitor implements Disposable {
  id: Json;
  readonly version: MonitorVersion;
  /** The name of its database. */
  readonly database: string;
  readonly tables: ReadonlyMap<string, MonitoredTable>;
  readonly #backlogs: Backlogs;
  #backlog: Backlog;
  /** Equal for monitors that get the same updates. */
  #key = "";

  /** Follows the changes until it is disposed. */
  constructor(
    id: Json,
    version: MonitorVersion,
    tables: ReadonlyMap<string, MonitoredTable>,
    of: { readonly database: { readonly name: string }; readonly backlogs: Backlogs },
  ) {
    this.id = id;
    this.version = version;
    this.database = of.database.name;
    this.tables = tables;
    this.#backlogs = of.backlogs;
    this.#backlog = of.backlogs.join();
    this.#followConditions();
  }

  /** About the characters of what it has asked for. */
  get size(): number {
    return this.#key.length;
  }

  /** The rows that exist now. */
  initial(): Iterable<string> {
    const updates = [...this.tables.values()].flatMap((monitored): Updates => {
      const { table, kinds, condition } = monitored;
      const rows = kinds.has("initial") ? [...table.rows.values()].filter((row) => matchesAny(condition, row)) : [];
      return rows.length === 0 ? [] : [[monitored, initialRows(rows)]];
    });
    return updateText(this.version, updates);
  }

  /** What these earlier transactions have changed. */
  since(transactions: readonly (readonly Change[])[]): Iterable<string> {
    const backlog = new Backlog();
    for (const changes of transactions) backlog.add(changes);
    return updateText(this.version, this.#updatesOf(backlog));
  }

  /** What the client has not been sent yet; undefined if that is nothing. The monitor is then up to date. */
  take(): Iterable<string> | undefined {
    const backlog = this.#backlog;
    if (backlog.tables.size === 0) return undefined;
    this.#backlogs.leave(backlog);
    this.#backlog = this.#backlogs.join();
    if (!backlog.texts.has(this.#key)) {
      const updates = this.#updatesOf(backlog);
      backlog.texts.set(this.#key, updates.length === 0 ? undefined : shared(() => updateText(this.version, updates)));
    }
    return backlog.texts.get(this.#key);
  }

  #updatesOf(backlog: Backlog): Updates {
    const updates: [MonitoredTable, RowUpdate[]][] = [];
    for (const [table, unsent] of backlog.tables) {
      const monitored = this.tables.get(table.schema.name);
      if (monitored === undefined) continue;
      const rows: RowUpdate[] = [];
      for (const { before, after } of unsent.values()) {
        const update = rowUpdate(
          monitored,
          matching(monitored.condition, before),
          matching(monitored.condition, after),
        );
        if (update !== undefined) rows.push(update);
      }
      if (rows.length > 0) updates.push([monitored, rows]);
    }
    return updates;
  }

  /** Puts new conditions in force, after {@link take}. Returns the rows that come and go with them; undefined if none does. */
  change(conditions: ReadonlyMap<MonitoredTable, readonly Clause[]>): Iterable<string> | undefined {
    const updates: [MonitoredTable, RowUpdate[]][] = [];
    for (const [monitored, condition] of conditions) {
      const rows: RowUpdate[] = [];
      for (const row of monitored.table.rows.values()) {
        const update = rowUpdate(monitored, matching(monitored.condition, row), matching(condition, row));
        if (update !== undefined) rows.push(update);
      }
      monitored.condition = condition;
      if (rows.length > 0) updates.push([monitored, rows]);
    }
    this.#followConditions();
    return updates.length === 0 ? undefined : updateText(this.version, updates);
  }

  /** As in ovsdb-server, a change of a column that only a condition reads, or once read, counts as a change of the row. */
  #followConditions(): void {
    const parts: Json[] = [this.version === 1];
    for (const [name, { columns, kinds, condition }] of this.tables) {
      for (const clause of condition)
        if (typeof clause !== "boolean" && !columns.some(({ column }) => column === clause.column))
          columns.push({ column: clause.column, kinds: NONE });
      parts.push(
        name,
        [...kinds],
        columns.map((each) => [each.column.position, ...each.kinds].join()),
        condition.map(clauseKey),
      );
    }
    this.#key = stringifyJson(parts);
  }

  [Symbol.dispose](): void {
    this.#backlogs.leave(this.#backlog);
  }
}

/** The first reader makes the pieces for all. */
function shared(pieces: () => Iterable<string>): Iterable<string> {
  let all: readonly string[] | undefined;
  return {
    [Symbol.iterator]() {
      all ??= [...pieces()];
      return all.values();
    },
  };
}

function clauseKey(clause: Clause): Json {
  if (typeof clause === "boolean") return clause;
  return [clause.column.position, clause.function, clause.argument.keys, clause.argument.values ?? null];
}

function* initialRows(rows: readonly Row[]): Generator<RowUpdate> {
  for (const row of rows) yield { kind: "initial", row, before: row };
}

function matching(condition: readonly Clause[], row: Row | undefined): Row | undefined {
  return row !== undefined && matchesAny(condition, row) ? row : undefined;
}

/** `before` and `after` are undefined where the client does not see the row. */
function rowUpdate(
  { kinds, columns }: MonitoredTable,
  before: Row | undefined,
  after: Row | undefined,
): RowUpdate | undefined {
  const row = after ?? before;
  if (row === undefined || before === after) return undefined;
  const kind = before === undefined ? "insert" : after === undefined ? "delete" : "modify";
  const old = before ?? row;
  if (!kinds.has(kind) || (kind === "modify" && columns.every(({ column }) => isSame(column, old, row))))
    return undefined;
  return { kind, row, before: old };
}
