/** The question to `_Server` and its answer, as JSON (RFC 7047 §5.2.2; `_Server(5)`). */
import type { Json, RawSession } from "@ovnha/client";
import { stringifyJson } from "@ovnha/client/core";
import { ClusterError } from "../error.ts";
import type { ServerRow } from "./types.ts";

/** Without "schema", which has tens of kilobytes. */
const SERVER_COLUMNS: readonly string[] = ["name", "model", "connected", "leader", "cid", "sid", "index"];

const NO_UUID = "00000000-0000-0000-0000-000000000000";

/** Returns the parameters of `transact`: select the row, and select it again if it has no schema. */
export function serverQuestion(database: string): Json[] {
  const isNamed = ["name", "==", database];
  return [
    "_Server",
    { op: "select", table: "Database", where: [isNamed], columns: [...SERVER_COLUMNS] },
    { op: "select", table: "Database", where: [isNamed, ["schema", "==", ["set", []]]], columns: ["name"] },
  ];
}

/**
 * Reads the answer to {@link serverQuestion}. Returns undefined if the server does not serve the database.
 * @throws ClusterError `REFUSED` if the server refuses it, `PROTOCOL` if the answer is not valid.
 */
export function readServerAnswer(results: Json): ServerRow | undefined {
  const [rows, without] = Array.isArray(results) ? results : [];
  const [row] = rowsOf(rows);
  return row === undefined ? undefined : readServerRow(row, rowsOf(without).length === 0);
}

function rowsOf(result: Json | undefined): Record<string, Json>[] {
  const { rows, error, details } = (result ?? {}) as { rows?: unknown; error?: unknown; details?: unknown };
  if (typeof error === "string")
    throw new ClusterError("REFUSED", `_Server: ${error}${typeof details === "string" ? `: ${details}` : ""}`);
  if (!Array.isArray(rows)) throw new ClusterError("PROTOCOL", '_Server: invalid reply to a select: "rows" is missing');
  return rows as Record<string, Json>[];
}

/** Reads one row of the table Database. @throws ClusterError `PROTOCOL` */
export function readServerRow(row: Readonly<Record<string, Json>>, hasSchema: boolean): ServerRow {
  // The server may send anything in place of a row.
  const { name, model, connected, leader } = (row as typeof row | null) ?? {};
  if (typeof name !== "string" || typeof model !== "string" || typeof connected !== "boolean")
    throw new ClusterError(
      "PROTOCOL",
      `_Server: a row lacks the name, model or connected column: ${stringifyJson(row).slice(0, 200)}`,
    );
  const cid = uuidOf(row["cid"]);
  const sid = uuidOf(row["sid"]);
  const index = row["index"];
  return {
    name,
    model,
    connected,
    leader: leader === true,
    hasSchema,
    ...(cid === undefined ? {} : { cid }),
    ...(sid === undefined ? {} : { sid }),
    ...(typeof index === "number" ? { index } : {}),
  };
}

/** Reads `["uuid", …]`. An empty set and the UUID of zeros mean that there is none. */
function uuidOf(value: Json | undefined): string | undefined {
  const [kind, uuid] = Array.isArray(value) ? value : [];
  return kind === "uuid" && typeof uuid === "string" && uuid !== NO_UUID ? uuid : undefined;
}

/**
 * Asks a server for its own row of a database (`_Server`), in a session that is open. Returns undefined if it does not serve it.
 *
 * Only a second answer without the row counts. A server fills `_Server` at the end of its main loop's first iteration, and can
 * answer one request in that iteration.
 */
export async function selectServer(
  session: RawSession,
  database: string,
  timeoutMs: number,
): Promise<ServerRow | undefined> {
  const ask = async (): Promise<ServerRow | undefined> =>
    readServerAnswer(await session.call("transact", serverQuestion(database), { timeoutMs }));
  return (await ask()) ?? (await ask());
}
