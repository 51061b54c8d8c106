/** Compares the content of members by hashes that were taken at the same transaction. */
import { formatDuration } from "@ovnha/client/util/quantities";
import { createHash } from "node:crypto";
import { BatchedSnapshot, type OnRow, RowSession, UuidList } from "@ovnha/backup/internal";
import type { TlsSource } from "@ovnha/client";
import { parseSchema, ZERO_UUID } from "@ovnha/client/core";
import type { Dialer } from "@ovnha/client/transport";
import { canonical } from "../canonical.ts";

const READ_MS = 3_600_000;
/** How often the members are asked for their latest transaction until they agree. Asking reads no rows. */
const ALIGN_TRIES = 100;
/** Each member lists the UUIDs of a table up to this size itself. Only one member lists those of a larger table. */
const SMALL_TABLE_ROWS = 2_000;

export type ContentOptions = {
  readonly database: string;
  readonly tls?: TlsSource | undefined;
  /** Opens the connections, in place of sockets and `tls`; see `dialerOf` of `@ovnha/cluster/internal`. */
  readonly transport?: Dialer | undefined;
  /** Limit for reading one member, in ms. The whole content is transferred. Default: an hour, and 120,000 without a row. */
  readonly timeoutMs?: number | undefined;
  /** How often to read the members until all are at the same transaction. Default: 5. */
  readonly triesMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

export type MemberContent = { readonly remote: string } & (
  | { readonly ok: true; readonly transaction: string; readonly sha256: string; readonly rows: number }
  | { readonly ok: false; readonly why: string }
);

export type ContentResult = {
  /** "equal" and "different" mean that all members that answered were read at the same transaction. */
  readonly type: "equal" | "different" | "moving" | "unknown";
  readonly members: readonly MemberContent[];
};

/**
 * Hashes the rows of each member as they arrive, and compares. A reading carries the id of the last transaction in it
 * (`monitor_cond_since`, ovsdb-server(7)); hashes of different transactions are never compared.
 *
 * Connected cluster members are read in small batches, so that they keep exchanging heartbeats.
 */
export async function compareContent(remotes: readonly string[], options: ContentOptions): Promise<ContentResult> {
  let members: MemberContent[] = [];
  for (let tries = options.triesMax ?? 5; tries > 0; tries--) {
    members = await readMembers(remotes, options);
    const read = members.filter((one) => one.ok);
    if (read.length === 0) return { type: "unknown", members };
    if (new Set(read.map(({ transaction }) => transaction)).size > 1) continue;
    const isEqual = new Set(read.map(({ sha256 }) => sha256)).size === 1;
    return { type: isEqual ? (read.length < 2 ? "unknown" : "equal") : "different", members };
  }
  return { type: "moving", members };
}

async function readMembers(remotes: readonly string[], options: ContentOptions): Promise<MemberContent[]> {
  const readers = remotes.map((remote) => new MemberReader(remote, options));
  await Promise.all(readers.map((reader) => reader.open()));
  const batched = readers.filter(({ snapshot }) => snapshot !== undefined);
  await alignSnapshots(batched);
  const done = readTables(batched);
  return Promise.all(
    readers.map(async (reader) => {
      if (batched.includes(reader)) await done;
      return reader.finish();
    }),
  );
}

/** Moves the snapshots forward until they are at the same transaction. */
async function alignSnapshots(readers: readonly MemberReader[]): Promise<void> {
  for (let tries = 0; tries < ALIGN_TRIES; tries++) {
    await Promise.all(readers.map((reader) => reader.withSnapshot((snapshot) => snapshot.advance())));
    const transactions = readers.flatMap(({ snapshot }) => (snapshot === undefined ? [] : [snapshot.transaction]));
    if (new Set(transactions).size <= 1) return;
  }
}

async function readTables(readers: readonly MemberReader[]): Promise<void> {
  const followersFirst = readers.toSorted((a, b) => Number(a.isLeader) - Number(b.isLeader));
  for (const table of new Set(readers.flatMap(({ columns }) => [...columns.keys()]))) {
    const lists = new Map<MemberReader, UuidList>();
    let uuids = new UuidList();
    // Listing a large table pauses a server, so no two members do it at once.
    for (const reader of followersFirst.filter(({ columns }) => columns.has(table)))
      await reader.withSnapshot(async (snapshot) => {
        // A member with as many rows but other UUIDs lacks some of the listed rows, so its hash still differs.
        const canReuse = uuids.length > SMALL_TABLE_ROWS && (await snapshot.count(table)) === uuids.length;
        if (!canReuse) uuids = await snapshot.uuids(table);
        lists.set(reader, uuids);
      });
    await Promise.all(
      [...lists].map(([reader, list]) =>
        reader.withSnapshot((snapshot) => snapshot.readRows(table, list, reader.onRow)),
      ),
    );
  }
}

/** Hashes the rows of one member. Its methods never reject: the first error becomes the member's result. */
class MemberReader {
  isLeader: boolean = false;
  columns: ReadonlyMap<string, readonly string[]> = new Map();
  /** Undefined after an error, and for a server that is read with a single request. */
  snapshot: BatchedSnapshot | undefined;
  readonly onRow: OnRow = (table, uuid, row) => this.#hashes.add(table, uuid, { initial: row });
  readonly #remote: string;
  readonly #options: ContentOptions;
  readonly #hashes: RowHashes = new RowHashes();
  #session: RowSession | undefined;
  #spentMs: number = 0;
  #failure: string | undefined;

  constructor(remote: string, options: ContentOptions) {
    this.#remote = remote;
    this.#options = options;
  }

  async open(): Promise<void> {
    const { database, tls, transport, signal, timeoutMs } = this.#options;
    const connectMs = Math.min(timeoutMs ?? READ_MS, transport === undefined ? 5_000 : 15_000);
    await this.#attempt(async () => {
      const session = new RowSession(this.#remote, { tls, transport, signal, connectMs, silenceMs: timeoutMs });
      this.#session = session;
      const schema = parseSchema(await session.session.call("get_schema", [database]));
      this.columns = new Map([...schema.tables].map(([table, { columns }]) => [table, [...columns.keys()]]));
      const { model, connected, leader } = await session.serverRow(database);
      this.isLeader = leader;
      if (model === "clustered" && connected)
        this.snapshot = await BatchedSnapshot.start(session, schema, this.columns);
    });
  }

  async withSnapshot(use: (snapshot: BatchedSnapshot) => Promise<unknown>): Promise<void> {
    const { snapshot } = this;
    if (snapshot !== undefined) await this.#attempt(() => use(snapshot));
  }

  /** Finishes the batched snapshot, or else reads all rows with a single request. Closes the connection. */
  async finish(): Promise<MemberContent> {
    const remote = this.#remote;
    const read = await this.#attempt(
      async () => this.snapshot?.finish() ?? this.#session?.snapshot(this.#options.database, this.columns, this.onRow),
    );
    await this.#session?.session.close();
    if (this.#failure !== undefined) return { remote, ok: false, why: this.#failure };
    return { remote, ok: true, transaction: read?.lastTransaction ?? ZERO_UUID, ...this.#hashes.result() };
  }

  /** Runs one step within the member's time limit. Time spent waiting for other members does not count. */
  async #attempt<T>(step: () => Promise<T>): Promise<T | undefined> {
    if (this.#failure !== undefined) return undefined;
    const limitMs = this.#options.timeoutMs ?? READ_MS;
    const startMs = performance.now();
    const expire = (): void => this.#fail(`reading from ${this.#remote} timed out after ${formatDuration(limitMs)}`);
    const timer = setTimeout(expire, Math.max(0, limitMs - this.#spentMs));
    try {
      return await step();
    } catch (error) {
      this.#fail((error as Error).message);
      return undefined;
    } finally {
      clearTimeout(timer);
      this.#spentMs += performance.now() - startMs;
    }
  }

  #fail(why: string): void {
    this.#failure ??= why;
    this.snapshot = undefined;
    void this.#session?.session.close();
  }
}

/** Combines the hashes of all rows, so that their order does not count. */
export class RowHashes {
  #sum = 0n;
  #rows = 0;

  add(table: string, uuid: string, row: unknown): void {
    const text = canonical([table, uuid, row]);
    this.#sum += BigInt(`0x${createHash("sha256").update(text).digest("hex")}`);
    this.#rows++;
  }

  result(): { readonly sha256: string; readonly rows: number } {
    return { sha256: createHash("sha256").update(String(this.#sum)).digest("hex"), rows: this.#rows };
  }
}
