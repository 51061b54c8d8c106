/** Matches a list of client addresses with the entries of a site file, which says what the addresses alone do not. */
import { clientRemote, DATABASE_KEYS, DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";
import { formatEndpoint, parseRemotes } from "@ovnha/client/core";
import { USUAL_SIZE } from "./voters.ts";

export type ListedServer = {
  /** The addresses of one server, separated by commas. */
  readonly remote: string;
  readonly isRelay: boolean;
};

type SiteEntry = { readonly addresses: readonly string[]; readonly isRelay: boolean };

/**
 * Returns one server for each site entry that the addresses belong to, and one for each other address. A server that is down
 * cannot report that it is a relay, or which other addresses it has, so it would otherwise add to the number of voters.
 */
export function listedServers(remotes: readonly string[], site: Site | undefined, database: string): ListedServer[] {
  const entries = site === undefined ? [] : entriesOf(site, database);
  const groups = new Map<SiteEntry, string[]>();
  for (const remote of remotes) {
    const owners = entries.filter(({ addresses }) => addresses.includes(remote));
    // A relay's entry may name the port of its host's member by mistake. That member keeps its vote.
    const entry = owners.find(({ isRelay }) => !isRelay) ?? owners[0] ?? { addresses: [remote], isRelay: false };
    groups.set(entry, [...(groups.get(entry) ?? []), remote]);
  }
  // With fewer entries, one of them may list the addresses of a whole cluster, which must be compared with each other.
  const isEntryPerServer = [...groups.keys()].filter(({ isRelay }) => !isRelay).length >= USUAL_SIZE;
  return [...groups].flatMap(([{ isRelay }, addresses]) =>
    (isEntryPerServer ? [addresses.join(",")] : addresses).map((remote) => ({ remote, isRelay })),
  );
}

function entriesOf({ members }: Site, database: string): SiteEntry[] {
  const key = DATABASE_KEYS.find((each) => DATABASE_NAMES[each] === database);
  return members.flatMap((member) => {
    const isServed = key !== undefined && member.serves.includes(key);
    const remote = isServed ? clientRemote(member, key) : member.others[database]?.remote;
    if (remote === undefined) return [];
    return [{ addresses: addressesIn(remote), isRelay: isServed && member.relays?.includes(key) === true }];
  });
}

/** A site entry that is not valid matches no address. It must not prevent a backup from addresses that were given explicitly. */
function addressesIn(remote: string): string[] {
  try {
    return parseRemotes(remote).endpoints.map(formatEndpoint);
  } catch {
    return [];
  }
}
