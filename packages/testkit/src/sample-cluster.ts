/** A healthy cluster as `observe` would return it. Tests change one thing in it at a time. */
import type {
  ClusterStatus,
  DiskFacts,
  PeerConnection,
  MemberObservation,
  Observation,
  ServerLine,
  ServerRow,
} from "@ovnha/cluster/core";

/** When everything was observed, in ms since 1970. */
export const AT_MS = 1_700_000_000_000;

export const CLUSTER_ID = "11111111-aaaa-4bbb-8ccc-000000000000";
export const idOf = (index: number): string => `${String(index).repeat(4)}0000-aaaa-4bbb-8ccc-00000000000${index}`;
export const shortOf = (index: number): string => idOf(index).slice(0, 4);
export const addressOf = (index: number): string => `tcp:10.0.0.${index}:6643`;
export const keyOf = (index: number): string => `${shortOf(index)}@${addressOf(index)}`;
export const nameOf = (index: number): string => `node${index}`;

const ANSWER = { via: "test", atMs: AT_MS, tookMs: 1 } as const;

type Mutable<T> = { -readonly [K in keyof T]: T[K] };
export type SampleMember = Mutable<MemberObservation> & {
  /** Changes its `cluster/status`: `edit` changes the copy that it gets, or returns the fields to replace. */
  change: (edit: (status: Mutable<ClusterStatus>) => unknown) => void;
};

function linksTo(others: readonly number[]): PeerConnection[] {
  return others.flatMap((other): PeerConnection[] => [
    { direction: "out", nickname: shortOf(other), isConnected: true },
    { direction: "in", nickname: shortOf(other), isConnected: true },
  ]);
}

function statusOf(index: number, members: readonly number[], leader: number): ClusterStatus {
  const others = members.filter((other) => other !== index);
  const servers = members.map((other): ServerLine => {
    const isSelf = other === index;
    return {
      nickname: shortOf(other),
      short: shortOf(other),
      address: addressOf(other),
      isSelf,
      ...(index === leader ? { nextIndex: 101, matchIndex: 100 } : {}),
      ...(isSelf ? {} : { lastMessageMs: index === leader || other === leader ? 50 : 5_000_000 }),
    };
  });
  return {
    nickname: shortOf(index),
    name: "OVN_Southbound",
    clusterId: { short: CLUSTER_ID.slice(0, 4), uuid: CLUSTER_ID },
    serverId: { short: shortOf(index), uuid: idOf(index) },
    address: addressOf(index),
    state: "cluster member",
    adding: [],
    role: index === leader ? "leader" : "follower",
    term: 7,
    leader: index === leader ? "self" : shortOf(leader),
    vote: shortOf(leader),
    electionTimer: { ms: 1_000 },
    log: { start: 2, end: 101 },
    uncommitted: 0,
    unapplied: 0,
    connections: linksTo(others),
    disconnections: 0,
    servers,
    unknownLines: [],
  };
}

/** Members `node1`, `node2`, … of one southbound database. */
export class SampleCluster {
  readonly members: SampleMember[];

  constructor(size = 3, leader = 1) {
    const all = Array.from({ length: size }, (_, index) => index + 1);
    this.members = all.map((index) => this.#member(index, statusOf(index, all, leader), index === leader));
  }

  #member(index: number, first: ClusterStatus, leads: boolean): SampleMember {
    let status: Mutable<ClusterStatus> = { ...first };
    const member: SampleMember = {
      member: nameOf(index),
      asked: { control: `/run/${nameOf(index)}.ctl` },
      server: {
        ok: true,
        value: {
          name: "OVN_Southbound",
          model: "clustered",
          connected: true,
          leader: leads,
          hasSchema: true,
          cid: CLUSTER_ID,
          sid: idOf(index),
          index: 100,
        },
        ...ANSWER,
      },
      status: { ok: true, value: { type: "status", status }, ...ANSWER },
      storage: { ok: true, value: { ok: true, text: "status: ok" }, ...ANSWER },
      change: (edit) => {
        const copy = { ...status };
        const edited = edit(copy);
        status = { ...copy, ...(edited as Partial<ClusterStatus> | undefined) };
        member.status = { ok: true, value: { type: "status", status }, ...ANSWER };
      },
    };
    return member;
  }

  /** Returns a member by its number, which starts at 1. */
  at(index: number): SampleMember {
    const member = this.members[index - 1];
    if (member === undefined) throw new Error(`no member ${index}`);
    return member;
  }

  /** Ends the process of a member: it answers nothing, and the others report the lost connections. */
  kill(index: number): this {
    const dead = this.at(index);
    const error = { code: "UNREACHABLE", message: "connect ECONNREFUSED" } as const;
    dead.server = { ok: false, error, ...ANSWER };
    dead.status = { ok: false, error, ...ANSWER };
    delete dead.storage;
    for (const member of this.members) {
      if (member === dead || member.status?.ok === false) continue;
      member.change((status) => {
        status.connections = (status.connections ?? []).flatMap((link): PeerConnection[] =>
          link.nickname !== shortOf(index) ? [link] : link.direction === "out" ? [{ ...link, isConnected: false }] : [],
        );
        status.servers = (status.servers ?? []).map((line) =>
          line.short === shortOf(index) ? { ...line, lastMessageMs: 9_000 } : line,
        );
      });
    }
    return this;
  }

  /** Changes what member `of`, by default the leader, prints about another member. */
  line(index: number, edit: (line: Mutable<ServerLine>) => Partial<ServerLine>, of = 1): this {
    this.at(of).change((status) => {
      status.servers = (status.servers ?? []).map((line) => {
        if (line.short !== shortOf(index)) return line;
        return { ...line, ...edit({ ...line }) };
      });
    });
    return this;
  }

  /** Sets what the host of a member shows. */
  disk(index: number, value: DiskFacts, atMs = AT_MS): this {
    this.at(index).disk = { ok: true, value, ...ANSWER, atMs };
    return this;
  }

  observation(atMs = AT_MS): Observation {
    const members = this.members.map(({ change: _change, ...member }) => member);
    const times = { startedMs: atMs - 5, endedMs: atMs };
    return { ...times, monotonic: { ...times, boot: "one" }, databases: [{ database: "OVN_Southbound", members }] };
  }
}

/** The outcome of a question to a server that does not run. */
export const noAnswer = {
  ok: false,
  error: { code: "UNREACHABLE", message: "connect ECONNREFUSED" },
  via: "test",
  atMs: AT_MS,
  tookMs: 1,
} as const;

/** Removes all but the rows of `_Server`, which is what client remotes alone can show. */
export function rowsOnly(cluster: SampleCluster): SampleCluster {
  for (const member of cluster.members) {
    delete member.status;
    delete member.storage;
    member.change = () => {};
  }
  return cluster;
}

/** Changes fields in the `_Server` row of a member, whose number starts at 1. Undefined removes a field. */
export function changeRow(
  cluster: SampleCluster,
  index: number,
  fields: { readonly [K in keyof ServerRow]?: ServerRow[K] | undefined },
): SampleCluster {
  const member = cluster.at(index);
  if (member.server?.ok !== true || member.server.value === undefined) throw new Error(`${index} has no row`);
  const row = { ...member.server.value, ...fields };
  const kept = Object.fromEntries(Object.entries(row).filter(([, value]) => value !== undefined));
  member.server = { ...member.server, value: kept as ServerRow };
  return cluster;
}
