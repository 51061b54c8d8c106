/** A simulated world: hosts, links, disks and clients with one clock, and the loop that handles their events. */
import { type ControlAnswer, type CrashPoint, type Note, type Profile, profileOf, RaftError } from "@ovnha/raft";
import { Check } from "../check/check.ts";
import { EventQueue } from "../kernel/queue.ts";
import { Stream, STREAM } from "../kernel/random.ts";
import type { Recorder } from "../run/recorder.ts";
import type { BootPolicy, Setting, StopHow } from "../scenario/types.ts";
import type { Checkpoint } from "../run/trace.ts";
import { bootstrap, prepare } from "./boot.ts";
import { Changes } from "./changes.ts";
import type { Client } from "./client.ts";
import { Clients } from "./clients.ts";
import { COMPACT_EVERY_US, compact, isCompactionDue } from "./compaction.ts";
import { leaderOf, usableLeader } from "./conditions.ts";
import { EVENT } from "./events.ts";
import { Host } from "./host.ts";
import { eidOf } from "./ids.ts";
import type { Dialer, Link } from "./link.ts";
import { HOSTS_MAX, Net } from "./net.ts";
import { eventOf } from "./notes.ts";
import { Server } from "./server.ts";

/** How long a cluster may take to form before time 0. */
const FORMING_MAX_US = 600_000_000;

export class World {
  readonly scenario: Setting;
  readonly seed: number;
  readonly queue: EventQueue = new EventQueue();
  readonly hosts: Host<Server>[] = [];
  readonly net: Net;
  readonly clients: Clients;
  readonly check: Check;
  readonly trace: Recorder;
  readonly targets: Stream;
  readonly probes: Stream;
  nowUs = 0;
  events = 0;
  clusters = 0;
  moves = 0;
  elections = 0;
  leaderChanges = 0;
  gaveUp = false;
  /** Calls of `later` that are still to come: steps of the schedule, and the ends of their effects. */
  scripts = 0;
  readonly checkpoints: Checkpoint[] = [];
  /** The members that steps with a name have hit, and what ends the effect of each step. */
  readonly named: Map<string, { readonly hosts: readonly Host<Server>[]; readonly end: () => void }> = new Map();
  readonly faults: { readonly atUs: number; readonly text: string }[] = [];
  #eids = 0;
  #forming = true;
  /** Undefined while the cluster forms. */
  #changes: Changes | undefined;

  constructor(scenario: Setting, seed: number, trace: Recorder) {
    this.scenario = scenario;
    this.seed = seed;
    this.trace = trace;
    this.targets = new Stream(seed, STREAM.target, 0);
    this.probes = new Stream(seed, STREAM.probe, 0);
    this.check = new Check(this);
    this.clients = new Clients(this);
    this.net = new Net(this, scenario.models.latency, scenario.models.bandwidth);
    for (let i = 0; i < scenario.cluster.members; i++) this.addHost();
  }

  addHost(release?: Profile): Host<Server> {
    const { cluster, models } = this.scenario;
    const index = this.hosts.length;
    if (index >= HOSTS_MAX) throw new RangeError(`a simulation can have at most ${HOSTS_MAX} hosts`);
    const profile = release ?? profileOf(cluster.profiles[`m${index + 1}`] ?? cluster.profile, cluster.flags);
    const host = new Host<Server>({ index, seed: this.seed, profile, fsync: models.fsync });
    this.hosts.push(host);
    return host;
  }

  newNumber(): number {
    return ++this.#eids;
  }

  newEid(): string {
    return eidOf(this.newNumber());
  }

  /** m1 creates the cluster and the others join. Time 0 is when the cluster has settled. */
  form(): void {
    const [first] = this.hosts;
    if (first === undefined) throw new RangeError("a cluster needs at least one member");
    bootstrap(this, first);
    for (const host of this.hosts) {
      this.start(host, "join");
      this.#runUntil(() => host.server?.connectedSeen === true && !host.server.node.joining, `${host.name} to join`);
    }
    this.#runUntil(() => usableLeader(this) !== undefined, "a leader");
    this.run(this.nowUs + 2000 * (this.scenario.cluster.electionTimerMs + 1000));
    this.#forming = false;
    this.trace.zeroUs = this.nowUs;
    this.trace.events.length = 0;
    this.elections = 0;
    this.leaderChanges = 0;
    for (const { server, name } of this.hosts) {
      if (server === undefined) continue;
      const { sid, cid, role, term } = server.node;
      this.trace.add({ type: "start", member: name, sid, cid, how: "from the beginning", origin: "initial" });
      this.trace.add({ type: "role", member: name, role, term });
    }
    this.#changes = new Changes(this);
    this.#changes.look();
  }

