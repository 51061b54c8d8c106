/**
 * The advisory form of the operation lock, for hosts that no command reaches (see `protect.ts`).
 * An OVSDB lock (RFC 7047 §4.1.8) exists in one server
 * process. The operation lock is therefore requested from every member, and is held while a majority of the members of
 * every database grants it. It ends with the connections, so nothing is left over after a crash.
 *
 * Of two operations that name the same members, or that both give `voters`, at most one holds the lock. Two different lists
 * of members without `voters` can have majorities without a common member, and then both operations can hold it.
 *
 * A server releases the lock of a silent client after two inactivity probes: by default 5 s each, or as its `Connection` row
 * says. Each grant is therefore confirmed by echo requests. It counts for at most 8 s after the last answered echo was sent,
 * or for 1.6 probe intervals if that is shorter. The holder thus knows of the loss before the server grants the lock again.
 *
 * The lock needs no leader. While a majority is down, as in a rebuild, `needs: "reachable"` requests it from the members that
 * answer. That excludes only operations that reach one of the same members.
 *
 * The lock does not stop programs that do not request it, such as `kubectl delete`. It is lost when a majority restarts at
 * once, and a command that runs at that moment is not stopped.
 */
import { setTimeout as pause } from "node:timers/promises";
import { openSession, type RawSession, type TlsSource } from "@ovnha/client";
import { ClusterError } from "@ovnha/cluster/core";
import { majorityOf } from "@ovnha/cluster/internal/core";
import { countingFor, countServers, grantLifeMs, isSameServer, probesIn, serverIdsIn } from "../lock-grant.ts";

export const OPERATION_LOCK = "ovnha_operation";

export type LockOptions = {
  /** The client remotes of all members, per database. */
  readonly remotes: Readonly<Record<string, readonly string[]>>;
  /** The number of voters of each database. Default: the number of its remotes. A majority is counted from the larger one. */
  readonly voters?: Readonly<Record<string, number>> | undefined;
  readonly name?: string | undefined;
  /** Which members must grant it: a majority of each database (the default), or all that answer, which may be none. */
  readonly needs?: "majority" | "reachable" | undefined;
  readonly tls?: TlsSource | undefined;
  /** Limit for each member, in ms. Default: 5,000. */
  readonly timeoutMs?: number | undefined;
};

export interface OperationLock extends AsyncDisposable {
  readonly isHeld: boolean;
  /** Aborts when the lock is lost. */
  readonly signal: AbortSignal;
  /** The remotes of the members that grant it now. */
  readonly granted: readonly string[];
  release(): Promise<void>;
}

/**
 * Acquires the operation lock of a cluster.
 * @throws ClusterError `LOCKED` if another operation holds it, `UNREACHABLE` if too few members answer, `INVALID_CONFIG` if
 * `remotes` names fewer members than a majority of `voters`.
 */
export async function acquireOperationLock(options: LockOptions): Promise<OperationLock> {
  const lock = new MajorityLock(options);
  try {
    await lock.acquire();
    return lock;
  } catch (error) {
    await lock.release();
    throw error;
  }
}

/** The grant of one remote. The lock belongs to the server process, so it covers all databases that this process serves. */
type Grant = {
  readonly remote: string;
  /** The databases for which the remote was named. */
  readonly databases: readonly string[];
  /** The id of the server that answers there, by database. */
  serverIds: ReadonlyMap<string, string>;
  session: RawSession | undefined;
  /** When the last answered echo was sent, in monotonic ms. */
  provedMs: number;
  /** How long the grant counts from then on, in ms. */
  lifeMs: number;
  isBeingAsked: boolean;
  /** When the remote is next asked, in monotonic ms. The interval doubles each time. */
  nextMs: number;
  backOffMs: number;
};

/** How often to look for remotes that should be asked again. */
const TICK_MS = 250;
const BACK_OFF_LEAST_MS = 250;
const BACK_OFF_MOST_MS = 8_000;
/** Time between two echoes of one grant; a quarter of its life if that is shorter. An echo does not wait for the one before. */
const ECHO_EVERY_MS = 1_000;

class MajorityLock implements OperationLock {
  readonly #options: LockOptions;
  readonly #grants: readonly Grant[];
  readonly #lost = new AbortController();
  #timer: NodeJS.Timeout | undefined;
  #isReleased = false;

