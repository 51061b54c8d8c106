/** Reports backups of a cluster that wiped members have bootstrapped. A new directory has no earlier backup that would show the loss. */
import { listBackups, type TakenSet, type TakeOptions } from "@ovnha/backup";
import type { Site } from "@ovnha/cluster/core";
import { completeCommand } from "../report/advice.ts";
import type { SiteFlags } from "../site/options.ts";

/** Returns whether the records on the members can be read. The chart's backup pods have no credentials for that. */
export function canReadHosts({ members }: Site): boolean {
  return process.env["OVNHA_NO_TUNNEL"] !== "1" && members.some(({ host }) => host.kind !== "none");
}

/** Returns a message for each such backup, by its path. */
export async function unacceptedBackups(
  { backups }: TakenSet,
  { site, into, signal }: Pick<TakeOptions, "into" | "signal"> & { readonly site?: Site | undefined },
  flags: SiteFlags,
): Promise<Map<string, string>> {
  if (site === undefined || !canReadHosts(site)) return new Map();
  // A scheduled backup of an unchanged cluster needs no access to the members' hosts.
  const earlier =
    into === undefined || into === "-" ? [] : (await listBackups(into)).backups.filter(({ verified }) => verified);
  const first = backups.filter(
    ({ manifest: { cluster, source } }) =>
      source.kind === "server" && cluster && !earlier.some(({ manifest }) => manifest.cluster?.cid === cluster.cid),
  );
  if (first.length === 0) return new Map();
  const { findUnacceptedClusters } = await import("@ovnha/operations/site");
  // The backup exists already, and must not fail because the hosts cannot be asked.
  const unaccepted = await findUnacceptedClusters(site, signal).catch((): string[] => []);
  return new Map(
    first
      .filter(({ manifest }) => unaccepted.includes(manifest.cluster?.cid ?? ""))
      .map(({ path, manifest: { database, cluster } }) => [
        path,
        `${database}: this backup may be empty. It comes from cluster ${cluster?.cid}, which the keeper (ovnha keep) has recorded as not being your original cluster. Keep your earlier backups, and run: ${completeCommand("ovnha doctor", flags)}`,
      ]),
  );
}
