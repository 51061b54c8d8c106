/** A member that is a process of ovsdb-server. */
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { promisify } from "node:util";
import { parseClusterStatus } from "@ovnha/cluster/core";
import { type Json, parseEndpoint } from "@ovnha/client/core";
import { notification, socketDialer } from "@ovnha/client/transport";
import { encodeRaftMessage } from "@ovnha/raft";
import { BaseMember, type Identity } from "../../cluster/edge/base-member.ts";
import type { Disk } from "../../cluster/edge/disk.ts";
import type { ClusterMember, MemberPaths } from "../../cluster/types.ts";
import { type ClientListener, listenFor } from "../../session/edge/listener.ts";
import type { ClientRelay } from "./client-relay.ts";
import { ServerProcess } from "./server-process.ts";
import { StateWatch } from "./state-watch.ts";

export interface RealMemberOptions {
  readonly name: string;
  readonly home: string;
  readonly file: string;
  readonly disk: Disk;
  readonly database: string;
  /** The Raft address of this member, and those of all members. */
  readonly address: string;
  readonly addresses: readonly string[];
  /** Where clients connect, and the port to which `relay` passes them on. Without a port, it uses the Unix socket. */
  readonly listen: readonly string[];
  readonly port: number | undefined;
  readonly relay: ClientRelay;
  readonly changed: () => void;
}

/** A write beyond the limit of `prlimit` must fail, instead of ending the process with SIGXFSZ. */
const SURVIVE_FULL_DISK = ["sh", "-c", 'trap "" XFSZ; exec "$@"', "sh"];
const PRLIMIT_MS = 15_000;

export class RealMember extends BaseMember implements ClusterMember {
  readonly address: string;
  readonly paths: MemberPaths;
  readonly watch: StateWatch;
  /** The path of the socket on which the server takes other members. */
  readonly raftSocket: string;
  readonly #options: RealMemberOptions;
  readonly #process: ServerProcess;
  readonly #listeners: ClientListener[] = [];
  #remote = "";
  #turn: Promise<unknown> = Promise.resolve();
  #isDiskFull = false;

  constructor(options: RealMemberOptions) {
    super(options.name, options.disk);
    const { home, file, port, address } = options;
    const args = port === undefined ? [] : [`--remote=ptcp:${port}:127.0.0.1`];
    this.#options = options;
    this.#process = new ServerProcess({ dir: home, databases: [file], args, prefix: SURVIVE_FULL_DISK });
    this.address = address;
    this.raftSocket = socketOf(home, address);
    this.paths = { file, control: this.#process.control, log: join(home, "log") };
    this.watch = new StateWatch(this.#process, () => {
      // The process has ended without a call, such as after `appctl("exit")`.
      if (!this.isRunning) void this.inTurn(() => this.#tidy());
      options.changed();
    });
  }

  get remote(): string {
    return this.#remote;
  }

  get isRunning(): boolean {
    return this.#process.isRunning;
  }

  get isPaused(): boolean {
    return this.#process.isPaused;
  }

  get isLeader(): boolean {
    return this.watch.state.isLeader;
  }

  get isConnected(): boolean {
    return this.watch.state.isConnected;
  }

  get index(): number {
    return this.watch.state.index;
  }

  protected inTurn(change: () => Promise<void> | undefined): Promise<void> {
    const changing = this.#turn.then(change).finally(this.#options.changed);
    this.#turn = changing.catch(() => {});
    return changing;
  }

  start(): Promise<void> {
    return this.inTurn(async () => {
      if (this.isRunning) return;
      await this.#tidy();
      try {
        await this.#process.start();
        if (this.#isDiskFull) await this.#limitFiles();
        await this.watch.open();
        await this.#listen();
      } catch (error) {
        await this.killNow();
        throw error;
      }
    });
  }

  async #listen(): Promise<void> {
    const { listen, port, relay } = this.#options;
    const server = port === undefined ? `unix:${this.#process.socket}` : `tcp:127.0.0.1:${port}`;
    // Clients find the member at the same port after a restart.
    const first = listen[0]?.replace(/(?<=^ptcp):0(?=:|$)/, /:\d+$/.exec(this.#remote)?.[0] ?? ":0") ?? "";
    for (const address of [first, ...listen.slice(1)])
      this.#listeners.push(
        await listenFor({ accept: (_name, _isReadOnly, connect) => relay.take(connect, server) }, address, {}),
      );
    this.#remote = this.#listeners[0]?.remote ?? "";
  }

  stop(): Promise<void> {
    return this.inTurn(() => this.#process.stop().then(() => this.#tidy()));
  }

  protected async killNow(): Promise<void> {
    await this.#process.kill();
    await this.#tidy();
  }

  /** A member that is stopped refuses connections. */
  async #tidy(): Promise<void> {
    if (this.isRunning) return;
    await Promise.all(this.#listeners.splice(0).map((listener) => listener[Symbol.asyncDispose]()));
  }

  pause(): void {
    this.#process.pause();
    this.#options.changed();
  }

  resume(): void {
    this.#process.resume();
    this.#options.changed();
  }

  async appctl(command: string, ...args: readonly string[]): Promise<string> {
    this.checkActive(`run ${command}`);
    return this.#process.command([command, ...args]);
  }

  /** Sends the message with which a leader hands over, because not every release has a command that forces an election. */
  async elect(): Promise<void> {
    const {
      clusterId,
      serverId,
      term = 0,
    } = parseClusterStatus(await this.appctl("cluster/status", this.#options.database));
    if (typeof clusterId !== "object" || serverId === undefined)
      throw new Error(`${this.name} has not joined its cluster; wait until it is connected`);
    const envelope = { cluster: clusterId.uuid, from: randomUUID(), to: serverId.uuid, comment: undefined };
    const { method, params } = encodeRaftMessage({ type: "become_leader", ...envelope, term });
    await new Promise<void>((resolve, reject) => {
      const connection = socketDialer()(parseEndpoint(`unix:${this.raftSocket}`), {
        opened: () => {
          connection.send(notification(method, params as readonly Json[]));
          connection.close();
        },
        bytes: () => {},
        message: () => {},
        closed: (error) => (error === undefined ? resolve() : reject(error)),
      });
    });
  }

  protected newIdentity(): Identity {
    const { database: name, address, addresses: remotes } = this.#options;
    return { sid: randomUUID(), name, address, remotes };
  }

  fillDisk(): Promise<void> {
    this.#isDiskFull = true;
    return this.inTurn(() => this.#limitFiles());
  }

  freeDisk(): Promise<void> {
    this.#isDiskFull = false;
    return this.inTurn(() => this.#limitFiles());
  }

  async #limitFiles(): Promise<void> {
    const { pid } = this.#process;
    if (pid === undefined) return;
    const args = [`--pid=${pid}`, `--fsize=${this.#isDiskFull ? 0 : "unlimited"}:`];
    await promisify(execFile)("prlimit", args, { timeout: PRLIMIT_MS }).catch((cause: Error) => {
      throw new Error(
        `cannot set the file size limit for ${this.name}: ${cause.message.trim()}; check that prlimit (util-linux) is installed`,
        { cause },
      );
    });
  }
}

/** Returns the path that a relative Raft address has for the server in the folder `home`. */
export function socketOf(home: string, address: string): string {
  return join(home, address.slice("unix:".length));
}
