/** What a program outside of a simulated cluster can observe: the same answers that real servers give. */
import type {
  Answer,
  ClusterStatus,
  DiskFacts,
  MemberObservation,
  Observation,
  ServerRow,
  StatusAnswer,
} from "@ovnha/cluster/core";
import { type NodeStatus, nodeStatus } from "@ovnha/raft";
import { contentOf } from "../loaded/images.ts";
import { DATABASE } from "../world/boot.ts";
import type { Host } from "../world/host.ts";
import type { Server } from "../world/server.ts";
import type { World } from "../world/world.ts";

type PrintedId = { readonly short: string; readonly uuid: string };
const printed = (uuid: string): PrintedId => ({ short: uuid.slice(0, 4), uuid });

/**
 * Asks every member for its status, as `observe` of `@ovnha/cluster` does. Times are milliseconds since the schedule began.
 * `from` is the host that asks: servers that it cannot reach do not answer. Default: every server can be reached.
 */
export function observeWorld(world: World, from?: Host<Server>, readsHosts = false): Observation {
  const nowMs = Math.round((world.nowUs - world.trace.zeroUs) / 1000);
  const members = world.hosts
    .filter(({ isMember }) => isMember || readsHosts)
    .map((host) => ({
      ...observeMember(world, host, from, nowMs),
      ...(readsHosts && readHost(world, host, from, nowMs)),
    }));
  return { startedMs: nowMs, endedMs: nowMs, databases: [{ database: DATABASE, members }] };
}

/** Free space of a disk that is not full. */
export const ROOM_BYTES: number = 2 ** 40;

function reaches({ net }: World, from: Host<Server> | undefined, host: Host<Server>): boolean {
  if (!host.hasPower) return false;
  return from === undefined || (!net.isBlocked(from.index, host.index) && !net.isBlocked(host.index, from.index));
}

/** The file and the log of a host. Of all that a server logs, only slow syncs are simulated. */
function readHost(
  world: World,
  host: Host<Server>,
  from: Host<Server> | undefined,
  nowMs: number,
): Pick<MemberObservation, "disk" | "logText"> {
  const { disk, server, name } = host;
  const times = { via: host.address, atMs: nowMs, tookMs: 0 };
  if (!reaches(world, from, host))
    return { disk: { ok: false, error: { code: "TIMEOUT", message: `${name} did not answer in time` }, ...times } };
  const image = disk.image();
  const value: DiskFacts = {
    process: server === undefined ? "stopped" : "running",
    freeBytes: disk.isFull ? 0 : ROOM_BYTES,
    ...(image && { file: contentOf(image) }),
  };
  const lines = (server === undefined ? [] : host.slowSyncs)
    .filter(({ endUs }) => endUs <= world.nowUs)
    .map(({ endUs, takesUs }) => {
      const at = new Date((endUs - world.trace.zeroUs) / 1000).toISOString();
      return `${at}|00002|timeval(log_fsync1)|WARN|Unreasonably long ${Math.round(takesUs / 1000)}ms poll interval\n`;
    });
  return { disk: { ok: true, value, ...times }, logText: lines.join("") };
}

export function observeMember(
  world: World,
  host: Host<Server>,
  from: Host<Server> | undefined,
  nowMs: number,
): MemberObservation {
  const { server, name } = host;
  const times = { via: host.address, atMs: nowMs, tookMs: 0 };
  const isReachable = reaches(world, from, host);
  if (server === undefined || server.isPaused || !isReachable) {
    const isSilent = !isReachable || server?.isPaused === true;
    const error = isSilent
      ? ({ code: "TIMEOUT", message: `${name} did not answer in time` } as const)
      : ({
          code: "UNREACHABLE",
          reason: "NOT_LISTENING",
          message: `no server is listening on ${name} (ECONNREFUSED)`,
        } as const);
    return { member: name, asked: {}, server: { ok: false, error, ...times }, status: { ok: false, error, ...times } };
  }
  const status = nodeStatus(server.node, server.nowMs);
  const row: Answer<ServerRow> = { ok: true, value: rowOf(status), ...times };
  const answer: StatusAnswer =
    status.status === "left cluster" || status.status === "failed"
      ? { type: "unknown-cluster" }
      : { type: "status", status: clusterStatusOf(status) };
  return { member: name, asked: {}, server: row, status: { ok: true, value: answer, ...times } };
}

function rowOf({ name, connected, role, clusterId, serverId, index, remotesForJoining }: NodeStatus): ServerRow {
  return {
    ...{ name, model: "clustered", connected, leader: role === "leader", hasSchema: remotesForJoining.length === 0 },
    ...{ sid: serverId, index, ...(clusterId !== undefined && { cid: clusterId }) },
  };
}

/** The fields that ovsdb-server prints for `cluster/status`. */
function clusterStatusOf(status: NodeStatus): ClusterStatus {
  const nicknameOf = (uuid: string | undefined): string =>
    uuid === undefined ? "unknown" : uuid === status.serverId ? "self" : uuid.slice(0, 4);
  const member = ({
    serverId,
    address,
  }: NodeStatus["servers"][number]): PrintedId & { nickname: string; address: string } => ({
    ...printed(serverId),
    nickname: serverId.slice(0, 4),
    address,
  });
  return {
    nickname: status.serverId.slice(0, 4),
    name: status.name,
    clusterId: status.clusterId === undefined ? "not yet known" : printed(status.clusterId),
    serverId: printed(status.serverId),
    address: status.address,
    state: status.status,
    adding: status.adding.map((each) => ({ ...member(each), phase: each.phase })),
    ...(status.removing && { removing: { ...member(status.removing), phase: status.removing.phase } }),
    role: status.role,
    term: status.term,
    leader: nicknameOf(status.leader),
    vote: nicknameOf(status.vote),
    electionTimer: { ms: status.electionTimerMs },
    log: { start: status.logStart, end: status.logEnd },
    uncommitted: status.uncommitted,
    unapplied: status.unapplied,
    connections: status.connections.map(({ incoming, connected, serverId }) => ({
      direction: incoming ? "in" : "out",
      nickname: serverId.slice(0, 4),
      isConnected: connected,
    })),
    disconnections: status.disconnections,
    servers: status.servers.map((each) => ({
      ...member(each),
      isSelf: each.self,
      ...(each.nextIndex !== undefined && { nextIndex: each.nextIndex }),
      ...(each.matchIndex !== undefined && { matchIndex: each.matchIndex }),
      ...(each.lastMessageMs !== undefined && { lastMessageMs: each.lastMessageMs }),
    })),
    unknownLines: [],
  };
}
