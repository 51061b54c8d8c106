/** How long the grants of a lock count, and from how many different servers they are. */

/** The inactivity probe of ovsdb-server without a value in its `Connection` row, in ms. */
const PROBE_MS = 5_000;
/** A server disconnects a silent client after two probes. A fifth of that time is left as a margin for clocks and networks. */
const SHARE = 1.6;
/** With slow probes, too, the holder must learn soon that the lock is lost. */
const LIFE_MAX_MS = SHARE * PROBE_MS;

/**
 * Returns how long a grant counts after the last answered echo was sent, in ms. The server waits longer before it grants the
 * lock to another client. `probes`: the inactivity probes of its `Connection` rows, in ms; 0 means none.
 */
export function grantLifeMs(probes: readonly number[]): number {
  const least = Math.min(PROBE_MS, ...probes.filter((ms) => ms > 0));
  return Math.min(LIFE_MAX_MS, SHARE * least);
}

export type Named = {
  readonly remote: string;
  /** Server ids by database, from `_Server`. */
  readonly serverIds: ReadonlyMap<string, string>;
};

/** Counts the different servers of a database: a server with two remotes counts once. */
export function countServers(named: readonly Named[], database: string): number {
  return new Set(named.map(({ remote, serverIds }) => serverIds.get(database) ?? remote)).size;
}

/** Whether both remotes lead to one process. */
export function isSameServer(one: Named, other: Named): boolean {
  return [...one.serverIds].some(([database, id]) => other.serverIds.get(database) === id);
}

/**
 * Returns the grants that count for a database: those of its own remotes, and those of the same servers at remotes that were
 * named for another database, because the lock belongs to the whole process.
 */
export function countingFor<T extends Named & { readonly databases: readonly string[] }>(
  grants: readonly T[],
  database: string,
): readonly T[] {
  const named = grants.filter(({ databases }) => databases.includes(database));
  const ids = new Set(named.flatMap(({ serverIds }) => serverIds.get(database) ?? []));
  return grants.filter((grant) => named.includes(grant) || ids.has(grant.serverIds.get(database) ?? ""));
}

type Rows = readonly Readonly<Record<string, unknown>>[];

/** The rows of a reply to one `select`; none if it failed. */
function rowsOf(reply: unknown): Rows {
  const [result] = Array.isArray(reply) ? (reply as readonly { readonly rows?: Rows }[]) : [];
  return result?.rows ?? [];
}

/** The inactivity probes that the `Connection` rows of a reply set. */
export function probesIn(reply: unknown): number[] {
  return rowsOf(reply).flatMap(({ inactivity_probe: ms }) => (typeof ms === "number" ? [ms] : []));
}

/** The names and server ids of the clustered databases in a reply with `_Server` rows. */
export function serverIdsIn(reply: unknown): [database: string, serverId: string][] {
  return rowsOf(reply).flatMap(({ name, sid }): [string, string][] =>
    typeof name === "string" && Array.isArray(sid) && sid[0] === "uuid" ? [[name, String(sid[1])]] : [],
  );
}
