/** One host of a loaded world, and what an operator can do there. */
import type { MemberObservation } from "@ovnha/cluster/core";
import { changeElectionTimer, clusterKick, clusterLeave, type DiskImage, joinClusterImage } from "@ovnha/raft";
import { ELECTION_TIMER_DEFAULT_MS } from "@ovnha/raft/internal";
import { observeMember, ROOM_BYTES } from "../agent/observe.ts";
import type { Host } from "../world/host.ts";
import { uuidOf } from "../world/ids.ts";
import type { Server } from "../world/server.ts";
import type { World } from "../world/world.ts";
import { contentOf, dataEntry, type FileContent, memberImage } from "./images.ts";
import type { LoadedMember } from "./state.ts";

/** What is stored at the path of the database. Without an image: nothing. */
export type Stored = { readonly image: DiskImage | undefined; readonly isRefused?: boolean | undefined };

export class LoadedMachine {
  readonly member: LoadedMember;
  readonly host: Host<Server>;
  readonly #world: World;
  #isRefused = false;
  #afterStop: Stored | undefined;
  #aside: Stored | undefined;

  constructor(
    world: World,
    host: Host<Server>,
    member: LoadedMember,
    stored: Stored,
    afterStop: Stored | undefined,
    aside?: Stored,
  ) {
    this.member = member;
    this.host = host;
    this.#world = world;
    this.#afterStop = afterStop;
    this.#aside = aside;
    this.#put(stored);
  }

  #put({ image, isRefused = false }: Stored): void {
    this.#isRefused = isRefused;
    if (image === undefined) this.host.disk.wipe("all");
    else this.host.disk.replace(image.header, image.records);
  }

  /** Its server, if that takes part in Raft. */
  get active(): Server | undefined {
    const { server } = this.host;
    return server === undefined || server.isPaused || server.node.left || server.node.failed ? undefined : server;
  }

  /** The file that its server has open, or would open. */
  file(): FileContent | undefined {
    return read({ image: this.host.disk.image(), isRefused: this.#isRefused });
  }

  /** The file that was moved aside first. */
  fileAside(): FileContent | undefined {
    return this.#aside && read(this.#aside);
  }

  /** Without a file, a start script makes one: the first member creates a cluster if it finds no leader, the others join. */
  start(): void {
    if (!this.#isRefused) this.#world.start(this.host, "kube-ovn");
  }

  /** A frozen server is killed, as service managers do after their time limit. */
  stop(how: "exit" | "kill"): void {
    this.#world.stop(this.host, this.active === undefined ? "kill" : how);
    if (this.#afterStop !== undefined) this.#put(this.#afterStop);
    this.#afterStop = undefined;
  }

  /** The server does nothing from now on. */
  freeze(): void {
    const { server } = this.host;
    if (server === undefined) return;
    server.isPaused = true;
    for (const dialer of server.dialers.values()) dialer.isGone = true;
    this.#world.net.watchSilence();
  }

  /** A server that runs keeps the file that it has open. */
  #store(stored: Stored): void {
    if (this.host.server === undefined) this.#put(stored);
    else this.#afterStop = stored;
  }

  takeFile(): void {
    this.#aside ??= this.#afterStop ?? { image: this.host.disk.image(), isRefused: this.#isRefused };
    this.#store({ image: undefined });
  }

  returnFile(): void {
    if (this.#aside !== undefined) this.#store(this.#aside);
    this.#aside = undefined;
  }

  /** Stores a file with a new server id, which joins through these addresses. */
  join(cid: string | undefined, remotes: readonly string[]): void {
    const { host } = this;
    const { name } = this.#world.scenario;
    this.#store({ image: joinClusterImage({ sid: host.newSid(), cid, name, address: host.address, remotes }) });
  }

  /**
   * Stores the file of a new cluster with the entries of another file. Returns the id of the cluster. With `cluster`, it is a
   * finished file for one of several servers; see `LoadedWorld.newCluster`.
   */
  create(from: FileContent | undefined, cluster?: Pick<FileContent, "clusterId" | "servers">): string {
    const { address } = this.host;
    const { name } = this.#world.scenario;
    const sid = Object.entries(cluster?.servers ?? {}).find(([, at]) => at === address)?.[0] ?? this.host.newSid();
    const cid = cluster?.clusterId ?? uuidOf(0xc2, this.#world.clusters++);
    const { entries = [], electionTimerMs = ELECTION_TIMER_DEFAULT_MS } = from ?? {};
    const identity = { sid, cid, name, address, servers: cluster?.servers ?? { [sid]: address }, electionTimerMs };
    this.#store({
      image: memberImage(
        identity,
        entries.map((data) => dataEntry(data, 1)),
      ),
    });
    return cid;
  }

  /** Of some servers only the first four digits of the id are known. */
  kick(id: string): void {
    const known = this.active?.node.servers.some(({ sid }) => sid === id) === true ? id : id.slice(0, 4);
    this.#command((server) => clusterKick(server.node, server.nowMs, known, server));
  }

  leave(): void {
    this.#command((server) => clusterLeave(server.node, server.nowMs, server));
  }

  handOver(): void {
    this.active?.stepWith({ type: "yield" });
  }

  setTimer(ms: number): void {
    this.#command((server) => changeElectionTimer(server.node, server.nowMs, ms, server));
  }

  #command(run: (server: Server) => unknown): void {
    const server = this.active;
    if (server === undefined) return;
    run(server);
    server.after();
  }

  /** What its server and its host answer. */
  observe(): MemberObservation {
    const { host } = this;
    const atMs = Math.round(this.#world.nowUs / 1000);
    const file = this.#afterStop === undefined ? this.file() : read(this.#afterStop);
    const value = {
      process: host.server === undefined ? "stopped" : "running",
      freeBytes: host.disk.isFull ? 0 : ROOM_BYTES,
      ...(file && { file }),
      ...(host.server && { isOpenFile: this.#afterStop === undefined }),
    } as const;
    const disk = { ok: true, value, via: host.address, atMs, tookMs: 0 } as const;
    return { ...observeMember(this.#world, host, undefined, atMs), member: this.member.name, disk };
  }
}

function read({ image, isRefused }: Stored): FileContent | undefined {
  if (image === undefined) return undefined;
  return isRefused === true ? { ...contentOf(image), damage: "ovsdb-server cannot load this file" } : contentOf(image);
}
