/** The clients of one database during one step of a drill: a writer that follows the leader, and a reader on any member. */
import { formatDuration } from "@ovnha/client/util/quantities";
import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { type Database, type Json, openDatabase, OutcomeUnknownError, type TlsSource } from "@ovnha/client";
import type { Dialer } from "@ovnha/client/transport";
import { type Call, findTarget, GONE, readIndex, refusalIn } from "../../probe/edge/write.ts";
import { type ProbeTarget, probeOperations } from "../../probe/test-write.ts";

export type ClientsOptions = {
  readonly database: string;
  /** The reader tries them in this order. */
  readonly remotes: readonly string[];
  readonly target: ProbeTarget;
  readonly pauseMsMax: number;
  readonly tls: TlsSource | undefined;
  readonly transport?: Dialer | undefined;
  readonly signal: AbortSignal | undefined;
};

export type Measured = { readonly writeMs: number; readonly readMs: number; readonly trouble: string | undefined };

/** Between two checks of the connections or of the reader's index, in ms. */
const POLL_MS = 5;
/** The least time before a write is repeated, and between two writes while the connections stay, in ms. */
const REST_MS = 100;

export class Clients implements AsyncDisposable {
  readonly #options: ClientsOptions;
  readonly #writer: Database;
  readonly #reader: Database;
  #target: ProbeTarget | undefined;
  /** The log has at least this entry. */
  #index = 0;

  /** @throws UnavailableError if no server can be used */
  static async open(options: ClientsOptions): Promise<Clients> {
    const { database, remotes: remote, tls, transport, signal } = options;
    const common = { remote, tls, signal, ...(transport && { transport }) };
    const writer = await openDatabase(database, common);
    try {
      return new Clients(options, writer, await openDatabase(database, { ...common, server: "any", shuffle: false }));
    } catch (error) {
      await writer.close();
      throw error;
    }
  }

  private constructor(options: ClientsOptions, writer: Database, reader: Database) {
    this.#options = options;
    this.#writer = writer;
    this.#reader = reader;
    this.#target = options.target;
  }

  /** The address of the member that the writer uses. */
  get leader(): string | undefined {
    return this.#writer.status.endpoint;
  }

  /**
   * Writes until the step is over, and once more. Never rejects, and ends at the first write that does not arrive in time.
   *
   * A server keeps only its last 100 transactions. A client that has missed more must load
   * the whole database when it reconnects. Writes therefore become rarer with time, but one begins at once when a
   * connection changes, so that the pause is measured from its start.
   */
  async measure(isOver: () => boolean): Promise<Measured> {
    const firstMs = performance.now();
    const longest = { writeMs: 0, readMs: 0 };
    for (;;) {
      const [isLast, connections, startedMs] = [isOver(), this.#connections(), performance.now()];
      const sinceStart = (): number => Math.round(performance.now() - startedMs);
      const unwritten = await this.#repeat(this.#writer, startedMs, REST_MS, (call) => this.#write(call));
      longest.writeMs = Math.max(longest.writeMs, sinceStart());
      const unread = unwritten ?? (await this.#repeat(this.#reader, startedMs, POLL_MS, (call) => this.#read(call)));
      longest.readMs = Math.max(longest.readMs, sinceStart());
      if (unread !== undefined) {
        const { database, pauseMsMax } = this.#options;
        const what = unwritten === undefined ? "did not reach the reader" : "was not committed";
        return {
          ...longest,
          trouble: `a test write to ${database} ${what} within ${formatDuration(pauseMsMax)}: ${unread}`,
        };
      }
      if (isLast) return { ...longest, trouble: undefined };
      const nextMs = performance.now() + Math.max(REST_MS, (startedMs - firstMs) / 4);
      do await pause(POLL_MS);
      while (performance.now() < nextMs && !isOver() && this.#connections() === connections);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#writer.close(), this.#reader.close()]);
  }

  #connections(): string {
    return [this.#writer, this.#reader].map(({ status }) => `${status.state} ${status.endpoint}`).join();
  }

  /** Repeats an attempt until it reports no failure. Returns the last failure if the longest pause is over before that. */
  async #repeat(
    client: Database,
    startedMs: number,
    restMs: number,
    attempt: (call: Call) => Promise<string | undefined>,
  ): Promise<string | undefined> {
    const leftMs = (): number => Math.ceil(startedMs + this.#options.pauseMsMax - performance.now());
    const call: Call = (method, params) =>
      client.call(method, params, { changes: params.some(isMutation), timeoutMs: Math.max(1, leftMs()) });
    for (;;) {
      const result = await attempt(call).catch((error: Error) => error);
      const failure = result instanceof Error ? result.message : result;
      if (failure === undefined) return leftMs() > 0 ? undefined : "the response arrived too late";
      if (leftMs() <= restMs || client.status.state === "closed") return failure;
      // The client waits for the next server anyway, and a rest would be measured as part of the outage.
      if (!(result instanceof OutcomeUnknownError)) await pause(restMs);
    }
  }

  /**
   * Nobody reads the value, so a write without a reply is not resent, but followed by a new one. A write key would change
   * `SB_Global`, which makes ovn-northd 23.03 recompute.
   */
  async #write(call: Call): Promise<string | undefined> {
    const { database } = this.#options;
    const target = this.#target ?? (await findTarget(call, database));
    if (typeof target === "string") return target;
    const before = Math.max(this.#index, this.#writer.status.index ?? 0);
    const refusal = refusalIn(await call("transact", [database, ...(probeOperations(target, randomUUID()) as Json[])]));
    this.#target = refusal === GONE ? undefined : target;
    if (refusal === undefined) this.#index = Math.max(before + 1, await readIndex(call, database));
    return refusal;
  }

  /** Another test write may replace the value, so the index of the reader's server shows that it has arrived. */
  async #read(call: Call): Promise<string | undefined> {
    const index = await readIndex(call, this.#options.database);
    return index >= this.#index
      ? undefined
      : `${this.#reader.status.endpoint} is at log index ${index}, expected ${this.#index}`;
  }
}

function isMutation(param: Json): boolean {
  return Object(param).op === "mutate";
}
