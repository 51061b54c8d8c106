/** Reads from a member's file what tells two clusters apart: their rows, and how and when each began. */
import type { Host } from "@ovnha/backup/internal";
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import { inspect, type Inspection, replay } from "@ovnha/dbfile";
import { countDataRows } from "@ovnha/dbfile/internal";
import { clientRows, isClientTable, NETWORK_TABLES } from "../client-rows.ts";
import type { ClusterFacts } from "../survey.ts";
import { withMemberFile } from "./member-file.ts";

/** How many rows of a cluster are listed by name. */
const WRITTEN_MAX = 100;
/** A new cluster's first transaction is among its first entries, after those of elections and joins. */
const FIRST_ENTRIES = 8;
/** A snapshot with a schema and without rows is smaller than this. */
const EMPTY_BYTES_MAX = 1 << 20;

export type Counted = { readonly rows: number; readonly facts: ClusterFacts };

/** `firstUsedMs`: since when its folder is in use. Undefined if the file cannot be read, or has no rows yet. */
export async function readCluster(
  host: Host,
  key: DatabaseKey,
  { path, sizeBytes = 0 }: { readonly path: string; readonly sizeBytes?: number | undefined },
  firstUsedMs: number | undefined,
): Promise<Counted | undefined> {
  const { signal } = host;
  const read = async (file: string): Promise<Counted> => {
    const found = await inspect(file, { signal });
    const written = new Map<string, string>();
    let globalRow: string | undefined;
    const onRow = (table: string, uuid: string, row: Uint8Array): void => {
      if (table === `${key.toUpperCase()}_Global`) globalRow = uuid;
      if (written.size < WRITTEN_MAX && isClientTable(key, table))
        written.set(`${table} ${uuid}`, `${table} ${nameOf(uuid, row)}`);
    };
    const { rows, dateMs } = await countDataRows(file, { signal, includeUncommitted: true, untilBad: true, onRow });
    const birth = await birthOf(file, found, firstUsedMs, signal);
    const totalRows = Object.values(rows).reduce((sum, count) => sum + count, 0);
    const datapaths = NETWORK_TABLES.reduce((sum, table) => sum + (rows[table] ?? 0), 0);
    const endsWithKeys = found.format === "clustered" && found.lastWriteMs !== found.lastDateMs;
    const lastWriteMs = endsWithKeys ? found.lastWriteMs : dateMs;
    const facts = { ...birth, totalRows, datapaths, lastWriteMs, written: [...written.values()], globalRow };
    return { rows: clientRows(key, rows), facts };
  };
  const counted = await withMemberFile(host, path, sizeBytes, read).catch(() => undefined);
  signal?.throwIfAborted();
  return counted;
}

async function birthOf(
  file: string,
  found: Inspection,
  firstUsedMs: number | undefined,
  signal: AbortSignal | undefined,
): Promise<Pick<ClusterFacts, "began" | "bornMs">> {
  if (found.format !== "clustered") return { began: "unknown", bornMs: undefined };
  const { snapshot, commitIndex, modifiedMs } = found;
  if (snapshot.index > 1) return { began: "unknown", bornMs: firstUsedMs };
  const withRows = { began: "with rows", bornMs: snapshot.dateMs } as const;
  if (snapshot.bytes > EMPTY_BYTES_MAX) return withRows;
  for (let index = 1; index <= Math.min(FIRST_ENTRIES, commitIndex); index++) {
    const { content, dateMs } = await replay(file, { signal, index, untilBad: true });
    if (content.size > 0) return index === 1 ? withRows : { began: "empty", bornMs: dateMs ?? firstUsedMs };
  }
  return { began: "empty", bornMs: firstUsedMs ?? modifiedMs };
}

function nameOf(uuid: string, row: Uint8Array): string {
  const { name } = JSON.parse(new TextDecoder().decode(row)) as { readonly name?: unknown };
  return typeof name === "string" && name !== "" ? name.slice(0, 80) : uuid.slice(0, 8);
}
