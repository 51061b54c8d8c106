/** Names a database's rows for a comparison. A name survives when a row is created again with a new UUID. */
import { isKeyRow } from "@ovnha/client/internal/core";
import { type DatabaseKey, isClientTable } from "@ovnha/cluster/internal/core";
import { countDataRows, withDbFile } from "@ovnha/dbfile/internal";

/** A database with more rows than this is not compared. */
const ROWS_MAX = 1_000_000;

/**
 * Gives each row an entry, such as `Logical_Switch sw0`. Rows that share a name are numbered, and so are Northbound's rows without one,
 * as in `ACL #3`. Two sides differ in those only if their counts do. For example, a controller's refill has every switch, but lacks
 * the handmade ACLs.
 */
export class RowNames {
  readonly #key: DatabaseKey;
  readonly #counts = new Map<string, number>();
  #total = 0;

  constructor(key: DatabaseKey) {
    this.#key = key;
  }

  add(table: string, row: Readonly<Record<string, unknown>>): void {
    const column = nameColumnOf(this.#key, table);
    if (column === undefined) return;
    const name = nameIn(row[column]);
    // Southbound's rows without a name are mostly caches.
    if ((name === "" && this.#key === "sb") || isKeyRow(table, JSON.stringify({ name }))) return;
    if (++this.#total > ROWS_MAX) return;
    const label = name === "" ? table : `${table} ${name}`;
    this.#counts.set(label, (this.#counts.get(label) ?? 0) + 1);
  }

  /** Returns undefined if there are too many rows. */
  toSet(): Set<string> | undefined {
    if (this.#total > ROWS_MAX) return undefined;
    const entries = new Set<string>();
    for (const [label, count] of this.#counts) {
      const isNamed = label.includes(" ");
      for (let number = 1; number <= count; number++)
        entries.add(isNamed && number === 1 ? label : `${label} #${number}`);
    }
    return entries;
  }
}

/**
 * Returns the {@link RowNames} of a database file. Undefined if there are too many, or if damage hides some of them. A torn last record
 * is no such damage, because a server drops it too.
 */
export async function rowsIn(
  path: string,
  signal: AbortSignal | undefined,
  key: DatabaseKey = "nb",
): Promise<Set<string> | undefined> {
  const decoder = new TextDecoder();
  let names = new RowNames(key);
  // The rows of a faulty file can start over.
  const onSchema = (): void => {
    names = new RowNames(key);
  };
  const onRow = (table: string, _uuid: string, row: Uint8Array): void => {
    if (nameColumnOf(key, table) !== undefined) names.add(table, JSON.parse(decoder.decode(row)));
  };
  const options = { signal, includeUncommitted: true, untilBad: true, onSchema, onRow };
  return await withDbFile(
    path,
    async (file) => {
      const { damage } = await file.survey({ signal });
      if (damage?.isTorn === false) return undefined;
      const { stoppedBy } = await countDataRows(file, options);
      return stoppedBy === undefined ? names.toSet() : undefined;
    },
    { signal },
  );
}

/** The chassis register again in any Southbound, so only its ports show whether it has the site's network. */
export function nameColumnOf(key: DatabaseKey, table: string): string | undefined {
  if (key === "sb" && table === "Port_Binding") return "logical_port";
  return isClientTable(key, table) ? "name" : undefined;
}

/** An optional name can also be written as a set. */
function nameIn(value: unknown): string {
  const name: unknown = Array.isArray(value) ? value[1]?.[0] : value;
  return typeof name === "string" ? name : "";
}
