/** The cluster around one member as a site, without a site file. */
import { parseSite } from "../../site/parse.ts";
import type { Site, SiteMember } from "../../site/site.ts";
import { type DiscoverOptions, discoverSite, type SiteStart } from "./discover.ts";
import { hostOf } from "../../address.ts";

/**
 * Finds the other members from a host, a pod or a control socket, and returns a site for observation. It leaves out members
 * that cannot be asked; the verdict still knows them from the status of the others.
 *
 * @throws ClusterError if there is no server, or none that answers; RunnerError if the host or the pod cannot be reached.
 */
export async function siteAround(start: SiteStart, options: DiscoverOptions = {}): Promise<Site> {
  const { text } = await discoverSite(start, options);
  const { profile, here, members } = parseSite(text, "the members that were found");
  const raft = members.flatMap(({ addresses }) => Object.values(addresses)).sort();
  const source = `the members at ${(raft.length > 0 ? raft : members.map(({ name }) => name)).join(", ")}`;
  return {
    profile,
    here,
    source,
    members: members.flatMap((member, index) => askable(member, members.slice(0, index))),
  };
}

function askable(member: SiteMember, earlier: readonly SiteMember[]): SiteMember[] {
  const hosts = hostsOf(member);
  // Ports and paths are those of the first member. On a host with several servers they lead to the wrong one.
  if (earlier.some((other) => hostsOf(other).some((host) => hosts.includes(host)))) return [];
  // Its Unix socket needs no certificate and passes no firewall.
  if (earlier.length === 0 || member.tools.kind !== "local") return [{ ...member, remotes: {}, addresses: {} }];
  const isOpen = member.serves.every((key) => /^(tcp|unix):/.test(member.remotes[key] ?? ""));
  return isOpen ? [{ ...member, host: { kind: "none" }, tools: { kind: "none" } }] : [];
}

function hostsOf({ addresses }: SiteMember): (string | undefined)[] {
  return Object.values(addresses).map(hostOf);
}
