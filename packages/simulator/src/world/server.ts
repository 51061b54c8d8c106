/** One running ovsdb-server: a Raft node, its sessions and disk, and the transactions that wait in it. */
import {
  appliedEid,
  type Arrival,
  type CommandStatus,
  type CrashPoint,
  currentEid,
  deadlineMs,
  type Effects,
  type Header,
  isConnected,
  type LogEntry,
  type LogRecord,
  type Message,
  type Note,
  openNode,
  precheck,
  type RaftNode,
  stepInto,
} from "@ovnha/raft";
import { hash32 } from "@ovnha/raft/internal";
import type { Chain } from "../check/chain.ts";
import type { Check } from "../check/check.ts";
import type { EventQueue } from "../kernel/queue.ts";
import type { Recorder } from "../run/recorder.ts";
import type { Operation } from "./client.ts";
import type { Clients } from "./clients.ts";
import { EVENT } from "./events.ts";
import type { Host } from "./host.ts";
import { eidOf } from "./ids.ts";
import { Dialer, endOf, type Link } from "./link.ts";
import type { StateRecord } from "./disk.ts";
import type { Net } from "./net.ts";

/** Messages that the kernel keeps for a frozen server. More are an error of the scenario. */
const HELD_MAX = 100_000;

/** The parts of a world that its servers depend on. */
type Surroundings = {
  readonly nowUs: number;
  readonly seed: number;
  readonly queue: EventQueue;
  readonly trace: Recorder;
  readonly net: Net;
  readonly check: Check;
  readonly clients: Clients;
  newNumber(): number;
  note(server: Server, note: Note): void;
  crash(server: Server, point: CrashPoint): void;
  stop(host: Host<Server>, how: "terminate" | "exit"): void;
};

export class Server implements Effects {
  readonly world: Surroundings;
  readonly host: Host<Server>;
  readonly node: RaftNode;
  readonly links: Link[] = [];
  /** The number that each of `links` has at this end. */
  readonly sessions: number[] = [];
  readonly dialers: Map<string, Dialer> = new Map();
  isDead = false;
  isPaused = false;
  /** `failure-test stop-raft-rpc`: it neither sends nor receives Raft messages, but its timers run. */
  isMuted = false;
  /** False once its address is gone: it can connect to others, but they cannot connect to it. */
  isListening: boolean;
  /** What has arrived since it was frozen, in order. */
  readonly held: Arrival[] = [];
  /** How it was asked to stop while it was frozen. */
  stopAsked: "terminate" | "exit" | undefined;
  /** What waits for its end. */
  readonly ended: (() => void)[] = [];
  /** What its file holds, entry by entry, as the checkers see it. */
  chain: Chain | undefined;
  commitSeen = 0;
  termSeen = 0;
  connectedSeen = false;
  roleSeen = "follower";
  /** The database: how many transactions were applied, and a hash over them. */
  rows = 0;
  rowsHash = 0;
  /** Transactions of clients: those that wait, and those that were proposed under the last of their entry ids, in order. */
  readonly waiting: Operation[] = [];
  readonly #proposed: Operation[] = [];
  lastSnapshotUs: number;
  #timerAtUs = Number.POSITIVE_INFINITY;
  #isOpening = true;
  /** What was noted before there was a node to speak of. */
  readonly #early: Note[] = [];
  #isTrying = false;
  /** Whether requests that wait have a reason to be tried again. */
  #isRetryDue = false;
  #isSyncDone = false;
  readonly #tick = { type: "tick" } as const;
  readonly #receive: { type: "receive"; session: number; message: Message };
  readonly #synced = { type: "synced" as const, ticket: 0 };

  constructor(world: Surroundings, host: Host<Server>) {
    this.world = world;
    this.host = host;
    this.isListening = true;
    this.lastSnapshotUs = world.nowUs;
    this.#receive = { type: "receive", session: 0, message: undefined as unknown as Message };
    const image = host.disk.image();
    if (image === undefined) throw new Error(`${host.name} has no database file`);
    const seed = hash32(hash32(world.seed, host.index + 0x5eed), ++host.starts);
    host.disk.assumeSynced();
    this.chain = world.check.open(this, image);
    this.node = openNode(image, { profile: host.profile, seed, nowMs: host.clockMs(world.nowUs) }, this);
    this.commitSeen = this.node.commitIndex;
    this.termSeen = this.node.term;
  }

