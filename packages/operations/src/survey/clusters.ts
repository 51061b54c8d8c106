/** Groups the servers by cluster, and judges the clusters that are not the site's own. */
import { type DatabaseKey, majorityOf } from "@ovnha/cluster/internal/core";
import { formerAddresses } from "./former-addresses.ts";
import { isSameAddress, type Listed, type Server } from "./server.ts";
import type { Evidence } from "./survey.ts";

/** The servers with content, by cluster id. */
export function clustersOf(servers: readonly Server[]): Map<string, Server[]> {
  const clusters = new Map<string, Server[]>();
  for (const server of servers) {
    const { clusterId, isJoining } = server;
    if (clusterId !== undefined && !isJoining) clusters.set(clusterId, [...(clusters.get(clusterId) ?? []), server]);
  }
  return clusters;
}

export function hasLeader(servers: readonly Server[]): boolean {
  return servers.some(({ view }) => view.row?.leader === true);
}

export function lists(listed: readonly Listed[], address: string | undefined): boolean {
  return listed.some((line) => isSameAddress(line.address, address));
}

/**
 * Returns whether the servers are pods of one Kubernetes workload. None of them can then be in the site by mistake, even at an
 * address that the cluster has never listed.
 */
export function isOneWorkload(servers: readonly Server[]): boolean {
  const workloads = servers.map(({ member: { tools } }) =>
    tools.kind === "pod" && tools.selector !== undefined && tools.pod === undefined
      ? JSON.stringify([tools.kubeconfig, tools.context, tools.namespace, tools.selector])
      : undefined,
  );
  return workloads.every((workload) => workload !== undefined && workload === workloads[0]);
}

/**
 * - `foreign`: it has nothing to do with the operator's cluster, or has members outside of the site. It is never changed.
 * - `empty`: a wiped member created it, and no client has stored anything.
 * - `ended`: too few of its files are left for a majority, as after a rebuild.
 * - `rival`: it has rows, and it works or could work.
 */
export type OtherCluster = "foreign" | "empty" | "ended" | "rival";

/** The site's own cluster lists the servers `listed`. */
type OwnCluster = {
  readonly key: DatabaseKey;
  readonly servers: readonly Server[];
  readonly listed: readonly Listed[];
  readonly options: Evidence;
};

/** Judges the cluster of a server that does not belong to the site's own cluster. */
export function judgeOther({ clusterId = "" }: Server, { key, servers, listed, options }: OwnCluster): OtherCluster {
  const ours = [...listed.map(({ address }) => address), ...formerAddresses(key, options)];
  const own = servers.filter((server) => server.clusterId === clusterId);
  const addresses = [...own, ...own.flatMap(({ listed }) => listed)].map(({ address }) => address);
  const isInSite = (address: string | undefined): boolean =>
    servers.some((server) => isSameAddress(server.address, address));
  const isRelated =
    listed.length === 0 ||
    isOneWorkload(servers) ||
    options.kept?.[key]?.related?.includes(clusterId) === true ||
    addresses.some((address) => ours.some((one) => isSameAddress(one, address)));
  if (!isRelated || !addresses.every(isInSite)) return "foreign";
  if (options.rows?.[key]?.[clusterId] === 0) return "empty";
  const unread = servers.filter((server) => server.disk === undefined && server.clusterId === undefined);
  const size = Math.min(...own.map(({ listed }) => listed.length));
  const isConnected = own.some(({ view }) => view.row?.connected === true);
  return !isConnected && own.length + unread.length < majorityOf(size) ? "ended" : "rival";
}
