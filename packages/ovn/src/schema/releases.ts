/** What differs between the releases of OVN, and the sentences that tell a program about it. */
import { ValueError } from "@ovnha/client";
import type { DatabaseSchema } from "@ovnha/client/core";
import { OutOfLimitsError } from "@ovnha/client/internal";

/**
 * A value of an enumeration that none of the known releases has. A newer server can send one, so a `switch` over such
 * a column needs a `default`. A value that was read can be written again; a misspelt literal does not compile.
 */
export type UnlistedValue = string & { readonly unlistedValue: true };

/** The `enum` of a schema with these values. Its type also allows the values that later releases add. */
export type OneOf<Value extends string> = readonly ["set", readonly (Value | UnlistedValue)[]];

/** One database in one release of OVN. */
export type ReleaseFacts = {
  readonly name: string;
  /** The version of the schema. */
  readonly version: string;
  /** Each `Table` and `Table.column` that the release before it in the list lacks. */
  readonly adds: readonly string[];
  /** Each `Table.column` that allows other values than in the release before it. */
  readonly changes: readonly string[];
};

export function compareVersions(a: string, b: string): number {
  return a.localeCompare(b, "en", { numeric: true });
}

/** Says which release a server's schema belongs to, as far as the known releases tell. */
export function describeSchema(releases: readonly ReleaseFacts[], { version }: DatabaseSchema): string {
  if (version === undefined) return "a schema without a version";
  const same = releases.findLast((release) => release.version === version);
  if (same !== undefined) return `schema ${version} (OVN ${same.name})`;
  const older = releases.findLast((release) => compareVersions(release.version, version) < 0);
  const newer = releases.find((release) => compareVersions(release.version, version) > 0);
  const bounds = [older && `newer than OVN ${older.name}`, newer && `older than OVN ${newer.name}`];
  return `schema ${version}, ${bounds.filter((bound) => bound !== undefined).join(" and ")}`;
}

/** Whether a server's schema is older than that of a release. */
export function isOlder({ version }: DatabaseSchema, release: ReleaseFacts): boolean {
  return version === undefined || compareVersions(version, release.version) < 0;
}

/**
 * Returns an error that names the releases, if the client has refused a name or a value that differs between the
 * server's release and a known one. Every other error is returned as it is.
 */
export function withReleases(error: unknown, releases: readonly ReleaseFacts[], served: DatabaseSchema): unknown {
  if (!(error instanceof ValueError) || typeof error.table !== "string") return error;
  // The option `require` of a replica reports `Table.column` as the table.
  const [table = "", column = error.column] = error.table.split(".");
  const name = column === undefined ? table : `${table}.${column}`;
  const columns = served.tables.get(table)?.columns;
  const isAbsent = columns === undefined || (column !== undefined && !columns.has(column));
  const server = `the server has ${describeSchema(releases, served)}`;
  for (const [index, release] of releases.entries()) {
    const before = releases[index - 1]?.name;
    if (isAbsent && (release.adds.includes(name) || (columns === undefined && release.adds.includes(table)))) {
      const question = `has(${[table, column].flatMap((part) => (part === undefined ? [] : `"${part}"`)).join(", ")})`;
      const reason = `OVN ${release.name} has it, ${before} does not; ${server}. Upgrade OVN, or check ${question} first`;
      return new ValueError(table, column, reason, { cause: error });
    }
  }
  const differences = releases.flatMap((release, index) =>
    release.changes.includes(name) && isOlder(served, release)
      ? [`between OVN ${releases[index - 1]?.name} and ${release.name}`]
      : [],
  );
  if (!(error instanceof OutOfLimitsError) || differences.length === 0) return error;
  const reason = `${error.reason}. This column's allowed values changed ${differences.join(", and ")}; ${server}`;
  return new ValueError(table, column, reason, { cause: error });
}
