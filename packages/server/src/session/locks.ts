/** Locks of a server (RFC 7047 §4.1.8): names that one session at a time has. */
import type { Session } from "./session.ts";

export class Locks {
  /** By name: the owner, and the sessions that wait, in their order. */
  readonly #queues = new Map<string, { owner: Session | undefined; isStolen: boolean; readonly waiting: Session[] }>();

  isOwner(name: string, session: Session): boolean {
    return this.#queues.get(name)?.owner === session;
  }

  /** Returns the session that loses the lock, if one does. */
  request(name: string, session: Session, isStealing: boolean): Session | undefined {
    const queue = this.#queues.get(name) ?? { owner: undefined, isStolen: false, waiting: [] };
    this.#queues.set(name, queue);
    session.locks.add(name);
    const { owner } = queue;
    if (owner !== undefined && !isStealing) {
      queue.waiting.push(session);
      return undefined;
    }
    // An owner that had asked for the lock gets it back when the thief has gone; one that had stolen it does not.
    if (owner !== undefined && !queue.isStolen) queue.waiting.unshift(owner);
    queue.owner = session;
    queue.isStolen = isStealing;
    return owner;
  }

  /** Returns the session that gets the lock, if one waited. */
  release(name: string, session: Session): Session | undefined {
    session.locks.delete(name);
    const queue = this.#queues.get(name);
    if (queue === undefined) return undefined;
    const at = queue.waiting.indexOf(session);
    if (at >= 0) queue.waiting.splice(at, 1);
    const isOwner = queue.owner === session;
    if (isOwner) {
      queue.owner = queue.waiting.shift();
      queue.isStolen = false;
    }
    const next = isOwner ? queue.owner : undefined;
    if (queue.owner === undefined) this.#queues.delete(name);
    return next;
  }
}
