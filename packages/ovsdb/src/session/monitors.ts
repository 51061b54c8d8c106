/** Monitors on the active link: first request, resume, fall back, conditions (ovsdb-server(7) §4.1.12 to §4.1.15). */
import { type OvsdbError, ProtocolError } from "../error/index.ts";
import { type Json, stringifyJson } from "../wire/json.ts";
import { request } from "./messages.ts";
import {
  type CallReply,
  type Conditions,
  HELD_MAX,
  type LinkState,
  type MonitoredTables,
  type MonitorMethod,
  type MonitorState,
  type Pending,
  type ReloadReason,
  type SessionState,
  ZERO_ID,
} from "./types.ts";

/** After this long without another contradiction, the next one counts as the first. */
const CONTRADICTION_FORGOTTEN_MS = 60_000;

const VERSION: Record<MonitorMethod, 1 | 2 | 3> = { monitor: 1, monitor_cond: 2, monitor_cond_since: 3 };
const OLDER: Record<MonitorMethod, MonitorMethod | undefined> = {
  monitor_cond_since: "monitor_cond",
  monitor_cond: "monitor",
  monitor: undefined,
};

/** Returns the state of a monitor that has not been requested. */
export function newMonitor(state: SessionState, id: number, tables: MonitoredTables): MonitorState {
  const wanted = conditionsOf(tables);
  return {
    id,
    tables,
    acked: wanted,
    requested: undefined,
    wanted,
    seqno: 0,
    requestedSeqno: 0,
    lastId: ZERO_ID,
    phase: "idle",
    requestedMs: 0,
    method: "monitor_cond_since",
    generation: 0,
    reloadReason: "initial",
    limitMs: state.options.limits.snapshotMs,
    doubt: undefined,
    contradictedMs: Number.NEGATIVE_INFINITY,
    pauseMs: 0,
    retryMs: Number.POSITIVE_INFINITY,
    held: [],
  };
}

/** Replaces the tables and conditions of a monitor after a change of the schema. Returns whether they differ. */
export function useTables(monitor: MonitorState, tables: MonitoredTables): boolean {
  const differs = stringifyJson(monitor.tables as unknown as Json) !== stringifyJson(tables as unknown as Json);
  monitor.tables = tables;
  monitor.wanted = conditionsOf(tables);
  // Without an id to resume from, the next request asks for everything, and so for the newest conditions.
  if (monitor.lastId === ZERO_ID) monitor.acked = monitor.wanted;
  return differs;
}

function conditionsOf(tables: MonitoredTables): Conditions {
  return Object.fromEntries(Object.entries(tables).map(([table, { where }]) => [table, where ?? []]));
}

/** Sends the monitor request, with the conditions that belong to the transaction id it resumes from. */
export function startMonitor(state: SessionState, link: LinkState, monitor: MonitorState): void {
  const requests: Record<string, Json> = {};
  for (const [table, { columns }] of Object.entries(monitor.tables)) {
    const where = monitor.acked[table] ?? [];
    const conditional = monitor.method !== "monitor" && where.length > 0;
    requests[table] = [conditional ? { columns: [...columns], where } : { columns: [...columns] }];
  }
  monitor.generation++;
  monitor.phase = "requested";
  monitor.requestedMs = state.nowMs;
  monitor.retryMs = Number.POSITIVE_INFINITY;
  monitor.doubt = undefined;
  monitor.held.length = 0;
  const params: Json[] = [state.options.database, wireId(monitor), requests];
  if (monitor.method === "monitor_cond_since") params.push(monitor.lastId);
  request(state, link, monitor.method, params, {
    kind: "monitor",
    monitor: monitor.id,
    generation: monitor.generation,
    method: monitor.method,
  });
}

function wireId(monitor: MonitorState): Json {
  return ["ovnha", monitor.id, monitor.generation];
}

