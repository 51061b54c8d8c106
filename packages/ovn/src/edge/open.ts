/** Opens the Northbound and the Southbound database with their types. */
import {
  type AnySchema,
  type ColumnName,
  type Database,
  type OpenOptions,
  openDatabase,
  type TableName,
  ValueError,
} from "@ovnha/client";
import { SchemaError } from "@ovnha/client/core";
import { type ReconcilerMethods, reconcilerMethods } from "../reconcile/edge/methods.ts";
import { NORTHBOUND_RELEASES, Northbound, type NorthboundRelease } from "../schema/northbound.ts";
import { describeSchema, isOlder, type ReleaseFacts, withReleases } from "../schema/releases.ts";
import { SOUTHBOUND_RELEASES, Southbound, type SouthboundRelease } from "../schema/southbound.ts";

/** A release of OVN whose schemas this package knows. */
export type Release = NorthboundRelease & SouthboundRelease;

/** The options of `openDatabase`, and the oldest release that the program works with. */
export type OvnOptions = OpenOptions & {
  /** A server whose schema is older than that of this release is refused at the start. By default, none is refused. */
  readonly oldest?: Release;
};

/** A database of OVN. Its types are those of the newest known release, and the server may be older or newer. */
export interface OvnDatabase<S extends AnySchema> extends Database<S> {
  /** Whether the server has the table, or the column of it. The answer changes when the database is upgraded. */
  has<T extends TableName<S>>(table: T, column?: ColumnName<S, T>): boolean;
}

/** What {@link openNorthbound} returns. */
export interface NorthboundDatabase extends OvnDatabase<Northbound>, ReconcilerMethods {}

/** What {@link openSouthbound} returns. */
export interface SouthboundDatabase extends OvnDatabase<Southbound> {}

/**
 * Opens the Northbound database on a server that can be used.
 *
 * @throws SchemaError if the server is older than `oldest`; what `openDatabase` throws.
 */
export async function openNorthbound(options: OvnOptions): Promise<NorthboundDatabase> {
  const database = await open(Northbound, NORTHBOUND_RELEASES, options);
  return Object.assign(database, reconcilerMethods(database as unknown as Database, options.clock));
}

/**
 * Opens the Southbound database on a server that can be used.
 *
 * @throws SchemaError if the server is older than `oldest`; what `openDatabase` throws.
 */
export function openSouthbound(options: OvnOptions): Promise<SouthboundDatabase> {
  return open(Southbound, SOUTHBOUND_RELEASES, options);
}

async function open<S extends AnySchema>(
  schema: S,
  releases: readonly ReleaseFacts[],
  { oldest, ...options }: OvnOptions,
): Promise<OvnDatabase<S>> {
  const needed = releases.find(({ name }) => name === oldest);
  if (oldest !== undefined && needed === undefined) {
    const known = releases.map(({ name }) => `"${name}"`).join(", ");
    throw new ValueError(undefined, undefined, `oldest is ${JSON.stringify(oldest)}; give one of ${known}`);
  }
  const database = await openDatabase(schema, options);
  const served = database.server.schema;
  if (needed !== undefined && isOlder(served, needed)) {
    await database.close();
    const need = `this program needs OVN ${needed.name} or newer (schema ${needed.version})`;
    const found = `the server has ${describeSchema(releases, served)}`;
    throw new SchemaError(schema.name, `${need}, but ${found}; upgrade OVN and its database`);
  }
  requireWhatIsNamed(database as unknown as Database);
  nameReleasesInErrors(database, releases);
  return Object.assign(database, { has: (table: string, column?: string) => database.server.has(table, column) });
}

/**
 * The client lets a replica read what the server lacks as empty, which a program would take for an answer. Here, the
 * default of `require` is every table and column that the call names.
 */
function requireWhatIsNamed(database: Database): void {
  const [replicate, view] = [database.replicate.bind(database), database.view.bind(database)];
  // `require` ignores the names that a replica does not use, so these lists need not be narrowed to one call.
  const absent = (isNamed: (table: string, column: string) => boolean): string[] =>
    database.server.differences.flatMap(({ kind, table, column }) => {
      if (kind !== "missing") return [];
      if (column === undefined) return [table];
      return isNamed(table, column) ? [`${table}.${column}`] : [];
    });
  database.replicate = async (selection, options = {}) => {
    const require = options?.require ?? absent((table, column) => namesColumn(selection?.[table], column));
    return replicate(selection, withRequire(options, require));
  };
  database.view = async (table, shape, options = {}) =>
    view(table, shape, withRequire(options, options?.require ?? absent(() => true)));
}

/** A condition in place of the options is passed on as it is, so that the client can refuse it. */
function withRequire<Options extends object>(options: Options, require: readonly string[]): Options {
  return Object.prototype.toString.call(options) === "[object Object]" ? { ...options, require } : options;
}

/** Whether the selection of a table names a column, if it uses it. A selection of whole rows can name one in `where`. */
function namesColumn(selection: unknown, column: string): boolean {
  if (Array.isArray(selection)) return true;
  const { columns, where } = Object(selection) as { readonly columns?: unknown; readonly where?: unknown };
  if (columns !== undefined) return true;
  const clauses = (Object(where) as { readonly anyOf?: unknown }).anyOf ?? where;
  return Array.isArray(clauses) ? clauses.some((clause) => clause?.[0] === column) : column in Object(where);
}

/** The client knows no releases of OVN, so the methods that check names and values get that knowledge here. */
function nameReleasesInErrors<S extends AnySchema>(database: Database<S>, releases: readonly ReleaseFacts[]): void {
  const explain = (error: unknown): never => {
    throw error instanceof ValueError ? withReleases(error, releases, database.server.schema) : error;
  };
  for (const name of ["select", "transact", "edit", "upsert", "replicate", "view"] as const) {
    const method = database[name] as (...given: unknown[]) => Promise<unknown>;
    const value = (...given: unknown[]): Promise<unknown> => method.apply(database, given).catch(explain);
    // Programs wrap the database with `{ ...db }`, which copies only enumerable properties.
    Object.defineProperty(database, name, { value, enumerable: true, writable: true, configurable: true });
  }
}