  /** After the constructor: sessions are dialled, timers run. */
  begin(): void {
    this.#isOpening = false;
    for (const note of this.#early.splice(0)) this.world.note(this, note);
    if (this.host.disk.isFull) this.stepWith({ type: "disk", writable: false });
    for (const dialer of this.dialers.values()) this.world.net.dial(dialer);
    this.after();
  }

  get nowMs(): number {
    return this.host.clockMs(this.world.nowUs);
  }

  // Inputs.

  stepWith(input: Parameters<typeof stepInto>[2]): void {
    if (this.isDead) return;
    stepInto(this.node, this.nowMs, input, this);
    this.after();
  }

  deliver(link: Link, end: 0 | 1, message: Message): void {
    if (this.isPaused || this.isMuted) {
      this.#hold({ type: "receive", session: link.sessions[end], message });
      return;
    }
    const input = this.#receive;
    input.session = link.sessions[end];
    input.message = message;
    stepInto(this.node, this.nowMs, input, this);
    this.after();
  }

  sessionUp(link: Link, end: 0 | 1): void {
    const address = end === 0 ? link.dialer.address : undefined;
    this.#arrive({ type: "session_up", session: link.sessions[end], address });
  }

  sessionDown(link: Link, end: 0 | 1): void {
    this.#arrive({ type: "session_down", session: link.sessions[end] });
  }

  #arrive(input: Arrival): void {
    if (this.isPaused || this.isMuted) this.#hold(input);
    else this.stepWith(input);
  }

