/** Whether a member is this machine. Commands for another member must never run here. */
import { hostname, networkInterfaces } from "node:os";
import { hostOf } from "../../address.ts";
import type { RunnerSpec, SiteMember } from "../../site/site.ts";

/**
 * Returns how a place of a member is reached. A member without `ssh` and `pod` is this machine, but only if its address
 * belongs to this machine; otherwise no command reaches it.
 */
export function placeOf(member: SiteMember, place: "host" | "tools"): RunnerSpec {
  const spec = member[place];
  return spec.kind === "local" && !isThisMachine(member) ? { kind: "none" } : spec;
}

function isThisMachine({ addresses, remotes }: SiteMember): boolean {
  // A client address can be forwarded, or be a virtual one that has moved here. The Raft address is the member's own.
  const own = Object.values(addresses);
  const hosts = (own.length > 0 ? own : Object.values(remotes)).flatMap((address) => hostOf(address) ?? []);
  return hosts.length === 0 || hosts.some(isOwnHost);
}

function isOwnHost(host: string): boolean {
  if (host === "localhost" || host === "::1" || /^127\./.test(host)) return true;
  const own = hostname().toLowerCase();
  // A host in another domain can have the same first label, so a full name must match completely.
  if (host === own || host === own.split(".", 1)[0]) return true;
  return Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ address }) => address === host));
}
