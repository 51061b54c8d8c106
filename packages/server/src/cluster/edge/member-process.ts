/** One run of an embedded member, from its start to its end: what a process of ovsdb-server is to a real member. */
import type { Clock, TlsSource } from "@ovnha/client/transport";
import { type Effects, isConnected, type Profile, RaftError, type RaftNode, snapshotGain } from "@ovnha/raft";
import { Clients } from "../../session/edge/clients.ts";
import { type ClientListener, listenFor } from "../../session/edge/listener.ts";
import { DatabaseServer } from "../../session/server.ts";
import { ServerDatabase } from "../../session/server-database.ts";
import type { Controlled } from "../commands.ts";
import { takesLoss } from "../loss.ts";
import { Counter } from "../coverage.ts";
import type { LogLevels } from "../log-levels.ts";
import { noteText } from "../note-text.ts";
import { Replicated } from "../replicated.ts";
import type { Loss, MemberPaths } from "../types.ts";
import { AddedDatabases } from "./added-databases.ts";
import { openControlSocket } from "./control-socket.ts";
import type { OpenFile } from "./disk.ts";
import { Life } from "./life.ts";
import type { LogFile } from "./log-file.ts";
import { RaftHost } from "./raft-host.ts";
import type { Wire } from "./wire.ts";

/** A member compacts when its log has more entries than this, and more than the database has rows. */
const SNAPSHOT_ENTRIES = 1_000;
/** Wait after the disk has refused a snapshot, in ms. */
const COMPACT_RETRY_MS = 60_000;
/** Addresses on which clients connect. */
const REMOTES_MAX = 64;
const NO_SPACE = "No space left on device";

export interface ProcessOptions {
  readonly paths: MemberPaths | undefined;
  readonly wire: Wire;
  readonly clock: Clock;
  readonly profile: Profile;
  readonly tls?: TlsSource | undefined;
  /** Returns what happens to a transaction that has just arrived, if a test has asked for a loss. */
  readonly takeLoss?: (() => Loss | undefined) | undefined;
  /** The state of the member may have changed. */
  readonly changed: () => void;
}

export class MemberProcess implements Controlled {
  readonly life: Life;
  readonly received: Counter = new Counter();
  readonly #options: ProcessOptions;
  readonly #file: OpenFile;
  readonly #log: LogFile;
  readonly #raft: RaftHost;
  readonly #server: DatabaseServer;
  readonly #clients: Clients;
  readonly #replicated: Replicated;
  readonly #added: AddedDatabases;
  readonly #remotes = new Map<string, ClientListener>();
  readonly #listeners: AsyncDisposable[] = [];
  #hasDatabase = true;
  #compactAfterMs = Number.NEGATIVE_INFINITY;

