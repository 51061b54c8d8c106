/** Programs that write and read the database, each at its own rate, with sessions that break and reconnect like those of OVSDB. */
import { ZERO_UUID } from "@ovnha/raft/internal";
import type { ClientSpec } from "../scenario/types.ts";
import type { Outage } from "../run/trace.ts";
import type { Check } from "../check/check.ts";
import type { EventQueue } from "../kernel/queue.ts";
import type { Recorder } from "../run/recorder.ts";
import { Client, Operation, RETRY_FIRST_US, type Session, SingleClient } from "./client.ts";
import { EVENT } from "./events.ts";
import type { Host } from "./host.ts";

/** A silent server is left after two probe intervals of five seconds (ovsdb-cs, lib/reconnect.c). */
const SILENCE_US = 10_000_000;
const RETRY_MAX_US = 1_000_000;
/** Operations that a client holds while it has no session; those beyond are not asked for. */
const BACKLOG_MAX = 100;
/** Shorter times without an acknowledged write do not count as an outage. */
export const OUTAGE_MIN_US = 100_000;

/** The parts of a world that its clients depend on. */
type Surroundings = {
  readonly nowUs: number;
  readonly queue: EventQueue;
  readonly trace: Recorder;
  readonly check: Check;
  readonly hosts: readonly Host<Session>[];
  /** The last fault before a time. */
  causeOf(atUs: number): string;
};

export class Clients {
  readonly #world: Surroundings;
  readonly list: Client[] = [];
  readonly singles: SingleClient[] = [];
  readonly outages: Outage[] = [];
  readonly acknowledged: { readonly cid: string; readonly index: number; readonly eid: string }[] = [];
  readonly retried: Operation[] = [];
  acked = 0;
  unknown = 0;
  refused = 0;
  staleReads = 0;
  maxAckedIndex = 0;
  #waitingSinceUs: number | undefined;
  #ids = 0;

  constructor(world: Surroundings) {
    this.#world = world;
  }

