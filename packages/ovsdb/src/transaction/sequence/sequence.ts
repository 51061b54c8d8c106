/**
 * Lets each write of a client commit at most once, and finds out whether it has.
 *
 * The client owns one key in the database, which no other client changes. Every request requires the value that the key has
 * now, and gives it a value of its own. So of all requests that require the same value, at most one ever commits, and the key
 * shows which.
 *
 * For example, write 8 requires 7 and loses its reply. If the key then holds 8, the write was committed. If it holds 7, the
 * client sends the same request again, and the first one can no longer commit after it. A request without other operations
 * that turns 7 into 9 proves that write 8 was not committed, and never will be. Any other value proves nothing.
 *
 * To keep the server busy, write 9 may be sent while write 8 is under way. It requires 8, so it commits only after write 8.
 */

/** Part of the stored format. A key is this prefix and a UUID, and its value is a number and a time. */
export const KEY_PREFIX: string = "ovnha:writer:";

/** Other clients remove a key whose value is older than this. */
export const IDLE_MS_MAX: number = 3_600_000;

/** One write, however often it is sent. */
export type Write = {
  /** What it stores in the key. A value stands for one condition, so a write with a new condition gets a new value. */
  value: string;
  readonly wallMs: number;
  /** The write whose value it requires, until that one is committed. */
  after: Write | undefined;
  /** An earlier request of this write may have been committed, or may still be. */
  isInDoubt: boolean;
  /** Undefined while the write can still commit. */
  committed: boolean | "unknown" | undefined;
};

/** What a read has found in the place of the keys. */
export type FoundKeys = {
  readonly hasRow: boolean;
  readonly keys: ReadonlyMap<string, string>;
  readonly clusterId: string | undefined;
};

/** What a request requires and changes. */
export type KeyChange = {
  readonly key: string;
  /** Undefined for the first write, which requires that the key is missing. */
  readonly from: string | undefined;
  readonly to: string;
  readonly hasRow: boolean;
  /** The keys and values of dead clients, which the request removes. */
  readonly dead: readonly (readonly [string, string])[];
};

const REMOVALS_MAX = 1_000;

export class Sequence {
  readonly #newId: () => string;
  #key: string;
  #value: string | undefined;
  #count = 0;
  /** The writes that were sent, and can still commit. Each requires the present value, or that of its `after`. */
  readonly #open = new Set<Write>();
  #hasRow = false;
  #clusterId: string | undefined;
  #dead: KeyChange["dead"] = [];
  /** A request that requires a missing key may still be on its way, and could commit again if the key were removed. */
  #mustStay = false;

  constructor(newId: () => string) {
    this.#newId = newId;
    this.#key = KEY_PREFIX + newId();
  }

  /** The key, if it exists and the client may remove it. */
  get removableKey(): string | undefined {
    return this.#value === undefined || this.#mustStay || this.#open.size > 0 ? undefined : this.#key;
  }

  newWrite(wallMs: number): Write {
    return { value: this.#newValue(wallMs), wallMs, after: undefined, isInDoubt: false, committed: undefined };
  }

  /** Call it before each request. A write that is known not to be committed may be sent again. */
  sending(write: Write): KeyChange {
    if (write.committed === false || write.after !== undefined) write.value = this.#newValue(write.wallMs);
    write.after = undefined;
    write.committed = undefined;
    this.#open.add(write);
    return { key: this.#key, from: this.#value, to: write.value, hasRow: this.#hasRow, dead: this.#dead };
  }

  /** Like {@link sending}, for a write that follows one without a reply yet. Returns undefined if any write is in doubt. */
  sendingAfter(write: Write, earlier: Write): KeyChange | undefined {
    if (earlier.isInDoubt || this.#open.size > 1 || !this.#open.has(earlier)) return undefined;
    write.after = earlier;
    this.#open.add(write);
    return { key: this.#key, from: earlier.value, to: write.value, hasRow: true, dead: [] };
  }

  /** The request has no reply. The server may have committed it, or may still run it. */
  lost(write: Write): void {
    this.doubt(write);
    this.#mustStay ||= this.#value === undefined;
  }

  /** The request has failed, but the server may have committed an earlier run of it. */
  doubt(write: Write): void {
    write.isInDoubt = this.#open.has(write);
  }

  /** The server has refused the condition in its first run, so this request cannot have been committed. */
  refused(write: Write): void {
    if (write.committed === "unknown") write.committed = false;
  }

  /** The request has failed, or was not sent. That says nothing about earlier requests of the write. */
  failed(write: Write): void {
    if (write.isInDoubt) return;
    for (const each of this.#open) if (each === write || each.after === write) this.#settle(each, false);
  }

  committed(write: Write): void {
    if (!this.#open.has(write)) return;
    if (write.after !== undefined) this.committed(write.after);
    for (const each of this.#open) {
      if (each.after === write) each.after = undefined;
      else this.#settle(each, each === write);
    }
    this.#value = write.value;
    this.#hasRow = true;
    this.#dead = [];
  }

  /** Draws the conclusions from a read. */
  found({ hasRow, keys, clusterId }: FoundKeys, wallMs: number): void {
    const value = keys.get(this.#key);
    const winner = [...this.#open].find((write) => write.value === value);
    if (winner !== undefined) this.committed(winner);
    else if (value !== this.#value || clusterId !== this.#clusterId || this.#mayBeRemoved(hasRow, wallMs))
      this.#startAgain();
    this.#hasRow = hasRow;
    this.#clusterId = clusterId;
    this.#dead = [...keys]
      .filter(([key, text]) => key !== this.#key && isDead(key, text, wallMs))
      .slice(0, REMOVALS_MAX);
  }

  /** Whether a first write may have created the key, although it is missing now. */
  #mayBeRemoved(hasRow: boolean, wallMs: number): boolean {
    if (this.#value !== undefined) return false;
    // The half leaves room for the clocks of other clients.
    return (this.#hasRow && !hasRow) || [...this.#open].some((write) => wallMs - write.wallMs > IDLE_MS_MAX / 2);
  }

  /** Somebody else has changed the key, or the cluster was replaced. So the key proves nothing any more. */
  #startAgain(): void {
    // The reply to a write with an `after` has not been examined yet.
    for (const write of this.#open) this.#settle(write, (write.isInDoubt || write.after !== undefined) && "unknown");
    this.#key = KEY_PREFIX + this.#newId();
    this.#value = undefined;
    this.#mustStay = false;
  }

  #settle(write: Write, committed: boolean | "unknown"): void {
    write.committed = committed;
    write.isInDoubt = false;
    write.after = undefined;
    this.#open.delete(write);
  }

  #newValue(wallMs: number): string {
    return `${++this.#count} ${new Date(wallMs).toISOString()}`;
  }
}

function isDead(key: string, value: string, wallMs: number): boolean {
  return key.startsWith(KEY_PREFIX) && wallMs - Date.parse(value.slice(value.indexOf(" ") + 1)) > IDLE_MS_MAX;
}
