/** The Raft addresses that the site's cluster has listed before, according to the members' records and the history. */
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { hostFacts } from "./facts.ts";
import { isSameAddress } from "./server.ts";
import type { Evidence } from "./survey.ts";

/**
 * Returns the Raft addresses that the site's cluster is recorded to have listed. It may still list some of them.
 *
 * A wiped member whose server ID was removed can bootstrap an empty cluster before it rejoins. The current Raft configuration then
 * no longer shows that this address belongs to the site. The address of a member that was retired or has moved does not count.
 */
export function formerAddresses(key: DatabaseKey, evidence: Evidence): string[] {
  const { hosts } = evidence;
  const recorded = (hosts?.members ?? []).flatMap(({ name }) => hostFacts(hosts, name, key)?.removedAddresses ?? []);
  return [...new Set([...recorded, ...savedAddresses(key, evidence)])];
}

/** Returns the addresses of the servers in the history. A running keeper thereby also recognizes a member that was kicked manually. */
function savedAddresses(key: DatabaseKey, { history, hosts }: Evidence): string[] {
  const { serverIds = {}, idOfMember = {} } = history?.databases[DATABASE_NAMES[key]] ?? {};
  const names = hosts?.members.map(({ name }) => name) ?? Object.keys(idOfMember);
  const members = names.map((name) => hostFacts(hosts, name, key));
  const retiredIds = Object.entries(idOfMember).flatMap(([name, id]) => (names.includes(name) ? [] : [id]));
  // The file of such a server shows its cluster, whereas the history may have mistaken another cluster for the site's.
  const presentIds = members.map((member) => member?.fileSid);
  const mayBeInSite = (address: string): boolean =>
    hosts === undefined || members.some((member) => isSameAddress(member?.address ?? address, address));
  return Object.entries(serverIds)
    .filter(([, id]) => !retiredIds.includes(id) && !presentIds.includes(id))
    .map(([server]) => server.slice(server.indexOf("@") + 1))
    .filter(mayBeInSite);
}