  start(specs: readonly ClientSpec[]): void {
    specs.forEach((spec, index) => {
      const client = new Client(spec, index);
      this.list.push(client);
      this.#dial(client, 0);
      this.#world.queue.push(
        this.#world.nowUs + Math.round(1e6 / spec.perSecond),
        EVENT.invoke,
        0,
        0,
        client,
        undefined,
      );
    });
  }

  onInvoke(client: Client): void {
    const world = this.#world;
    world.queue.push(world.nowUs + Math.round(1e6 / client.spec.perSecond), EVENT.invoke, 0, 0, client, undefined);
    const { session } = client;
    if (session !== undefined && this.#isSilent(client, session)) this.#hangUp(client);
    if (client.spec.kind === "reader") this.#read(client);
    else this.invoke(client);
  }

  invoke(client: Client): void {
    const world = this.#world;
    this.#waitingSinceUs ??= world.nowUs;
    if (client.backlog.length >= BACKLOG_MAX) return;
    const id = ++this.#ids;
    const operation = new Operation(id, client, world.nowUs, this.maxAckedIndex);
    if (world.trace.isFullLevel)
      world.trace.add({ type: "invoke", client: client.spec.name, op: id, member: client.session?.host.name ?? "" });
    if (client.session === undefined) client.backlog.push(operation);
    else this.#submit(client, client.session, operation);
  }

  writeOnce(host: Host<Session>): void {
    const { nowUs, trace } = this.#world;
    const client = new SingleClient(this.singles.length, host, nowUs, trace.zeroUs);
    this.singles.push(client);
    if (client.session === undefined) return;
    this.#submit(client, client.session, new Operation(++this.#ids, client, nowUs, this.maxAckedIndex));
  }

  #submit(client: Client, session: Session, operation: Operation): void {
    client.pending.push(operation);
    if (!session.isDead) session.submit(operation);
  }

  /** A server reports that it has committed a transaction. */
  acknowledge(operation: Operation, server: Session, index: number, eid: string): void {
    const { client } = operation;
    if (operation.isDone || client.session !== server) return;
    const world = this.#world;
    this.#finish(operation);
    if (client instanceof SingleClient) client.end("committed", world.nowUs);
    this.acked++;
    const { cid } = server.node;
    const cluster = world.check.clusterOf(cid);
    if (index <= operation.floor && world.check.clusters.size === 1)
      world.check.violated(
        "linearizability",
        client.spec.name,
        `write ${operation.id} is entry ${index}, though entry ${operation.floor} was acknowledged before it began`,
      );
    const committed = cluster.eidAt(index);
    if (committed !== undefined && committed !== eid)
      world.check.violated(
        "acked-writes",
        client.spec.name,
        `write ${operation.id} is acknowledged, but entry ${index} belongs to another write`,
      );
    // Where a rule is broken already, and logs differ, this would be no news.
    const before = world.trace.violations.length === 0 ? cluster.dataBefore(index) : undefined;
    if (before !== undefined && before !== operation.prereq)
      world.check.violated(
        "prerequisite",
        client.spec.name,
        `write ${operation.id} is entry ${index}, but its prerequisite is not the preceding log entry`,
      );
    if (index > this.maxAckedIndex) this.maxAckedIndex = index;
    this.acknowledged.push({ cid, index, eid });
    if (this.acknowledged.length > 400_000) this.acknowledged.splice(0, 200_000);
    if (operation.earlier.length > 0) this.retried.push(operation);
    world.trace.hash.add(operation.id, index);
    if (world.trace.isFullLevel)
      world.trace.add({ type: "ack", client: client.spec.name, op: operation.id, member: server.host.name, index });
    this.#served();
  }

  #served(): void {
    const { nowUs } = this.#world;
    const sinceUs = this.#waitingSinceUs;
    if (sinceUs !== undefined && nowUs - sinceUs >= OUTAGE_MIN_US) this.#outage(sinceUs, nowUs, true);
    this.#waitingSinceUs = this.isAnyWaiting() ? nowUs : undefined;
  }

  isAnyWaiting(): boolean {
    for (let i = 0; i < this.list.length; i++) {
      const { pending, backlog } = this.list[i]!;
      if (pending.length + backlog.length > 0) return true;
    }
    return false;
  }

  #outage(fromUs: number, toUs: number, healed: boolean): void {
    const { zeroUs } = this.#world.trace;
    this.outages.push({ fromUs: fromUs - zeroUs, toUs: toUs - zeroUs, healed, cause: this.#world.causeOf(fromUs) });
  }

  /** The run ends: what still waits is an outage that has not healed. */
  end(): void {
    const sinceUs = this.#waitingSinceUs;
    if (sinceUs !== undefined && this.#world.nowUs - sinceUs >= OUTAGE_MIN_US * 10)
      this.#outage(sinceUs, this.#world.nowUs, false);
  }

  refuse(operation: Operation, server: Session, _why: string): void {
    if (operation.isDone || operation.client.session !== server) return;
    this.refused++;
    this.#finish(operation);
    if (operation.client instanceof SingleClient) operation.client.end("refused", this.#world.nowUs);
  }

  #finish(operation: Operation): void {
    operation.isDone = true;
    const { pending } = operation.client;
    const at = pending.indexOf(operation);
    if (at >= 0) pending.splice(at, 1);
  }

  #read(client: Client): void {
    const { session } = client;
    if (session === undefined || session.isDead || session.isPaused) return;
    const index = session.node.lastApplied;
    if (index < client.minIndex) {
      this.#hangUp(client);
      return;
    }
    client.minIndex = index;
    if (index < this.maxAckedIndex) this.staleReads++;
  }

  /** The role or connection state of a server has changed: clients that need another server leave it. */
  review(server: Session): void {
    for (const client of this.list)
      if (client.session === server && !this.#suits(client, server) && !server.isPaused) this.#hangUp(client);
  }

  /** A server has ended. After a power loss (`isSilent`), its sessions stay open. */
  lost(server: Session, isSilent: boolean): void {
    if (isSilent) return;
    for (const client of this.list) if (client.session === server) this.#hangUp(client);
    for (const client of this.singles) {
      if (client.session !== server || client.write.outcome !== "no answer") continue;
      client.session = undefined;
      client.end("unknown", this.#world.nowUs);
      this.unknown++;
    }
  }

  #isSilent(client: Client, session: Session): boolean {
    const oldest = client.pending[0];
    if (oldest === undefined) return false;
    return (session.isDead || session.isPaused) && this.#world.nowUs - oldest.invokedUs >= SILENCE_US;
  }

  /** What was asked for on a session that is gone has an unknown outcome. */
  #hangUp(client: Client): void {
    const { session } = client;
    client.session = undefined;
    if (session !== undefined) this.#tellSession(client, session, false);
    for (const operation of client.pending.splice(0)) {
      operation.isDone = true;
      this.unknown++;
      if (this.#world.trace.isFullLevel)
        this.#world.trace.add({ type: "unknown", client: client.spec.name, op: operation.id });
    }
    if (session !== undefined)
      for (let i = session.waiting.length - 1; i >= 0; i--)
        if (session.waiting[i]!.client === client) session.waiting.splice(i, 1);
    client.retryUs = RETRY_FIRST_US;
    this.#dial(client, 1000);
  }

  #dial(client: Client, inUs: number): void {
    if (client.isDialling) return;
    client.isDialling = true;
    this.#world.queue.push(this.#world.nowUs + inUs, EVENT.client, 0, 0, client, undefined);
  }

  onDial(client: Client): void {
    client.isDialling = false;
    if (client.session !== undefined) return;
    const { hosts } = this.#world;
    for (let i = 0; i < hosts.length; i++) {
      const { server, hasPower } = hosts[(client.turn + i) % hosts.length]!;
      if (server === undefined || !hasPower || server.isDead || server.isPaused || !server.isListening) continue;
      if (!this.#suits(client, server)) continue;
      client.turn = (client.turn + i) % hosts.length;
      client.session = server;
      this.#tellSession(client, server, true);
      client.retryUs = RETRY_FIRST_US;
      for (const operation of client.backlog.splice(0)) this.#submit(client, server, operation);
      return;
    }
    this.#dial(client, client.retryUs);
    client.retryUs = Math.min(client.retryUs * 2, RETRY_MAX_US);
  }

  #tellSession({ spec }: Client, { host }: Session, up: boolean): void {
    if (spec.kind !== "reader") this.#world.trace.add({ type: "writer", client: spec.name, member: host.name, up });
  }

  #suits(client: Client, server: Session): boolean {
    if (server.isDead || !server.connectedSeen) return false;
    const { to } = client.spec;
    if (to === "leader") return server.node.role === "leader" && server.node.leader !== ZERO_UUID;
    return to === "any" || server.host.name === to;
  }

  /** Entries that are committed beyond the first for one write: ovsdb-server tried again though the first was taken. */
  duplicates(): number {
    if (this.retried.length === 0) return 0;
    let count = 0;
    const committed = new Set<string>();
    for (const cluster of this.#world.check.clusters.values()) for (const eid of cluster.eids()) committed.add(eid);
    for (const { eid, earlier } of this.retried)
      count += Math.max(0, [eid, ...earlier].filter((each) => committed.has(each)).length - 1);
    return count;
  }
}