  constructor(options: LockOptions) {
    this.#options = options;
    const remotes = new Set(Object.values(options.remotes).flat());
    this.#grants = [...remotes].map((remote) => ({
      remote,
      databases: Object.keys(options.remotes).filter((database) => options.remotes[database]?.includes(remote)),
      serverIds: new Map(),
      session: undefined,
      provedMs: Number.NEGATIVE_INFINITY,
      lifeMs: grantLifeMs([]),
      isBeingAsked: false,
      nextMs: 0,
      backOffMs: BACK_OFF_LEAST_MS,
    }));
  }

  get isHeld(): boolean {
    return !this.#isReleased && !this.#lost.signal.aborted && this.#shortOf() === undefined;
  }

  get signal(): AbortSignal {
    return this.#lost.signal;
  }

  get granted(): readonly string[] {
    return this.#grants.filter(isProved).map(({ remote }) => remote);
  }

  async acquire(): Promise<void> {
    this.#checkCover();
    const answers = await Promise.all(this.#grants.map((grant) => this.#ask(grant)));
    // A server that is named twice refuses the second time because of the first.
    const taken = this.#grants.filter((grant, index) => answers[index] === "taken" && !this.#isOurs(grant));
    const database = this.#needsMajority ? this.#shortOf() : taken[0]?.databases[0];
    if (database === undefined) {
      this.#again();
      return;
    }
    const others = taken.filter(({ databases }) => databases.includes(database));
    if (others.length > 0) {
      const where = others.map(({ remote }) => remote).join(", ");
      throw new ClusterError(
        "LOCKED",
        `another operation is in progress on ${database} (${where}). Wait for it to finish, or stop it`,
      );
    }
    const twice = this.#grants.filter((grant) => this.#isOurs(grant)).map(({ remote }) => remote);
    const why =
      twice.length === 0
        ? ". To find the cause, run `ovnha doctor`"
        : `. Correct the addresses that point to an already listed server: ${twice.join(", ")}`;
    throw new ClusterError(
      "UNREACHABLE",
      `cannot take the operation lock, because fewer than a majority of the ${database} members responded${why}`,
    );
  }

  get #needsMajority(): boolean {
    return this.#options.needs !== "reachable";
  }

  #neededOf(database: string): number {
    const named = this.#grants.filter(({ databases }) => databases.includes(database));
    return majorityOf(Math.max(countServers(named, database), this.#options.voters?.[database] ?? 0));
  }

  /** Whether the same server grants it already, at another remote. */
  #isOurs(grant: Grant): boolean {
    return this.#grants.some((other) => other !== grant && other.session !== undefined && isSameServer(other, grant));
  }

  /** @throws ClusterError `INVALID_CONFIG` if the named members can never be a majority. */
  #checkCover(): void {
    if (!this.#needsMajority) return;
    for (const [database, remotes] of Object.entries(this.#options.remotes)) {
      const named = new Set(remotes).size;
      const needed = this.#neededOf(database);
      if (named < needed)
        throw new ClusterError(
          "INVALID_CONFIG",
          `the operation lock needs ${needed} of the ${this.#options.voters?.[database]} ${database} servers, but the site file has client addresses for only ${named}. Add the other members`,
        );
    }
  }

  /** A database in which too few members grant it. */
  #shortOf(): string | undefined {
    if (!this.#needsMajority) return undefined;
    return Object.keys(this.#options.remotes).find((database) => {
      const granted = countingFor(this.#grants, database).filter(isProved);
      return countServers(granted, database) < this.#neededOf(database);
    });
  }

  async #ask(grant: Grant): Promise<"granted" | "taken" | "unreachable"> {
    const { tls, timeoutMs = 5_000, name = OPERATION_LOCK } = this.#options;
    grant.isBeingAsked = true;
    const session = openSession(grant.remote, { tls, timeoutMs, connectMs: timeoutMs });
    try {
      await session.ready();
      await identify(grant, session);
      const sentMs = performance.now();
      const reply = (await session.call("lock", [name])) as unknown as { locked?: boolean };
      if (reply.locked !== true) {
        await giveBack(session, name);
        return "taken";
      }
      if (this.#isReleased) {
        await giveBack(session, name);
        return "unreachable";
      }
      grant.session = session;
      grant.provedMs = sentMs;
      grant.backOffMs = BACK_OFF_LEAST_MS;
      void this.#watch(grant, session);
      void this.#prove(grant, session);
      return "granted";
    } catch {
      await session.close();
      return "unreachable";
    } finally {
      grant.isBeingAsked = false;
      grant.nextMs = performance.now() + grant.backOffMs;
      grant.backOffMs = Math.min(2 * grant.backOffMs, BACK_OFF_MOST_MS);
    }
  }

  /** Waits until the server says that the lock is stolen, or the connection ends. */
  async #watch(grant: Grant, session: RawSession): Promise<void> {
    try {
      for await (const { method } of session.notifications()) if (method === "stolen") break;
    } catch {
      // The connection was lost; the server has given the lock back already.
    }
    await this.#drop(grant, session);
  }

  /** Sends echoes until none is answered in time, which is before the server releases the lock of a silent client. */
  async #prove(grant: Grant, session: RawSession): Promise<void> {
    const { lifeMs } = grant;
    const everyMs = Math.min(ECHO_EVERY_MS, lifeMs / 4);
    while (grant.session === session && isProved(grant)) {
      const sentMs = performance.now();
      // A busy server answers all of them later. No more than fit in one life are under way.
      session.call("echo", [OPERATION_LOCK], { timeoutMs: lifeMs }).then(
        () => {
          grant.provedMs = Math.max(grant.provedMs, sentMs);
        },
        () => {},
      );
      await pause(everyMs, undefined, { ref: false });
    }
    await this.#drop(grant, session);
  }

  async #drop(grant: Grant, session: RawSession): Promise<void> {
    if (grant.session !== session) return;
    grant.session = undefined;
    this.#checkLost();
    await session.close();
  }

  #checkLost(): void {
    if (!this.#isReleased && this.#shortOf() !== undefined)
      this.#lost.abort(
        new ClusterError("LOCKED", "the operation lock was lost, because too few members still grant it"),
      );
  }

  /** Asks members again that do not grant the lock, with growing intervals: a member that restarts loses its locks. */
  #again(): void {
    this.#timer = setTimeout(() => {
      this.#checkLost();
      if (this.#isReleased || this.#lost.signal.aborted) return;
      const nowMs = performance.now();
      for (const grant of this.#grants)
        if (grant.session === undefined && !grant.isBeingAsked && nowMs >= grant.nextMs && !this.#isOurs(grant))
          void this.#askAgain(grant);
      this.#again();
    }, TICK_MS);
    this.#timer.unref();
  }

  async #askAgain(grant: Grant): Promise<void> {
    const answer = await this.#ask(grant);
    // With a majority, a grant to another operation does no harm. Without one, a single grant to another operation ends this one.
    if (!this.#needsMajority && !this.#isReleased && answer === "taken" && !this.#isOurs(grant))
      this.#lost.abort(new ClusterError("LOCKED", "the operation lock was lost: another operation has taken it"));
  }

  async release(): Promise<void> {
    this.#isReleased = true;
    clearTimeout(this.#timer);
    await Promise.all(
      this.#grants.map(async (grant) => {
        const { session } = grant;
        grant.session = undefined;
        if (session !== undefined) await giveBack(session, this.#options.name ?? OPERATION_LOCK);
      }),
    );
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }
}

