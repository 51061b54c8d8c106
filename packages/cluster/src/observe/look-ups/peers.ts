/** Finds out which peers cause some lines of a log, and at which intervals. */
import { formatDuration } from "@ovnha/client/util/quantities";
import type { Line } from "../log-lines.ts";

export type Peer = {
  readonly host: string;
  /** The number of its connections that the lines are about. */
  readonly connections: number;
  /** Present if it connects at a fixed interval, as a health check or a retrying client does. */
  readonly intervalMs: number | undefined;
};

/** A message about a connection begins with the peer's address. */
const PEER = /^(?:[^|]{0,80}\|){4}(?:tcp|ssl):\[?([\w.:-]{1,253}?)\]?:(\d{1,5}): /;
/** The TLS layer names no peer. The layers above it report the same failure at once, and do name it. */
const NEIGHBOURS = { lines: 3, withinMs: 100 };
/** An interval is fixed if most of at least three gaps are close to the median. Rate limits drop the lines of the others. */
const FIXED = { gapsMin: 3, tolerance: 0.15, share: 0.6, intervalMinMs: 500 };
const NAMED_MAX = 3;

type Connection = { readonly port: string; readonly atMs: number | undefined };

/** Returns the peers of the `matching` lines of a log, the most frequent first. */
export function lookUpPeers(matching: readonly Line[], log: readonly Line[]): Peer[] {
  const wanted = new Set(matching);
  const byHost = new Map<string, Connection[]>();
  for (const [index, line] of log.entries()) {
    if (!wanted.has(line)) continue;
    const [, host, port = ""] = addressNear(log, index) ?? [];
    if (host === undefined) continue;
    const connections = byHost.get(host) ?? [];
    const last = connections.at(-1);
    const isSame = last?.port === port && Math.abs((line.atMs ?? 0) - (last.atMs ?? 0)) <= NEIGHBOURS.withinMs;
    if (!isSame) connections.push({ port, atMs: line.atMs });
    byHost.set(host, connections);
  }
  return [...byHost]
    .map(([host, all]): Peer => ({ host, connections: all.length, intervalMs: fixedIntervalMs(all) }))
    .sort((one, other) => other.connections - one.connections);
}

function addressNear(log: readonly Line[], index: number): RegExpExecArray | undefined {
  const startMs = log[index]?.atMs ?? 0;
  for (const { text, atMs = 0 } of log.slice(index, index + NEIGHBOURS.lines)) {
    const address = Math.abs(atMs - startMs) <= NEIGHBOURS.withinMs ? PEER.exec(text) : null;
    if (address !== null) return address;
  }
  return undefined;
}

function fixedIntervalMs(connections: readonly Connection[]): number | undefined {
  const timesMs = connections.flatMap(({ atMs }) => atMs ?? []);
  const gaps = timesMs.slice(1).map((atMs, index) => atMs - (timesMs[index] ?? atMs));
  const medianMs = gaps.toSorted((one, other) => one - other)[(gaps.length - 1) >> 1] ?? 0;
  if (gaps.length < FIXED.gapsMin || medianMs < FIXED.intervalMinMs) return undefined;
  const regular = gaps.filter((ms) => Math.abs(ms - medianMs) <= FIXED.tolerance * medianMs);
  return regular.length >= FIXED.share * gaps.length ? Math.round(medianMs / 100) * 100 : undefined;
}

/** Returns a list such as "127.0.0.1 (60 connections, one every 10 s) and 10.0.0.7 (1 connection)". */
export function describePeers(peers: readonly Peer[]): string {
  const named = peers.slice(0, NAMED_MAX).map(({ host, connections, intervalMs }) => {
    const interval = intervalMs === undefined ? "" : `, one every ${formatDuration(intervalMs)}`;
    return `${host} (${connections} ${connections === 1 ? "connection" : "connections"}${interval})`;
  });
  const more = peers.length > NAMED_MAX ? [`${peers.length - NAMED_MAX} more`] : [];
  return new Intl.ListFormat("en").format([...named, ...more]);
}