  #runUntil(holds: () => boolean, what: string): void {
    const endUs = this.nowUs + FORMING_MAX_US;
    while (!holds()) {
      if (this.nowUs > endUs || this.queue.size === 0)
        throw new RangeError(
          `could not create the simulated cluster: timed out waiting for ${what}; use shorter latency and fsync times, or a longer election timer`,
        );
      this.run(this.queue.nextUs());
    }
  }

  /** Everything until and at `endUs`. */
  run(endUs: number): void {
    const { queue, trace } = this;
    // The caller may have changed the world since the last part of the run.
    this.#changes?.look();
    for (let event = queue.pop(endUs); event !== undefined; event = queue.pop(endUs)) {
      const { timeUs, kind, a, b, ref } = event;
      this.nowUs = timeUs;
      trace.nowUs = timeUs;
      this.events++;
      switch (kind) {
        case EVENT.timer:
          (ref as Server).onTimer(timeUs);
          break;
        case EVENT.deliver:
          this.net.onDeliver(ref as Link, a as 0 | 1, b === 1, event.ref2 as Parameters<Net["onDeliver"]>[3]);
          break;
        case EVENT.synced:
          (ref as Server).onSynced();
          break;
        case EVENT.dial:
          this.net.onDial(ref as Dialer);
          break;
        case EVENT.down:
          this.net.onDown(ref as Link, a as 0 | 1, b === 1);
          break;
        case EVENT.probe:
          this.net.onProbe(ref as Link, a as 0 | 1);
          break;
        case EVENT.retransmit:
          this.net.onRetransmit(ref as Link, a as 0 | 1);
          break;
        case EVENT.script:
          this.scripts--;
          (ref as () => void)();
          this.#changes?.look();
          break;
        case EVENT.invoke:
          this.clients.onInvoke(ref as Client);
          break;
        case EVENT.client:
          this.clients.onDial(ref as Client);
          break;
        case EVENT.compact:
          this.#onCompact(ref as Host<Server>, a);
          this.#changes?.look();
          break;
      }
    }
    if (endUs > this.nowUs && endUs !== Number.POSITIVE_INFINITY) this.nowUs = endUs;
    trace.nowUs = this.nowUs;
  }

  later(ms: number, run: () => void): void {
    this.scripts++;
    this.queue.push(this.nowUs + Math.round(ms * 1000), EVENT.script, 0, 0, run, undefined);
  }

  /** Checks a condition every 50 ms, for at most `withinMs`. */
  poll(holds: () => boolean, withinMs: number, then: (isMet: boolean) => void): void {
    const endUs = this.nowUs + withinMs * 1000;
    const look = (): void => {
      if (holds()) then(true);
      else if (this.nowUs >= endUs) then(false);
      else this.later(50, look);
    };
    look();
  }

  whenJoined(host: Host<Server>, then: () => void): void {
    const joined = (): boolean => host.server?.connectedSeen === true && !host.server.node.joining;
    this.poll(joined, 120_000, (isMet) => isMet && then());
  }

  /** `via`: the members that a server without a file asks to let it join. Default: all. */
  start(host: Host<Server>, policy: BootPolicy, via?: readonly Host<Server>[]): void {
    if (host.server !== undefined) return;
    if (!host.hasPower) {
      host.hasPower = true;
      this.net.resetStale(host.index);
    }
    const file = prepare(this, host, policy, via);
    if (file === undefined) {
      this.#refuse(host, "there is no database file");
      return;
    }
    try {
      const server = new Server(this, host);
      host.server = server;
      host.refusal = undefined;
      this.trace.add({ type: "start", member: host.name, sid: server.node.sid, cid: server.node.cid, ...file });
      server.begin();
      const dueUs = this.nowUs + COMPACT_EVERY_US + host.chance.below(COMPACT_EVERY_US);
      this.queue.push(dueUs, EVENT.compact, host.starts, 0, host, undefined);
    } catch (error) {
      if (!(error instanceof RaftError)) throw error;
      this.#refuse(host, error.message);
    }
    this.#checkClusters();
  }

  #refuse(host: Host<Server>, why: string): void {
    host.refusal = why;
    this.trace.add({ type: "refused", member: host.name, why });
  }

  /**
   * `then` is called when the server has ended, at once if there is none. A frozen server handles neither SIGTERM nor
   * `ovs-appctl exit` before it is thawed. SIGKILL and a power loss work at once.
   */
  stop(host: Host<Server>, how: StopHow, then?: () => void): void {
    const { server } = host;
    if (server === undefined || server.isDead) return then?.();
    if (then !== undefined) server.ended.push(then);
    if (server.isPaused && (how === "terminate" || how === "exit")) {
      // After both requests, the signal ends the server: its handler runs first.
      if (server.stopAsked !== "terminate") server.stopAsked = how;
      return;
    }
    if (how === "exit") server.stepWith({ type: "close" });
    this.#end(host, server, how);
  }

  #end(host: Host<Server>, server: Server, how: string): void {
    if (server.isDead) return;
    server.isDead = true;
    host.server = undefined;
    host.lastChain = server.chain;
    host.disk.forgetRequests();
    const isSilent = how === "powerloss";
    if (isSilent) {
      host.hasPower = false;
      this.net.vanish(server);
      host.disk.losePower(host.chance);
    } else this.net.closeAll(server);
    this.clients.lost(server, isSilent);
    this.trace.add({ type: "stop", member: host.name, how });
    for (const then of server.ended.splice(0)) then();
  }

  /** A failure test, or a server that has left: the server ends after the step under way. */
  crash(server: Server, point: CrashPoint): void {
    server.isDead = true;
    this.later(0, () => {
      server.isDead = false;
      this.#end(server.host, server, point);
    });
  }

  /** The event names its server by a number. Otherwise it would keep a dead one and its log in memory for 20 minutes. */
  #onCompact(host: Host<Server>, start: number): void {
    const { server } = host;
    if (server === undefined || server.isDead || host.starts !== start) return;
    if (isCompactionDue(this.nowUs, server)) compact(this, host);
    this.queue.push(this.nowUs + COMPACT_EVERY_US, EVENT.compact, start, 0, host, undefined);
  }

  /** Configured server ids that no running server has. The newest leader's configuration counts. */
  ghostsNow(): string[] {
    const node = leaderOf(this)?.server?.node;
    if (node === undefined) return [];
    return node.servers
      .map(({ sid }) => sid)
      .filter((sid) => !this.hosts.some(({ server }) => server?.node.sid === sid));
  }

  fault(text: string, members: readonly string[], line: number | undefined): void {
    const isNamed = members.length > 1 && members.every((member) => text.includes(member));
    const who = `${members.length > 1 ? "each of " : ""}${members.join(", ")}`;
    this.faults.push({ atUs: this.nowUs, text: members.length === 0 || isNamed ? text : `${who} ${text}` });
    this.trace.hash.add(this.nowUs & 0x7fffffff, members.length);
    this.trace.add({ type: "fault", text, members, line });
  }

  /** Tells the story that the effect of an earlier fault is over. */
  faultEnds(text: string, members: readonly string[]): void {
    this.trace.hash.add(this.nowUs & 0x7fffffff, members.length);
    this.trace.add({ type: "fault", text, members, line: undefined });
  }

  /** The last fault before a time, or up to a second after it. */
  causeOf(atUs: number): string {
    return this.faults.findLast((fault) => fault.atUs <= atUs + 1_000_000)?.text ?? "";
  }

  /** Runs commands of ovs-appctl on a server, and notes the answers. */
  command(host: Host<Server>, run: (server: Server) => readonly ControlAnswer[]): void {
    const { server } = host;
    if (server === undefined) return;
    for (const { ok, text } of run(server))
      if (text !== "") this.trace.add({ type: "mark", text: `${host.name}: ${ok ? "" : "refused: "}${text}` });
    server.after();
  }

  note(server: Server, note: Note): void {
    const { host, node } = server;
    const { trace } = this;
    if (note.type === "role") trace.hash.add(host.index * 4 + note.role.length, (this.nowUs & 0x3fffffff) ^ note.term);
    const event = eventOf(note, host.name, (sid) => this.#nameOf(sid));
    if (event !== undefined) trace.add(event);
    if (note.type === "servers" || note.type === "failed") this.#changes?.look();
    if (note.type === "election") this.elections++;
    else if (note.type === "left") host.isMember = false;
    else if (note.type === "joined" && !this.#forming) trace.hash.add(host.index, node.term);
    else if (note.type === "role" && note.role === "leader") {
      this.leaderChanges++;
      this.check.leads(server);
    }
  }

  clustersNow(): Set<string> {
    const cids = new Set<string>();
    for (const { server } of this.hosts) if (server !== undefined && !server.node.joining) cids.add(server.node.cid);
    return cids;
  }

  #nameOf(sid: string): string {
    const host = this.hosts.find(({ server, disk }) => (server?.node.sid ?? disk.header?.server_id) === sid);
    return host === undefined ? `stale ID ${sid.slice(0, 4)}` : host.name;
  }

  /** Two clusters with one name never merge. */
  #checkClusters(): void {
    const { size } = this.clustersNow();
    if (size > 1)
      this.check.violated(
        "one-cluster",
        "all",
        `split brain: ${size} separate clusters accept writes for the same database`,
      );
  }
}
