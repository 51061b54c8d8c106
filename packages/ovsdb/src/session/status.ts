/** Describes the session in one value, and reports it when something other than the log index has changed. */
import { activeLink } from "./links.ts";
import type { SessionState, SessionStatus } from "./types.ts";

/** Reports the status if it has changed. */
export function reportStatus(state: SessionState, nowMs: number): void {
  const link = activeLink(state);
  const name = nameState(state);
  const reasons = state.endpoints.flatMap(({ reason, link: open }) =>
    reason === undefined || (open === state.active && open !== undefined) ? [] : [reason],
  );
  const key = [
    name,
    link?.id,
    link?.row?.sid,
    link?.row?.cid,
    ...reasons.map(({ endpoint, reason }) => `${endpoint} ${reason}`),
  ].join("|");
  const isNews = key !== state.statusKey;
  const sinceMs = isNews && name !== state.status.state ? nowMs : state.status.sinceMs;
  const { sid, cid, index } = link?.row ?? {};
  state.status = {
    state: name,
    ...(link === undefined ? {} : { endpoint: link.at.name }),
    ...(sid === undefined ? {} : { serverId: sid }),
    ...(cid === undefined ? {} : { clusterId: cid }),
    ...(index === undefined ? {} : { index }),
    sinceMs,
    reasons,
    attempts: state.attempts,
    staleRefusals: state.staleRefusals,
  };
  if (!isNews) return;
  state.statusKey = key;
  state.out.push({ type: "status", status: state.status });
}

/** Returns the status with another log index. Each commit needs that, and V8 is several times slower with `...status`. */
export function withIndex(status: SessionStatus, index: number): SessionStatus {
  const { state, endpoint, serverId, clusterId, sinceMs, reasons, attempts, staleRefusals } = status;
  if (endpoint === undefined || serverId === undefined || clusterId === undefined) return { ...status, index };
  const next = { state, endpoint, serverId, clusterId, index, sinceMs, reasons, attempts, staleRefusals };
  return next satisfies Required<SessionStatus>;
}

function nameState(state: SessionState): SessionStatus["state"] {
  if (state.closed) return "closed";
  const link = activeLink(state);
  if (link !== undefined) return link.synced ? "ready" : "resyncing";
  const isTrying = state.endpoints.some(({ reason }) => reason === undefined);
  return isTrying ? "connecting" : "waiting";
}

/** Allows calls when every monitor has its rows on this connection. */
export function noteSynced(state: SessionState): void {
  const link = activeLink(state);
  if (link === undefined || link.synced || link.schemaPending || link.unconfirmed) return;
  for (const { phase, retryMs } of state.monitors.values())
    if (phase === "requested" || (phase === "idle" && retryMs === Number.POSITIVE_INFINITY)) return;
  link.synced = true;
}
