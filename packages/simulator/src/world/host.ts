/** A machine: an address, a disk, power, and at most one ovsdb-server. */
import type { Profile } from "@ovnha/raft";
import { Stream, STREAM } from "../kernel/random.ts";
import type { BootPolicy, Delay } from "../scenario/types.ts";
import type { Chain } from "../check/chain.ts";
import { Disk } from "./disk.ts";
import { uuidOf } from "./ids.ts";

const SLOW_SYNC_US = 1_000_000;
const SLOW_SYNCS_MAX = 8;

/** The class of servers is a parameter, because it depends on hosts itself. */
export class Host<Server = unknown> {
  readonly index: number;
  readonly name: string;
  readonly disk: Disk = new Disk();
  readonly chance: Stream;
  readonly fsyncs: Stream;
  readonly #ids: Stream;
  address: string;
  profile: Profile;
  server: Server | undefined;
  /** What the file held when the last server ended. */
  lastChain: Chain | undefined;
  hasPower = true;
  /** Every server id that it has had. */
  readonly sids: string[] = [];
  starts = 0;
  boot: BootPolicy = "join";
  fsync: Delay;
  /** Milliseconds of its clock per millisecond of the world's. */
  clockRate = 1;
  /** The disk as it was, for `rollback`. */
  #rateSinceUs = 0;
  #clockThenUs = 0;
  /** False for a machine that has left, or is not asked to join yet. */
  isMember = true;
  /** Why it did not start. */
  refusal: string | undefined;
  readonly marks: { readonly atUs: number; readonly mark: ReturnType<Disk["mark"]> }[] = [];
  /** The last syncs that ovsdb-server would log, because they take a second or more. */
  readonly slowSyncs: { readonly endUs: number; readonly takesUs: number }[] = [];

  constructor(options: {
    readonly index: number;
    readonly seed: number;
    readonly profile: Profile;
    readonly fsync: Delay;
  }) {
    this.index = options.index;
    this.name = `m${options.index + 1}`;
    this.address = addressOf(options.index, 0);
    this.profile = options.profile;
    this.fsync = options.fsync;
    this.chance = new Stream(options.seed, STREAM.boot, options.index);
    this.#ids = new Stream(options.seed, STREAM.id, options.index);
    this.fsyncs = new Stream(options.seed, STREAM.fsync, options.index);
  }

  /**
   * A fresh server id. Its first four digits are the number of the member and the count of its earlier ids; the next four
   * are random, and the order in which servers are asked depends on them, as it does on real ids.
   */
  newSid(): string {
    const n = this.sids.length;
    const kind = ((this.index + 1) << 24) | ((n & 0xff) << 16) | this.#ids.below(1 << 16);
    const sid = uuidOf(kind, this.index * 1000 + n);
    this.sids.push(sid);
    return sid;
  }

  /** Returns how long a sync takes that begins now, in µs. */
  beginSync(nowUs: number): number {
    const takesUs = this.fsync.dist === "constant" ? this.fsync.ms * 1000 : this.fsyncs.delayUs(this.fsync);
    if (takesUs >= SLOW_SYNC_US && this.slowSyncs.push({ endUs: nowUs + takesUs, takesUs }) > SLOW_SYNCS_MAX)
      this.slowSyncs.shift();
    return takesUs;
  }

  /** From now on its clock gains `ppm` microseconds a second; it never jumps. */
  setClock(ppm: number, nowUs: number): void {
    const clockUs = this.#clockUs(nowUs);
    this.clockRate = 1 + ppm / 1e6;
    this.#rateSinceUs = nowUs;
    this.#clockThenUs = clockUs;
  }

  clockMs(worldUs: number): number {
    return Math.floor((this.clockRate === 1 && this.#rateSinceUs === 0 ? worldUs : this.#clockUs(worldUs)) / 1000);
  }

  #clockUs(worldUs: number): number {
    return this.#clockThenUs + (worldUs - this.#rateSinceUs) * this.clockRate;
  }

  /** The first moment of the world at which its clock shows `ms`. */
  worldUs(ms: number): number {
    if (this.clockRate === 1 && this.#rateSinceUs === 0) return ms * 1000;
    return this.#rateSinceUs + Math.ceil((ms * 1000 - this.#clockThenUs) / this.clockRate);
  }
}

/** Each move gives a member an address of another network. */
export function addressOf(index: number, moves: number): string {
  return `tcp:10.0.${moves}.${index + 1}:6643`;
}
