/** Compares the rows of a backup with those of a live database. */
import type { DatabaseContent } from "@ovnha/dbfile";
import { OvsdbError } from "@ovnha/client";
import { BackupError } from "../../error.ts";
import type { Servers } from "../../take/edge/ask.ts";
import { readLiveRows } from "../../take/edge/live-rows.ts";
import { persistentColumns } from "../../take/rows.ts";
import { Comparison, type Difference } from "../comparison.ts";

export type LiveComparison = Difference & {
  readonly remote: string;
  readonly cid: string | undefined;
  readonly index: number | undefined;
  /** The version of the live schema. */
  readonly schemaVersion: string | undefined;
  readonly schemaChanged: boolean;
  readonly warnings: readonly string[];
};

/**
 * Reads every row of the live database once.
 * @throws BackupError `NOT_FOUND` if no server has the database, `NO_SOURCE` if none can be read, `ABORTED`
 */
export async function compareLive(
  content: DatabaseContent,
  servers: Servers,
  signal: AbortSignal | undefined,
): Promise<LiveComparison> {
  const database = content.schema.name;
  try {
    const comparison = new Comparison(content);
    const {
      remote,
      row: server,
      schema,
      warnings,
    } = await readLiveRows(servers, database, {
      columns: persistentColumns,
      onRow: (table, uuid, row) => comparison.take(table, uuid, row),
      signal,
    });
    return {
      ...comparison.finish(),
      remote,
      cid: server.cid,
      index: server.index,
      schemaVersion: schema.version,
      schemaChanged: schema.version !== content.schema.version || schema.cksum !== content.schema.cksum,
      warnings,
    };
  } catch (error) {
    if (signal?.aborted) throw new BackupError("ABORTED", "the comparison was canceled", { cause: error });
    if (error instanceof OvsdbError)
      throw new BackupError("NO_SOURCE", `cannot compare the backup with the live database: ${error.message}`, {
        cause: error,
      });
    throw error;
  }
}
