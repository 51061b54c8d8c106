/** Time limits of connections: connecting, greeting, silence, missing replies, and monitors without rows. */
import { TimeoutError } from "../error/index.ts";
import { giveUp, hangUp, refuse } from "./links.ts";
import { request } from "./messages.ts";
import { retryMonitors } from "./monitors.ts";
import { ECHO_AFTER_MS, type LinkState, type MonitorState, type SessionState, SILENT_AFTER_MS } from "./types.ts";

const NEVER = Number.POSITIVE_INFINITY;

/** If a timer fires this late, the process was not running, and the servers were not silent. */
const LATENESS_MS_MAX = 500;

/** A server that sends messages, but no reply for this long, is of no use. After half of it, it receives an `echo`. */
const ANSWER_MS = 60_000;

/**
 * A member that is connected to its cluster applies what is committed within moments. If it stays behind the highest
 * index for this long, that index was wrong. A follower can be cut off for a while before it notices, so it gets
 * longer.
 */
const LEADER_CATCH_UP_MS = 10_000;
const FOLLOWER_CATCH_UP_MS = 60_000;

const PATIENCE_MAX = 4;
/** After this long without a late answer, a leader no longer counts as slow. */
const SLOW_FORGOTTEN_MS = 60_000;

/** The earliest time at which something is due on one of the links. */
export function linkDeadlineMs(state: SessionState): number {
  if (state.closed) return NEVER;
  let earliestMs = NEVER;
  for (const link of state.links.values()) {
    earliestMs = Math.min(earliestMs, link.deadlineMs, probeMs(state, link), catchUpMs(link));
    if (link.id !== state.active) continue;
    earliestMs = Math.min(earliestMs, questionMs(state, link), answerMs(state, link), confirmMs(state, link));
    for (const monitor of state.monitors.values()) earliestMs = Math.min(earliestMs, monitorDeadlineMs(link, monitor));
  }
  return earliestMs;
}

/**
 * When a silent server receives an `echo` (RFC 7047 §4.1.11), and when it is given up. A server that prepares the rows
 * of a large database answers nothing for a while; then only the monitor's own limit counts.
 */
function probeMs(state: SessionState, link: LinkState): number {
  if (link.phase === "dialing" || state.options.probeMs === 0) return NEVER;
  if (link.probeSentMs === undefined) return link.heardMs + state.options.probeMs;
  return isLoading(state, link) ? NEVER : link.probeSentMs + state.options.probeMs;
}

function isLoading(state: SessionState, link: LinkState): boolean {
  if (link.id !== state.active) return false;
  for (const { phase } of state.monitors.values()) if (phase === "requested") return true;
  return false;
}

/**
 * When a server that has not confirmed its schema is given up. The confirmation belongs to the greeting, so it has the
 * same limit. It is the reply to a request behind those of the monitors, so the time starts when their rows have
 * arrived.
 */
function confirmMs(state: SessionState, link: LinkState): number {
  if (!link.unconfirmed || isLoading(state, link)) return NEVER;
  return Math.max(link.activeSinceMs, link.progressMs) + state.options.limits.greetMs;
}

/** When the client stops relying on a log index that this server has not reached. */
export function catchUpMs(link: LinkState): number {
  if (link.behindSinceMs === undefined) return NEVER;
  return link.behindSinceMs + (link.row?.leader === true ? LEADER_CATCH_UP_MS : FOLLOWER_CATCH_UP_MS);
}

/** When a leader that owes a reply receives an `echo`, and when the client connects to the other members. */
function questionMs(state: SessionState, link: LinkState): number {
  if (link.isSilent || link.row?.model !== "clustered" || !link.row.leader) return NEVER;
  const oldest = state.calls.values().next().value;
  const dueSinceMs = oldest?.sentMs ?? link.probeSentMs;
  if (dueSinceMs === undefined) return NEVER;
  return Math.max(link.heardMs, dueSinceMs) + link.patience * (link.isQuestioned ? SILENT_AFTER_MS : ECHO_AFTER_MS);
}

/**
 * The server has sent something, so it is not frozen. If it was questioned, it is slow. Many clients that question a
 * slow leader, and connect to the other members each time, would make it slower, so each of them waits longer the next
 * time.
 */
export function noteSignOfLife(state: SessionState, link: LinkState): void {
  if (link.isQuestioned) {
    link.patience = Math.min(PATIENCE_MAX, 2 * link.patience);
    link.slowMs = state.nowMs;
  } else if (link.patience > 1 && state.nowMs - link.slowMs > SLOW_FORGOTTEN_MS) link.patience = 1;
  link.isQuestioned = false;
  if (!link.isSilent) return;
  link.isSilent = false;
  state.linksTouched = true;
}