/** Returns the monitor that has this id in messages, unless it was requested again since. */
export function monitorOf(state: SessionState, id: Json | undefined): MonitorState | undefined {
  if (!Array.isArray(id) || id[0] !== "ovnha" || typeof id[1] !== "number") return undefined;
  const monitor = state.monitors.get(id[1]);
  return monitor?.generation === id[2] ? monitor : undefined;
}

/** The first reply of a monitor: everything, or what has changed since its last transaction id. */
export function onMonitorReply(
  state: SessionState,
  link: LinkState,
  requestId: number,
  pending: Extract<Pending, { kind: "monitor" }>,
  result: Json,
): void {
  const monitor = state.monitors.get(pending.monitor);
  if (monitor === undefined || monitor.generation !== pending.generation) return;
  const version = VERSION[pending.method];
  let found = false;
  let lastId: string | undefined;
  let updates = result;
  if (version === 3) {
    const [wasFound, id, rows] = Array.isArray(result) ? (result as readonly Json[]) : [];
    if (typeof wasFound !== "boolean" || typeof id !== "string" || rows === undefined)
      throw new ProtocolError("the reply to monitor_cond_since is not [found, last-txn-id, updates]");
    [found, lastId, updates] = [wasFound, id, rows];
    // Without the id of the reply, a second reconnect would apply the same difference twice.
    monitor.lastId = id;
  }
  monitor.phase = "live";
  monitor.limitMs = state.options.limits.snapshotMs;
  const reason = monitor.reloadReason;
  monitor.reloadReason = "history-expired";
  state.out.push({ type: "snapshot", monitor: monitor.id, requestId, found, lastId, updates, version });
  state.out.push({
    type: "lifecycle",
    event: found ? { type: "resumed", monitor: monitor.id } : { type: "reloaded", monitor: monitor.id, reason },
  });
  for (const { method, params } of monitor.held.splice(0)) onUpdate(state, method, params);
  settleConditions(state, link, monitor);
}

/** Tries an older method, waits until the database is available again, or ends the monitor. */
export function onMonitorError(
  state: SessionState,
  link: LinkState,
  pending: Extract<Pending, { kind: "monitor" }>,
  error: OvsdbError,
): void {
  const monitor = state.monitors.get(pending.monitor);
  if (monitor === undefined || monitor.generation !== pending.generation) return;
  const older = OLDER[pending.method];
  if (error.code === "UNKNOWN_METHOD" && older !== undefined) {
    monitor.method = older;
    return startMonitor(state, link, monitor);
  }
  if (error.code === "UNKNOWN_DATABASE" || error.code === "DATABASE_NOT_AVAILABLE") {
    // The database is being removed or is not loaded yet. The `_Server` row reports when that changes.
    monitor.phase = "idle";
    return;
  }
  // The database may have been converted since its schema was read. A client without monitors gets no notice of that.
  monitor.phase = "idle";
  monitor.doubt = error;
  checkSchema(state, link);
}

/**
 * Requests the schema again, because the `_Server` row of a standalone server keeps the one from before a conversion.
 */
export function checkSchema(state: SessionState, link: LinkState): void {
  request(state, link, "get_schema", [state.options.database], { kind: "schema-check" });
}

/** The schema has not changed, so the refused monitors fail. */
export function endDoubts(state: SessionState): void {
  for (const monitor of state.monitors.values()) {
    if (monitor.doubt === undefined || monitor.phase !== "idle") continue;
    monitor.phase = "failed";
    state.out.push({ type: "monitorFailed", monitor: monitor.id, error: monitor.doubt });
  }
}

