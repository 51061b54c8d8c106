/** Compares the rows of a backup with those of a live database. */
import type { DatabaseContent } from "@ovnha/dbfile";
import { type Json, OvsdbError } from "@ovnha/ovsdb";
import { parseSchema } from "@ovnha/ovsdb/core";
import { BackupError } from "../../error.ts";
import { chooseMembers } from "../../take/choose-member.ts";
import { membersOf, type Servers } from "../../take/edge/ask.ts";
import { CONNECT_MS, RowSession } from "../../take/edge/row-session.ts";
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
    const members = membersOf(servers, database, { connectMs: CONNECT_MS, signal });
    const answers = await members.ask();
    const { candidates, refused, warnings } = chooseMembers(answers, { cid: members.cid, accept: "any" });
    const [best] = candidates;
    if (best === undefined) {
      const absent = answers.filter(({ isAbsent }) => isAbsent === true);
      if (absent.length > 0 && answers.every(({ row }) => row === undefined))
        throw new BackupError("NOT_FOUND", absent.map(({ problem = "" }) => problem).join("; "));
      const reasons = refused.map(({ remote, reason }) => `${remote}: ${reason}`);
      throw new BackupError("NO_SOURCE", `no server can be read for the comparison:\n  ${reasons.join("\n  ")}`);
    }
    await using session = new RowSession(best.member.remote, { ...members.way, signal });
    const schema = parseSchema((await session.session.call("get_schema", [database])) as Json);
    const comparison = new Comparison(content);
    await session.snapshot(database, persistentColumns(schema), (table, uuid, row) =>
      comparison.take(table, uuid, row),
    );
    return {
      ...comparison.finish(),
      remote: session.remote,
      cid: best.row.cid,
      index: best.row.index,
      schemaVersion: schema.version,
      schemaChanged: schema.version !== content.schema.version || schema.cksum !== content.schema.cksum,
      warnings,
    };
  } catch (error) {
    if (signal?.aborted) throw new BackupError("ABORTED", "the comparison was canceled", { cause: error });
    if (error instanceof OvsdbError)
      throw new BackupError("NO_SOURCE", `the comparison failed: ${error.message}`, { cause: error });
    throw error;
  }
}