  /** Owns `file` unless it throws. @throws RaftError if ovsdb-server would refuse the file. */
  constructor(file: OpenFile, log: LogFile, options: ProcessOptions) {
    const { clock, profile, wire } = options;
    const newUuid = (): string => clock.randomUuid();
    this.#options = options;
    this.#file = file;
    this.#log = log;
    this.life = new Life(clock);
    const raft = new RaftHost({
      ...{ life: this.life, file, profile, dial: wire.dial },
      apply: (index, entry) => this.#replicated.apply(index, entry, clock.nowMs()),
      settled: () => this.#settled(),
      note: (note) => {
        const line = noteText(note, this.node);
        if (line !== undefined) log.write("raft", ...line);
      },
      warn: (text) => log.write("raft", "WARN", text),
      refused: (error) =>
        this.#logRefusal((error as NodeJS.ErrnoException).code === "ENOSPC" ? NO_SPACE : error.message),
      crash: (reason) => {
        log.write("raft", "EMER", reason);
        this.kill();
      },
    });
    this.#raft = raft;
    this.#server = new DatabaseServer({
      newUuid,
      epochMs: clock.wallMs() - clock.nowMs(),
      onConverted: (served) => this.#added.publish(served),
    });
    const status = new ServerDatabase(this.#server, newUuid);
    this.#added = new AddedDatabases(this.#server, status, this.life);
    this.#clients = new Clients(this.#server, { clock });
    this.#replicated = new Replicated(
      raft.node.name,
      this.#server,
      status,
      { mayPropose: () => raft.mayPropose(), propose: (schema, record, done) => raft.propose([schema, record], done) },
      newUuid,
    );
  }

  /** Opens all sockets, and returns the first address for clients. @throws TransportError if an address is taken. */
  async start(remotes: readonly string[]): Promise<string | undefined> {
    const { paths, wire, profile } = this.#options;
    this.life.run(() => this.#raft.tick());
    await this.#keep(wire.listen(this.node.address, (connect) => this.#raft.peers.accept(connect)));
    for (const remote of remotes) await this.addRemote(remote);
    if (paths?.control !== undefined) await this.#keep(openControlSocket(paths.control, this.life, this));
    this.#log.write("ovsdb_server", "INFO", `ovsdb-server (Open vSwitch) ${profile.version}`);
    return [...this.#remotes.values()][0]?.remote;
  }

  async #keep<T extends AsyncDisposable>(opening: Promise<T>): Promise<T> {
    const listener = await opening;
    if (this.life.isOver) await listener[Symbol.asyncDispose]();
    else this.#listeners.push(listener);
    return listener;
  }

  #settled(): void {
    const { node } = this;
    const { clock, changed } = this.#options;
    if (node.left && this.#hasDatabase) {
      this.#hasDatabase = false;
      this.#log.write(
        "ovsdb_server",
        "INFO",
        `${node.name}: removing database because storage disconnected permanently`,
      );
      this.#replicated.remove(clock.nowMs());
    }
    if (this.#hasDatabase) this.#replicated.publish(node, clock.nowMs());
    const gain = snapshotGain(node);
    const isWorking = isConnected(node) && node.writable && this.storageError === undefined;
    if (gain > SNAPSHOT_ENTRIES && gain > this.#replicated.rows && isWorking) this.#compactByItself();
    this.#server.transactions.retry(clock.nowMs());
    this.#clients.pump();
    changed();
  }

  #compactByItself(): void {
    if (this.nowMs < this.#compactAfterMs) return;
    try {
      this.#snapshot();
    } catch (error) {
      if (!(error instanceof RaftError)) throw error;
      this.#compactAfterMs = this.nowMs + COMPACT_RETRY_MS;
      this.#log.write("ovsdb_server", "WARN", `${this.node.name}: cannot compact: ${error.message}`);
    }
  }

  #snapshot(): void {
    if (this.storageError !== undefined) throw new Error(this.storageError);
    this.#raft.step({ type: "snapshot", data: this.#replicated.snapshot(this.#options.clock.wallMs()) });
  }

  /** Takes a client. */
  accept(name: string, isReadOnly: boolean, connect: Parameters<Clients["accept"]>[2]): void {
    this.#clients.accept(name, isReadOnly, (events) => {
      const connection = connect({
        ...events,
        message: (message, bytes) => {
          const loss = takesLoss(message) && !this.life.isPaused ? this.#options.takeLoss?.() : undefined;
          if (loss === "reply after commit") this.#clients.fault = "lose reply";
          if (loss === "reply before commit") this.#clients.fault = "lose reply early";
          if (loss === "request") connection.close();
          else events.message(message, bytes);
        },
      });
      return connection;
    });
  }

  get node(): RaftNode {
    return this.#raft.node;
  }

  get index(): number {
    return this.#replicated.indexOf(this.node);
  }

  get hasDatabase(): boolean {
    return this.#hasDatabase;
  }

  get addedDatabases(): readonly string[] {
    return this.#added.names;
  }

  get storageError(): string | undefined {
    return this.#replicated.error;
  }

  get remotes(): readonly string[] {
    return [...this.#remotes.keys()];
  }

  get logLevels(): LogLevels {
    return this.#log.levels;
  }

  get nowMs(): number {
    return this.#options.clock.nowMs();
  }

  act<T>(action: (node: RaftNode, nowMs: number, effects: Effects) => T): T {
    return this.#raft.act(action);
  }

  memory(): Readonly<Record<string, number>> {
    const { sessions, databases } = this.#server;
    const tables = [...databases.values()].flatMap(({ database }) => [...database.tables.values()]);
    return {
      cells: tables.reduce((sum, { rows, columns }) => sum + rows.size * columns.length, 0),
      monitors: [...sessions].reduce((sum, { monitors }) => sum + monitors.size, 0),
      "raft-backlog-kB": Math.floor(this.#raft.peers.backlogBytes / 1000),
      "raft-connections": this.node.conns.length,
      "raft-log": this.#hasDatabase ? this.node.log.length : 0,
      sessions: sessions.size,
    };
  }

  async addDatabase(path: string): Promise<void> {
    await this.#added.add(path);
    this.#clients.pump();
  }

  removeDatabase(name: string): void {
    this.#added.remove(name);
    this.#clients.pump();
  }

  compact(name: string): void {
    this.#log.write("ovsdb_server", "INFO", `compacting ${name} database by user request`);
    try {
      if (this.#added.names.includes(name)) this.#added.compact(name);
      else this.#snapshot();
    } catch (error) {
      throw new Error(`ovsdb error: ${(error as Error).message}`, { cause: error });
    }
  }

  setBacklogBytes(bytes: number): void {
    this.#raft.peers.backlogBytesMax = bytes || Number.POSITIVE_INFINITY;
  }

  async addRemote(remote: string): Promise<void> {
    if (this.#remotes.has(remote)) return;
    if (this.#remotes.size >= REMOTES_MAX)
      throw new Error(`there are ${REMOTES_MAX} remotes already; remove one first`);
    this.#remotes.set(remote, await this.#keep(listenFor(this, remote, { tls: this.#options.tls })));
  }

  async removeRemote(remote: string): Promise<void> {
    const listener = this.#remotes.get(remote);
    this.#remotes.delete(remote);
    await listener?.[Symbol.asyncDispose]();
  }

  reconnect(): void {
    this.#clients.drop();
  }

  elect(): void {
    this.#raft.step({ type: "elect" });
  }

  sendInChunks(bytes: number | undefined): void {
    this.#clients.chunkBytes = bytes;
  }

  forgetHistory(): void {
    this.#replicated.forgetHistory();
  }

  setDiskFull(isFull: boolean): void {
    this.life.run(() => {
      if (isFull) this.#logRefusal(NO_SPACE);
      this.#raft.step({ type: "disk", writable: !isFull });
    });
  }

  #logRefusal(reason: string): void {
    this.#log.write("ovsdb_log", "WARN", `write failed (${reason})`);
  }

  pause(): void {
    this.life.pause();
    this.#clients.pause();
    this.#options.changed();
  }

  resume(): void {
    this.life.resume();
    this.#clients.resume();
    this.#options.changed();
  }

  exit(): void {
    setImmediate(() => this.life.run(() => this.stop()));
  }

  stop(): void {
    this.#raft.step({ type: "close" });
    this.kill();
  }

  /** Sockets, file and lock are free when this returns. */
  kill(): void {
    if (this.life.isOver) return;
    this.life.end();
    this.#clients[Symbol.dispose]();
    for (const listener of this.#listeners) void listener[Symbol.asyncDispose]();
    this.#added[Symbol.dispose]();
    this.#file[Symbol.dispose]();
    this.#options.changed();
  }
}
