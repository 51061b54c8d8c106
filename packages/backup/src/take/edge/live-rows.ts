/** Reads whole tables of a running database from the member that the cluster needs least. */
import type { ServerRow } from "@ovnha/cluster";
import { type DatabaseSchema, parseSchema } from "@ovnha/client/core";
import { BackupError } from "../../error.ts";
import { chooseMembers, withRemote } from "../choose-member.ts";
import { canPause } from "../can-pause.ts";
import { membersOf, type Servers } from "./ask.ts";
import { BatchedSnapshot } from "./batched-snapshot.ts";
import { CONNECT_MS, type OnRow, RowSession } from "./row-session.ts";

export type LiveRowsOptions = {
  /** Returns the columns to read, by table. */
  readonly columns: (schema: DatabaseSchema) => ReadonlyMap<string, readonly string[]>;
  /** Receives each row, without default values. */
  readonly onRow: OnRow;
  readonly signal?: AbortSignal | undefined;
};

/** The server that the rows came from. */
export type LiveSource = {
  readonly remote: string;
  readonly row: ServerRow;
  readonly schema: DatabaseSchema;
  readonly warnings: readonly string[];
};

/**
 * Reads one consistent snapshot. A disconnected member is used, with a warning, if no other member answers.
 * @throws BackupError `NOT_FOUND` if no server has the database, `NO_SOURCE` if none can be read; `OvsdbError`
 */
export async function readLiveRows(servers: Servers, database: string, options: LiveRowsOptions): Promise<LiveSource> {
  const { onRow, signal } = options;
  const members = membersOf(servers, database, { connectMs: CONNECT_MS, signal });
  const answers = await members.ask();
  const { candidates, refused, warnings } = chooseMembers(answers, { cid: members.cid, accept: "any" });
  const [best] = candidates;
  if (best === undefined) {
    const absent = answers.filter(({ isAbsent }) => isAbsent === true);
    if (absent.length > 0 && answers.every(({ row }) => row === undefined))
      throw new BackupError("NOT_FOUND", absent.map(({ problem = "" }) => problem).join("; "));
    const reasons = refused.map(({ remote, reason }) => withRemote(remote, reason));
    throw new BackupError("NO_SOURCE", `cannot read the live database from any server:\n  ${reasons.join("\n  ")}`);
  }
  await using session = new RowSession(best.member.remote, { ...members.way, signal });
  const schema = parseSchema(await session.session.call("get_schema", [database]));
  const columns = options.columns(schema);
  const batched = canPause(best.member, answers) ? undefined : await BatchedSnapshot.start(session, schema, columns);
  await (batched?.readAll(onRow) ?? session.snapshot(database, columns, onRow));
  return { remote: session.remote, row: best.row, schema, warnings };
}
