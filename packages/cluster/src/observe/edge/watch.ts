/**
 * A live observation. A monitor of `_Server` reports changes immediately, and a regular question shows that the server is alive.
 * Control sockets are asked regularly, and immediately when a monitor reports a change.
 */
import { followAbort, unfollowAbort } from "@ovnha/client/util/abort";
import { ClusterError } from "../../error.ts";
import { type ObservedChange, changesSince, hasChanged, type Known } from "../changes.ts";
import { accessesOf } from "../../reach/edge/access.ts";
import { ServerNames } from "../../reach/edge/server-names.ts";
import type { Site } from "../../site/site.ts";
import { type Target, targetsOf } from "../../site/targets.ts";
import { changed, dueMs, newPace, type Pace, type PaceOptions, untilBeat } from "../pace.ts";
import type { MemberObservation, Observation } from "../types.ts";
import { askDisk, withDisk } from "./ask-disk.ts";
import { remoteThere } from "./ask.ts";
import { askStandalone, withStandalone } from "./ask-standalone.ts";
import { followServer } from "./follow-server.ts";
import { pause } from "./pause.ts";
import {
  askedOf,
  bootId,
  monotonicNowMs,
  OBSERVE_TIMEOUT_MS,
  type ObserveOptions,
  observeMember,
  optionsOf,
} from "./observe.ts";

export type WatchOptions = Omit<ObserveOptions, "signal" | "previous"> & {
  /** Time between two questions to the same socket in ms. Default: 1,000. */
  readonly pollMs?: number | undefined;
  /** Time without further changes before an update is delivered, in ms. Default: 100. */
  readonly debounceMs?: number | undefined;
  /** Longest delay of an update if changes do not stop, in ms. Default: 1,000. */
  readonly delayMaxMs?: number | undefined;
  /** Time between two updates without changes, in ms. Default: Infinity, only changes cause updates. */
  readonly everyMs?: number | undefined;
  /** Ends the watch and its iterator. */
  readonly signal?: AbortSignal | undefined;
};

/** One update of a watch. */
export type WatchUpdate = {
  readonly observation: Observation;
  /** The changes since the previous update. The first one has all facts. */
  readonly changes: readonly ObservedChange[];
  /** How many earlier updates this one includes because the reader was slow. */
  readonly merged: number;
};

type Live = {
  readonly target: Target;
  observation: MemberObservation;
  disk?: MemberObservation["disk"];
  standalone?: MemberObservation["standalone"];
  waiting: number;
  poke: (() => void) | undefined;
};

/** Shortest time between two questions to the same socket, in ms. */
const POLL_GAP_MS = 50;
/** A disk is examined once in this many polls. */
const POLLS_PER_DISK = 5;
/** The rows of standalone servers are compared once in this many polls. */
const POLLS_PER_COMPARISON = 10;
/** Time between two checks whether the servers behind host names have changed, in ms. */
const NAMES_POLL_MS = 500;

/**
 * Watches all members. The first update arrives when all members have answered or reached the time limit. At most one update
 * waits for the reader. Later changes are added to it, so a slow reader gets the newest state and all changes. The watch ends
 * by `signal`, when the loop is left, or by `await using`.
 *
 *     for await (const { changes } of watch(site)) console.log(changes);
 *
 * @throws ClusterError `INVALID_CONFIG`
 */
export function watch(site: Site | WatchOptions, more: Omit<WatchOptions, "members"> = {}): Watch {
  const hasNames = "profile" in site && site.hasUnresolvedNames === true && more.transport === undefined;
  return new Watch({ ...optionsOf(site, more), ...more }, hasNames ? site : undefined);
}

/** The updates of a watch, as an async iterator. */
export class Watch implements AsyncIterableIterator<WatchUpdate>, AsyncDisposable {
  readonly #options: WatchOptions;
  readonly #paceOptions: PaceOptions;
  #databases: Map<string, Live[]>;
  readonly #end = new AbortController();
  /** Ends the loops of the current members. */
  #round: AbortController = new AbortController();
  readonly #namesLoop: Promise<void> | undefined;
  readonly #loops: Promise<void>[] = [];
  readonly #startedMs: number = Date.now();
  readonly #monotonicMs: number = monotonicNowMs();
  #pace: Pace | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isDue = false;
  #asksStandalone = false;
  #merged = 0;
  #known: Known = new Map();
  #readers: { resolve: (result: IteratorResult<WatchUpdate>) => void; reject: (error: unknown) => void }[] = [];
  #failure: unknown;

  /** @internal Use {@link watch}. */
  constructor(options: WatchOptions, siteWithNames?: Site) {
    this.#options = options;
    this.#paceOptions = {
      debounceMs: options.debounceMs ?? 100,
      delayMaxMs: options.delayMaxMs ?? 1_000,
      everyMs: options.everyMs ?? Number.POSITIVE_INFINITY,
    };
    this.#databases = livesOf(options);
    const { signal } = options;
    followAbort(signal, this.#onAbort);
    if (signal?.aborted) {
      this.#onAbort();
      return;
    }
    if (siteWithNames === undefined) this.#startRound();
    else this.#namesLoop = this.#followNames(siteWithNames).catch((error: unknown) => this.#fail(error));
  }

