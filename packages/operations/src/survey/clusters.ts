/** Which of the clusters on the members is the operator's, and what the others are. */
import { majorityOf } from "@ovnha/cluster/core";
import { isSameAddress, type Listed, type Server, STANDALONE } from "./server.ts";

type Rows = Readonly<Record<string, number>>;

/** The servers with content, by cluster id. */
export function clustersOf(servers: readonly Server[]): Map<string, Server[]> {
  const clusters = new Map<string, Server[]>();
  for (const server of servers) {
    const { clusterId, isJoining } = server;
    if (clusterId !== undefined && !isJoining) clusters.set(clusterId, [...(clusters.get(clusterId) ?? []), server]);
  }
  return clusters;
}

/**
 * Returns the id of the cluster to recover if none is known from before: one with rows before an empty one, then the one that
 * lists most members of the site, then the one with most files. Undefined if there is none, or if two are equal. A wrong choice
 * loses nothing, because another cluster with rows is never changed without the operator.
 */
export function likeliestCluster(servers: readonly Server[], rows: Rows): string | undefined {
  const ranked = [...clustersOf(servers)]
    .filter(([id]) => !id.startsWith(STANDALONE))
    .map(([id, own]) => {
      const listed = own.flatMap((server) => server.listed);
      const covered = servers.filter((server) => lists(listed, server.address)).length;
      return { id, score: [Number(rows[id] !== 0), covered, own.length] };
    })
    .sort((a, b) => compareScores(b.score, a.score));
  const [best, second] = ranked;
  return second !== undefined && compareScores(best?.score ?? [], second.score) === 0 ? undefined : best?.id;
}

function compareScores(a: readonly number[], b: readonly number[]): number {
  return a.map((value, index) => value - (b[index] ?? 0)).find((difference) => difference !== 0) ?? 0;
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

/** Judges the cluster of a server that does not belong to the operator's cluster, which lists `ours`. */
export function judgeOther(
  { clusterId = "" }: Server,
  servers: readonly Server[],
  ours: readonly Listed[],
  rows: Rows,
): OtherCluster {
  const own = servers.filter((server) => server.clusterId === clusterId);
  const addresses = [...own, ...own.flatMap(({ listed }) => listed)].map(({ address }) => address);
  const isInSite = (address: string | undefined): boolean =>
    servers.some((server) => isSameAddress(server.address, address));
  const isRelated = ours.length === 0 || isOneWorkload(servers) || addresses.some((address) => lists(ours, address));
  if (!isRelated || !addresses.every(isInSite)) return "foreign";
  if (rows[clusterId] === 0) return "empty";
  const unread = servers.filter((server) => server.disk === undefined && server.clusterId === undefined);
  const size = Math.min(...own.map(({ listed }) => listed.length));
  const isConnected = own.some(({ view }) => view.row?.connected === true);
  return !isConnected && own.length + unread.length < majorityOf(size) ? "ended" : "rival";
}
