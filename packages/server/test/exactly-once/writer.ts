/** One client with `retryWrites`. It starts several calls at a time, and records how each has ended. */
import { type Lock, openDatabase, OvsdbError } from "@ovnha/client";
import { Link } from "./link.ts";
import { Northbound, type NorthboundDatabase } from "./model.ts";
import { pause, type Stage } from "./stage.ts";
import { type Context, replicate, type Write, WRITES } from "./writes.ts";

export type Call = Omit<Write, "result"> & {
  readonly comment: string;
  readonly kind: string;
  readonly client: string;
  /** Counts the calls of one client. */
  readonly number: number;
  /** Undefined if the call has succeeded. */
  readonly error: unknown;
};

/** Far longer than any fault, so every call can reach a majority in time. */
const TIMEOUT_MS = 120_000;
const CALLS_AT_ONCE_MAX = 5;
/** Now and then, a client starts more calls than it sends in one chain. It leaves out the kinds that end a chain. */
const BURST = { everyRounds: 8, calls: 24, without: /edit|upsert/ };
const GAP_MS_MAX = 500;

export class Writer implements AsyncDisposable {
  /** The calls that have ended. */
  readonly calls: Call[] = [];
  /** How often all the calls that were started together have ended. */
  rounds = 0;
  readonly link: Link;
  readonly #name: string;
  readonly #stage: Stage;
  readonly #db: NorthboundDatabase;
  readonly #replica: Context["replica"];
  #started = 0;

  static async open(stage: Stage, name: string, server: "leader" | "any"): Promise<Writer> {
    const { cluster, clock, random } = stage;
    const link = new Link(cluster.transport, clock, random);
    const db = await openDatabase(Northbound, {
      remote: cluster.remote,
      transport: link.dialer,
      clock,
      server,
      retryWrites: true,
      probeMs: 1_000,
      backoff: { minMs: 50, maxMs: 500 },
      limits: { connectMs: 2_000, transactMs: TIMEOUT_MS },
    });
    return new Writer(stage, name, link, db, await replicate(db));
  }

  constructor(stage: Stage, name: string, link: Link, db: NorthboundDatabase, replica: Context["replica"]) {
    this.#stage = stage;
    this.#name = name;
    this.link = link;
    this.#db = db;
    this.#replica = replica;
  }

  async run(stop: AbortSignal, hasBursts: boolean): Promise<void> {
    const { clock, random } = this.#stage;
    this.link.isLossy = true;
    while (!stop.aborted) {
      // A client loses the lock with its connection, and when another client of the same server starts its calls.
      await using lock = await this.#db.steal("fence", { timeoutMs: TIMEOUT_MS });
      const isBurst = hasBursts && random.between(1, BURST.everyRounds) === 1;
      const count = isBurst ? BURST.calls : random.between(1, CALLS_AT_ONCE_MAX);
      const kinds = Object.entries(WRITES).filter(([kind]) => !isBurst || !BURST.without.test(kind));
      await Promise.all(Array.from({ length: count }, () => this.#call(lock, random.pick(kinds))));
      this.rounds++;
      await pause(clock, random.between(0, GAP_MS_MAX));
    }
    this.link.isLossy = false;
  }

  async #call(lock: Lock, [kind, start]: [string, (typeof WRITES)[string]]): Promise<void> {
    const { random } = this.#stage;
    const number = ++this.#started;
    const comment = `${this.#name}-${number}`;
    const write = start({ db: this.#db, replica: this.#replica, lock, random, options: { comment } });
    if (write === undefined) return;
    const error = await write.result.then(
      () => undefined,
      (reason: unknown) => reason,
    );
    this.calls.push({ ...write, comment, kind, client: this.#name, number, error });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#db.close();
  }
}

/** Returns "ok", or the code of the call's error. */
export function outcomeOf({ error }: Call): string {
  if (error === undefined) return "ok";
  return error instanceof OvsdbError ? error.code : String(error);
}
