/** A whole cluster in this process, with OVSDB's own Raft between its members. */
import { randomUUID } from "node:crypto";
import type { Dialer, TlsSource } from "@ovnha/ovsdb/transport";
import { formatEndpoint } from "@ovnha/ovsdb/core";
import { withoutEphemeral } from "@ovnha/dbfile/core";
import { createClusterImage, type DiskImage, profileOf } from "@ovnha/raft";
import { type InitialContent, loadDatabase } from "../../file/edge/load.ts";
import { memoryTransport } from "../../session/edge/memory.ts";
import type { Database } from "../../table/database.ts";
import { contentOf } from "../../transaction/log-record.ts";
import { ClusterMember } from "./member.ts";
import { Network } from "./network.ts";
import { SocketNetwork } from "./socket-network.ts";

export interface StartClusterOptions extends InitialContent {
  /** Default: 3. */
  readonly members?: number | undefined;
  /** Whether members listen on ports of 127.0.0.1. False: clients connect through `transport` only. Default: true. */
  readonly listen?: boolean | undefined;
  /** 100 to 600,000 ms. Default: 1,000, as in ovsdb-server. */
  readonly electionTimerMs?: number | undefined;
  /** The release of Open vSwitch whose Raft is used, such as `3.1.0`. Default: the newest that is known. */
  readonly version?: string | undefined;
}

/** Limit for a wait for a leader, in ms. */
const LEADER_MS = 30_000;

export class RunningCluster implements AsyncDisposable {
  readonly members: readonly ClusterMember[];
  readonly #network: Network;
  /** For `openDatabase`: reaches all members without sockets. */
  readonly transport: Dialer;

  constructor(members: readonly ClusterMember[], network: Network) {
    this.members = members;
    this.#network = network;
    this.transport = memoryTransport((endpoint) => {
      const remote = formatEndpoint(endpoint);
      return members.find((member) => member.remote === remote)?.clients;
    });
  }

  /** All members, for `openDatabase` and other clients. */
  get remote(): string {
    return this.members.map(({ remote }) => remote).join(",");
  }

  member(at: number): ClusterMember {
    const member = this.members[at];
    if (member === undefined) throw new RangeError(`there is no member ${at}; there are ${this.members.length}`);
    return member;
  }

  /** The member that leads now. After a cut, the old leader may believe so too; the newest one is returned. */
  get leader(): ClusterMember | undefined {
    return this.members.filter(({ isLeader }) => isLeader).sort((a, b) => b.term - a.term)[0];
  }

  /** Resolves when a member leads. @throws Error after 30 s. */
  async untilLed(): Promise<ClusterMember> {
    const endMs = performance.now() + LEADER_MS;
    while (performance.now() < endMs) {
      const { leader } = this;
      if (leader?.isConnected) return leader;
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    throw new Error(
      `no member leads after ${LEADER_MS / 1000} s; do more than half of the members run and reach each other?`,
    );
  }

  /** The leader hands over to another member. Resolves when that one leads. @throws Error after 30 s. */
  async transferLeadership(): Promise<ClusterMember> {
    const old = await this.untilLed();
    old.transferLeadership();
    const endMs = performance.now() + LEADER_MS;
    while (performance.now() < endMs) {
      const leader = await this.untilLed();
      if (leader !== old) return leader;
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    throw new Error(`${old.name} still leads after ${LEADER_MS / 1000} s; does another member run and reach it?`);
  }

  /** Separates a member from others. `isOneWay`: it hears them, and they do not hear it. */
  cut(member: number, from: readonly number[], isOneWay = false): void {
    const { address } = this.member(member);
    for (const other of from) {
      this.#network.cut(address, this.member(other).address);
      if (!isOneWay) this.#network.cut(this.member(other).address, address);
    }
  }

  /** Ends all cuts. */
  heal(): void {
    this.#network.heal();
  }

  /** Makes the network between the members slow, in ms for one way. */
  set delayMs(ms: number) {
    this.#network.delayMs = ms;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
  }
}

/**
 * Starts a cluster and waits until one member leads.
 *
 * @throws SchemaError, OperationError if the rows do not fit the schema.
 */
export async function startCluster(options: StartClusterOptions): Promise<RunningCluster> {
  const { members: count = 3, listen = true, electionTimerMs, version } = options;
  // As ovsdb-tool does: the log of a cluster is all that its members have in common.
  const database = await loadDatabase(options, withoutEphemeral);
  const network = new Network();
  const members = imagesOf(database, count, electionTimerMs).map(
    (image, at) =>
      new ClusterMember({
        ...{ name: `member${at}`, image, network: () => network, profile: profileOf(version) },
        listen: listen ? "ptcp:0:127.0.0.1" : undefined,
      }),
  );
  const cluster = new RunningCluster(members, network);
  try {
    for (const member of members) await member.start();
    // Members connect to each other within a few turns of the event loop; waiting for the election timer would take a second.
    await new Promise((resolve) => setTimeout(resolve, 5));
    members[0]?.elect();
    await cluster.untilLed();
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throw error;
  }
  return cluster;
}

/** Files of members that know each other from the start, as after the last of them has joined. */
function imagesOf(database: Database, count: number, electionTimerMs: number | undefined): DiskImage[] {
  const [cid, eid] = [randomUUID(), randomUUID()];
  const sids = Array.from({ length: count }, () => randomUUID());
  const address = (at: number): string => `tcp:127.0.0.1:${at + 1}`;
  const servers = Object.fromEntries(sids.map((sid, at) => [sid, address(at)]));
  return sids.map((sid, at) => {
    const { header, records } = createClusterImage({
      ...{ cid, sid, eid, name: database.name, address: address(at) },
      data: [database.schemaJson, contentOf(database, Date.now())],
      ...(electionTimerMs === undefined ? {} : { electionTimerMs }),
    });
    return { header: { ...header, prev_servers: servers } as DiskImage["header"], records };
  });
}

export interface StartMemberOptions {
  /** The member's database file, as `ovsdb-tool create-cluster` or `join-cluster` makes it. */
  readonly file: string;
  /** Where clients connect. Default: a free port of 127.0.0.1. */
  readonly listen?: string | undefined;
  /** Path of the control socket for `ovs-appctl`. */
  readonly control?: string | undefined;
  /** For `ssl:` Raft addresses. */
  readonly tls?: TlsSource | undefined;
  /** The release whose Raft it speaks; the same as the other members. Default: the newest that is known. */
  readonly version?: string | undefined;
}

/** Starts one member of a cluster whose other members are elsewhere, such as ovsdb-server processes. For tests only. */
export async function startMember(options: StartMemberOptions): Promise<ClusterMember> {
  const { file, listen = "ptcp:0:127.0.0.1", control, tls, version } = options;
  const network = (): SocketNetwork => new SocketNetwork(tls);
  const member = new ClusterMember({ name: file, image: file, network, profile: profileOf(version), listen, control });
  await member.start();
  return member;
}
