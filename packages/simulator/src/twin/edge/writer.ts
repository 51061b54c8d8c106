/** Writes at a steady pace to whichever member takes it, and notes when nothing came through. */
import type { RealCluster } from "./cluster.ts";
import { DATABASE, type RealMember } from "./member.ts";
import type { SingleWrite } from "../../run/trace.ts";
import { Asker, askOnce } from "./rpc.ts";

/** A stretch without an acknowledged write counts from here on, as in the simulator. */
const OUTAGE_MIN_MS = 100;
const SILENCE_MS = 10_000;
/** How often a server that has not answered yet is asked whether it is cut off. */
const WATCH_MS = 200;

/** How long a further write waits for its answer. */
const FURTHER_MS = 1000;

const insertOf = (number: number): unknown => ({ op: "insert", table: "Write", row: { number } });

/** A `write` step waits for its answer until the run ends, and for a day at most. */
const ANSWER_MS = 86_400_000;

export class Writer {
  readonly acked: number[] = [];
  unknown = 0;
  /** From, to, in milliseconds since the start. */
  readonly outages: (readonly [number, number])[] = [];
  /** The outcomes of `write` steps, in the order of the schedule. */
  readonly singles: SingleWrite[] = [];
  /** Connections of `write` steps that still wait. */
  readonly #waiting = new Set<Asker>();
  readonly #cluster: RealCluster;
  readonly #everyMs: number;
  readonly #startMs: number;
  #isOver = false;
  #done: Promise<void> | undefined;
  #next = 0;
  #asker: Asker | undefined;
  lastAckMs = 0;
  /** Since when a write waits for its answer. */
  #waitingMs: number | undefined;

  constructor(cluster: RealCluster, perSecond: number, startMs: number) {
    this.#cluster = cluster;
    this.#everyMs = 1000 / perSecond;
    this.#startMs = startMs;
  }

  start(): void {
    this.#done = this.#run();
  }

