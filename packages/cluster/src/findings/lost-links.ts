/** Connections that are lost again and again. */
import type { Context, Subject } from "./definition.ts";
import { inStatus } from "./evidence.ts";
import { isRecurring } from "./expiry.ts";
import { nameOf } from "../quorum/view.ts";

const FLAP_WINDOW_MS = 600_000;

/** Returns the members whose count of lost connections rose in at least three observations. */
export function lostLinks(
  { view, history, nowMs }: Context,
  isMeant: (state: string | undefined) => boolean,
): (Subject & { readonly total: number })[] {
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
    const text = `${total} connections lost within ${minutes} minutes, in ${rises.length} observations`;
    return [{ members: [member], evidence: [inStatus(member, text)], total }];
  });
}

/**
 * Returns the members whose connections are lost. Both ends count a lost connection, so the counts of healthy members rise
 * too. A member that restarts counts from 0 again, and a member with a bad network loses as many as all others together.
 */
export function flappingMembers(context: Context): Subject[] {
  const { configured } = context.view;
  const counting = lostLinks(context, (state) => state !== "joining cluster").sort(
    (one, other) => other.total - one.total,
  );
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
