/** Reads the `_Server` database of each server, chooses the server to use, and moves when another one must be used. */
import { sameSchema } from "../schema/same-schema.ts";
import { ProtocolError } from "../error/index.ts";
import { type IndexUpdate, SERVER_MONITOR } from "../wire/commit-messages.ts";
import { type Json, stringifyJson } from "../wire/json.ts";
import { parseJsonExact } from "../wire/json-parse.ts";
import type { DatabaseSchema } from "../schema/schema.ts";
import { parseSchema } from "../schema/parse.ts";
import { checkContinuity } from "./continuity.ts";
import { monitorGlobalRow } from "./global-row.ts";
import { activeLink, giveUp, hangUp, keepOnly, refuse } from "./links.ts";
import { askForLocks } from "./locks.ts";
import { request } from "./messages.ts";
import { endDoubts, forgetLastId } from "./monitors.ts";
import {
  applyServerUpdates,
  clusterId,
  judgeServer,
  type RowVerdict,
  SERVER_COLUMNS,
  type ServerRow,
} from "./server-row.ts";
import { withIndex } from "./status.ts";
import { catchUpMs } from "./time.ts";
import type { LinkState, SessionState } from "./types.ts";

/** Sends the first requests on a new connection. */
export function greet(state: SessionState, link: LinkState, nowMs: number): void {
  link.phase = "greeting";
  link.deadlineMs = nowMs + state.options.limits.greetMs;
  link.heardMs = nowMs;
  monitorServer(state, link);
  if (state.options.dbChangeAware) request(state, link, "set_db_change_aware", [true], { kind: "ignored" });
}

function monitorServer(state: SessionState, link: LinkState): void {
  const requests = { Database: [{ columns: [...SERVER_COLUMNS] }] };
  request(state, link, "monitor_cond", ["_Server", SERVER_MONITOR, requests], { kind: "server-monitor" });
}

/** @throws ProtocolError if the request is still unanswered: each such message would bring a further request. */
export function onServerMonitorCanceled(state: SessionState, link: LinkState): void {
  for (const id of link.owed.keys())
    if (link.pending.get(id)?.kind === "server-monitor")
      throw new ProtocolError("the server canceled the monitor of _Server before it answered the request");
  monitorServer(state, link);
}

/** Takes the first content of `_Server`. */
export function onServerReply(state: SessionState, link: LinkState, result: Json): void {
  link.rows.clear();
  onServerUpdate(state, link, result);
}

/** Takes a change of `_Server`. */
export function onServerUpdate(state: SessionState, link: LinkState, updates: Json): void {
  const { rows, row: before } = link;
  applyServerUpdates(rows, updates);
  link.row = ourRow(rows, state.options);
  const schema = link.row?.schema;
  // The schema is checked before the server is used, so a bad schema ends only this connection.
  if (schema !== undefined && schema !== before?.schema && schema !== state.schemaText) readSchema(schema);
  if (link.phase === "active" && before !== undefined && link.row !== undefined && onlyIndexDiffers(before, link.row))
    return noteProgress(state, link);
  state.linksTouched = true;
  if (link.phase === "greeting") link.phase = "watching";
  if (link.continuity !== "checking") link.deadlineMs = Number.POSITIVE_INFINITY;
}

/** A short way through {@link onServerUpdate} for the update that each commit causes. Returns false if it does not apply. */
export function onIndexUpdate(state: SessionState, link: LinkState, { row, index }: IndexUpdate): boolean {
  const { rows, row: before } = link;
  if (link.phase !== "active" || before?.index === undefined || index < before.index) return false;
  if (rows.get(row) !== before || ourRow(rows, state.options) !== before) return false;
  // By name, because V8 is several times slower with `...before`.
  const { name, model, connected, leader, schema, cid, sid } = before;
  link.row = { name, model, connected, leader, schema, cid, sid, index };
  rows.set(row, link.row);
  noteProgress(state, link);
  return true;
}

/** The row of the database. Among several with its name, that of the wanted cluster comes first. */
function ourRow(rows: LinkState["rows"], { cid, database }: SessionState["options"]): ServerRow | undefined {
  let other: ServerRow | undefined;
  for (const row of rows.values()) {
    if (row.name !== database) continue;
    if (cid === undefined || row.cid === cid || row.model !== "clustered") return row;
    other ??= row;
  }
  return other;
}

