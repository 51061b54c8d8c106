/** Probes of every database of a site: one write, and the whole content of all members. */
import type { Site } from "@ovnha/cluster";
import { clientRemotesOf, dialerOf, tlsOf } from "@ovnha/cluster/internal";
import { SLOW_WRITE_MS } from "@ovnha/cluster/internal/core";
import { compareContent, type ContentResult } from "../../execute/probe/edge/content.ts";
import { type ProbeResult, probeWrite } from "../../execute/probe/edge/write.ts";
import type { ProbeTarget } from "../../execute/probe/test-write.ts";

export type Named<T> = T & { readonly database: string };

function reachable(site: Site, databases: readonly string[] | undefined): [string, string[]][] {
  return [...clientRemotesOf(site, databases)].filter(([, remotes]) => remotes.length > 0);
}

/**
 * Writes through the first member that accepts it. Another member is asked only if nothing was sent to the one before.
 * `targets` has the rows that earlier probes used, by database, and gets the ones of this probe.
 */
export function probeWrites(
  site: Site,
  databases?: readonly string[],
  targets: Map<string, ProbeTarget> = new Map(),
): Promise<Named<ProbeResult>[]> {
  const [tls, transport] = [tlsOf(site), dialerOf(site)];
  return Promise.all(
    reachable(site, databases).map(async ([database, remotes]) => {
      let last: ProbeResult | undefined;
      for (const remote of remotes) {
        last = await probeWrite(remote, { database, tls, transport, target: targets.get(database) });
        if (last.type === "committed") targets.set(database, last.target);
        if (last.type !== "failed" || last.isSent) break;
      }
      return { ...(last as ProbeResult), database };
    }),
  );
}

/** Writes are slow only if this many in a row are. */
const SLOW_WRITES = 3;

/** Like {@link probeWrites}, but it repeats a slow write, and returns the last result of each database. */
export async function probeUntilFast(site: Site, databases?: readonly string[]): Promise<Named<ProbeResult>[]> {
  const last = new Map<string, Named<ProbeResult>>();
  let due = databases;
  for (let round = 0; round < SLOW_WRITES && (round === 0 || due?.length !== 0); round++) {
    const probes = await probeWrites(site, due);
    for (const probe of probes) last.set(probe.database, probe);
    due = probes.flatMap((one) => (one.type === "committed" && one.latencyMs > SLOW_WRITE_MS ? one.database : []));
  }
  return [...last.values()];
}

export function compareContents(site: Site, databases?: readonly string[]): Promise<Named<ContentResult>[]> {
  const [tls, transport] = [tlsOf(site), dialerOf(site)];
  return Promise.all(
    reachable(site, databases).map(async ([database, remotes]) => ({
      ...(await compareContent(remotes, { database, tls, transport })),
      database,
    })),
  );
}
