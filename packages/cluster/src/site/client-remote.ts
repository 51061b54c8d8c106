/** The addresses under which this machine's clients know the servers of a site. */
import { hostOf } from "../address.ts";
import { remotesHere, type Target } from "./targets.ts";
import { DATABASE_NAMES, type DatabaseKey } from "./profile.ts";
import type { Site, SiteMember } from "./site.ts";

/**
 * Returns the address of a member's server for clients that use `dialerOf`. All pods and hosts have their socket at the same
 * path, so that path gets the name of the member. No socket of this machine can be mistaken for it.
 */
export function clientRemote({ name, tools, remotes, databases }: SiteMember, key: DatabaseKey): string {
  const remote = remotes[key] ?? `unix:${databases[key].clientSocket}`;
  return (tools.kind === "pod" || tools.kind === "ssh") && remote.startsWith("unix:") ? `${remote}@${name}` : remote;
}

/** Returns the addresses of a server of a site for clients that use `dialerOf`. Empty if they cannot reach it. */
export function remotesForClients({ members }: Site, target: Target): string[] {
  const member = members.find(({ name }) => name === target.member);
  const key = member?.serves.find((each) => DATABASE_NAMES[each] === target.database);
  return member && key && target.runner ? [clientRemote(member, key)] : remotesHere(target);
}

/** Returns the socket of a server in its pod or on its host. */
export function socketOf({ remotes, databases }: SiteMember, key: DatabaseKey): string {
  return /^unix:(.+)/.exec(remotes[key] ?? "")?.[1] ?? databases[key].clientSocket;
}

/** Returns the address at which this machine may try a server, without kubectl or ssh. */
export function portOf({ tls }: Site, { remotes, isPodOnly }: SiteMember, key: DatabaseKey): string | undefined {
  const remote = remotes[key];
  if (remote === undefined || isPodOnly === true || remote.startsWith("unix:")) return undefined;
  // Without a certificate the handshake fails, and the server logs that as an error.
  return remote.startsWith("ssl:") && tls?.certificate === undefined ? undefined : remote;
}

/** Returns the client address of a server if `ovsdb-client` can try it on the member itself, where no firewall is in the way. */
export function ownPortOf({ remotes, addresses }: SiteMember, key: DatabaseKey): string | undefined {
  const [remote = "", address = ""] = [remotes[key], addresses[key]];
  // Another host is a forwarded port or a service, and a port with TLS needs a certificate.
  return /^tcp:[\d.:a-f[\]]+$/i.test(remote) && hostOf(remote) === hostOf(address) ? remote : undefined;
}
