/** Turns pasted statuses and logs into an observation, so that {@link assess} evaluates them like a live cluster. */
import { readStorageStatus } from "../control/answers.ts";
import { groupBy } from "../findings/group.ts";
import type { Answer, MemberObservation, Observation } from "../observe/types.ts";
import { assess } from "../verdict/assess.ts";
import type { DatabaseVerdict } from "../verdict/types.ts";
import type { AssignedLog } from "./authors.ts";
import { textOf } from "./log-line.ts";
import type { PastedStatus } from "./types.ts";

/** What is evaluated together. */
export type Capture = {
  /** Empty if it is unknown. */
  readonly database: string;
  readonly statuses: readonly PastedStatus[];
  readonly logs: readonly AssignedLog[];
  /** The election timer to assume if there is no status. */
  readonly timerMs: number | undefined;
};

/** A member that was not pasted is not part of the observation, so it does not count as one that failed to answer. */
function membersOf(statuses: readonly PastedStatus[], atMs: number): MemberObservation[] {
  const answer = <T>(value: T): Answer<T> => ({ ok: true, value, via: "paste", atMs, tookMs: 0 });
  return statuses
    .filter(({ skipped }) => skipped === undefined)
    .map(({ member, status, storage }) => ({
      member,
      asked: {},
      status: answer({ type: "status" as const, status }),
      ...(storage === undefined ? {} : { storage: answer(readStorageStatus(storage)) }),
    }));
}

/** Returns the observation of the statuses alone. */
export function observationOf(statuses: readonly PastedStatus[]): Observation {
  const databases = [...groupBy(statuses, ({ database }) => database)].map(([database, own]) => ({
    database,
    members: membersOf(own, 0),
  }));
  return { startedMs: 0, endedMs: 0, databases };
}

/** Evaluates a capture as if it had been observed at `nowMs`. Later log lines are left out. */
export function assessAt({ database, statuses, logs, timerMs }: Capture, nowMs: number): DatabaseVerdict {
  const members = new Map(membersOf(statuses, nowMs).map((seen) => [seen.member, seen]));
  for (const { author, writer, lines } of logs) {
    const text = textOf(lines.filter(({ atMs = nowMs }) => atMs <= nowMs));
    const seen = members.get(author) ?? { member: author, asked: {} };
    members.set(author, { ...seen, ...(writer === "server" ? { logText: text } : { otherLogText: text }) });
  }
  const observation = { startedMs: nowMs, endedMs: nowMs, databases: [{ database, members: [...members.values()] }] };
  const expected = statuses.length > 0 || timerMs === undefined ? {} : { electionTimerMs: timerMs };
  return assess(observation, { expected }).databases[0] as DatabaseVerdict;
}
