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
 * The first write has no value to require. It requires that the key is missing, and that the map still has its *epoch*: a random
 * entry that disappears if the map is cleared or replaced. Only with the same epoch does a missing key mean "not committed".
 *
 * To keep the server busy, write 9 may be sent while write 8 is under way. It requires 8, so it commits only after write 8.
 * Several writes can form such a *chain*.
 */

/** Part of the stored format, like the two below: all entries of ovnha in the map begin with this. */
export const ENTRY_PREFIX: string = "ovnha:writer";
export const EPOCH: string = `${ENTRY_PREFIX}s:epoch`;
/** A key is this prefix and a random ID. Its value is a number, and the time in seconds since 1970. */
const KEY_PREFIX = `${ENTRY_PREFIX}:`;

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
  /** The map at the last read. */
  readonly found: FoundKeys["keys"];
  /** The keys and values of dead clients, which the request removes. */
  readonly dead: readonly (readonly [string, string])[];
};

const REMOVALS_MAX = 1_000;
/** Requests are cheaper in bursts, but an outage leaves every write of a chain in doubt. */
const CHAIN_MAX = 16;

export class Sequence {
  readonly #newId: () => string;
  #key: string;
  #value: string | undefined;
  #count = 0;
  /** The writes that were sent, and can still commit. Each requires the present value, or that of its `after`, which precedes it. */
  readonly #open = new Set<Write>();
  /** The last read. A relay does not report its cluster, so `clusterId` is the last one that is known. */
  #found: FoundKeys = { hasRow: false, keys: new Map(), clusterId: undefined };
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

  /** Whether another write should join the chain now. If not, the next chain starts at the last write of this one. */
  get hasRoom(): boolean {
    return this.#open.size < CHAIN_MAX;
  }

  get hasRow(): boolean {
    return this.#found.hasRow;
  }

  /** Whether the next write is a first one, and the map has no epoch for it. */
  get needsEpoch(): boolean {
    return this.#value === undefined && !this.#found.keys.has(EPOCH);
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
    return { key: this.#key, from: this.#value, to: write.value, found: this.#found.keys, dead: this.#dead };
  }

  /** Like {@link sending}, for a write that follows one without a reply yet. Returns undefined if any write is in doubt. */
  sendingAfter(write: Write, earlier: Write): KeyChange | undefined {
    let ahead = 0;
    for (let each: Write | undefined = earlier; each !== undefined && !each.isInDoubt; each = each.after) ahead++;
    if (!this.#open.has(earlier) || ahead !== this.#open.size) return undefined;
    write.after = earlier;
    this.#open.add(write);
    return { key: this.#key, from: earlier.value, to: write.value, found: this.#found.keys, dead: [] };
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
    for (const each of this.#open) if (each === write || each.after?.committed === false) this.#settle(each, false);
  }

  committed(write: Write): void {
    if (!this.#open.has(write)) return;
    if (write.after !== undefined) this.committed(write.after);
    for (const each of this.#open) {
      if (each.after === write) each.after = undefined;
      else if (each.after === undefined || each.after.committed === false) this.#settle(each, each === write);
    }
    this.#value = write.value;
    this.#dead = [];
  }

  /** Draws the conclusions from a read. */
  found(found: FoundKeys, wallMs: number): void {
    const winner = this.#winnerIn(found);
    if (winner !== undefined) this.committed(winner);
    else if (this.#isLostIn(found) || this.#mayHaveExpired(wallMs)) this.#startAgain();
    this.#found = { ...found, clusterId: found.clusterId ?? this.#found.clusterId };
    const dead = [...found.keys].filter(([key, value]) => key !== this.#key && isDead(key, value, wallMs));
    this.#dead = dead.slice(0, REMOVALS_MAX);
  }

  /** Whether {@link found} would leave a write that is in doubt unknown for ever. */
  wouldLoseOutcome(found: FoundKeys): boolean {
    const isInDoubt = [...this.#open].some((write) => write.isInDoubt);
    return isInDoubt && this.#winnerIn(found) === undefined && this.#isLostIn(found);
  }

  #winnerIn({ keys }: FoundKeys): Write | undefined {
    return [...this.#open].find(({ value }) => value === keys.get(this.#key));
  }

  #isLostIn({ keys, clusterId }: FoundKeys): boolean {
    const known = this.#found;
    const isOtherCluster = clusterId !== undefined && known.clusterId !== undefined && clusterId !== known.clusterId;
    const isOtherEpoch = this.#value === undefined && keys.get(EPOCH) !== known.keys.get(EPOCH);
    return keys.get(this.#key) !== this.#value || isOtherCluster || isOtherEpoch;
  }

  /** Whether other clients may have removed the key of a first write as dead. The half leaves room for their clocks. */
  #mayHaveExpired(wallMs: number): boolean {
    return this.#value === undefined && [...this.#open].some((write) => wallMs - write.wallMs > IDLE_MS_MAX / 2);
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
    return `${++this.#count} ${Math.floor(wallMs / 1_000)}`;
  }
}

function isDead(key: string, value: string, wallMs: number): boolean {
  return key.startsWith(KEY_PREFIX) && wallMs - 1_000 * Number(value.split(" ")[1]) > IDLE_MS_MAX;
}