/** Every transaction of the cluster changes the index. Nothing else has to be decided then. */
function onlyIndexDiffers(before: ServerRow, after: ServerRow): boolean {
  if ((after.index ?? 0) < (before.index ?? 0)) return false;
  return SERVER_COLUMNS.every((column) => column === "index" || before[column] === after[column]);
}

/** No `_Server`: a server from before 2.9, which has no clusters either. */
export function onServerMonitorError(state: SessionState, link: LinkState): void {
  link.legacy = true;
  request(state, link, "get_schema", [state.options.database], { kind: "legacy-schema" });
}

/** Takes the schema of a server that has no `_Server` database. */
export function onLegacySchema(link: LinkState, schema: Json): void {
  const text = stringifyJson(schema);
  readSchema(text);
  link.row = {
    name: "",
    model: "standalone",
    connected: true,
    leader: true,
    schema: text,
    cid: undefined,
    sid: undefined,
    index: undefined,
  };
  link.phase = "watching";
  link.deadlineMs = Number.POSITIVE_INFINITY;
}

/** Returns whether a monitor id belongs to the monitor of `_Server`. */
export function isServerMonitor(id: Json | undefined): boolean {
  return Array.isArray(id) && id[0] === SERVER_MONITOR[0] && id[1] === SERVER_MONITOR[1];
}

function verdictOn(state: SessionState, link: LinkState): RowVerdict {
  const { cluster, options } = state;
  const others = [...state.links.values()].filter((other) => other !== link);
  const isServed = others.some(({ row }) => row?.connected === true && clusterId(row) === cluster?.cid);
  // A server without an answer yet may still serve the known cluster; the limits of connecting bound this wait.
  const isOpen = state.endpoints.some(({ link: id, reason }) => {
    const phase = id === undefined ? undefined : state.links.get(id)?.phase;
    return id === undefined ? reason === undefined : phase === "dialing" || phase === "greeting";
  });
  const knownClusterAlive = cluster !== undefined && (isServed || isOpen);
  return judgeServer(link.row, {
    server: options.server,
    pinnedCid: options.cid,
    cluster,
    knownClusterAlive,
    served: link.row === undefined ? [...link.rows.values()].map(({ name }) => name) : [],
  });
}

/** Checks every link: leaves a server that is no longer fit, and takes the first one that is. */
export function judgeLinks(state: SessionState, nowMs: number): void {
  const active = activeLink(state);
  if (active !== undefined) {
    const verdict = verdictOn(state, active);
    if (verdict.fit && !active.isSilent) {
      keepOnly(state, active, nowMs);
      return noteProgress(state, active);
    }
    if (!verdict.fit) leave(state, active, nowMs, verdict.reason, verdict.detail);
    else if (!leaveReplaced(state, active, nowMs)) return;
  }
  for (const link of [...state.links.values()]) {
    if (link.phase !== "watching") continue;
    let verdict = verdictOn(state, link);
    link.behindSinceMs = !verdict.fit && verdict.reason === "stale" ? (link.behindSinceMs ?? nowMs) : undefined;
    if (catchUpMs(link) <= nowMs && state.cluster !== undefined) {
      state.cluster = { ...state.cluster, minIndex: link.row?.index ?? 0 };
      link.behindSinceMs = undefined;
      verdict = verdictOn(state, link);
    }
    if (verdict.fit) {
      if (checkContinuity(state, link, verdict.newCluster)) return activate(state, link, nowMs, verdict.newCluster);
      continue;
    }
    refuse(state, link.at, verdict.reason, verdict.detail);
    // Waiting on this connection does not change these reasons.
    const isFinal =
      verdict.reason === "relay" || (verdict.reason === "wrong-cluster" && state.options.cid !== undefined);
    if (isFinal) hangUp(state, link, nowMs, { deliberate: false, why: verdict.detail });
  }
}

/**
 * Leaves a silent leader if another member leads its cluster now. A leader that is only busy is kept. The members know
 * the difference: they elect a new leader when they do not hear from the old one either.
 *
 * @returns whether it was left.
 */
