/** What ovnha observes of the servers and the hosts. */
import type { ClusterStatus, DiskFacts, MemberObservation, Observation, PeerConnection } from "@ovnha/cluster/core";
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { mergeRecords } from "../../src/plan/record.ts";
import { type MemberFacts, type RestoreFacts, uuidsFor } from "../../src/survey/facts.ts";
import { hostsOf } from "../rehearse/states.ts";
import {
  addressOf,
  type ClusterFile,
  type Member,
  type Quorum,
  rowsOf,
  type SetAsideFile,
  site,
  type World,
} from "./world.ts";

export const FILE_BYTES = 100_000;
const CELLS_PER_ROW = 12;
const VOLUME = { type: "ext4", sizeBytes: 1e10, isRoot: false };
const REFUSED = { code: "UNREACHABLE", reason: "NOT_LISTENING", message: "connect ECONNREFUSED" } as const;

const TIMEOUT = { code: "TIMEOUT", message: "no answer" } as const;

const short = (id: string): string => id.slice(0, 4);

export const pathOf = (key: DatabaseKey): string => site.profile.databases[key].file;
export const setAsidePath = (key: DatabaseKey, { plan, state }: SetAsideFile): string =>
  pathOf(key).replace(/[^/]*$/, (name) => `ovnha-restore-${plan}/${state}/${name}`);

/** Observes both databases. `agoMs` dates the observation back, for the earlier samples of one survey. */
export function observationOf(world: World, agoMs = 0): Observation {
  const atMs = world.nowMs - agoMs;
  const databases = DATABASE_KEYS.map((key) => {
    const quorums = world.quorums(key);
    const members = world.members.map((member) => {
      const quorum = quorums.find((each) => each.members.includes(member));
      return observeMember(world, member, key, quorum, atMs);
    });
    return { database: DATABASE_NAMES[key], members };
  });
  return { startedMs: atMs, endedMs: atMs, databases };
}

function observeMember(
  world: World,
  member: Member,
  key: DatabaseKey,
  quorum: Quorum | undefined,
  atMs: number,
): MemberObservation {
  const times = { via: member.name, atMs, tookMs: 0 };
  const answer = <T>(value: T) => ({ ok: true, value, ...times }) as const;
  const asked = { remote: `tcp:${member.name}.invalid:6641`, control: "/run/db.ctl" };
  if (member.isDown) {
    const silence = { ok: false, error: TIMEOUT, ...times } as const;
    return { member: member.name, asked, server: silence, status: silence, disk: silence };
  }
  const common = { member: member.name, asked, disk: answer(diskFacts(world, member, key)) };
  const { file } = member.disk[key];
  if (file === undefined || !member.runs[key]) {
    const refused = { ok: false, error: REFUSED, ...times } as const;
    return { ...common, server: refused, status: refused };
  }
  const { clusterId: cid, serverId: sid, index, data } = file;
  const state = { connected: quorum !== undefined, leader: quorum?.members[0] === member };
  return {
    ...common,
    server: answer({ name: DATABASE_NAMES[key], model: "clustered", hasSchema: true, cid, sid, index, ...state }),
    status: answer({ type: "status", status: clusterStatus(world, member, key, file, quorum) }),
    memory: answer({ cells: CELLS_PER_ROW * (1 + rowsOf(data) + data.derivedRows) }),
    version: answer("ovsdb-server (Open vSwitch) 3.1.0"),
  };
}

