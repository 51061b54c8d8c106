/**
 * Decides when to connect to which endpoint, and what follows when a connection ends (ovsdb(7), "Connection Methods").
 */
import { type EndpointReason, type EndpointReasonKind, type OvsdbError, TimeoutError } from "../error/index.ts";
import { type Endpoint, formatEndpoint, isPassive } from "../connection/remote.ts";
import { loseLocks } from "./locks.ts";
import { draw } from "./messages.ts";
import { onLinkLost } from "./monitors.ts";
import type { EndpointState, LinkState, SessionState } from "./types.ts";

/** Returns the state of an endpoint that has not been tried. */
export function newEndpoint(state: SessionState, endpoint: Endpoint): EndpointState {
  return {
    endpoint,
    name: formatEndpoint(endpoint),
    backoffMs: 0,
    retryMs: 0,
    turn: state.nextTurn++,
    link: undefined,
    reason: undefined,
  };
}

/** Fisher-Yates with the state's own generator, so that many clients spread over the servers. */
export function shuffled<Item>(state: SessionState, items: readonly Item[]): Item[] {
  const result = [...items];
  for (let last = result.length - 1; last > 0; last--) {
    const other = Math.floor(draw(state) * (last + 1));
    [result[last], result[other]] = [result[other] as Item, result[last] as Item];
  }
  return result;
}

/** Returns the connection that is in use. */
export function activeLink(state: SessionState): LinkState | undefined {
  return state.active === undefined ? undefined : state.links.get(state.active);
}

/** Counts the connections whose server has not answered the greeting. */
function unknownLinks(state: SessionState): number {
  let count = 0;
  for (const { phase } of state.links.values()) if (phase === "dialing" || phase === "greeting") count++;
  return count;
}

function nextToDial(state: SessionState): EndpointState | undefined {
  let best: EndpointState | undefined;
  for (const candidate of state.endpoints) {
    if (candidate.link !== undefined) continue;
    if (
      best === undefined ||
      candidate.retryMs < best.retryMs ||
      (candidate.retryMs === best.retryMs && candidate.turn < best.turn)
    )
      best = candidate;
  }
  return best;
}

/** When the client connects to the next endpoint; Infinity if to none. */
export function nextDialMs(state: SessionState): number {
  if (state.closed || !state.started) return Number.POSITIVE_INFINITY;
  const active = activeLink(state);
  if (active !== undefined && !active.isSilent) return Number.POSITIVE_INFINITY;
  const unknown = unknownLinks(state);
  if (unknown >= state.options.parallel) return Number.POSITIVE_INFINITY;
  const next = nextToDial(state);
  if (next === undefined) return Number.POSITIVE_INFINITY;
  return unknown === 0 ? next.retryMs : Math.max(next.retryMs, state.nextDialMs);
}

/** Connects to the endpoints whose time has come. */
export function dialDue(state: SessionState, nowMs: number): void {
  while (nextDialMs(state) <= nowMs) {
    const at = nextToDial(state) as EndpointState;
    const id = state.nextLink++;
    at.link = id;
    at.turn = state.nextTurn++;
    state.attempts++;
    state.nextDialMs = nowMs + state.options.staggerMs;
    state.links.set(id, {
      id,
      at,
      phase: "dialing",
      // The server decides when it connects to a passive endpoint.
      deadlineMs: isPassive(at.endpoint) ? Number.POSITIVE_INFINITY : nowMs + state.options.limits.connectMs,
      heardMs: nowMs,
      answeredMs: nowMs,
      progressMs: nowMs,
      openBytes: 0,
      owed: new Map(),
      probeSentMs: undefined,
      isQuestioned: false,
      patience: 1,
      slowMs: 0,
      isSilent: false,
      behindSinceMs: undefined,
      continuity: "unchecked",
      rows: new Map(),
      row: undefined,
      rowSchema: undefined,
      legacy: false,
      activeSinceMs: 0,
      synced: false,
      unconfirmed: false,
      schemaPending: false,
      pending: new Map(),
    });
    state.out.push({ type: "dial", link: id, endpoint: at.endpoint });
  }
}

/** Records why an endpoint cannot be used, and reports it as an event if the reason is new. */
export function refuse(
  state: SessionState,
  at: EndpointState,
  reason: EndpointReasonKind,
  detail: string,
  error?: OvsdbError,
): void {
  const isNews = at.reason?.reason !== reason;
  const noted: EndpointReason = { endpoint: at.name, reason, detail, error };
  at.reason = noted;
  if (!isNews) return;
  if (reason === "stale") state.staleRefusals++;
  state.out.push({ type: "lifecycle", event: { type: "refused", reason: noted } });
}

