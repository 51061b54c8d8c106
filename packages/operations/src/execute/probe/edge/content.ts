/** Compares the content of members by hashes that were taken at the same transaction. */
import { createHash } from "node:crypto";
import { runPaced } from "@ovnha/backup";
import { type Json, openSession, type TlsSource } from "@ovnha/ovsdb";
import type { Dialer } from "@ovnha/ovsdb/transport";
import { canonical } from "../canonical.ts";

type Tables = Record<string, Record<string, unknown>>;

export type ContentOptions = {
  readonly database: string;
  readonly tls?: TlsSource | undefined;
  /** Opens the connections, in place of sockets and `tls`; see `dialerOf` of `@ovnha/cluster/kubernetes`. */
  readonly transport?: Dialer | undefined;
  /** Limit for reading one member, in ms. Default: 60,000. The whole content is transferred. */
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
 * Reads the whole content of each member and compares hashes. A reading carries the id of the last transaction in it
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
  try {
    const connectMs = Math.min(timeoutMs, transport === undefined ? 5_000 : 15_000);
    await using session = openSession(remote, { tls, transport, timeoutMs, connectMs, signal });
    const schema = (await session.call("get_schema", [database])) as unknown as {
      tables: Record<string, { columns: Record<string, unknown> }>;
    };
    // Without a list of columns the reply has _version, which each server chooses by itself.
    const requests = Object.fromEntries(
      Object.entries(schema.tables).map(([table, { columns }]) => [table, [{ columns: Object.keys(columns) }]]),
    );
    const none = "00000000-0000-0000-0000-000000000000";
    const reply = await session.call("monitor_cond_since", [database, "content", requests as Json, none]);
    const [, transaction, tables] = reply as unknown as [boolean, string, Tables];
    return { remote, ok: true, transaction, ...(await runPaced(hashRows(tables), signal)) };
  } catch (error) {
    return { remote, ok: false, why: (error as Error).message };
  }
}

/** Combines the hashes of all rows, so that their order does not count. Yields after each row. */
export function* hashRows(tables: Tables): Generator<undefined, { sha256: string; rows: number }> {
  let [sum, rows] = [0n, 0];
  for (const [name, table] of Object.entries(tables))
    for (const uuid in table) {
      const text = canonical([name, uuid, table[uuid]]);
      sum += BigInt(`0x${createHash("sha256").update(text).digest("hex")}`);
      rows++;
      yield undefined;
    }
  return { sha256: createHash("sha256").update(String(sum)).digest("hex"), rows };
}
