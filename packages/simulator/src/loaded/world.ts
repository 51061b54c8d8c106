/** A world that begins in a given state, healthy or not, instead of with a new cluster. */
import { currentEid, failureTest, logEnd, type Profile, profileOf, RaftError } from "@ovnha/raft";
import { DEFAULT_VERSION, ELECTION_TIMER_DEFAULT_MS, majority } from "@ovnha/raft/internal";
import { Recorder } from "../run/recorder.ts";
import { DATABASE_BYTES, type Setting } from "../scenario/types.ts";
import { eidOf, uuidOf } from "../world/ids.ts";
import type { Server } from "../world/server.ts";
import { World } from "../world/world.ts";
import { ClusterLogs } from "./images.ts";
import { LoadedMachine, type Stored } from "./machine.ts";
import type { LoadedFile, LoadedMember } from "./state.ts";

/** Enough for a few round trips and syncs, in ms. */
const MOMENT_MS = 40;

/** The servers of one database. They may belong to several clusters. */
export class LoadedWorld {
  readonly machines: readonly LoadedMachine[];
  /** The numbers of the acknowledged entries, by cluster id: those of the loaded files, and those of `write`. */
  readonly acknowledged: Map<string, number[]> = new Map();
  readonly #world: World;

  /** The seed decides all timing. */
  constructor(database: string, members: readonly LoadedMember[], seed: number) {
    const world = new World(settingOf(database), seed, new Recorder("none"));
    this.#world = world;
    // Of two files that end at the same entry, the first one gives the list of servers.
    const files = members
      .toSorted((a, b) => Number(b.leads === true) - Number(a.leads === true))
      .flatMap(({ file, afterStop, aside }) =>
        [file, afterStop?.file, aside?.file].filter((each) => each !== undefined),
      );
    const clusters = new Map<string | undefined, ClusterLogs>();
    for (const id of new Set(files.map(({ clusterId }) => clusterId))) {
      const logs = new ClusterLogs(
        files.filter(({ clusterId }) => clusterId === id),
        () => world.newNumber(),
      );
      clusters.set(id, logs);
      if (id !== undefined) this.acknowledged.set(id, logs.acknowledged());
    }
    const versions = new Set(members.map(({ version }) => version));
    const profiles = new Map([...versions].map((version) => [version, profileOrDefault(version)]));
    this.machines = members.map((member) => {
      const { address, file, afterStop, aside } = member;
      const stored = (of: LoadedFile | undefined): Stored => ({
        image: of && clusters.get(of.clusterId)?.imageOf(of, database, address, members),
        isRefused: of?.isRefused,
      });
      const host = world.addHost(profiles.get(member.version));
      host.address = address;
      return new LoadedMachine(
        world,
        host,
        member,
        stored(file),
        afterStop && stored(afterStop.file),
        aside && stored(aside.file),
      );
    });
    this.#begin();
  }

  #begin(): void {
    const { machines } = this;
    const { net } = this.#world;
    // To a server, time 0 means "never".
    this.run(1);
    for (const machine of machines) {
      const { member, host } = machine;
      for (const other of machines.filter((each) => member.cutFrom?.includes(each.member.name))) {
        net.block(host.index, other.host.index);
        net.block(other.host.index, host.index);
      }
      if (member.process !== "stopped" && member.file !== undefined) machine.start();
    }
    this.run(MOMENT_MS);
    for (const machine of machines) if (machine.member.process === "frozen") machine.freeze();
    for (const { member, active } of machines) {
      if (active === undefined) continue;
      // A server that has just started would ignore the candidate.
      active.node.electionBaseMs -= active.node.electionTimerMs;
      if (member.leads === true) failureTest(active.node, active.nowMs, "force-election", active);
      active.after();
    }
    this.run(2 * MOMENT_MS);
    for (const machine of machines) {
      if (machine.member.isLeaving === true) machine.leave();
      if (machine.member.isDiskFull !== true) continue;
      machine.host.disk.isFull = true;
      machine.active?.stepWith({ type: "disk", writable: false });
    }
    this.run(MOMENT_MS);
  }

  /** Draws the ids of a cluster that starts with all of these machines. Each gets its file from `LoadedMachine.create`. */
  newCluster(machines: readonly LoadedMachine[]): { clusterId: string; servers: Record<string, string> } {
    const servers = Object.fromEntries(machines.map(({ host }) => [host.newSid(), host.address]));
    return { clusterId: uuidOf(0xc2, this.#world.clusters++), servers };
  }

  get nowMs(): number {
    return Math.round(this.#world.nowUs / 1000);
  }

  /** The longest time between two elections, in ms. */
  get roundMs(): number {
    return 1000 + Math.max(ELECTION_TIMER_DEFAULT_MS, ...this.#servers().map(({ node }) => node.electionTimerMs));
  }

  run(ms: number): void {
    this.#world.run(this.#world.nowUs + Math.round(ms * 1000));
  }

  #servers(): Server[] {
    return this.machines.map(({ active }) => active).filter((server) => server !== undefined);
  }

  /** The ids of the clusters in which a server reaches a majority that can write to its disks. */
  withMajority(): string[] {
    const servers = this.#servers().filter(({ host }) => !host.disk.isFull);
    const hasMajority = ({ node, host }: Server): boolean => {
      const reached = servers.filter(
        (other) => other.node.sid in node.configuration && !this.#world.net.isBlocked(host.index, other.host.index),
      );
      return reached.length >= majority(node.servers.length);
    };
    return [...new Set(servers.filter(hasMajority).map(({ node }) => node.cid))];
  }

  /** Writes an entry to a cluster. Returns the leader that has committed it, or undefined after `withinMs`. */
  write(clusterId: string, withinMs: number): LoadedMachine | undefined {
    const endMs = this.nowMs + withinMs;
    for (;;) {
      for (const machine of this.machines) {
        const server = machine.active;
        if (server?.node.cid === clusterId && server.node.role === "leader" && this.#commits(server)) return machine;
      }
      if (this.nowMs >= endMs) return undefined;
      this.run(this.roundMs / 3);
    }
  }

  #commits(server: Server): boolean {
    const { node } = server;
    const [data, index] = [this.#world.newNumber(), logEnd(node)];
    server.stepWith({ type: "execute", eid: eidOf(data), prereq: currentEid(node), data });
    this.run(MOMENT_MS);
    if (node.commitIndex < index || node.log[index - node.logStart]?.data !== data) return false;
    this.acknowledged.set(node.cid, [...(this.acknowledged.get(node.cid) ?? []), data]);
    return true;
  }
}

function profileOrDefault(version: string | undefined): Profile {
  try {
    return profileOf(version);
  } catch (error) {
    if (error instanceof RaftError) return profileOf();
    throw error;
  }
}

function settingOf(name: string): Setting {
  return {
    ...{ version: 1, name, title: "", reason: "", groups: [], clients: [], expect: {}, forMs: 0, seeds: 1 },
    cluster: {
      members: 0,
      electionTimerMs: ELECTION_TIMER_DEFAULT_MS,
      profile: DEFAULT_VERSION,
      flags: {},
      profiles: {},
      watchdog: "none",
    },
    models: {
      latency: { dist: "uniform", fromMs: 0.1, toMs: 2 },
      fsync: { dist: "uniform", fromMs: 0.5, toMs: 5 },
      bandwidth: Number.POSITIVE_INFINITY,
      databaseBytes: DATABASE_BYTES,
      snapshotMs: 0,
    },
  };
}
