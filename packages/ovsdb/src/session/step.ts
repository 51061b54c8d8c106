/** The session machine. It takes inputs and returns effects. */
import { ClosedError, OvsdbError, ProtocolError } from "../error/index.ts";
import type { Json } from "../wire/json.ts";
import { formatEndpoint } from "../connection/remote.ts";
import { greet, judgeLinks } from "./greet.ts";
import { call, cancel } from "./calls.ts";
import { onSample } from "./continuity.ts";
import { activeLink, dialDue, endLink, hangUp, newEndpoint, nextDialMs, reasonOf, refuse, shuffled } from "./links.ts";
import { dropLock, wantLock } from "./locks.ts";
import { notify } from "./messages.ts";
import {
  checkSchema,
  dropMonitor,
  monitorOf,
  newMonitor,
  onContradiction,
  releaseReplies,
  restartMonitor,
  startMonitor,
  useTables,
  wantConditions,
} from "./monitors.ts";
import { onMessage } from "./receive.ts";
import { noteSynced, reportStatus } from "./status.ts";
import {
  type Effect,
  type Input,
  type LinkState,
  PROGRESS_BYTES,
  type SessionOptions,
  type SessionState,
  ZERO_ID,
} from "./types.ts";
import { expireLinks, forgiveLateness, linkDeadlineMs, noteSignOfLife } from "./time.ts";

/** Returns the state of a session that has not started. */
export function createSession(options: SessionOptions, nowMs: number): SessionState {
  const state: SessionState = {
    options,
    nowMs,
    sleptMs: 0,
    random: options.seed >>> 0,
    nextLink: 1,
    nextRequest: 1,
    nextTurn: 0,
    nextDialMs: nowMs,
    attempts: 0,
    staleRefusals: 0,
    closed: false,
    started: false,
    endpoints: [],
    links: new Map(),
    active: undefined,
    cluster: undefined,
    globalRow: undefined,
    schemaText: undefined,
    monitors: new Map(),
    locks: new Map(),
    calls: new Map(),
    heldReplies: [],
    linksTouched: false,
    status: { state: "connecting", sinceMs: nowMs, reasons: [], attempts: 0, staleRefusals: 0 },
    statusKey: "",
    out: [],
  };
  const order = options.shuffle ? shuffled(state, options.endpoints) : options.endpoints;
  state.endpoints = order.map((endpoint) => newEndpoint(state, endpoint));
  return state;
}

/** Takes one input at the time `callerMs`, which must never decrease. Returns what the caller has to do. */
export function step(state: SessionState, callerMs: number, input: Input): Effect[] {
  state.out = [];
  if (state.closed) {
    if (input.type === "call")
      state.out.push({ type: "callLost", token: input.token, error: new ClosedError("the session is closed") });
    return state.out;
  }
  if (input.type === "woke") forgiveLateness(state, callerMs);
  const nowMs = callerMs - state.sleptMs;
  state.nowMs = nowMs;
  // Calls, their replies and rows are the hot path: they change nothing about links.
  state.linksTouched =
    input.type !== "call" && input.type !== "notify" && input.type !== "bytes" && input.type !== "message";
  take(state, nowMs, input);
  if (!state.linksTouched) return state.out;
  if (!state.closed) {
    expireLinks(state, nowMs);
    judgeLinks(state, nowMs);
    noteSynced(state);
    dialDue(state, nowMs);
  }
  releaseReplies(state);
  reportStatus(state, callerMs);
  return state.out;
}

/** When to call again with `woke`; Infinity if nothing is due. */
export function deadlineMs(state: SessionState): number {
  return Math.min(nextDialMs(state), linkDeadlineMs(state)) + state.sleptMs;
}

/**
 * The monitor that an outstanding request belongs to, so that rows can be taken from a reply that is still arriving.
 */
export function monitorOfRequest(state: SessionState, link: number, requestId: number): number | undefined {
  const pending = state.links.get(link)?.pending.get(requestId);
  if (pending?.kind !== "monitor") return undefined;
  return state.monitors.get(pending.monitor)?.generation === pending.generation ? pending.monitor : undefined;
}

/** The monitor that will apply an update, so that rows can be taken from the update while it is still arriving. */
export function monitorOfUpdate(state: SessionState, link: number, wireId: Json | undefined): number | undefined {
  const monitor = link === state.active ? monitorOf(state, wireId) : undefined;
  return monitor?.phase === "live" ? monitor.id : undefined;
}