/** Returns the kind of reason for an error of a connection. */
export function reasonOf(error: OvsdbError | undefined): EndpointReasonKind {
  if (error === undefined) return "lost";
  if (error.code === "TLS") return "tls";
  if (error.code === "TIMEOUT") return "timeout";
  if (error.code === "PROTOCOL" || error.code === "LIMIT") return "protocol";
  const cause = (error as { reason?: unknown }).reason;
  if (cause === "ETIMEDOUT") return "timeout";
  return typeof cause === "string" && cause !== "" ? "refused" : "lost";
}

/** Pauses grow per endpoint from `minMs` to `maxMs`, each spread by the jitter. */
export function backOff(state: SessionState, at: EndpointState, nowMs: number): void {
  const { minMs, maxMs, jitter } = state.options.backoff;
  at.backoffMs = at.backoffMs === 0 ? minMs : Math.min(maxMs, at.backoffMs * 2);
  at.retryMs = nowMs + at.backoffMs * (1 + jitter * (2 * draw(state) - 1));
}

/**
 * Handles the end of a connection. The client can connect to the endpoint again without a pause if it left on purpose,
 * if the server was in use for longer than its pause, or if this is the first loss.
 */
export function endLink(
  state: SessionState,
  link: LinkState,
  nowMs: number,
  end: { deliberate: boolean; why: string; error?: OvsdbError | undefined },
): void {
  state.links.delete(link.id);
  if (link.at.link === link.id) link.at.link = undefined;
  link.at.turn = state.nextTurn++;
  const served =
    link.phase === "active" &&
    !link.unconfirmed &&
    !isUnusable(end.error) &&
    nowMs - link.activeSinceMs >= Math.max(state.options.backoff.minMs, link.at.backoffMs);
  if (end.deliberate || served) {
    link.at.backoffMs = 0;
    link.at.retryMs = nowMs;
  } else if (link.phase === "active" && link.at.backoffMs === 0 && isMereLoss(end.error)) {
    link.at.backoffMs = state.options.backoff.minMs / 2;
    link.at.retryMs = nowMs;
  } else backOff(state, link.at, nowMs);
  if (state.active !== link.id) return;
  state.active = undefined;
  // The other servers are tried immediately, even if they failed before, because the situation has changed. Their
  // pauses continue to grow. Servers that end each new connection keep their pauses, or the client would go from one to
  // the other without end.
  if (end.deliberate || served)
    for (const other of state.endpoints)
      if (other !== link.at && other.link === undefined) other.retryMs = Math.min(other.retryMs, nowMs);
  onLinkLost(state);
  loseLocks(state);
  for (const [token, call] of [...state.calls]) {
    if (call.link !== link.id) continue;
    state.calls.delete(token);
    state.out.push({ type: "callLost", token, error: end.error });
  }
  state.out.push({
    type: "lifecycle",
    event: { type: "disconnected", endpoint: link.at.name, cause: end.why, error: end.error },
  });
}

/** Returns whether the connection ended without a fault of the server. */
function isMereLoss(error: OvsdbError | undefined): boolean {
  return error === undefined || error.code === "TRANSPORT";
}

/**
 * Returns whether the server sent something that cannot be read. It would send the same again, perhaps hundreds of
 * megabytes.
 */
function isUnusable(error: OvsdbError | undefined): boolean {
  return error?.code === "PROTOCOL" || error?.code === "LIMIT";
}

/** Closes all connections except one. The pauses of their endpoints do not change. */
export function keepOnly(state: SessionState, kept: LinkState, nowMs: number): void {
  for (const other of [...state.links.values()]) {
    if (other === kept) continue;
    const { backoffMs } = other.at;
    hangUp(state, other, nowMs, { deliberate: true, why: "the client chose another server" });
    other.at.backoffMs = backoffMs;
  }
}

/** Closes a connection. */
export function hangUp(
  state: SessionState,
  link: LinkState,
  nowMs: number,
  end: { deliberate: boolean; why: string; error?: OvsdbError | undefined },
): void {
  state.out.push({ type: "hangUp", link: link.id, error: end.error });
  endLink(state, link, nowMs, end);
}

/** Closes a connection whose server did not answer in time. */
export function giveUp(state: SessionState, link: LinkState, nowMs: number, why: string): void {
  const error = new TimeoutError(`${link.at.name}: ${why}`, { origin: "transport" });
  refuse(state, link.at, "timeout", why, error);
  hangUp(state, link, nowMs, { deliberate: false, why, error });
}
