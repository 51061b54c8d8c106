/** A member in this process. It outlives its runs: the addresses and the disk stay while it is stopped. */
import { isConnected } from "@ovnha/raft";
import { runCommand } from "../commands.ts";
import type { ClusterMember, MemberPaths } from "../types.ts";
import { BaseMember, type Identity } from "./base-member.ts";
import type { Disk } from "./disk.ts";
import { LogFile } from "./log-file.ts";
import { MemberProcess, type ProcessOptions } from "./member-process.ts";

export interface MemberOptions extends ProcessOptions {
  readonly name: string;
  readonly disk: Disk;
  /** Where clients connect, such as `ptcp:0:127.0.0.1`. Empty for a member without sockets. */
  readonly listen: readonly string[];
}

export class EmbeddedMember extends BaseMember implements ClusterMember {
  readonly paths: MemberPaths | undefined;
  readonly #options: MemberOptions;
  #listen: readonly string[];
  #remote: string;
  /** The last run, which may have ended. */
  #last: MemberProcess | undefined;
  #changing: Promise<unknown> | undefined;
  #isDiskFull = false;
  #chunkBytes: number | undefined;

  constructor(options: MemberOptions) {
    super(options.name, options.disk);
    this.#options = options;
    this.paths = options.paths;
    this.#listen = options.listen;
    this.#remote = `unix:/memory/${options.name}`;
  }

  /** Undefined while the member is stopped. */
  get running(): MemberProcess | undefined {
    return this.#last?.life.isOver ? undefined : this.#last;
  }

  get remote(): string {
    return this.#remote;
  }

  get address(): string {
    return this.#last?.node.address ?? this.#options.disk.read().header.local_address;
  }

  get isRunning(): boolean {
    return this.running !== undefined;
  }

  get isPaused(): boolean {
    return this.running?.life.isPaused ?? false;
  }

  get isLeader(): boolean {
    return this.running?.hasDatabase === true && this.running.node.role === "leader";
  }

  get isConnected(): boolean {
    return this.running !== undefined && isConnected(this.running.node);
  }

  get index(): number {
    return this.running?.index ?? 0;
  }

  /** Runs `change` at once if no other is in progress, so that `kill()` works without `await`. */
  protected inTurn(change: () => Promise<void> | undefined): Promise<void> {
    const changing = this.#changing === undefined ? change() : this.#changing.then(change);
    if (changing === undefined) return Promise.resolve();
    const ended = changing
      .catch(() => {})
      .then(() => {
        if (this.#changing === ended) this.#changing = undefined;
      });
    this.#changing = ended;
    return ended.then(() => changing);
  }

  /** `isPaused`: the member listens, but does nothing before {@link resume}. */
  start(isPaused = false): Promise<void> {
    return this.inTurn(async () => {
      if (this.isRunning) return;
      const log = new LogFile(this.paths?.log, this.#options.clock);
      try {
        await this.#start(log, isPaused);
      } catch (error) {
        this.running?.kill();
        log.write("ovsdb_server", "EMER", (error as Error).message);
        throw new Error(`${this.name} cannot start: ${(error as Error).message}`, { cause: error });
      }
    });
  }

  async #start(log: LogFile, isPaused: boolean): Promise<void> {
    const file = await this.#options.disk.open();
    try {
      this.#last = new MemberProcess(file, log, this.#options);
    } catch (error) {
      file[Symbol.dispose]();
      throw error;
    }
    this.#last.sendInChunks(this.#chunkBytes);
    if (isPaused) this.#last.pause();
    if (this.#isDiskFull) this.#last.setDiskFull(true);
    this.#remote = (await this.#last.start(this.#listen)) ?? this.#remote;
    // Clients find the member at the same port after a restart.
    const port = /:\d+$/.exec(this.#remote)?.[0] ?? ":0";
    this.#listen = this.#listen.map((each, at) => (at === 0 ? each.replace(/(?<=^p(tcp|ssl)):0(?=:|$)/, port) : each));
    this.#options.changed();
  }

  protected killNow(): undefined {
    this.running?.kill();
  }

  stop(): Promise<void> {
    // A paused process cannot hand over.
    return this.inTurn(() => void (this.isPaused ? this.running?.kill() : this.running?.stop()));
  }

  pause(): void {
    this.running?.pause();
  }

  resume(): void {
    this.running?.resume();
  }

  #active(action: string): MemberProcess {
    this.checkActive(action);
    return this.running as MemberProcess;
  }

  async appctl(command: string, ...args: readonly string[]): Promise<string> {
    const { ok, text } = await runCommand(this.#active(`run ${command}`), command, args);
    if (!ok) throw new Error(`${this.name} refused ${command}: ${text.trimEnd()}`);
    return text;
  }

  async elect(): Promise<void> {
    this.#active("start an election").elect();
  }

  protected newIdentity(): Identity {
    const { name, address, servers, remotes } = (this.#last as MemberProcess).node;
    const known = new Set([...servers.map((server) => server.address), ...remotes, address]);
    return { sid: this.#options.clock.randomUuid(), name, address, remotes: [...known] };
  }

  async fillDisk(): Promise<void> {
    this.#isDiskFull = true;
    this.running?.setDiskFull(true);
  }

  async freeDisk(): Promise<void> {
    this.#isDiskFull = false;
    this.running?.setDiskFull(false);
  }

  sendInChunks(bytes: number | undefined): void {
    this.#chunkBytes = bytes;
    this.running?.sendInChunks(bytes);
  }
}