/** `update`, `update2` and `update3`. */
export function onUpdate(state: SessionState, method: string, params: readonly Json[]): void {
  const monitor = monitorOf(state, params[0]);
  if (monitor === undefined) return;
  if (monitor.phase === "requested") {
    if (monitor.held.length >= HELD_MAX)
      throw new ProtocolError(`the server sent ${HELD_MAX} updates before the reply to the monitor request`);
    monitor.held.push({ method, params });
    return;
  }
  if (monitor.phase !== "live") return;
  const cause = monitor.requested === undefined ? "update" : "condition";
  if (method === "update3") {
    const [, lastId, updates] = params;
    if (typeof lastId !== "string" || updates === undefined)
      throw new ProtocolError("update3 is not [monitor, last-txn-id, updates]");
    monitor.lastId = lastId;
    state.out.push({ type: "update", monitor: monitor.id, version: 3, updates, lastId, cause });
    return;
  }
  const updates = params[1];
  if (updates === undefined) throw new ProtocolError(`${method} is not [monitor, updates]`);
  state.out.push({
    type: "update",
    monitor: monitor.id,
    version: method === "update" ? 1 : 2,
    updates,
    lastId: undefined,
    cause,
  });
}

/** The server dropped a monitor: its database was converted, removed, or replaced by a snapshot of the leader. */
export function onMonitorCanceled(state: SessionState, id: Json | undefined): boolean {
  const monitor = monitorOf(state, id);
  if (monitor === undefined) return false;
  monitor.phase = "idle";
  forgetConditionsInFlight(monitor);
  return true;
}

/** Asks for other conditions. `conditionsAcked` with this change's number follows when they are in force. */
export function wantConditions(
  state: SessionState,
  link: LinkState | undefined,
  monitor: MonitorState,
  conditions: Conditions,
): void {
  monitor.seqno++;
  monitor.wanted = { ...monitor.wanted, ...conditions };
  // No server knows this monitor yet, so its first request carries the new conditions.
  if (monitor.phase === "idle" && monitor.lastId === ZERO_ID) monitor.acked = monitor.wanted;
  if (link !== undefined) settleConditions(state, link, monitor);
}

/**
 * Acknowledges the wanted conditions if they are in force, and sends them otherwise. One change is in flight at a time.
 * Nothing happens before the monitor's first reply on this link, which calls this again.
 */
function settleConditions(state: SessionState, link: LinkState, monitor: MonitorState): void {
  if (monitor.phase !== "live" || monitor.requested !== undefined) return;
  // A server that knows only `monitor` has no conditions: it sends every row.
  if (monitor.method === "monitor") monitor.acked = monitor.wanted;
  const changes: Record<string, Json> = {};
  for (const [table, where] of Object.entries(monitor.wanted)) {
    if (!sameJson(where, monitor.acked[table] ?? [])) changes[table] = [{ where }];
  }
  if (Object.keys(changes).length === 0) {
    state.out.push({ type: "conditionsAcked", monitor: monitor.id, seqno: monitor.seqno });
    return;
  }
  monitor.requested = monitor.wanted;
  monitor.requestedSeqno = monitor.seqno;
  request(state, link, "monitor_cond_change", [wireId(monitor), wireId(monitor), changes], {
    kind: "conditions",
    monitor: monitor.id,
    generation: monitor.generation,
  });
}

/** Takes the reply to a change of conditions. */
export function onConditionsReply(
  state: SessionState,
  link: LinkState,
  pending: Extract<Pending, { kind: "conditions" }>,
): void {
  const monitor = state.monitors.get(pending.monitor);
  if (monitor?.requested === undefined || monitor.generation !== pending.generation) return;
  monitor.acked = monitor.requested;
  monitor.requested = undefined;
  state.out.push({ type: "conditionsAcked", monitor: monitor.id, seqno: monitor.requestedSeqno });
  if (monitor.seqno !== monitor.requestedSeqno) settleConditions(state, link, monitor);
}

/** The connection is lost. After a change of conditions without a reply, no transaction id is valid. */
export function onLinkLost(state: SessionState): void {
  for (const monitor of state.monitors.values()) {
    if (monitor.phase !== "failed") monitor.phase = "idle";
    monitor.method = "monitor_cond_since";
    monitor.held.length = 0;
    forgetConditionsInFlight(monitor);
  }
}

function forgetConditionsInFlight(monitor: MonitorState): void {
  if (monitor.requested === undefined) return;
  monitor.requested = undefined;
  monitor.acked = monitor.wanted;
  forgetLastId(monitor, "condition-in-flight");
}