/** When a server that is not silent, but answers nothing, receives an `echo`, and when it is given up. */
function answerMs(state: SessionState, link: LinkState): number {
  if (state.options.probeMs === 0 || isLoading(state, link)) return NEVER;
  const sentMs = link.owed.values().next().value;
  if (sentMs === undefined) return link.answeredMs + ANSWER_MS / 2;
  return Math.max(sentMs, link.progressMs) + ANSWER_MS;
}

/**
 * A notification is not the reply that is due, so its bytes are not progress. They are while a change of conditions is
 * unanswered, because the server sends the new rows before that reply.
 */
export function noteNotification(state: SessionState, link: LinkState): void {
  for (const { requested } of state.monitors.values()) if (requested !== undefined) return;
  link.progressMs = Math.min(link.progressMs, link.answeredMs);
  if (link.id === state.active && answerMs(state, link) <= state.nowMs) state.linksTouched = true;
}

/** The rows of a monitor can take long while more of them arrive. */
function monitorDeadlineMs(link: LinkState, monitor: MonitorState): number {
  if (monitor.phase === "idle" && !link.schemaPending) return monitor.retryMs;
  return monitor.phase === "requested" ? Math.max(link.progressMs, monitor.requestedMs) + monitor.limitMs : NEVER;
}

/** Stops the clock for the time in which this process was not running, so that it does not count against servers. */
export function forgiveLateness(state: SessionState, callerMs: number): void {
  const lateMs = callerMs - state.sleptMs - linkDeadlineMs(state);
  if (!(lateMs > LATENESS_MS_MAX)) return;
  state.sleptMs += lateMs;
  for (const endpoint of state.endpoints) endpoint.retryMs = Math.min(endpoint.retryMs, callerMs - state.sleptMs);
}

/** Handles every time limit that has passed. */
export function expireLinks(state: SessionState, nowMs: number): void {
  for (const link of [...state.links.values()]) {
    const isActive = link.id === state.active;
    if (link.deadlineMs <= nowMs) {
      const { connectMs, greetMs, snapshotMs } = state.options.limits;
      const answerLimitMs = link.continuity === "checking" ? snapshotMs : greetMs;
      const isDialing = link.phase === "dialing";
      giveUp(
        state,
        link,
        nowMs,
        isDialing
          ? `no connection within ${connectMs} ms`
          : `connected, but the server did not answer the initial requests within ${answerLimitMs} ms`,
      );
    } else if (isActive && confirmMs(state, link) <= nowMs) {
      giveUp(state, link, nowMs, `the server did not confirm its schema within ${state.options.limits.greetMs} ms`);
    } else if (probeMs(state, link) <= nowMs) {
      if (link.probeSentMs !== undefined)
        giveUp(state, link, nowMs, `the server has not responded for ${2 * state.options.probeMs} ms`);
      else {
        link.probeSentMs = nowMs;
        request(state, link, "echo", [], { kind: "probe" });
      }
    } else if (isActive && questionMs(state, link) <= nowMs) {
      if (link.isQuestioned) link.isSilent = true;
      else request(state, link, "echo", [], { kind: "probe" });
      link.isQuestioned = true;
    } else if (isActive && answerMs(state, link) <= nowMs) {
      if (link.owed.size === 0) request(state, link, "echo", [], { kind: "probe" });
      else
        giveUp(
          state,
          link,
          nowMs,
          `no reply within ${ANSWER_MS / 1000} s, although the server is sending other messages`,
        );
    } else if (isActive) expireMonitors(state, link, nowMs);
  }
}

function expireMonitors(state: SessionState, link: LinkState, nowMs: number): void {
  const { growth, maxMs } = state.options.limits;
  retryMonitors(state, link, nowMs);
  for (const monitor of state.monitors.values()) {
    if (monitorDeadlineMs(link, monitor) > nowMs) continue;
    const why = `the server did not send the monitored rows within ${monitor.limitMs} ms`;
    // The next try gets more time, so that a large database is not requested without end.
    monitor.limitMs = Math.min(maxMs, monitor.limitMs * growth);
    const error = new TimeoutError(`${link.at.name}: ${why}`, { origin: "transport" });
    refuse(state, link.at, "timeout", why, error);
    return hangUp(state, link, nowMs, { deliberate: false, why, error });
  }
}