function take(state: SessionState, nowMs: number, input: Input): void {
  const active = activeLink(state);
  switch (input.type) {
    case "start":
      state.started = true;
      return;
    case "woke":
      return;
    case "opened":
    case "bytes":
    case "message":
    case "lost": {
      const link = state.links.get(input.link);
      if (link !== undefined) fromLink(state, link, nowMs, input);
      return;
    }
    case "schemaTaken": {
      if (active === undefined) return;
      active.schemaPending = false;
      for (const [id, tables] of input.monitors) {
        const monitor = state.monitors.get(id);
        if (monitor !== undefined && useTables(monitor, tables) && monitor.phase === "requested")
          restartMonitor(state, active, monitor, "schema-changed");
      }
      for (const monitor of state.monitors.values()) {
        if (monitor.phase === "idle") startMonitor(state, active, monitor);
        else if (monitor.lastId === ZERO_ID && monitor.phase === "live")
          restartMonitor(state, active, monitor, "schema-changed");
      }
      // The `_Server` row of a cluster's member reports each conversion.
      if (active.row?.model !== "clustered") checkSchema(state, active);
      return;
    }
    case "sample": {
      const link = state.links.get(input.link);
      if (link !== undefined) onSample(state, link, input.rows);
      return;
    }
    case "monitor": {
      const monitor = newMonitor(state, input.monitor, input.tables);
      state.monitors.set(input.monitor, monitor);
      if (active !== undefined && !active.schemaPending) startMonitor(state, active, monitor);
      return;
    }
    case "conditions": {
      const monitor = state.monitors.get(input.monitor);
      if (monitor !== undefined) wantConditions(state, active, monitor, input.conditions);
      return;
    }
    case "unmonitor":
      return dropMonitor(state, active, input.monitor);
    case "inconsistent": {
      const monitor = state.monitors.get(input.monitor);
      if (monitor !== undefined) onContradiction(state, active, monitor, nowMs);
      return;
    }
    case "call":
      return call(state, active, nowMs, input);
    case "notify":
      if (active !== undefined) notify(state, active, input.method, input.params);
      return;
    case "cancel":
      return cancel(state, input.token);
    case "lock":
      return wantLock(state, input.name, input.steal);
    case "unlock":
      return dropLock(state, input.name);
    case "setEndpoints":
      return setEndpoints(state, nowMs, input);
    case "setServer":
      state.options = { ...state.options, server: input.server };
      return;
    case "reconnect":
      if (active !== undefined) hangUp(state, active, nowMs, { deliberate: active.synced, why: input.reason });
      for (const endpoint of state.endpoints)
        endpoint.retryMs = Math.min(endpoint.retryMs, active === undefined ? nowMs : endpoint.retryMs);
      return;
    case "close":
      return close(state, nowMs);
    default:
      input satisfies never;
  }
}

function fromLink(
  state: SessionState,
  link: LinkState,
  nowMs: number,
  input: Extract<Input, { type: "opened" | "bytes" | "message" | "lost" }>,
): void {
  if (input.type === "lost") {
    const why = input.error?.message ?? "the server closed the connection";
    refuse(state, link.at, reasonOf(input.error), why, input.error);
    return endLink(state, link, nowMs, { deliberate: false, why, error: input.error });
  }
  if (input.type === "bytes") {
    link.openBytes += input.count;
    if (link.openBytes < PROGRESS_BYTES) return;
    link.progressMs = nowMs;
  }
  link.openBytes = 0;
  link.heardMs = nowMs;
  link.probeSentMs = undefined;
  noteSignOfLife(state, link);
  if (input.type === "opened") return greet(state, link, nowMs);
  if (input.type === "message") guarded(state, link, nowMs, () => onMessage(state, link, input.message));
}

/** Closes the connection if a message cannot be handled. */
function guarded(state: SessionState, link: LinkState, nowMs: number, run: () => void): void {
  try {
    run();
  } catch (cause) {
    state.linksTouched = true;
    if (!state.links.has(link.id)) return;
    const error =
      cause instanceof OvsdbError
        ? cause
        : new ProtocolError(`a message could not be handled: ${String(cause)}`, { cause });
    refuse(state, link.at, "protocol", error.message, error);
    hangUp(state, link, nowMs, { deliberate: false, why: error.message, error });
  }
}

function setEndpoints(state: SessionState, nowMs: number, input: Extract<Input, { type: "setEndpoints" }>): void {
  const { cid: _old, ...options } = state.options;
  state.options = { ...options, endpoints: input.endpoints, ...(input.cid === undefined ? {} : { cid: input.cid }) };
  const known = new Map(state.endpoints.map((endpoint) => [endpoint.name, endpoint]));
  const next = input.endpoints.map((endpoint) => known.get(formatEndpoint(endpoint)) ?? newEndpoint(state, endpoint));
  state.endpoints = next;
  for (const link of [...state.links.values()]) {
    if (!next.includes(link.at))
      hangUp(state, link, nowMs, { deliberate: true, why: `${link.at.name} is no longer among the remotes` });
  }
}

function close(state: SessionState, nowMs: number): void {
  const error = new ClosedError("the session was closed");
  for (const link of [...state.links.values()])
    hangUp(state, link, nowMs, { deliberate: true, why: "closed by the application", error });
  state.closed = true;
  state.monitors.clear();
  state.locks.clear();
}
