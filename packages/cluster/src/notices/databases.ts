/** Whether the databases work. While they do not, what follows from that is not reported a second time. */
import { type Observation, statusOf } from "../observe/types.ts";
import { DATABASE_OF } from "../site/targets.ts";
import type { DatabaseVerdict } from "../verdict/types.ts";
import type { NoticeFacts } from "./types.ts";

export type Judged = Pick<NoticeFacts, "observation" | "verdict">;

/** A client tries one member after the other, with pauses of up to 8 s, until it finds a new leader. In ms. */
const FIND_LEADER_MS = 30_000;

/** Returns the verdicts of Northbound and Southbound. */
export function ofOvn({ verdict }: Pick<Judged, "verdict">): DatabaseVerdict[] {
  return verdict.databases.filter(({ database }) => database === DATABASE_OF.nb || database === DATABASE_OF.sb);
}

/** Returns whether each observed database of OVN can commit. */
export function canCommit(facts: Judged): boolean {
  return ofOvn(facts).every(({ quorum: { state }, answered }) =>
    state === "not-applicable" ? answered > 0 : state !== "no" && state !== "unknown",
  );
}

/** Returns whether the findings of a database already explain why its clients fail. */
export function isBroken({ health }: DatabaseVerdict): boolean {
  return health === "critical" || health === "unknown";
}

/** Returns whether both databases were observed, and give their clients no reason to fail. */
export function bothWork(facts: Judged): boolean {
  const both = ofOvn(facts);
  const isUnsteady = both.some(({ quorum: { state } }) => state === "at-risk" || state === "own");
  return both.length === 2 && canCommit(facts) && !isUnsteady && !both.some(isBroken);
}

/** Returns whether a cluster has members that were not asked, as when the command runs on one member without a site file. */
export function hasUnaskedMembers(facts: Judged): boolean {
  return ofOvn(facts).some(({ asked, quorum }) => asked < quorum.configured - quorum.ghosts);
}

/** Returns the time since the last election of either database, in ms; Infinity if that is not known. */
export function leaderAgeMs({ observation }: Judged): number {
  const leaders = observation.databases.flatMap(({ members }) => members.map(statusOf));
  return Math.min(...leaders.flatMap((status) => (status?.role === "leader" ? (status.electionWon?.agoMs ?? []) : [])));
}

/** Returns whether a leader of `earlier` reports another role or term in `later`. A missing answer is no such evidence. */
export function hasSteppedDown(earlier: Observation, later: Observation): boolean {
  return later.databases.some(({ database, members }) => {
    const before = earlier.databases.find((each) => each.database === database)?.members ?? [];
    return members.some((seen) => {
      const old = before.find(({ member }) => member === seen.member);
      const [past, present] = [old && statusOf(old), statusOf(seen)];
      return (
        past?.role === "leader" && present !== undefined && (present.role !== "leader" || present.term !== past.term)
      );
    });
  });
}

/** Returns whether a leader is so new that healthy clients may still be looking for it. */
export function hasNewLeader(facts: Judged): boolean {
  return leaderAgeMs(facts) < FIND_LEADER_MS;
}
