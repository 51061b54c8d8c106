/** The protocol in a Raft address: `tcp:` or `ssl:`. A server keeps it until it gets a new database file. */
import type { DatabaseKey, SiteMember } from "@ovnha/cluster/internal/core";
import { isSameAddress, type Listed, newestFirst, type Server } from "./server.ts";

export type Protocol = "tcp" | "ssl";

/** Returns the protocol of an address, or undefined for a Unix socket. */
export function protocolOf(address: string | undefined): Protocol | undefined {
  return (["tcp", "ssl"] as const).find((protocol) => address?.startsWith(`${protocol}:`));
}

function withProtocol(address: string, protocol: Protocol | undefined): string {
  return protocol === undefined ? address : address.replace(/^(tcp|ssl):/, `${protocol}:`);
}

/** Returns the Raft configurations of all servers, the most authoritative first. A newly bootstrapped cluster has one member. */
export function listedByAuthority(servers: readonly Server[]): Listed[] {
  const established = servers.filter(({ listed }) => listed.length > 1);
  return (established.length > 0 ? established : servers).toSorted(newestFirst).flatMap(({ listed }) => listed);
}

/**
 * Returns the member with the protocol that the cluster uses for it. The site file may differ: its `tls` key also makes the
 * Raft addresses `ssl:` on sites that use TLS only for clients, and a move to TLS changes one member at a time.
 */
export function withProtocolInUse(
  listed: readonly Pick<Listed, "address">[],
  member: SiteMember,
  key: DatabaseKey,
): SiteMember {
  const written = member.addresses[key];
  if (written === undefined) return member;
  const own = listed.find(({ address }) => isSameAddress(address, written));
  const [protocol, ...others] = new Set((own === undefined ? listed : [own]).map(({ address }) => protocolOf(address)));
  const address = others.length === 0 ? withProtocol(written, protocol) : written;
  return address === written ? member : { ...member, addresses: { ...member.addresses, [key]: address } };
}

/** Returns the Raft address for a server's new file. Its old file may have a protocol that never worked in this cluster. */
export function newFileAddress({ movedTo, address = "", member }: Server, key: DatabaseKey): string {
  const inUse = member.addresses[key];
  return movedTo ?? (isSameAddress(address, inUse) ? withProtocol(address, protocolOf(inUse)) : address);
}

/** Returns whether the arguments of an ovsdb-server name certificate files. `db:` sources are empty until it has joined. */
export function certificatesIn(args: readonly string[]): "files" | "database" | "none" {
  const options = [/^(-p|--private-key=?)(.*)$/, /^(-c|--certificate=?)(.*)$/, /^(-C|--(?:bootstrap-)?ca-cert=?)(.*)$/];
  const values = options.map((option) => {
    const index = args.findLastIndex((arg) => option.test(arg));
    return index < 0 ? undefined : option.exec(args[index] ?? "")?.[2] || args[index + 1];
  });
  if (values.includes(undefined)) return "none";
  return values.some((value) => value?.startsWith("db:")) ? "database" : "files";
}
