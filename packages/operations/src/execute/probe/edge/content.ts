/** Compares the content of members by hashes that were taken at the same transaction. */
import { createHash } from "node:crypto";
import { type Json, openSession, type TlsSource } from "@ovnha/ovsdb";
import { type Dialer, socketDialer } from "@ovnha/ovsdb/transport";
import type { RowSink } from "@ovnha/ovsdb/core";
import { canonical } from "../canonical.ts";

type Tables = Record<string, Record<string, unknown>>;

/** A server sends nothing until its reply is complete, which takes more than a minute for 1 GB. */
const SILENCE_MS = 120_000;
const READ_MS = 3_600_000;

export type ContentOptions = {
  readonly database: string;
  readonly tls?: TlsSource | undefined;
  /** Opens the connections, in place of sockets and `tls`; see `dialerOf` of `@ovnha/cluster/kubernetes`. */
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
 */
export async function compareContent(remotes: readonly string[], options: ContentOptions): Promise<ContentResult> {
  let members: MemberContent[] = [];
  for (let tries = options.triesMax ?? 5; tries > 0; tries--) {
    members = await Promise.all(remotes.map((remote) => readContent(remote, options)));
    const read = members.filter((one) => one.ok);
    if (read.length === 0) return { type: "unknown", members };
    if (new Set(read.map(({ transaction }) => transaction)).size > 1) continue;
    const isEqual = new Set(read.map(({ sha256 }) => sha256)).size === 1;
    return { type: isEqual ? (read.length < 2 ? "unknown" : "equal") : "different", members };
  }
  return { type: "moving", members };
}

async function readContent(remote: string, options: ContentOptions): Promise<MemberContent> {
  const { database, tls, transport, signal } = options;
  const timeoutMs = options.timeoutMs ?? 60_000;
  const hashes = new RowHashes();
  const silence = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const take: RowSink = ({ method }, table, uuid, row) => {
    // Notifications are changes after the transaction of the reply.
    if (method !== undefined || timer === undefined) return false;
    timer.refresh();
    hashes.add(table, uuid, row);
    return true;
  };
  const sink = Object.assign(take, { passesOn: true });
  try {
    const dial = transport ?? socketDialer({ tls });
    const connectMs = Math.min(timeoutMs, transport === undefined ? 5_000 : 15_000);
    await using session = openSession(remote, {
      transport: (to, events) => dial(to, events, sink),
      timeoutMs,
      connectMs,
      signal,
    });
    const schema = (await session.call("get_schema", [database])) as unknown as {
      tables: Record<string, { columns: Record<string, unknown> }>;
    };
    // Without a list of columns the reply has _version, which each server chooses by itself.
    const requests = Object.fromEntries(
      Object.entries(schema.tables).map(([table, { columns }]) => [table, [{ columns: Object.keys(columns) }]]),
    );
    const none = "00000000-0000-0000-0000-000000000000";
    const silenceMs = options.timeoutMs ?? SILENCE_MS;
    timer = setTimeout(() => silence.abort(new Error(`${remote} sent no row for ${silenceMs} ms`)), silenceMs);
    const limits = { timeoutMs: options.timeoutMs ?? READ_MS, signal: silence.signal };
    const reply = await session.call("monitor_cond_since", [database, "content", requests as Json, none], limits);
    const [, transaction, tables] = reply as unknown as [boolean, string, Tables];
    // A small reply arrives in one piece, and its rows were not passed to the sink.
    for (const [name, table] of Object.entries(tables)) for (const uuid in table) hashes.add(name, uuid, table[uuid]);
    return { remote, ok: true, transaction, ...hashes.result() };
  } catch (error) {
    return { remote, ok: false, why: (error as Error).message };
  } finally {
    clearTimeout(timer);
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
