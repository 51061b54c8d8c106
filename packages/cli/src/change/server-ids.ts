/** Finds the full ids of servers. A status shows only the first four digits, and a dead member cannot be asked. */
import { hostRunners } from "@ovnha/cluster/internal";
import { DATABASE_KEYS, DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";

/** A member list in a database file: `"<server id>": "<Raft address>"`. */
const SERVER = '"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}": ?"(tcp|ssl|unix):[^"]*"';
const LIMITS = { timeoutMs: 10_000, outputBytesMax: 1 << 20 };

/**
 * Reads the member lists in the database files of all members that can be reached. Returns the ids by `short@address`. An
 * entry that fits two ids is left out.
 */
export async function findServerIds(
  site: Site,
  database: string,
  signal: AbortSignal,
): Promise<Readonly<Record<string, string>>> {
  const key = DATABASE_KEYS.find((each) => DATABASE_NAMES[each] === database);
  if (key === undefined) return {};
  const runners = hostRunners(site);
  const texts = await Promise.all(
    site.members.map(async ({ name, databases }) => {
      // Hosts that do not answer, and missing files, are expected here.
      const result = await runners[name]
        ?.run("grep", ["-aoE", SERVER, databases[key].file], { ...LIMITS, signal })
        .catch(() => undefined);
      return result?.stdout ?? "";
    }),
  );
  const found = new Map<string, Set<string>>();
  for (const [, id = "", address = ""] of texts.join("\n").matchAll(/"([0-9a-f-]{36})": ?"([^"]*)"/g)) {
    const server = `${id.slice(0, 4)}@${address}`;
    found.set(server, (found.get(server) ?? new Set()).add(id));
  }
  return Object.fromEntries(
    [...found].flatMap(([server, ids]) => (ids.size === 1 ? [[server, [...ids][0] ?? ""]] : [])),
  );
}
