/** Gives and withdraws the admission of a bootstrap, and stores the cluster that results from it. */
import { IDENTITY_PATH } from "@ovnha/backup/internal";
import type { Observation } from "@ovnha/cluster/core";
import { admissionPath, kubeOvnClusterOf, withdrawOnKubernetes } from "@ovnha/cluster/internal";
import type { DatabaseKey, Site, SiteMember } from "@ovnha/cluster/internal/core";
import { keyOfDatabase } from "../../plan/site.ts";
import { placesOf } from "../../survey/edge/places.ts";
import { admittedAcceptance, admittedStandaloneMs } from "../../survey/identity-records.ts";
import { selectClusters } from "../acceptance.ts";
import { type StoreOptions, storeAcceptance } from "./accept.ts";

/** Arguments: the admission's file, and the clusters that are given up. The time is the host's own, as is that of its guard. */
const ADMIT = [
  'umask 027; set -C; file=$1 new="$1.$$.tmp"; shift',
  `printf '%s\\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$@" >"$new" && sync "$new" && mv -f "$new" "$file" && exit`,
  'rm -f "$new"; exit 1',
].join("; ");

/** One member's server of one database. */
export type AdmittedServer = { readonly member: SiteMember; readonly key: DatabaseKey };

/** Lets the guard of a host pass one start without the clusters `givenUp`. Returns the reason if that fails. */
export async function admitOnHost(
  site: Site,
  server: AdmittedServer,
  givenUp: readonly string[],
  signal: AbortSignal | undefined,
): Promise<string[]> {
  return await changeAdmission(site, server, (path) => ["sh", "-c", ADMIT, "ovnha", path, ...givenUp], signal);
}

/** Removes the admissions of these databases, on either platform. Returns one message for each place that could not be changed. */
export async function removeAdmissions(
  site: Site,
  keys: readonly DatabaseKey[],
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const at = kubeOvnClusterOf(site);
  if (at !== undefined)
    return await withdrawOnKubernetes(at, keys, signal).then(
      () => [],
      (error: Error) => [error.message],
    );
  const servers = site.members.flatMap((member) =>
    member.serves.filter((key) => keys.includes(key)).map((key) => ({ member, key })),
  );
  const failures = servers.map((server) => changeAdmission(site, server, (path) => ["rm", "-f", "--", path], signal));
  return [...new Set((await Promise.all(failures)).flat())];
}

async function changeAdmission(
  site: Site,
  { member, key }: AdmittedServer,
  command: (path: string) => string[],
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const path = admissionPath(site.identity ?? IDENTITY_PATH, member.databases[key].file);
  try {
    const { exitCode, stderr } = await placesOf(site, undefined, signal).host(member.name).run(command(path));
    return exitCode === 0 ? [] : [`${member.name}: cannot change ${path}: ${stderr.trim()}`];
  } catch (error) {
    signal?.throwIfAborted();
    return [`${member.name}: ${(error as Error).message}`];
  }
}

/**
 * Stores the acceptance of each database that an admitted bootstrap has created, because the guard's receipt counts only for a day.
 * It runs no command unless there is such a database. Returns one message for each place that could not be updated.
 */
export async function settleAdmissions(site: Site, observation: Observation, options: StoreOptions): Promise<string[]> {
  const selected = observation.databases.flatMap((seen) => {
    const clusterId = admittedAcceptance(seen)?.clusterId;
    if (clusterId === undefined && admittedStandaloneMs(seen) === undefined) return [];
    const clusterIds = clusterId === undefined ? [] : [clusterId];
    return selectClusters(site, { ...observation, databases: [seen] }, clusterIds).selected;
  });
  if (selected.length === 0) return [];
  const keys = selected.flatMap(({ database }) => keyOfDatabase(database) ?? []);
  // A pod cannot remove the admission that it has used. On hosts, the other members still need theirs to join.
  const open = kubeOvnClusterOf(site) === undefined ? [] : await removeAdmissions(site, keys, options.signal);
  return [...open, ...(await storeAcceptance(site, observation, selected, options))];
}