/** Forgets the last transaction id, so that the next request asks for all rows and has the newest conditions. */
export function forgetLastId(monitor: MonitorState, reason: ReloadReason): void {
  monitor.lastId = ZERO_ID;
  if (monitor.reloadReason !== "initial") monitor.reloadReason = reason;
  monitor.acked = monitor.wanted;
}

/** Ends a monitor on the server and requests all of its rows again, on the same link. */
export function restartMonitor(
  state: SessionState,
  link: LinkState | undefined,
  monitor: MonitorState,
  reason: ReloadReason,
): void {
  stopMonitor(state, link, monitor, reason);
  if (link !== undefined && !link.schemaPending) startMonitor(state, link, monitor);
}

function stopMonitor(
  state: SessionState,
  link: LinkState | undefined,
  monitor: MonitorState,
  reason: ReloadReason,
): void {
  const wasLive = monitor.phase === "live" || monitor.phase === "requested";
  if (link !== undefined && wasLive) request(state, link, "monitor_cancel", [wireId(monitor)], { kind: "ignored" });
  monitor.phase = "idle";
  monitor.requested = undefined;
  forgetLastId(monitor, reason);
}

/**
 * The server's updates contradict the rows that it sent before. All rows are requested again: at once the first time,
 * then after pauses that grow, since a server that always contradicts itself would have to send them without end.
 */
export function onContradiction(
  state: SessionState,
  link: LinkState | undefined,
  monitor: MonitorState,
  nowMs: number,
): void {
  const { minMs, maxMs } = state.options.backoff;
  const isFirst = nowMs - monitor.contradictedMs > CONTRADICTION_FORGOTTEN_MS;
  monitor.contradictedMs = nowMs;
  monitor.pauseMs = isFirst ? 0 : Math.min(maxMs, Math.max(minMs, 2 * monitor.pauseMs));
  stopMonitor(state, link, monitor, "inconsistent");
  monitor.retryMs = nowMs + monitor.pauseMs;
  retryMonitors(state, link, nowMs);
}

/** Starts the monitors whose pause is over. */
export function retryMonitors(state: SessionState, link: LinkState | undefined, nowMs: number): void {
  if (link === undefined || link.schemaPending) return;
  for (const monitor of state.monitors.values())
    if (monitor.phase === "idle" && monitor.retryMs <= nowMs) startMonitor(state, link, monitor);
}

/** Ends a monitor. */
export function dropMonitor(state: SessionState, link: LinkState | undefined, id: number): void {
  const monitor = state.monitors.get(id);
  if (monitor === undefined) return;
  state.monitors.delete(id);
  if (link !== undefined && (monitor.phase === "live" || monitor.phase === "requested")) {
    request(state, link, "monitor_cancel", [wireId(monitor)], { kind: "ignored" });
  }
}

/**
 * Whether a replica that had its content is being loaded again. A reply that arrives now must wait: the change that it
 * confirms is in the content that is still to come. If the connection is lost, that content comes from the next one.
 */
function isReloading(state: SessionState): boolean {
  for (const { phase, reloadReason, retryMs } of state.monitors.values()) {
    // A replica that waits for its next try after a contradiction does not claim to be up to date.
    const isPaused = retryMs !== Number.POSITIVE_INFINITY;
    if (reloadReason !== "initial" && (phase === "requested" || (phase === "idle" && !isPaused))) return true;
  }
  return false;
}

/** Reports the reply to a call, after every replica shows what was committed before it. */
export function reportReply(state: SessionState, reply: CallReply): void {
  if (state.heldReplies.length > 0 || isReloading(state)) state.heldReplies.push(reply);
  else state.out.push(reply);
}

/** Reports the replies that waited for replicas, if these are complete again. */
export function releaseReplies(state: SessionState): void {
  if (state.heldReplies.length > 0 && (state.closed || !isReloading(state)))
    state.out.push(...state.heldReplies.splice(0));
}

function sameJson(a: Json, b: Json): boolean {
  return stringifyJson(a) === stringifyJson(b);
}