  /** Returns the next update. The iterator is done when the watch has ended. */
  next(): Promise<IteratorResult<WatchUpdate>> {
    if (this.#failure !== undefined) return Promise.reject(this.#takeFailure());
    if (this.#end.signal.aborted) return Promise.resolve({ done: true, value: undefined });
    if (this.#isDue) return Promise.resolve({ done: false, value: this.#deliver() });
    return new Promise((resolve, reject) => this.#readers.push({ resolve, reject }));
  }

  async return(): Promise<IteratorResult<WatchUpdate>> {
    await this.close();
    return { done: true, value: undefined };
  }

  /** Ends the watch. Resolves when all its connections are closed. */
  async close(): Promise<void> {
    this.#onAbort();
    await Promise.all([this.#namesLoop, ...this.#loops]);
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  readonly #onAbort = (): void => {
    if (this.#end.signal.aborted) return;
    unfollowAbort(this.#options.signal, this.#onAbort);
    clearTimeout(this.#timer);
    this.#end.abort();
    this.#round.abort();
    for (const { resolve } of this.#readers.splice(0)) resolve({ done: true, value: undefined });
  };

  /** An unexpected error ends the watch and is thrown to the reader. */
  #fail(error: unknown): void {
    if (this.#end.signal.aborted) return;
    const [reader, ...others] = this.#readers.splice(0);
    if (reader === undefined) this.#failure = error;
    else reader.reject(error);
    this.#readers = others;
    this.#onAbort();
  }

  #takeFailure(): unknown {
    const error = this.#failure;
    this.#failure = undefined;
    return error;
  }

  /** Starts a new round whenever the servers behind the site's host names change. */
  async #followNames(site: Site): Promise<void> {
    const { signal } = this.#end;
    const names = new ServerNames(signal);
    while (!signal.aborted) {
      const members = accessesOf(await names.expandSite(site, this.#options.tls));
      await this.#endRound();
      if (signal.aborted) return;
      this.#databases = livesOf({ ...this.#options, members });
      this.#startRound();
      while (!signal.aborted && !(await names.refresh())) await pause(NAMES_POLL_MS, signal);
    }
  }

  #startRound(): void {
    this.#round = new AbortController();
    for (const live of [...this.#databases.values()].flat()) this.#follow(live);
  }

  /** No update is delivered until the members of the next round have answered. */
  async #endRound(): Promise<void> {
    this.#round.abort();
    clearTimeout(this.#timer);
    this.#pace = undefined;
    this.#isDue = false;
    this.#asksStandalone = false;
    await Promise.all(this.#loops.splice(0));
  }

  #addLoop(loop: Promise<void>): void {
    const onError = (error: unknown): void => {
      if (!this.#round.signal.aborted) this.#fail(error);
    };
    this.#loops.push(loop.catch(onError));
  }

  #follow(live: Live): void {
    const { target } = live;
    const there = remoteThere(target) !== undefined;
    const start = (loop: (isFirst: () => void) => Promise<void>): void => {
      live.waiting++;
      let isWaiting = true;
      const first = (): void => {
        if (isWaiting) live.waiting--;
        isWaiting = false;
        this.#begin();
      };
      this.#addLoop(loop(first));
    };
    if (target.remotes.length > 0 && !there) {
      start((first) =>
        followServer(target, {
          timeoutMs: this.#options.timeoutMs ?? OBSERVE_TIMEOUT_MS,
          pollMs: this.#options.pollMs ?? 1_000,
          tls: this.#options.tls,
          transport: this.#options.transport,
          signal: this.#round.signal,
          take: (server, isNews) => {
            this.#take(live, { ...live.observation, server });
            if (isNews) this.#pokeAll(target.database);
            first();
          },
        }),
      );
    }
    if (target.control !== undefined || there) start((first) => this.#poll(live, there, first));
    if (this.#options.extras?.includes("disk") === true) start((first) => this.#pollDisk(live, first));
  }

  /** Has a loop of its own, so that a slow disk or host does not delay the answers of the server. */
  async #pollDisk(live: Live, first: () => void): Promise<void> {
    const { timeoutMs = OBSERVE_TIMEOUT_MS, pollMs = 1_000, fileBytesMax } = this.#options;
    const { signal } = this.#round;
    while (!signal.aborted) {
      live.disk = await askDisk(live.target, { timeoutMs, signal }, fileBytesMax);
      first();
      await pause(untilBeat(performance.now(), POLLS_PER_DISK * pollMs), signal);
    }
  }

  async #poll(live: Live, there: boolean, first: () => void): Promise<void> {
    const target = { ...live.target, host: undefined, ...(there ? {} : { remotes: [] }) };
    const { signal } = this.#round;
    while (!signal.aborted) {
      let observed: MemberObservation;
      try {
        observed = await observeMember(target, { ...this.#options, signal }, live);
      } catch (error) {
        if (signal.aborted || (error instanceof ClusterError && error.code === "ABORTED")) return;
        throw error;
      }
      const { server } = live.observation;
      const kept = there || server === undefined ? {} : { server };
      this.#take(live, { ...observed, ...kept, asked: live.observation.asked });
      first();
      await pause(POLL_GAP_MS, signal);
      await pause(untilBeat(performance.now(), this.#options.pollMs ?? 1_000), signal, (poke) => {
        live.poke = poke;
      });
    }
  }

  /** Begins when the first answers show which servers are standalone, and lets the first update wait for their roles. */
  async #pollStandalone(lives: readonly Live[]): Promise<void> {
    const { timeoutMs = OBSERVE_TIMEOUT_MS, pollMs = 1_000, tls, transport } = this.#options;
    const { signal } = this.#round;
    for (let poll = 0; !signal.aborted; poll++) {
      const compares = poll % POLLS_PER_COMPARISON === 0;
      const servers = lives.map(({ target, observation }) => ({ target, seen: observation }));
      const facts = await askStandalone(servers, { timeoutMs, tls, transport, signal }, compares);
      for (const live of lives) {
        const [before, now] = [live.standalone, facts.get(live.target.member)];
        const rows = compares ? undefined : before?.rows;
        live.standalone = now && rows ? { ...now, rows } : now;
        if (JSON.stringify(before) !== JSON.stringify(live.standalone)) this.#noteChange();
        if (poll === 0) live.waiting--;
      }
      this.#begin();
      await pause(untilBeat(performance.now(), pollMs), signal);
    }
  }

  /** A change of one member also changes the status of the others. */
  #pokeAll(database: string): void {
    for (const live of this.#databases.get(database) ?? []) live.poke?.();
  }

  #take(live: Live, observation: MemberObservation): void {
    if (this.#end.signal.aborted) return;
    const isNews = hasChanged(live.observation, observation);
    live.observation = observation;
    if (isNews) this.#noteChange();
  }

  #noteChange(): void {
    if (this.#pace === undefined) return;
    this.#pace = changed(this.#pace, performance.now());
    this.#schedule();
  }

  /** Delivers the first update when no first answer is missing. */
  #begin(): void {
    if (this.#round.signal.aborted) return;
    if (this.#pace !== undefined || [...this.#databases.values()].flat().some(({ waiting }) => waiting > 0)) return;
    if (!this.#asksStandalone) {
      this.#asksStandalone = true;
      for (const live of [...this.#databases.values()].flat()) live.waiting++;
      for (const lives of this.#databases.values()) this.#addLoop(this.#pollStandalone(lives));
      return;
    }
    this.#pace = newPace(performance.now());
    this.#tell();
  }

  #schedule(): void {
    clearTimeout(this.#timer);
    if (this.#pace === undefined || this.#end.signal.aborted) return;
    const waitMs = dueMs(this.#pace, this.#paceOptions) - performance.now();
    if (waitMs < Number.POSITIVE_INFINITY) this.#timer = setTimeout(() => this.#tell(), Math.max(0, Math.ceil(waitMs)));
  }

  #tell(): void {
    this.#pace = newPace(performance.now());
    if (this.#isDue) this.#merged++;
    this.#isDue = true;
    const reader = this.#readers.shift();
    if (reader !== undefined) reader.resolve({ done: false, value: this.#deliver() });
    this.#schedule();
  }

  #deliver(): WatchUpdate {
    const observation = this.#observation();
    const { changes, known } = changesSince(this.#known, observation);
    const update = { observation, changes, merged: this.#merged };
    this.#known = known;
    this.#isDue = false;
    this.#merged = 0;
    return update;
  }

  #observation(): Observation {
    const databases = [...this.#databases].map(([database, members]) => ({
      database,
      members: members.map(({ observation, disk, standalone }) =>
        withDisk(withStandalone(observation, standalone), disk),
      ),
    }));
    const endedMs = Date.now();
    const asked = databases
      .flatMap(({ members }) => members.flatMap(({ server, status }) => [server, status]))
      .map((answer) => (answer === undefined ? endedMs : answer.atMs - answer.tookMs));
    const startedMs = Math.max(this.#startedMs, Math.min(endedMs, ...asked));
    // If the clock was set in between, the observation must not seem longer than the watch.
    const nowMs = monotonicNowMs();
    const beganMs = Math.max(this.#monotonicMs, nowMs - (endedMs - startedMs));
    const monotonic = { startedMs: beganMs, endedMs: nowMs, boot: bootId() };
    return { startedMs, endedMs, monotonic, databases };
  }
}

function livesOf({ members, databases }: WatchOptions): Map<string, Live[]> {
  return new Map([...targetsOf(members, databases)].map(([database, targets]) => [database, targets.map(newLive)]));
}

function newLive(target: Target): Live {
  return { target, observation: { member: target.member, asked: askedOf(target) }, waiting: 0, poke: undefined };
}
