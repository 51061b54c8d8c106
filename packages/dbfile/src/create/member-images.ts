/** The headers and first records of all members of a new cluster. */
import { createClusterImage, type DiskImage } from "@ovnha/raft";
import { DbFileError } from "../error.ts";
import { checkElectionTimer, checkId, checkIndex, checkServers } from "./new-member.ts";

export type NewMemberFile = {
  /** Of the new file. */
  readonly path: string;
  /** The address for other members: `tcp:HOST:PORT`, `ssl:HOST:PORT` or `unix:PATH`. */
  readonly localAddress: string;
  /** Never use a server id twice. */
  readonly serverId: string;
};

type Cluster = {
  readonly members: readonly NewMemberFile[];
  readonly clusterId: string;
  readonly entryId: string;
  readonly index?: number | undefined;
  readonly electionTimerMs?: number | undefined;
};

/** Checks the arguments, and returns a function from the name of the database to the images. @throws DbFileError `ARGUMENT` */
export function memberImages(cluster: Cluster): (name: string) => DiskImage[] {
  const { members } = cluster;
  const [cid, eid] = [checkId(cluster.clusterId, "cluster ID"), checkId(cluster.entryId, "entry ID")];
  const index = checkIndex(cluster.index) ?? 1;
  const timerMs = checkElectionTimer(cluster.electionTimerMs);
  const servers = Object.fromEntries(members.map(({ serverId, localAddress }) => [serverId, localAddress]));
  if (members.length === 0 || Object.keys(servers).length < members.length)
    throw new DbFileError("ARGUMENT", '"members" is empty or has a duplicate server ID. List each member once');
  const checked = members.map((member) => ({ ...member, ...checkServers({ ...cluster, ...member, servers }) }));
  const timer = timerMs === undefined ? {} : { electionTimerMs: timerMs };
  return (name) =>
    checked.map(({ serverId: sid, localAddress: address, servers }) =>
      createClusterImage({ sid, cid, eid, servers, index, name, address, data: null, ...timer }),
    );
}
