/** Starts a real ovsdb-server on a copy of a file, and compares what it loads with what ovnha reads. */
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { inspect, replay } from "@ovnha/dbfile";
import { OvsdbServer, temporaryFolder, waitFor } from "@ovnha/testkit";
import { RowSession } from "../../../src/take/edge/row-session.ts";
import { persistentColumns } from "../../../src/take/rows.ts";
import { Comparison, isSame } from "../../../src/verify/comparison.ts";

export type Load = {
  /** Why the server did not start, or its errors and warnings about the file's content. */
  readonly complaints: readonly string[];
  /** False if the server has other rows than `replay` returns. Rows are compared only if there is no complaint. */
  readonly hasSameRows: boolean;
};

/** The server crashed. The error has no details, because such an input belongs in a private report to Open vSwitch. */
export class ServerCrash extends Error {}

/** Other modules report on sockets and on the machine's load. */
const ABOUT_CONTENT = /\|(ovsdb\w*|raft|storage|transaction|log)\|(WARN|ERR|EMER)\|(?!.*listen failed)/;
/** Version 3.1 logs a transaction that it skips only as information. */
const VIOLATION = /\|ovsdb_server\|INFO\|.*violation/;
/** A server that refuses a file prints why before it exits. */
const REFUSAL = /did not start: ovsdb-server: (?!.*assertion)/;

/** Returns what a server makes of a standalone file, a joining file, or the file of a cluster's only member. */
export async function loadOnServer(path: string): Promise<Load> {
  const dir = temporaryFolder();
  const copy = join(dir, "copy.db");
  copyFileSync(path, copy);
  await using server = new OvsdbServer({ dir, databases: [copy], listen: [], extraArgs: [], tls: undefined });
  server.ownFolder();
  const complaints = (): string[] =>
    server
      .log()
      .split("\n")
      .filter((line) => ABOUT_CONTENT.test(line) || VIOLATION.test(line));
  let isStarted = false;
  try {
    await server.start();
    isStarted = true;
    const { format, name } = await inspect(path);
    if (format === "clustered") await appliedWholeLog(server, name);
    const hasSameRows = format === "joining" || complaints().length > 0 || (await servesSameRows(server, path));
    return { complaints: complaints(), hasSameRows };
  } catch (error) {
    const { message } = error as Error;
    if (isStarted ? !server.isRunning : !REFUSAL.test(message)) throw new ServerCrash();
    if (isStarted) throw error;
    return { complaints: [message], hasSameRows: false };
  }
}

async function appliedWholeLog(server: OvsdbServer, database: string): Promise<void> {
  const isApplied = async (): Promise<boolean> => {
    if (!server.isRunning) return true;
    const status = await server.appctl("cluster/status", database);
    return /Role: leader.*not yet committed: 0\n.*not yet applied: 0\n/s.test(status);
  };
  await waitFor(isApplied, { what: "the server to apply its log" });
}

async function servesSameRows(server: OvsdbServer, path: string): Promise<boolean> {
  const { content } = await replay(path, { includeUncommitted: true, strict: true });
  const comparison = new Comparison(content);
  await using session = new RowSession(server.unix, { connectMs: 30_000 });
  await session.snapshot(content.schema.name, persistentColumns(content.schema), (table, uuid, row) =>
    comparison.take(table, uuid, row),
  );
  return isSame(comparison.finish());
}
