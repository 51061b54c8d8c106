/** Whether the databases work. While they do not, what follows from that is not reported a second time. */
import { isRelay } from "../observe/standalone.ts";
import { type MemberObservation, type Observation, serverRowOf, statusOf } from "../observe/types.ts";
import { isSameId } from "../quorum/view.ts";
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

/** Returns the observed servers of a database. */
export function serversOf({ observation }: Judged, database: string): readonly MemberObservation[] {
  return observation.databases.find((each) => each.database === database)?.members ?? [];
}

/** Returns whether a server is known to be in the cluster that the verdict is about. A standalone server only has to answer. */
export function isInJudgedCluster({ verdict }: Judged, database: string, seen: MemberObservation): boolean {
  const { clusterId, leader } = verdict.databases.find((each) => each.database === database) ?? {};
  const [row, printed] = [serverRowOf(seen), statusOf(seen)?.clusterId];
  if (clusterId === undefined) return row !== undefined;
  const own = row?.cid ?? (typeof printed === "object" ? printed.uuid : undefined);
  // The followers vouch for a leader that did not answer.
  return own === undefined ? leader?.member === seen.member : isSameId(own, clusterId);
}

/** Returns the members of a database that are in another cluster, or did not report their cluster. */
export function unverifiedServers(facts: Judged, database: string): MemberObservation[] {
  return serversOf(facts, database).filter((seen) => !isRelay(seen) && !isInJudgedCluster(facts, database, seen));
}

/** Returns the observation without the unverified members. A wiped member's empty cluster can have the highest log index. */
export function judgedServers(facts: Judged): Observation {
  const databases = facts.observation.databases.map(({ database, members }) => {
    const others = unverifiedServers(facts, database);
    return { database, members: members.filter((seen) => !others.includes(seen)) };
  });
  return { ...facts.observation, databases };
}
