/** The facts of a site with both databases, for tests of notices. */
import { AT_MS, changeRow, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { assess, type MemberClients, type NoticeFacts, type ServiceReading } from "../src/core.ts";

export const NORTH = { nbCfg: 5, sbCfg: 5, nbCfgMs: 1, sbCfgMs: 2, hadNorthd: true };

/** Returns a cluster in which node3 has another cluster ID. */
export function splitCluster(): SampleCluster {
  const cluster = new SampleCluster(3);
  const uuid = "99999999-aaaa-4bbb-8ccc-000000000000";
  cluster.at(3).change(() => ({ clusterId: { short: "9999", uuid } }));
  changeRow(cluster, 3, { cid: uuid });
  return cluster;
}

/** Returns a log whose lines were written `agoMs` before the observation. */
export function logOf(agoMs: number, ...messages: string[]): MemberClients["northdLog"] {
  const lines = messages.map(
    (message, index) => `${new Date(AT_MS - agoMs).toISOString()}|${String(index + 2).padStart(5, "0")}|${message}`,
  );
  return { path: "log", text: lines.join("\n"), hostMs: AT_MS };
}

/** Returns a log that repeats a message until the observation. */
export function repeatedLog(message: string, count: number, everyMs: number): NonNullable<MemberClients["northdLog"]> {
  const lines = Array.from({ length: count }, (_, index) => {
    const time = new Date(AT_MS - (count - 1 - index) * everyMs).toISOString();
    return `${time}|${String(index + 2).padStart(5, "0")}|${message}`;
  });
  return { path: "log", text: lines.join("\n"), hostMs: AT_MS };
}

export const EXPIRED = "stream_ssl|WARN|SSL_read: error:0A000415:SSL routines::sslv3 alert certificate expired";

export const cpuLine = (percent: number): string =>
  `poll_loop|INFO|wakeup due to [POLLIN] on fd 11 (<->/run/nb.sock) at lib/stream-fd.c:157 (${percent}% CPU usage)`;

/** Returns facts with three equal readings. `clients` describes node1, node2 and so on. */
export function siteFacts(
  clients: readonly Partial<MemberClients>[],
  reading: Partial<ServiceReading> = {},
  cluster: SampleCluster = new SampleCluster(3),
): NoticeFacts {
  const one = cluster.observation();
  const judged = assess(one);
  const both = <T>(items: readonly T[]) =>
    ["OVN_Northbound", "OVN_Southbound"].flatMap((database) => items.map((each) => ({ ...each, database })));
  const databases = both(one.databases).map(({ database, members }, at) => ({
    database,
    members: members.map((seen, index) => ({
      ...seen,
      asked: { remote: `tcp:10.0.0.${index + 1}:${6641 + at}`, control: "/var/run/ovn/db.ctl" },
    })),
  }));
  const members = clients.map(
    (more, at): MemberClients => ({ member: `node${at + 1}`, state: "standby", cutOff: [], folder: "/run", ...more }),
  );
  return {
    observation: { ...one, databases },
    verdict: { ...judged, databases: both(judged.databases) },
    readings: [0, 1, 2].map((index) => ({
      atMs: AT_MS + 1_000 * index,
      members,
      north: NORTH,
      isFromOtherNorthbound: false,
      ...reading,
    })),
    duration: String,
  };
}
