/** Runs one Raft node: passes it what arrives, and carries out its effects on sessions, file and timers. */
import type { Dialer } from "@ovnha/client/transport";
import {
  appliedEid,
  type Arrival,
  type CommandStatus,
  deadlineMs,
  type Effect,
  type Effects,
  type Input,
  type Json,
  type LogEntry,
  type Note,
  openNode,
  precheck,
  type Profile,
  type RaftNode,
  stepInto,
} from "@ovnha/raft";
import { probeIntervalMs } from "@ovnha/raft/internal";
import { flawOf } from "../screen.ts";
import type { OpenFile } from "./disk.ts";
import type { Life } from "./life.ts";
import { Peers } from "./peers.ts";
import { WritingEffects } from "./writing-effects.ts";

/** Wait before a failed proposal is made again, in ms. The reason, such as a lost leader, lasts a while. */
const RETRY_MS = 10;

export interface RaftHostOptions {
  readonly life: Life;
  readonly file: OpenFile;
  readonly profile: Profile;
  readonly dial: Dialer;
  /** A committed entry, or the content of a snapshot. */
  readonly apply: (index: number, entry: LogEntry) => void;
  /** Something may have changed: the role, the leader, what may be proposed. */
  readonly settled: () => void;
  readonly note: (note: Note) => void;
  readonly warn: (text: string) => void;
  /** The disk has refused a write. The node goes on as ovsdb-server does. */
  readonly refused: (error: Error) => void;
  /** ovsdb-server would end here. The callee ends `life`. */
  readonly crash: (reason: string) => void;
}

export class RaftHost {
  readonly node: RaftNode;
  readonly peers: Peers;
  readonly #options: RaftHostOptions;
  readonly #effects: WritingEffects;
  readonly #proposals = new Map<string, (isCommitted: boolean) => void>();
  /** Own proposals that are committed, and not yet applied here. */
  #committed: { readonly index: number; readonly done: (isCommitted: boolean) => void }[] = [];
  readonly #arrivals: Arrival[] = [];
  #isPerforming = false;
  #hasStepped = false;
  #isSettled = false;
  #timer: { readonly atMs: number; readonly cancel: () => void } | undefined;

  /** Reads the log. Nothing is sent before {@link tick}. @throws RaftError if ovsdb-server would refuse the file. */
  constructor(options: RaftHostOptions) {
    const { life, file, profile, dial, warn } = options;
    this.#options = options;
    this.#effects = new WritingEffects(file, () => life.isOver, options.refused);
    this.node = openNode(file.image, { profile, seed: life.clock.seed(), nowMs: this.#nowMs }, this.#effects);
    this.peers = new Peers({
      ...{ life, dial, warn },
      arrive: (input) => this.#arrive(input),
      probeMs: () => probeIntervalMs(this.node),
      isMuted: () => this.node.failureTest === "stop-raft-rpc",
    });
  }

  get #nowMs(): number {
    return Math.floor(this.#options.life.clock.nowMs());
  }

  /** Runs a function of `@ovnha/raft` on the node, and carries out its effects. */
  act<T>(action: (node: RaftNode, nowMs: number, effects: Effects) => T): T {
    const result = action(this.node, this.#nowMs, this.#effects);
    this.#hasStepped = true;
    if (!this.#isPerforming) this.#performAll();
    return result;
  }

  step(input: Input): void {
    this.act((node, nowMs, effects) => stepInto(node, nowMs, input, effects));
  }

  /** Handles all that has arrived, and then the timers, as one round of ovsdb-server's main loop does. */
  tick(): void {
    try {
      this.step({ type: "turn", inputs: this.#screened(this.#arrivals.splice(0)) });
    } catch (error) {
      // What ends a real server must not end the process of a test.
      this.#options.crash(`internal error: ${(error as Error).stack}`);
    }
  }

  /** Lazy, so that each message is compared with the state that the one before has left. */
  *#screened(inputs: readonly Arrival[]): Generator<Arrival> {
    for (const input of inputs) {
      const flaw = input.type === "receive" ? flawOf(this.node, input.message) : undefined;
      if (flaw === undefined) yield input;
      else if (input.type === "receive") {
        this.#options.warn(`ignoring ${input.message.type} from ${input.message.from.slice(0, 4)} because ${flaw}`);
        this.peers.reset(input.session);
      }
    }
  }

  #arrive(input: Arrival): void {
    if (this.#arrivals.push(input) === 1) queueMicrotask(() => this.#options.life.run(() => this.tick()));
  }

  /** False while effects are outstanding, because the database may then be behind the node. */
  mayPropose(): boolean {
    return this.#isSettled && !this.#hasStepped && precheck(this.node, appliedEid(this.node));
  }

  propose(data: Json, done: (isCommitted: boolean) => void): void {
    const eid = this.#options.life.clock.randomUuid();
    this.#proposals.set(eid, done);
    this.step({ type: "execute", eid, prereq: appliedEid(this.node), data });
  }

  /** `settled` may step again, by a proposal or a snapshot; the loop ends when it has not. */
  #performAll(): void {
    const { life, settled } = this.#options;
    this.#isPerforming = true;
    try {
      while (this.#hasStepped && !life.isOver) {
        this.#hasStepped = this.#isSettled = false;
        for (const effect of this.#effects.list.splice(0)) if (!life.isOver) this.#perform(effect);
        if (life.isOver) return;
        const applied = this.#committed.filter(({ index }) => index <= this.node.lastApplied);
        this.#committed = this.#committed.filter(({ index }) => index > this.node.lastApplied);
        for (const { done } of applied) done(true);
        this.#isSettled = true;
        settled();
      }
    } finally {
      this.#isPerforming = false;
    }
    this.#setTimer();
  }

  /** A timer that is too early stays: most steps move the deadline, and few timers expire. */
  #setTimer(): void {
    const atMs = deadlineMs(this.node);
    if (atMs >= (this.#timer?.atMs ?? Number.POSITIVE_INFINITY)) return;
    this.#timer?.cancel();
    const cancel = this.#options.life.after(atMs - this.#nowMs, () => {
      this.#timer = undefined;
      this.tick();
    });
    this.#timer = { atMs, cancel };
  }

  #perform(effect: Effect): void {
    const { life, file, apply, note, crash } = this.#options;
    switch (effect.type) {
      case "send":
        return this.peers.send(effect.session, effect.message);
      case "dial":
        return this.peers.dial(effect.address);
      case "undial":
        return this.peers.undial(effect.address);
      case "reset":
        return this.peers.reset(effect.session);
      // These two are never in the list.
      case "write":
      case "replace":
        return;
      case "sync":
        return file.sync((error) =>
          life.run(() => (error ? crash(error.message) : this.#arrive({ type: "synced", ticket: effect.ticket }))),
        );
      case "apply":
        return apply(effect.index, effect.entry);
      case "complete":
        return this.#complete(effect.eid, effect.status, effect.index);
      case "crash":
        return crash(effect.point);
      case "note":
        return note(effect.note);
      default:
        return effect satisfies never;
    }
  }

  #complete(eid: string, status: CommandStatus, index: number): void {
    const done = this.#proposals.get(eid);
    this.#proposals.delete(eid);
    if (done === undefined) return;
    if (status === "success") this.#committed.push({ index, done });
    else
      this.#options.life.after(RETRY_MS, () => {
        done(false);
        this.tick();
      });
  }
}