function diskFacts(world: World, { name, disk, runs }: Member, key: DatabaseKey): DiskFacts {
  const { clockOffsetMs } = world;
  const { file, identity } = disk[key];
  return {
    process: runs[key] ? "running" : "stopped",
    freeBytes: 2 ** 40,
    volume: VOLUME,
    ...(identity && { identity }),
    ...(clockOffsetMs !== 0 && { clockOffsetMs }),
    ...(file && {
      file: {
        ...{ path: pathOf(key), format: "clustered", database: DATABASE_NAMES[key], sizeBytes: FILE_BYTES },
        ...{ clusterId: file.clusterId, serverId: file.serverId, address: addressOf(name, key) },
        ...{ term: file.term, lastTerm: file.term, lastIndex: file.index, commitIndex: file.index },
        ...{ lastWriteMs: file.lastWrite.recordedMs, hasJoined: true, hasLeft: false, electionTimerMs: 1_000 },
        ...(file.modifiedMs !== undefined && { modifiedMs: file.modifiedMs }),
        servers: Object.fromEntries(
          Object.entries(file.servers).map(([id, at]) => [id, world.listedAddress(id, at, key)]),
        ),
      },
    }),
  };
}

function clusterStatus(
  world: World,
  member: Member,
  key: DatabaseKey,
  file: ClusterFile,
  quorum: Quorum | undefined,
): ClusterStatus {
  const { clusterId, serverId, term, index } = file;
  const connected = quorum?.members.map(({ disk }) => disk[key].file!.serverId) ?? [];
  const [leaderId] = connected;
  const leads = leaderId === serverId;
  const leader = leads ? "self" : leaderId && short(leaderId);
  const peers = Object.keys(file.servers).filter((id) => id !== serverId);
  const connections = peers.flatMap((id): PeerConnection[] => [
    { direction: "out", nickname: short(id), isConnected: connected.includes(id) },
    ...(connected.includes(id) ? [{ direction: "in", nickname: short(id), isConnected: true } as const] : []),
  ]);
  const servers = Object.entries(file.servers).map(([id, name]) => ({
    ...{ nickname: short(id), short: short(id), address: world.listedAddress(id, name, key), isSelf: id === serverId },
    ...(leads && {
      nextIndex: (id === serverId ? (file.election?.index ?? index) : index) + 1,
      matchIndex: connected.includes(id) ? index : 0,
    }),
    ...(id !== serverId && { lastMessageMs: connected.includes(id) ? 50 : 600_000 }),
  }));
  return {
    nickname: short(serverId),
    name: DATABASE_NAMES[key],
    clusterId: { short: short(clusterId), uuid: clusterId },
    serverId: { short: short(serverId), uuid: serverId },
    address: addressOf(member.name, key),
    state: quorum ? "cluster member" : "disconnected from the cluster (election timeout)",
    role: leads ? "leader" : quorum ? "follower" : "candidate",
    ...{ term, leader: leader ?? "unknown", vote: leader ?? "self", electionTimer: { ms: 1_000 } },
    ...(leads && file.election && { electionWon: { agoMs: world.nowMs - file.election.atMs } }),
    ...{ log: { start: 2, end: index + 1 }, uncommitted: 0, unapplied: 0 },
    ...{ adding: [], connections, disconnections: 0, servers, unknownLines: [] },
  };
}

/** Returns what `surveyHosts` finds, with new IDs for a plan. */
export function hostFactsOf(world: World): RestoreFacts {
  const found = hostsOf(site, observationOf(world));
  return {
    ...found,
    id: world.newId().slice(0, 8),
    uuids: Array.from({ length: uuidsFor(site) }, () => world.newId()),
    members: found.members.map((facts) => withDirectory(facts, world.member(facts.name))),
    records: mergeRecords(world.reachable.flatMap(({ disk }) => disk.records)),
    northd: { m1: "active", m2: "standby", m3: "standby" },
  };
}

function withDirectory(facts: MemberFacts, { disk }: Member): MemberFacts {
  if (!facts.reachable) return facts;
  const databases = DATABASE_KEYS.map((key) => {
    const { file, firstUsedMs } = disk[key];
    const aside = disk[key].aside.map((each) => ({
      ...{ plan: each.plan, state: each.state, path: setAsidePath(key, each), sizeBytes: FILE_BYTES },
      modifiedMs: Math.max(each.file.lastWrite.recordedMs, each.file.created.recordedMs),
    }));
    return [key, { ...facts.databases[key], fileCid: file?.clusterId, firstUsedMs, aside }];
  });
  return { ...facts, databases: Object.fromEntries(databases) };
}
