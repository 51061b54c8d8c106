/** A site of which only the addresses for clients are known. */
import { formatEndpoint, parseRemotes } from "@ovnha/client/core";
import { hasHostName } from "@ovnha/client/internal";
import { ClusterError } from "../error.ts";
import { resolveSite } from "./resolve.ts";
import type { MemberFile } from "./site-file.ts";
import type { Site } from "./site.ts";
import { databaseName } from "./targets.ts";

/**
 * Makes a site from lists of client addresses, as `--nb`, `--sb`, `OVN_NB_DB` and `OVN_SB_DB` hold them.
 * Such a site can be observed; commands do not reach its members. A host name stands for all servers at its addresses.
 *
 * @throws ClusterError `INVALID_CONFIG` if no address is given, or one that waits for connections; ValueError for text that
 * is not an address.
 */
export function siteOfRemotes(nb: string | undefined, sb: string | undefined): Site {
  const site = resolveSite({ members: membersOfRemotes(nb, sb) }, "the client addresses");
  const members = site.members.map((member) => ({ ...member, host: NOWHERE, tools: NOWHERE }));
  const hasNames = [nb, sb].some((list) => list !== undefined && parseRemotes(list).endpoints.some(hasHostName));
  return { ...site, members, ...(hasNames && { hasUnresolvedNames: true }) };
}

/** With `--db ic-nb` or `--db ic-sb`, the addresses of `--nb` or `--sb` are those of the interconnection. */
export function withInterconnect(site: Site, databases: readonly string[] = []): Site {
  const wanted = databases.map(databaseName);
  const members = site.members.map((member) => {
    const moved = member.serves.filter((key) => wanted.includes(databaseName(`ic-${key}`)));
    const others = Object.fromEntries(moved.map((key) => [databaseName(`ic-${key}`), { remote: member.remotes[key] }]));
    return { ...member, others, serves: member.serves.filter((key) => !moved.includes(key)) };
  });
  return { ...site, members };
}

const NOWHERE = { kind: "none" } as const;

/** One member for each host of the addresses, with the server of each list on that host. */
export function membersOfRemotes(nb: string | undefined, sb: string | undefined): MemberFile[] {
  const members = new Map<string, { readonly nb?: string; readonly sb?: string }>();
  for (const [key, remotes] of [
    ["nb", nb],
    ["sb", sb],
  ] as const) {
    for (const endpoint of remotes === undefined ? [] : parseRemotes(remotes).endpoints) {
      const remote = formatEndpoint(endpoint);
      if (endpoint.kind !== "tcp" && endpoint.kind !== "ssl" && endpoint.kind !== "unix")
        throw new ClusterError(
          "INVALID_CONFIG",
          `${remote} is a listener address; specify the address that clients connect to, such as tcp:10.0.0.1:6641`,
        );
      const host = endpoint.kind === "unix" ? endpoint.path : endpoint.host;
      // A second server of the same database on one host, as in a test on loopback, is a member of its own.
      const name = members.get(host)?.[key] === undefined ? host : remote;
      members.set(name, { ...members.get(name), [key]: remote });
    }
  }
  if (members.size === 0)
    throw new ClusterError(
      "INVALID_CONFIG",
      "no client address was specified; list one for each member, separated by commas",
    );
  return [...members].map(([name, { nb: northbound, sb: southbound }]) => ({
    name,
    nb: northbound ?? false,
    sb: southbound ?? false,
  }));
}
