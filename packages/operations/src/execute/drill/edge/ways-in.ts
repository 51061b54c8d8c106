/** Finds out, before a drill, whether clients on this machine can write through every member. */
import { accessesOf, dialerOf, tlsOf } from "@ovnha/cluster/internal";
import { remotesForClients, type Site, targetsOf } from "@ovnha/cluster/internal/core";
import { formatEndpoint, parseRemotes } from "@ovnha/client/core";
import { probeWrite } from "../../probe/edge/write.ts";
import type { ProbeTarget } from "../../probe/test-write.ts";

/** The address of each member by its name, written as the status of a client writes it, and the row for these writes. */
export type WaysIn = { readonly remotes: ReadonlyMap<string, string>; readonly target: ProbeTarget };

/** Writes once through each member, because any of them may become the leader. Returns a text if that is not possible. */
export async function findWaysIn(
  site: Site,
  database: string,
  signal: AbortSignal | undefined,
): Promise<WaysIn | string> {
  const remotes = new Map<string, string>();
  let target: ProbeTarget | undefined;
  for (const server of targetsOf(accessesOf(site), [database]).get(database) ?? []) {
    if (server.isRelay === true) continue;
    let why = 'the site file has no "remote" for this member that this machine can use';
    for (const remote of remotesForClients(site, server)) {
      const probe = await probeWrite(remote, { database, target, tls: tlsOf(site), transport: dialerOf(site), signal });
      if (probe.type === "impossible")
        return `${probe.why}, so no test write is possible. If the site has another database, you can test that one alone with --db`;
      if (probe.type === "failed") why = probe.why;
      else {
        target = probe.target;
        remotes.set(server.member, parseRemotes(remote).endpoints.map(formatEndpoint).join());
        break;
      }
    }
    if (!remotes.has(server.member))
      return `cannot write to ${database} through ${server.member}: ${why}. Run the command on a host that can write to every member`;
  }
  return target === undefined ? `no member serves ${database}` : { remotes, target };
}