/** Limit for the request to release the lock, in ms. The end of the connection releases it in any case. */
const UNLOCK_MS = 1_000;

/** Releases the lock, or leaves the queue for it, so that the next operation finds it free (RFC 7047 §4.1.10). */
async function giveBack(session: RawSession, name: string): Promise<void> {
  await session.call("unlock", [name], { timeoutMs: UNLOCK_MS }).catch(() => {});
  await session.close();
}

function isProved({ session, provedMs, lifeMs }: Grant): boolean {
  return session !== undefined && performance.now() - provedMs < lifeMs;
}

/** Reads the ids of the server from `_Server`, and its inactivity probe from its `Connection` rows. */
async function identify(grant: Grant, session: RawSession): Promise<void> {
  const select = (database: string, table: string, columns: string[]): Promise<unknown> =>
    session.call("transact", [database, { op: "select", table, where: [], columns }]).catch(() => undefined);
  // ovsdb-server answers one request of a client in each turn of its loop, and `_Server` is empty during the first turn.
  // So that question must not be the first one.
  const [connections, servers] = await Promise.all([
    Promise.all(grant.databases.map((database) => select(database, "Connection", ["inactivity_probe"]))),
    select("_Server", "Database", ["name", "sid"]),
  ]);
  grant.serverIds = new Map(serverIdsIn(servers));
  grant.lifeMs = grantLifeMs(connections.flatMap(probesIn));
}