function leaveReplaced(state: SessionState, active: LinkState, nowMs: number): boolean {
  for (const link of state.links.values()) {
    if (link.phase !== "watching" || link.row?.leader !== true) continue;
    if (!verdictOn(state, link).fit) continue;
    giveUp(state, active, nowMs, `not responding, and ${link.at.name} is now the leader`);
    return true;
  }
  return false;
}

/** Leaves a healthy server that cannot be used any more. The client connects to other servers without a pause. */
function leave(
  state: SessionState,
  link: LinkState,
  nowMs: number,
  reason: Parameters<typeof refuse>[2],
  detail: string,
): void {
  refuse(state, link.at, reason, detail);
  // To watch this server, the client connects again, because this connection has monitors and locks.
  hangUp(state, link, nowMs, { deliberate: true, why: detail });
}

function activate(state: SessionState, link: LinkState, nowMs: number, newCluster: boolean): void {
  const cid = link.row === undefined ? undefined : clusterId(link.row);
  if (newCluster && state.cluster !== undefined && cid !== undefined) {
    state.out.push({ type: "lifecycle", event: { type: "cluster-changed", from: state.cluster.cid, to: cid } });
    state.cluster = undefined;
    for (const monitor of state.monitors.values()) forgetLastId(monitor, "cluster-changed");
  }
  state.active = link.id;
  link.phase = "active";
  link.activeSinceMs = nowMs;
  link.at.reason = undefined;
  link.synced = false;
  link.unconfirmed = link.row?.model === "standalone" && !link.legacy;
  link.rowSchema = link.row?.schema;
  noteProgress(state, link);
  keepOnly(state, link, nowMs);
  state.out.push({ type: "lifecycle", event: { type: "connected", endpoint: link.at.name } });
  monitorGlobalRow(state, link);
  askForLocks(state, link);
  takeSchema(state, link, link.row?.schema ?? "");
}

/** Remembers the highest log index, so that servers that are behind it are refused. */
function noteProgress(state: SessionState, link: LinkState): void {
  const row = link.row;
  const cid = row === undefined ? undefined : clusterId(row);
  if (row !== undefined && cid !== undefined) {
    state.cluster = {
      cid,
      minIndex: Math.max(state.cluster?.cid === cid ? state.cluster.minIndex : 0, row.index ?? 0),
    };
    if (row.index !== undefined && state.status.index !== row.index && state.status.state === "ready")
      state.status = withIndex(state.status, row.index);
  }
  if (row?.schema === undefined || row.schema === link.rowSchema || link.schemaPending) return;
  // After a conversion, `get_schema` can report the new schema earlier than this row. So only a change of the row
  // counts.
  link.rowSchema = row.schema;
  if (!sameSchema(row.schema, state.schemaText)) takeSchema(state, link, row.schema);
}

/**
 * The schema is requested again after the monitors that depend on it. Otherwise a conversion in between would go
 * unnoticed.
 */
export function onSchemaChecked(state: SessionState, link: LinkState, text: string): void {
  link.unconfirmed = false;
  if (link.id !== state.active || link.schemaPending) return;
  if (sameSchema(text, state.schemaText)) endDoubts(state);
  else takeSchema(state, link, text);
}

/** Reports a schema to the caller. Monitors wait until the caller has adapted them to it. */
export function takeSchema(state: SessionState, link: LinkState, text: string): void {
  const schema = readSchema(text);
  const changed = state.schemaText !== undefined && !sameSchema(state.schemaText, text);
  state.schemaText = text;
  link.schemaPending = true;
  if (changed) {
    for (const monitor of state.monitors.values()) forgetLastId(monitor, "schema-changed");
    state.out.push({ type: "lifecycle", event: { type: "schema-changed" } });
  }
  state.out.push({ type: "schema", schema, changed });
}

function readSchema(text: string): DatabaseSchema {
  try {
    return parseSchema(parseJsonExact(text));
  } catch (cause) {
    throw new ProtocolError(`the server's database schema is not valid: ${(cause as Error).message}`, { cause });
  }
}
