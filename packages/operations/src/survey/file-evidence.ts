/** Collects what files say about each cluster: those in use on the members, those that plans have set aside, and the backups. */
import { DATABASE_NAMES, type DatabaseKey, HERE } from "@ovnha/cluster/internal/core";
import { type ClusterEvidence, REBUILT_INDEX_MIN } from "@ovnha/cluster/internal";
import { clustersOf, isOneWorkload } from "./clusters.ts";
import type { SourceFacts } from "./facts.ts";
import { formerAddresses } from "./former-addresses.ts";
import { isSameAddress, type Server, STANDALONE } from "./server.ts";
import type { Evidence } from "./survey.ts";

/** Returns the files of a database that no server uses: those that plans have set aside, and backups. */
export function savedFiles(key: DatabaseKey, { setAside = [], backups = [] }: Evidence): SourceFacts[] {
  return [...setAside, ...backups].filter(({ database }) => database === key);
}

/** Returns the evidence in the files that a survey has read. */
export function fileEvidence(key: DatabaseKey, servers: readonly Server[], evidence: Evidence): ClusterEvidence[] {
  const summaries = evidence.clusterBackups?.[key] ?? [];
  const rememberedId = evidence.history?.databases[DATABASE_NAMES[key]]?.clusterId;
  const inUse = [...clustersOf(servers)]
    .filter(([id]) => !id.startsWith(STANDALONE))
    .map(([id, own]) => {
      const listed = own.flatMap((server) => server.listed.map(({ address }) => address));
      // The addresses in the history are those of the cluster that it remembers.
      const former = formerAddresses(key, id === rememberedId ? evidence : { ...evidence, history: undefined });
      return {
        ...clusterInUse(id, own, key, evidence),
        listed: membersAt(listed, servers),
        places: placesAt([...listed, ...former], servers),
      };
    });
  const saved = savedFiles(key, evidence).flatMap((file): ClusterEvidence[] => {
    const { cid: clusterId, at, addresses, takenMs, startMs = takenMs } = file;
    const places = addresses && placesAt(addresses, servers);
    // A file from other addresses is another site's.
    if (clusterId === undefined || places?.length === 0) return [];
    // The summary knows which backups were read from a running server, and which were copied from a stopped one's file.
    const isSummarized = at === HERE && summaries.some((summary) => summary.clusterId === clusterId);
    const times = isSummarized ? {} : { firstMs: startMs, lastMs: takenMs };
    return [{ clusterId, places, ...times }, origin(clusterId, key, evidence)];
  });
  const backedUp = summaries.map(({ lastMs, servedMs = lastMs, ...rest }) => ({ ...rest, lastMs: servedMs }));
  // A first backup can be much later than the cluster's creation. Where its file does not show that, it stays unknown.
  const ageless = inUse.filter(({ firstMs }) => firstMs === undefined).map(({ clusterId }) => clusterId);
  return [...inUse, ...saved, ...backedUp].map((cluster) =>
    ageless.includes(cluster.clusterId) ? { ...cluster, firstMs: undefined } : cluster,
  );
}

function clusterInUse(id: string, own: readonly Server[], key: DatabaseKey, evidence: Evidence): ClusterEvidence {
  const { lastWriteMs, bornMs } = evidence.clusters?.[key]?.[id] ?? {};
  const writes = [lastWriteMs, ...own.map(({ file }) => file?.lastWriteMs)].filter((ms) => ms !== undefined);
  // A rebuild from the runbook leaves no record, but its log index shows it.
  const isRebuilt = own.some(({ log }) => log.index >= REBUILT_INDEX_MIN);
  return {
    ...origin(id, key, evidence),
    ...(isRebuilt && { beganWithRows: true, confirmedMs: bornMs }),
    // The age of a compacted file is that of its lock file, which is too late if the directory was copied.
    firstMs: bornMs === undefined ? undefined : Math.min(bornMs, ...writes),
    lastMs: writes.length === 0 ? bornMs : Math.max(...writes),
    members: own.map(({ name }) => name),
    hasLeader: own.some(({ view }) => view.row?.leader === true),
  };
}

function origin(clusterId: string, key: DatabaseKey, { clusters, rows }: Evidence): ClusterEvidence {
  const { globalRow, began, bornMs } = clusters?.[key]?.[clusterId] ?? {};
  const isEmpty = rows?.[key]?.[clusterId] === 0;
  return { clusterId, globalRow, beganWithRows: began === "with rows", firstMs: bornMs, isEmpty };
}

function membersAt(addresses: readonly string[], servers: readonly Server[]): string[] {
  return servers.flatMap(({ name, address }) => (addresses.some((one) => isSameAddress(one, address)) ? name : []));
}

/** The pods of one workload take each other's places, so a cluster that has run on one of them counts for all. */
function placesAt(addresses: readonly string[], servers: readonly Server[]): string[] {
  const members = membersAt(addresses, servers);
  return members.length > 0 && isOneWorkload(servers) ? servers.map(({ name }) => name) : members;
}
