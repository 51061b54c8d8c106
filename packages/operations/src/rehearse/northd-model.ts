/**
 * A model of ovn-northd's main loop and of the `ovn_northd` lock. Each Southbound server has its own lock and queue. An instance
 * requests the lock from the leader, and makes Southbound match its cached Northbound rows while it is the first in that queue.
 */

export interface Northbound {
  readonly id: string;
  readonly index: number;
  readonly isWrong: boolean;
}

export interface SouthboundLeader {
  /** Identifies the server and its period of leadership. When it changes, every instance reconnects. */
  readonly server: string;
  readonly isReal: boolean;
}

/** The clusters that serve clients. */
export interface Served {
  readonly northbounds: readonly Northbound[];
  readonly leaders: readonly SouthboundLeader[];
}

export interface ModelInstance {
  readonly name: string;
  /** An unlucky instance finds only wrong Northbounds, and wins every race for the lock. The others find only the real Northbound. */
  readonly isUnlucky: boolean;
  mode: "running" | "paused" | "frozen" | "stopped";
  cache?: Northbound | undefined;
  /** `silent`: the server is gone, but the socket is still open. */
  connection: "open" | "silent" | "closed";
  /** True from the arrival of rows until a Northbound commit fails. A paused instance commits nothing, so it never finds out. */
  trustsCache: boolean;
  /** The instance rejects a Northbound with a lower log index. */
  minIndex: number;
  southbound?: string | undefined;
}

/** The state of a new process. */
export const NEW_PROCESS = {
  mode: "running",
  cache: undefined,
  connection: "closed",
  trustsCache: false,
  minIndex: 0,
  southbound: undefined,
} as const;

type Waiter = { readonly server: string; readonly client: string; readonly isThief: boolean };

/** One iteration connects, the next requests the lock, and the third sees what the other instances have released. */
const ITERATIONS = 3;

export class NorthdModel {
  readonly instances: readonly ModelInstance[];
  /** The first instance that has written wrong rows to the real Southbound. */
  erasedBy: { readonly name: string; readonly northbound: string } | undefined;
  /** The queues of all servers. The first waiter of a server owns its lock. */
  #waiters: readonly Waiter[] = [];

  constructor(instances: readonly ModelInstance[]) {
    this.instances = instances.map((one) => ({ ...one })).sort((a, b) => Number(b.isUnlucky) - Number(a.isUnlucky));
  }

  copy(): NorthdModel {
    const copy = new NorthdModel(this.instances);
    copy.#waiters = this.#waiters;
    copy.erasedBy = this.erasedBy;
    return copy;
  }

  ownerAt(server: string): string | undefined {
    return this.#waiters.find((waiter) => waiter.server === server)?.client;
  }

  lock(server: string, client: string): void {
    if (this.#waiters.some((waiter) => waiter.server === server && waiter.client === client)) return;
    this.#waiters = [...this.#waiters, { server, client, isThief: false }];
  }

  /** The former owner keeps its place in the queue, unless it had stolen the lock too (RFC 7047, section 4.1.8). */
  steal(server: string, client: string): void {
    const others = this.#waiters.filter((waiter) => waiter.server !== server || !waiter.isThief);
    this.#waiters = [{ server, client, isThief: true }, ...others];
  }

  /** Removes a client from every queue, as when it exits. */
  unlock(client: string): void {
    this.#waiters = this.#waiters.filter((waiter) => waiter.client !== client);
  }

  /** Runs all instances until they have reacted to what is served. */
  run(served: Served): void {
    for (const { name, mode } of this.instances) if (mode === "stopped" || mode === "paused") this.unlock(name);
    const awake = this.instances.filter(({ mode }) => mode === "running" || mode === "paused");
    for (let count = 0; count < ITERATIONS; count++) for (const instance of awake) this.#iterate(instance, served);
  }

  #iterate(instance: ModelInstance, { northbounds, leaders }: Served): void {
    const { name, cache } = instance;
    if (instance.connection === "open" && !northbounds.some(({ id }) => id === cache?.id))
      instance.connection = "closed";
    const leader = leaders.find(({ server }) => server === instance.southbound);
    if (leader === undefined) {
      this.unlock(name);
      instance.southbound = (leaders.find(({ isReal }) => isReal) ?? leaders[0])?.server;
    }
    if (instance.mode === "running") {
      if (leader !== undefined) this.lock(leader.server, name);
      const writes = leader?.isReal === true && this.ownerAt(leader.server) === name && instance.trustsCache;
      if (writes && cache?.isWrong === true) this.erasedBy ??= { name, northbound: cache.id };
      // The commit that reveals a lost connection comes after the computation.
      if (instance.connection === "closed") instance.trustsCache = false;
    }
    if (instance.connection === "closed") connect(instance, northbounds);
  }
}

function connect(instance: ModelInstance, northbounds: readonly Northbound[]): void {
  const found = northbounds.find(({ index, isWrong }) => isWrong === instance.isUnlucky && index >= instance.minIndex);
  if (found !== undefined) Object.assign(instance, connectedTo(found));
}

/** Returns the state of an instance that has just read this Northbound. */
export function connectedTo(
  cache: Northbound,
): Pick<ModelInstance, "cache" | "connection" | "trustsCache" | "minIndex"> {
  return { cache, connection: "open", trustsCache: true, minIndex: cache.index };
}
