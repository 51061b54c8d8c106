/** Finds members with the same client address. One server would answer for both, and hide the other's faults. */
import { networkEndpoint } from "../address.ts";
import type { Mistake } from "./mistakes.ts";
import { DATABASE_NAMES } from "./profile.ts";
import type { Site, SiteMember } from "./site.ts";

type Remote = { readonly database: string; readonly remote: string; readonly at: number; readonly member: SiteMember };

export function sharedRemotes({ members }: Site): Mistake[] {
  const first = new Map<string, SiteMember>();
  return members.flatMap(remotesOf).flatMap(({ database, remote, at, member }) => {
    if (isPlaceholder(member)) return [];
    const id = `${database} ${destinationOf(remote, member)}`;
    const other = first.getOrInsert(id, member);
    if (other === member) return [];
    const message = `has the same client address for ${database} as ${other.name} (${remote}); give each member the address of its own server`;
    return [{ path: ["members", at], message }];
  });
}

/**
 * Part of the stored format: up to 0.6.0, `ovnha init` named each further server of one host after its Raft address, and repeated the
 * first server's client address for it. Those files still open.
 */
function isPlaceholder({ name, addresses }: SiteMember): boolean {
  return Object.values(addresses).includes(name);
}

function remotesOf(member: SiteMember, at: number): Remote[] {
  const remotes = [
    ...member.serves.map((key) => [DATABASE_NAMES[key], member.remotes[key]] as const),
    ...Object.entries(member.others).map(([database, { remote }]) => [database, remote] as const),
  ];
  return remotes.flatMap(([database, remote]) => (remote === undefined ? [] : { database, remote, at, member }));
}

/**
 * Returns a text that is equal for all spellings of an address. A Unix socket is on the member's own host or pod, and so is the
 * loopback address of a pod. With ssh, a loopback address is on the machine that runs ovnha.
 */
function destinationOf(remote: string, { tools }: SiteMember): string {
  const endpoint = networkEndpoint(remote);
  if (endpoint === undefined) return `${remote.replaceAll(/\/(?:\.?\/)+/g, "/")} ${JSON.stringify(tools)}`;
  const { host, port, serverName = "" } = endpoint;
  const spelled = URL.parse(`http://${host.includes(":") ? `[${host}]` : host}`)?.hostname ?? host;
  const plain = spelled.replace(/\.$/, "").replace(/^localhost$/, "127.0.0.1");
  const isInPod = tools.kind === "pod" && /^(?:127\.|\[::1\]$)/.test(plain);
  // A proxy can route by the name in the TLS handshake.
  return `${serverName}@${plain}:${port} ${isInPod ? JSON.stringify(tools) : ""}`;
}