  #hold(input: Arrival): void {
    if (this.isDead) return;
    if (this.held.length >= HELD_MAX)
      throw new RangeError(`${this.host.name} is frozen with ${HELD_MAX} messages queued; shorten the pause`);
    this.held.push(input);
  }

  /** A process that runs again reads everything that its kernel has kept for it before it looks at its timers. */
  wake(): void {
    this.isPaused = false;
    this.isMuted = false;
    if (this.stopAsked === "terminate") return this.world.stop(this.host, "terminate");
    const inputs: Arrival[] = this.held.splice(0);
    // Clients are served before the other servers: a frozen leader accepts one more write before it learns of its successor.
    if (this.waiting.length > 0 && this.#mayTry()) inputs.unshift(this.#proposal());
    if (this.#isSyncDone) {
      this.#isSyncDone = false;
      inputs.unshift(this.#endSync());
    }
    this.stepWith({ type: "turn", inputs });
    if (this.stopAsked !== undefined && this.host.server === this) this.world.stop(this.host, this.stopAsked);
  }

  onTimer(atUs: number): void {
    if (this.isDead || atUs !== this.#timerAtUs) return;
    this.#timerAtUs = Number.POSITIVE_INFINITY;
    if (this.isPaused) return;
    if (deadlineMs(this.node) <= this.nowMs) {
      stepInto(this.node, this.nowMs, this.#tick, this);
      this.after();
    } else this.#arm();
  }

  onSynced(): void {
    const { disk } = this.host;
    if (this.isDead || disk.busyTicket === 0) return;
    if (this.isPaused) {
      this.#isSyncDone = true;
      return;
    }
    stepInto(this.node, this.nowMs, this.#endSync(), this);
    this.after();
  }

  #endSync(): Arrival {
    const { disk } = this.host;
    this.#synced.ticket = disk.endSync();
    if (disk.nextTicket !== 0) this.#startSync(disk.nextTicket);
    return this.#synced;
  }

  /** The pieces that every step ends with. */
  after(): void {
    if (this.isDead) return;
    const { node } = this;
    if (node.commitIndex !== this.commitSeen || node.term !== this.termSeen) this.world.check.progress(this);
    const connected = isConnected(node);
    if (connected !== this.connectedSeen || node.role !== this.roleSeen) {
      if (connected !== this.connectedSeen)
        this.world.trace.add({ type: "connected", member: this.host.name, connected });
      this.connectedSeen = connected;
      this.roleSeen = node.role;
      this.world.clients.review(this);
    }
    if (this.#isRetryDue && this.waiting.length > 0) this.tryTransactions();
    this.#arm();
  }

  #arm(): void {
    const deadline = deadlineMs(this.node);
    if (deadline === Number.POSITIVE_INFINITY) return;
    const atUs = Math.max(this.host.worldUs(deadline), this.world.nowUs);
    // A later deadline is checked when the timer that is already set fires.
    if (atUs >= this.#timerAtUs) return;
    this.#timerAtUs = atUs;
    this.world.queue.push(atUs, EVENT.timer, 0, 0, this, undefined);
  }

  // Transactions (ovsdb/trigger.c): each is tried when it comes, after a temporary error, and whenever the database has
  // changed. One that waits on a server whose database does not change gets no answer.

  tryTransactions(): void {
    if (this.#isTrying || this.isPaused) return;
    this.#isTrying = true;
    this.#isRetryDue = false;
    for (let left = this.waiting.length; left > 0 && this.waiting.length > 0 && this.#mayTry(); left--)
      stepInto(this.node, this.nowMs, this.#proposal(), this);
    this.#isTrying = false;
    if (!this.isDead && this.node.commitIndex !== this.commitSeen) this.world.check.progress(this);
  }

  #mayTry(): boolean {
    const { node } = this;
    if (this.isDead || node.left || node.failed || (node.leaving && !node.profile.leavingMayElect)) return false;
    return precheck(node, appliedEid(node));
  }

  /** Proposes the oldest waiting request. */
  #proposal(): Arrival {
    const operation = this.waiting.shift()!;
    const number = this.world.newNumber();
    const eid = eidOf(number);
    const prereq = currentEid(this.node);
    operation.propose(eid, prereq);
    this.#proposed.push(operation);
    return { type: "execute", eid, prereq, data: number };
  }

  submit(operation: Operation): void {
    this.waiting.push(operation);
    this.#isRetryDue = true;
    if (!this.isPaused) this.after();
  }

  // Effects.

  send(session: number, message: Message): void {
    if (this.isDead || this.isMuted) return;
    const link = this.#linkOf(session);
    if (link === undefined) return;
    const end = endOf(session);
    this.world.check.said(this, message);
    this.world.net.send(link, end, message);
  }

  #linkOf(session: number): Link | undefined {
    const { sessions } = this;
    for (let i = 0; i < sessions.length; i++) if (sessions[i] === session) return this.links[i];
    return undefined;
  }

  /** A session between this server and another, from now until `dropLink`. */
  addLink(link: Link, end: 0 | 1): void {
    this.links.push(link);
    this.sessions.push(link.sessions[end]);
  }

  dropLink(link: Link): void {
    const at = this.links.indexOf(link);
    if (at < 0) return;
    this.links.splice(at, 1);
    this.sessions.splice(at, 1);
  }

  dial(address: string): void {
    if (this.dialers.has(address)) return;
    const dialer = new Dialer(this, address);
    this.dialers.set(address, dialer);
    if (!this.#isOpening) this.world.net.dial(dialer);
  }

  undial(address: string): void {
    const dialer = this.dialers.get(address);
    if (dialer === undefined) return;
    this.dialers.delete(address);
    dialer.isGone = true;
    if (dialer.link !== undefined) this.world.net.hangUp(dialer.link, 0);
  }

  reset(session: number): void {
    const link = this.#linkOf(session);
    if (link !== undefined) this.world.net.hangUp(link, endOf(session));
  }

  append(index: number, entry: LogEntry): void {
    if (this.isDead) return;
    this.host.disk.append(index, entry);
    if (this.chain !== undefined) this.world.check.wrote(this, this.chain, index, entry);
  }

  write(record: StateRecord): void {
    if (!this.isDead) this.host.disk.write(record);
  }

  sync(ticket: number): void {
    const { disk } = this.host;
    if (this.isDead) return;
    if (disk.busyTicket !== 0) disk.nextTicket = ticket;
    else this.#startSync(ticket);
  }

  #startSync(ticket: number): void {
    const { host, world } = this;
    host.disk.beginSync(ticket);
    world.queue.push(world.nowUs + host.beginSync(world.nowUs), EVENT.synced, 0, 0, this, undefined);
  }

  replace(header: Header, records: readonly LogRecord[]): void {
    if (this.isDead) return;
    this.host.disk.replace(header, records);
    this.chain = this.world.check.open(this, { header, records });
  }

  apply(_index: number, entry: LogEntry, isSnapshot: boolean): void {
    const { data } = entry;
    this.#isRetryDue = true;
    if (isSnapshot) {
      const [rows, hash] = Array.isArray(data) ? data : [0, 0];
      this.rows = Number(rows);
      this.rowsHash = Number(hash);
    } else if (typeof data === "number") {
      this.rows++;
      this.rowsHash = hash32(this.rowsHash, data);
    }
  }

  complete(eid: string, status: CommandStatus, index: number): void {
    const operation = this.#takeProposed(eid);
    if (operation === undefined || operation.isDone) return;
    if (status === "success") this.world.clients.acknowledge(operation, this, index, eid);
    else if (this.node.left || this.node.failed) this.world.clients.refuse(operation, this, status);
    // ovsdb-server tries again after every other error, also while it leaves the cluster: the client gets no answer then.
    else {
      this.waiting.push(operation);
      this.#isRetryDue = true;
    }
  }

  /** Nearly always the one that waits longest. */
  #takeProposed(eid: string): Operation | undefined {
    const proposed = this.#proposed;
    for (let i = 0; i < proposed.length; i++) {
      const operation = proposed[i]!;
      if (operation.eid !== eid) continue;
      if (proposed.length === 1) proposed.pop();
      else proposed.splice(i, 1);
      return operation;
    }
    return undefined;
  }

  crash(point: CrashPoint): void {
    this.world.crash(this, point);
  }

  note(note: Note): void {
    if (this.#isOpening) this.#early.push(note);
    else if (!this.isDead) this.world.note(this, note);
  }
}
