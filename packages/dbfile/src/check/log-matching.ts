/** Checks Log Matching and State Machine Safety between two files (thesis §3.5, §3.6.3). */
import { type FileFinding, finding } from "./finding.ts";
import type { MemberLog } from "./member-log.ts";

/** Reads entries from their files. Yields now and then, because an entry can be long. */
export interface Entries {
  /** Returns true if two entries are the same, although their bytes differ: the members of a JSON object have no order. */
  isSame(log: MemberLog, at: number, other: MemberLog, otherAt: number): Generator<undefined, boolean>;
  /** Returns the id of an entry with data. */
  eid(log: MemberLog, at: number): Generator<undefined, string>;
}

/** Entries that are compared by their hashes between two yields. */
const TURN_ENTRIES = 1 << 16;

/** At most one finding of each kind. */
export function* compareLogs(a: MemberLog, b: MemberLog, entries: Entries): Generator<undefined, FileFinding[]> {
  return [
    ...(yield* compareEntries(a, b, entries)),
    ...(yield* compareSnapshots(a, b, entries)),
    ...(yield* compareSnapshots(b, a, entries)),
  ];
}

function* compareEntries(a: MemberLog, b: MemberLog, entries: Entries): Generator<undefined, FileFinding[]> {
  const from = Math.max(a.logStart, b.logStart);
  const committed = Math.min(a.commitIndex, b.commitIndex);
  let mustEqual = false;
  for (let index = Math.min(a.lastIndex, b.lastIndex); index >= from; index--) {
    if (index % TURN_ENTRIES === 0) yield undefined;
    const [at, otherAt] = [index - a.logStart, index - b.logStart];
    if (a.entries.term(at) === b.entries.term(otherAt)) mustEqual = true;
    const both = index <= committed;
    if (!mustEqual && !both) continue;
    if (a.entries.sameBytes(at, b.entries, otherAt)) continue;
    yield undefined;
    if (yield* entries.isSame(a, at, b, otherAt)) continue;
    const place = { otherFile: b.path, index, record: a.entries.record(at), offset: a.entries.offset(at) };
    const terms = `terms ${a.entries.term(at)} and ${b.entries.term(otherAt)}`;
    const message = `entry ${index} is not the same in ${a.path} and ${b.path} (${terms})`;
    // ovsdb-tool compares only below an entry with equal terms; that both were committed is enough.
    if (!mustEqual) return [finding("COMMITTED_MISMATCH", a.path, `${message}, although both are committed`, place)];
    return [
      finding(
        "LOG_MISMATCH",
        a.path,
        `${message}, although the logs agree on the term of this or a later entry`,
        place,
      ),
    ];
  }
  return [];
}

/** A snapshot ends with a committed entry. If the other log still has that entry, its term and id must be the same. */
function* compareSnapshots(a: MemberLog, b: MemberLog, entries: Entries): Generator<undefined, FileFinding[]> {
  const snapshot = a.member;
  if (snapshot === undefined || snapshot.prev_index === 0) return [];
  const { prev_index, prev_term, prev_eid } = snapshot;
  const term = b.termAt(prev_index);
  // The other server may still replace an entry that it has not committed.
  if (term === undefined || prev_index > b.commitIndex) return [];
  const place = { otherFile: b.path, index: prev_index, record: 0, offset: 0 };
  const what = `the snapshot of ${a.path} ends with entry ${prev_index}`;
  if (term !== prev_term)
    return [
      finding(
        "SNAPSHOT_MISMATCH",
        a.path,
        `${what} of term ${prev_term}, but ${b.path} has term ${term} for that entry`,
        place,
      ),
    ];
  const eid = yield* lastEid(b, prev_index, entries);
  if (eid === prev_eid) return [];
  return [
    finding(
      "SNAPSHOT_MISMATCH",
      a.path,
      `${what} (entry ID ${prev_eid}), but ${b.path} has ID ${eid} for that entry`,
      place,
    ),
  ];
}

/** Returns the id of the newest data at or before an index. */
export function* lastEid(log: MemberLog, index: number, entries: Entries): Generator<undefined, string | undefined> {
  for (let at = index - log.logStart; at >= 0; at--) {
    if (at % TURN_ENTRIES === 0) yield undefined;
    if (log.entries.hasData(at)) return yield* entries.eid(log, at);
  }
  return log.member?.prev_eid;
}
