/** Connections that are lost again and again. */
import type { Line } from "../observe/log-lines.ts";
import type { Context, Subject } from "./definition.ts";
import { inStatus } from "./evidence.ts";
import { isRecurring } from "./expiry.ts";
import { nameOf } from "../quorum/view.ts";

const FLAP_WINDOW_MS = 600_000;
/** One interruption costs a peer up to two connections. Twice that allows for interruptions that were not observed. */
const LOSSES_PER_INTERRUPTION_MAX = 4;

type Counted = Subject & { readonly total: number };

/** Returns the members whose count of lost connections rose in at least three observations. */
export function lostLinks(
  { view, history, nowMs }: Context,
  isMeant: (state: string | undefined) => boolean,
): Counted[] {
  if (history === undefined) return [];
  const samples = history.samples.filter(({ atMs }) => atMs > nowMs - FLAP_WINDOW_MS);
  return view.members.flatMap(({ member, status }) => {
    if (status?.disconnections === undefined || !isMeant(status.state)) return [];
    const counts = [
      ...samples.map(({ atMs, members }) => ({ atMs, count: members[member]?.disconnections })),
      { atMs: nowMs, count: status.disconnections },
    ].flatMap(({ atMs, count }) => (count === undefined ? [] : [{ atMs, count }]));
    const rises = counts
      .map(({ atMs, count }, index) => ({ atMs, by: count - (counts[index - 1]?.count ?? count) }))
      .filter(({ by }) => by > 0);
    const total = rises.reduce((sum, { by }) => sum + by, 0);
    const timesMs = rises.map(({ atMs }) => atMs);
    // When a peer restarts, each of the others loses one or two connections, once.
    if (rises.length < 3 || total < 6 || !isRecurring(timesMs, nowMs)) return [];
    const minutes = Math.round(FLAP_WINDOW_MS / 60_000);
    const text = `${total} connections lost in the last ${minutes} minutes, on at least ${rises.length} occasions`;
    return [{ members: [member], evidence: [inStatus(member, text)], total }];
  });
}

/**
 * Returns the members whose connections are lost. A server also counts each health check or scanner at its Raft port as a lost
 * connection, so the counts alone are a hint.
 */
export function flappingMembers(context: Context): Subject[] {
  const counting = lostLinks(context, (state) => state !== "joining cluster").sort(
    (one, other) => other.total - one.total,
  );
  const [most, second] = counting;
  if (most === undefined) return [];
  // Kube-OVN's leader checker connects to one member's Raft port every 5 s. A few restarts of its peers do not explain that count.
  const needed = second === undefined ? most.total / LOSSES_PER_INTERRUPTION_MAX : 1;
  const isHint = repeatedInterruptions(context) < needed;
  return suspectsOf(context, counting).map((subject) => ({ ...subject, isHint }));
}

/**
 * Returns how often the least stable member was away, restarted or was reconnected to while the counts were sampled.
 * Returns 0 if one rolling restart explains all of it.
 */
function repeatedInterruptions({ view, history, logs, nowMs, wallMs }: Context): number {
  const samples = history?.samples.filter(({ atMs }) => atMs > nowMs - FLAP_WINDOW_MS) ?? [];
  const falls = (values: readonly number[]): number =>
    values.filter((value, index) => value < (values[index - 1] ?? value)).length;
  const sinceMs = wallMs - (nowMs - (samples[0]?.atMs ?? nowMs));
  const interruptions = view.configured.flatMap((server) => {
    const links = samples.map(({ linked }) => Number(linked?.includes(server.key) !== false));
    const counts = samples.flatMap(({ members }) => members[nameOf(server)]?.disconnections ?? []);
    const isMade = ({ atMs = 0, text }: Line): boolean =>
      atMs >= sinceMs && text.split("|").slice(2).join("|") === `reconnect|INFO|${server.address}: connected`;
    const reconnections = logs.map(({ wholeLines }) => wholeLines.filter(isMade).length);
    return [
      ...[falls(links), falls(counts)].filter((count) => count >= 2),
      ...reconnections.filter((count) => count >= 3),
    ];
  });
  return Math.max(0, ...interruptions);
}

/**
 * Returns the members to which the counts point. Both ends count a lost connection, so the counts of healthy members rise
 * too. A member that restarts counts from 0 again, and a member with a bad network loses as many as all others together.
 */
function suspectsOf(context: Context, counting: Counted[]): Subject[] {
  const { configured } = context.view;
  const [most, second] = counting;
  if (most === undefined || second === undefined) return counting;
  const evidence = counting.flatMap((one) => one.evidence);
  if (most.total >= 1.5 * second.total) return [{ members: most.members, evidence }];
  const [other, ...more] = configured.filter(
    (server) => !counting.some(({ members }) => members.includes(nameOf(server))),
  );
  if (other === undefined || more.length > 0) return counting;
  const wasAway = context.history?.samples.some(({ linked }) => linked?.includes(other.key) === false) === true;
  const log = context.logs.find(({ member }) => member === nameOf(other));
  const hasRestarted = log !== undefined && log.ofLastProcess.length < log.lines.length;
  if (wasAway || hasRestarted) return [{ members: [nameOf(other)], servers: [other.key], evidence }];
  // A quick restart between two observations looks the same as a bad link between the others.
  return [{ members: [], evidence }];
}
