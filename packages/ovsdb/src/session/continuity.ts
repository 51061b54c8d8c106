/**
 * Checks that a server continues the data that the client has used, before the client reads from it or writes to it.
 * A wiped database fails this check, and a rebuilt or restored one passes it.
 */
import { parseSchema } from "../schema/parse.ts";
import { isJsonObject, type Json, type JsonObject } from "../wire/json.ts";
import { parseJsonExact } from "../wire/json-parse.ts";
import { isSameInstallation, selectGlobalRow } from "./global-row.ts";
import { hangUp, refuse } from "./links.ts";
import { request } from "./messages.ts";
import { clusterId } from "./server-row.ts";
import type { LinkState, Pending, SampledRow, SessionState } from "./types.ts";

/** ovnha starts a rebuilt cluster above this log index. The writes that refill a wiped cluster never reach it. */
const REBUILT_INDEX_MIN = 1e9;

const COMMENT = { op: "comment", comment: "ovnha: compare with the known data" } as const;

/** Returns whether these parameters of a `transact` belong to the check, and not to the application. */
export function isContinuityCheck(params: readonly Json[]): boolean {
  return params.some((each) => Object(each).comment === COMMENT.comment);
}

/** Returns whether the server can be used now. Otherwise the check is running, and its result follows in a later step. */
export function checkContinuity(state: SessionState, link: LinkState, isNewCluster: boolean): boolean {
  // A running check may close the connection, even if it is no longer needed.
  if (link.continuity === "checking") return false;
  if (link.continuity === "passed" || !needsCheck(state, link, isNewCluster)) return true;
  link.continuity = "checking";
  link.deadlineMs = state.nowMs + state.options.limits.snapshotMs;
  if (state.globalRow === undefined) state.out.push({ type: "sampleWanted", link: link.id });
  else read(state, link, [selectGlobalRow(state.globalRow)], { kind: "global-check" });
  return false;
}

function needsCheck({ cluster, globalRow, options }: SessionState, { row }: LinkState, isNewCluster: boolean): boolean {
  const cid = row === undefined ? undefined : clusterId(row);
  if (cid !== undefined && (cid === cluster?.cid || cid === options.cid)) return false;
  if ((row?.index ?? 0) > Math.max(REBUILT_INDEX_MIN, cluster?.minIndex ?? 0)) return false;
  // Without cluster IDs, only the global row distinguishes a wipe from deletions that the client has missed.
  return isNewCluster || globalRow !== undefined;
}

function read(state: SessionState, link: LinkState, selects: readonly JsonObject[], pending: Pending): void {
  request(state, link, "transact", [state.options.database, ...selects, COMMENT], pending);
}

/** Takes the server's global row. The sample is compared only if that row leaves a doubt, because each comparison scans a table. */
export function onGlobalCheck(state: SessionState, link: LinkState, reply: Json): void {
  const [row] = rowsOf(reply, 0);
  const isSame = state.globalRow && isSameInstallation(state.globalRow, row);
  if (isSame === undefined) state.out.push({ type: "sampleWanted", link: link.id });
  else if (isSame) pass(link);
  else fail(state, link, lacksKnownRows(state));
}

/** Takes a sample of the replicas' rows, and searches the server for them. */
export function onSample(state: SessionState, link: LinkState, sample: readonly SampledRow[]): void {
  if (link.row?.schema === undefined) return fail(state, link, "it has no data");
  const { tables } = parseSchema(parseJsonExact(link.row.schema));
  const rows = sample.filter(({ table }) => tables.has(table));
  // Neutron chooses the UUIDs of the rows that it refills, so the UUIDs count only if there is no global row.
  const proofs = state.globalRow === undefined ? rows.map(selectByUuid) : [];
  if (state.globalRow === undefined && sample.length === 0) {
    // The client knows no row, so any data will do.
    for (const { name, maxRows } of tables.values())
      if (maxRows > 1) proofs.push({ op: "select", table: name, where: [], columns: [] });
  }
  const comparable = rows.filter(
    ({ table, where }) => where.length > 0 && where.every(([column]) => tables.get(table)?.columns.has(column)),
  );
  const pending: Pending = {
    kind: "sample-check",
    proofs: proofs.length,
    tables: comparable.map(({ table }) => table),
  };
  read(state, link, [...proofs, ...comparable.map(selectByValues)], pending);
}

function selectByUuid({ table, uuid }: SampledRow): JsonObject {
  return { op: "select", table, where: [["_uuid", "==", ["uuid", uuid]]], columns: [] };
}

/** Without columns, the server returns at most one row, however many match. */
function selectByValues({ table, where }: SampledRow): JsonObject {
  return { op: "select", table, where, columns: [] };
}

/** Takes the result of the search. */
export function onSampleCheck(
  state: SessionState,
  link: LinkState,
  { proofs, tables }: Extract<Pending, { kind: "sample-check" }>,
  reply: Json,
): void {
  const isFound = (operation: number): boolean => rowsOf(reply, operation).length > 0;
  for (let operation = 0; operation < proofs; operation++) if (isFound(operation)) return pass(link);
  if (tables.length === 0) return fail(state, link, lacksKnownRows(state));
  const results = tables.map((table, turn) => ({ table, isFound: isFound(proofs + turn) }));
  const found = results.filter((row) => row.isFound).length;
  const hasMostOfEachTable = Map.groupBy(results, ({ table }) => table)
    .values()
    .every((rows) => 2 * rows.filter((row) => row.isFound).length > rows.length);
  // An older backup lacks some rows, like a refill in progress. But a restore writes all its rows in one log entry.
  const isOlderBackup = hasMostOfEachTable && link.row?.index !== undefined && link.row.index < found;
  if (found === tables.length || isOlderBackup) pass(link);
  else fail(state, link, `it has only ${found} of ${tables.length} rows sampled from the replicas`);
}

function lacksKnownRows({ globalRow }: SessionState): string {
  return `it lacks the previous ${globalRow === undefined ? "rows" : `${globalRow.table} row`}`;
}

/** Returns the rows of one operation's result; none if the operation failed. */
function rowsOf(reply: Json, operation: number): readonly Json[] {
  const result = Array.isArray(reply) ? (reply as readonly Json[])[operation] : undefined;
  return isJsonObject(result) && Array.isArray(result["rows"]) ? (result["rows"] as readonly Json[]) : [];
}

function pass(link: LinkState): void {
  link.continuity = "passed";
  link.deadlineMs = Number.POSITIVE_INFINITY;
}

/** Closes the connection. The next one repeats the check, and so notices a later restore. */
function fail(state: SessionState, link: LinkState, evidence: string): void {
  const cid = link.row === undefined ? undefined : clusterId(link.row);
  const subject = cid === undefined ? "the database" : `the new cluster ${cid}`;
  const why = `${subject} looks wiped: ${evidence}; restore the data, for example with "ovnha recover", or reopen the client to accept the loss`;
  refuse(state, link.at, "wrong-cluster", why);
  hangUp(state, link, state.nowMs, { deliberate: false, why });
}