  /** `at once`: without the answer that is still out. */
  async stop(how?: "at once"): Promise<void> {
    this.#isOver = true;
    if (how === "at once") this.#asker?.close();
    for (const asker of this.#waiting) asker.close();
    await this.#done;
  }

  /** One write through one member, whatever state it is in. The outcome is recorded when it is known. */
  writeOnce(member: RealMember): void {
    const sinceMs = performance.now() - this.#startMs;
    const at = this.singles.length;
    const isRunning = member.server.isRunning;
    const write = { atUs: sinceMs * 1000, member: member.name, tookUs: undefined } as const;
    this.singles.push({ ...write, outcome: isRunning ? "no answer" : "not running" });
    if (!isRunning) return;
    const number = ++this.#next;
    const asker = new Asker(member.server.socket);
    this.#waiting.add(asker);
    const end = (outcome: SingleWrite["outcome"]): void => {
      this.#waiting.delete(asker);
      asker.close();
      if (outcome === "committed") this.acked.push(number);
      const tookUs = (performance.now() - this.#startMs - sinceMs) * 1000;
      if (!this.#isOver) this.singles[at] = { ...write, outcome, tookUs };
    };
    asker.ask("transact", [DATABASE, insertOf(number)], ANSWER_MS).then(
      (reply) => end(isCommitted(reply) ? "committed" : "refused"),
      () => end("unknown"),
    );
  }

  /** Many writes through one member, as fast as it answers. */
  async burst(member: RealMember, count: number): Promise<void> {
    const asker = new Asker(member.server.socket);
    try {
      for (let i = 0; i < count && !this.#isOver; i++) {
        const number = ++this.#next;
        if (isCommitted(await asker.ask("transact", [DATABASE, insertOf(number)], SILENCE_MS))) this.acked.push(number);
      }
    } catch {
      this.unknown++;
    } finally {
      asker.close();
    }
  }

  /**
   * Rejects once the server reports that it is cut off, as OVSDB's clients do. Until then it sends further writes, as the
   * simulator's writers do: a server tries a request that waits again only when its database changes.
   */
  async #watch(member: RealMember | undefined, isOver: { readonly yes: boolean }): Promise<never> {
    while (!isOver.yes) {
      await new Promise((resolve) => setTimeout(resolve, WATCH_MS));
      if (isOver.yes || member === undefined) break;
      if ((await member.connection()) === false) throw new Error("the server is not connected any more");
      const number = ++this.#next;
      const further = askOnce(member.server.socket, "transact", [DATABASE, insertOf(number)], FURTHER_MS);
      further.then(
        () => this.#acknowledged(number, true),
        () => {},
      );
    }
    return new Promise(() => {});
  }

  /** Any answer ends an outage, as in the simulator. */
  #acknowledged(number: number, isAnotherWaiting: boolean): void {
    const nowMs = performance.now() - this.#startMs;
    this.acked.push(number);
    this.lastAckMs = nowMs;
    if (this.#waitingMs !== undefined && nowMs - this.#waitingMs >= OUTAGE_MIN_MS)
      this.outages.push([this.#waitingMs, nowMs]);
    this.#waitingMs = isAnotherWaiting ? nowMs : undefined;
  }

  async #run(): Promise<void> {
    let asker: Asker | undefined;
    let at: RealMember | undefined;
    let turn = 0;
    const now = (): number => performance.now() - this.#startMs;
    let dueMs = now();
    while (!this.#isOver) {
      if (dueMs > now()) await new Promise((resolve) => setTimeout(resolve, dueMs - now()));
      this.#waitingMs ??= now();
      const { members } = this.#cluster;
      if (asker === undefined) {
        const member = members[turn++ % members.length];
        if (member !== undefined && (await member.isConnected())) {
          asker = new Asker(member.server.socket);
          this.#asker = asker;
          at = member;
        } else if (turn % members.length === 0) await new Promise((resolve) => setTimeout(resolve, 50));
        if (asker === undefined) continue;
      }
      const number = ++this.#next;
      try {
        const isOver = { yes: false };
        const reply = asker.ask("transact", [DATABASE, insertOf(number)], SILENCE_MS);
        await Promise.race([reply, this.#watch(at, isOver)]).finally(() => {
          isOver.yes = true;
          reply.catch(() => {});
        });
        this.#acknowledged(number, false);
        dueMs = Math.max(dueMs + this.#everyMs, now() - this.#everyMs);
      } catch {
        this.unknown++;
        asker.close();
        asker = undefined;
      }
    }
    asker?.close();
    const sinceMs = this.#waitingMs;
    if (sinceMs !== undefined && now() - sinceMs >= OUTAGE_MIN_MS * 10) this.outages.push([sinceMs, now()]);
  }
}

/** Whether every operation of a transaction succeeded (RFC 7047 §4.1.3). */
function isCommitted(reply: unknown): boolean {
  return Array.isArray(reply) && reply.every((each: unknown) => !(each instanceof Object && "error" in each));
}

/** Every number that a member holds, read from the member itself even if it has no leader. */
export async function numbersOf(socket: string): Promise<Set<number> | undefined> {
  const select = { op: "select", table: "Write", where: [], columns: ["number"] };
  const monitor = { Write: { columns: ["number"] } };
  const rows = (await askOnce(socket, "transact", [DATABASE, select], 5000).catch(() => undefined)) as
    | [{ readonly rows?: readonly { readonly number: number }[] }]
    | undefined;
  const found = rows?.[0].rows;
  if (found !== undefined) return new Set(found.map(({ number }) => number));
  const initial = (await askOnce(socket, "monitor", [DATABASE, "all", monitor], 5000).catch(() => undefined)) as
    | { readonly Write?: Readonly<Record<string, { readonly new: { readonly number: number } }>> }
    | undefined;
  return initial === undefined ? undefined : new Set(Object.values(initial.Write ?? {}).map((row) => row.new.number));
}
