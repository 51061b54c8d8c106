/** Turns the diagnosis of a running cluster into a question for the planner. Which servers are alive is the diagnosis' decision. */
import {
  assess,
  type ClusterStatus,
  type DatabaseVerdict,
  type Finding,
  type FindingCode,
  type MemberObservation,
  type Observation,
  type PasteReport,
  type Voter,
} from "@ovnha/cluster/core";
import { statusOf, whyListIsCut } from "@ovnha/cluster/internal/core";
import { plural } from "@ovnha/client/util/plural";
import { majority } from "@ovnha/raft/internal";
import { ScenarioError } from "../scenario/error.ts";

/** A configured member of which there is no `cluster/status`. */
export type WithoutStatus = {
  readonly id: string;
  readonly isAlive: boolean;
  /** The evidence, for people. */
  readonly why: string;
};

/** A configured member that runs, but does not take part in the cluster now. */
export type Inactive = { readonly member: string; readonly id: string; readonly why: string };

export type LiveCluster = {
  /** Such as "OVN_Northbound"; undefined if no status names it. */
  readonly database: string | undefined;
  /** Number of configured members that run, including the inactive ones. */
  readonly members: number;
  /** Number of unresponsive server ids: servers that are down, or ids that no server has any more. */
  readonly ghosts: number;
  /** Number of members that the diagnosis counts as up. */
  readonly active: number;
  /** How many more members can fail without losing the quorum, according to the diagnosis. */
  readonly toleranceLeft: number;
  readonly electionTimerMs: number;
  /** Server ids by member name. The leader is m1, as in every simulation. */
  readonly ids: Readonly<Record<string, string>>;
  /** What people call the members, by member name: `m2 (2b3c at tcp:10.0.0.2:6643)`. */
  readonly labels: Readonly<Record<string, string>>;
  /** The names in the site file, by member name. Empty for statuses from texts. */
  readonly siteNames: Readonly<Record<string, string>>;
  readonly leader: string | undefined;
  /** While a member is inactive, no other member may be restarted. */
  readonly inactive: readonly Inactive[];
  /** What else rules out a restart: a fault such as stalled writes, or the lack of the leader's own status. */
  readonly blockers: readonly string[];
  /** The unresponsive server ids. Empty without the leader's own status: a kick needs the leader's confirmation. */
  readonly ghostIds: readonly string[];
  readonly withoutStatus: readonly WithoutStatus[];
};

/** A result of `explainPaste`, or an observation with its verdict from `assess`. */
type Diagnosis = Pick<PasteReport, "observation" | "verdict"> & Partial<Pick<PasteReport, "statuses">>;

/** Findings about a member that runs, but whose vote is missing. */
const INACTIVE: ReadonlySet<FindingCode> = new Set([
  "believes-removed",
  "disconnected",
  "joining",
  "joining-stuck",
  "peer-not-replicating",
  "stuck-candidate",
  "term-ahead",
]);

/** Findings below "critical" after which one restart can cost the quorum. A simulation cannot start from these states. */
const BLOCKING: ReadonlySet<FindingCode> = new Set([
  "frozen-entries",
  "join-in-progress",
  "leader-silent",
  "leaving",
  "one-way-link",
  "peer-link-down",
  "removal-stuck",
  "removing",
  "replication-stalled",
  "views-differ",
]);

/** The blocker of a cluster without a known fault. A follower that stores nothing looks healthy to all but the leader. */
export const NEEDS_LEADER =
  "Only the leader's complete cluster/status output shows whether the cluster tolerates a failure";

/**
 * Describes a running cluster for `planWait`, in the state that the diagnosis reports. Takes the result of `observe` or of
 * `explainPaste`, or statuses from `parseClusterStatus`, one for each member.
 *
 * `database` selects one of several databases. Default: the one that is worst off, because a restart affects them all.
 *
 * Throws `ScenarioError` if no status comes from a configured member, or if the statuses do not belong together.
 */
export function liveCluster(seen: Observation | Diagnosis | readonly ClusterStatus[], database?: string): LiveCluster {
  const diagnosis = diagnose(seen);
  const all = diagnosis.verdict.databases;
  if (database !== undefined) {
    const named = all.find((verdict) => verdict.database === database);
    if (named !== undefined) return describe(diagnosis, named);
    const names = all.map((verdict) => verdict.database).join(", ") || "none";
    throw new ScenarioError(`the observation has no database ${database}; it has ${names}`);
  }
  const rank = (live: LiveCluster): number => (isBlocked(live) ? -1 : live.toleranceLeft);
  const [worst] = all
    .filter((verdict) => membersOf(diagnosis, verdict).length > 0 && verdict.quorum.state !== "not-applicable")
    .map((verdict) => describe(diagnosis, verdict))
    .sort((a, b) => rank(a) - rank(b) || a.toleranceLeft - b.toleranceLeft);
  if (worst === undefined)
    throw new ScenarioError(
      "there is no cluster/status output of a clustered database; pass the output of its members",
    );
  return worst;
}

/** Returns whether the cluster must be repaired before any restart. */
export function isBlocked({
  inactive = [],
  blockers = [],
}: {
  readonly inactive?: readonly Inactive[] | undefined;
  readonly blockers?: readonly string[] | undefined;
}): boolean {
  return inactive.length + blockers.length > 0;
}

/** Returns the answer to every plan for a cluster that {@link isBlocked}. */
export function blockedAnswer(blockers: readonly string[] = []): string {
  return blockers.includes(NEEDS_LEADER)
    ? "Do not restart any member yet. Get the leader's cluster/status output first."
    : "Do not restart any member now. Repair the cluster first, because a restart could stop all writes.";
}

function diagnose(seen: Observation | Diagnosis | readonly ClusterStatus[]): Diagnosis {
  if ("verdict" in seen) return seen;
  if ("databases" in seen) return { observation: seen, verdict: assess(seen) };
  const members = seen.map(
    (status, i): MemberObservation => ({
      member: status.serverId?.short ?? `status ${i + 1}`,
      asked: {},
      status: { ok: true, value: { type: "status", status }, via: "paste", atMs: 0, tookMs: 0 },
    }),
  );
  const observation = { startedMs: 0, endedMs: 0, databases: [{ database: seen[0]?.name ?? "", members }] };
  return { observation, verdict: assess(observation), statuses: [] };
}

function membersOf({ observation }: Diagnosis, { database }: DatabaseVerdict): readonly MemberObservation[] {
  return observation.databases.find((each) => each.database === database)?.members ?? [];
}

function describe(diagnosis: Diagnosis, verdict: DatabaseVerdict): LiveCluster {
  const { voters, toleranceLeft } = verdict.quorum;
  const observed = membersOf(diagnosis, verdict);
  const statuses = observed.flatMap((member) => statusOf(member) ?? []);
  const pasted = diagnosis.statuses?.filter(({ database }) => database === verdict.database) ?? [];
  const observedAs = ({ member }: Voter): MemberObservation | undefined =>
    observed.find((each) => each.member === member);
  const ownStatus = (voter: Voter): ClusterStatus | undefined => {
    const own = observedAs(voter);
    return own && statusOf(own);
  };
  if (statuses.length === 0)
    throw new ScenarioError(
      `could not read cluster/status of ${verdict.database} from any member; check that the servers run and their control sockets are reachable`,
    );
  refuseMixed(statuses);
  if (pasted.length > 0 && pasted.every(({ cut }) => cut !== undefined))
    throw new ScenarioError(`the cluster/status output of ${verdict.database} is incomplete; pass all of it`);
  if (voters.length === 0)
    throw new ScenarioError(
      "the cluster/status output lists no servers; pass the output from a member that has joined the cluster",
    );
  if (!voters.some(ownStatus))
    throw new ScenarioError(
      "the cluster/status output is only from servers outside the Raft configuration; pass the output from a current member",
    );

  const whyInactive = (voter: Voter): string | undefined => {
    if (voter.isGhost) return undefined;
    const own = ownStatus(voter);
    const reported = own && whyNotFollowing(own, verdict);
    if (reported !== undefined) return reported;
    const finding = verdict.findings.find((each) => INACTIVE.has(each.code) && concerns(each, voter));
    if (finding !== undefined) return finding.title;
    const hasAnswered = own !== undefined || observedAs(voter)?.server?.ok === true;
    return voter.liveness === "silent" && hasAnswered ? lostContact(voter) : undefined;
  };
  const ghosts = voters.filter((voter) => voter.liveness === "silent" && whyInactive(voter) === undefined);
  const isLeader = ({ short }: Voter): boolean => short === verdict.leader?.short;
  const running = voters
    .filter((voter) => !ghosts.includes(voter))
    .sort((a, b) => Number(isLeader(b)) - Number(isLeader(a)))
    .map((voter, i) => ({ member: `m${i + 1}`, id: voter.short, voter }));
  const inactive = running.flatMap(({ member, id, voter }) => {
    const why = whyInactive(voter);
    return why === undefined ? [] : [{ member, id, why }];
  });
  const leader = running.find(({ voter }) => isLeader(voter));
  const active = voters.filter(({ liveness }) => liveness !== "silent").length;
  const leaderStatus = leader && ownStatus(leader.voter);
  const hasLeaderStatus = leaderStatus?.role === "leader" && whyListIsCut(leaderStatus, false) === undefined;
  const faults = blockersOf(verdict, pasted, active);
  // With a fault, or with fewer than three members, the leader's status would not change the answer.
  const needsLeader = !hasLeaderStatus && faults.length + inactive.length === 0 && running.length >= 3;
  const inSite = diagnosis.statuses === undefined ? running : [];
  return {
    database: statuses.find(({ name }) => name !== undefined)?.name,
    members: running.length,
    ghosts: ghosts.length,
    active,
    toleranceLeft,
    electionTimerMs: verdict.electionTimerMs ?? 1000,
    ids: Object.fromEntries(running.map(({ member, id }) => [member, id])),
    labels: Object.fromEntries(
      running.map(({ member, id, voter }) => [member, `${member} (${id} at ${voter.address})`]),
    ),
    siteNames: Object.fromEntries(
      inSite.flatMap(({ member, voter }) => (voter.member ? [[member, voter.member]] : [])),
    ),
    leader: leader?.member,
    inactive,
    blockers: needsLeader ? [NEEDS_LEADER] : faults,
    ghostIds: hasLeaderStatus ? ghosts.map(({ short }) => short) : [],
    withoutStatus: voters
      .filter((voter) => ownStatus(voter) === undefined)
      .map((voter) => ({
        id: voter.short,
        isAlive: !ghosts.includes(voter),
        why: evidenceOf(voter, observedAs(voter)),
      })),
  };
}

/** Returns what a member itself reports against following the cluster's leader. A missing leader is a blocker instead. */
function whyNotFollowing({ state, role, leader, term }: ClusterStatus, verdict: DatabaseVerdict): string | undefined {
  if (verdict.leader === undefined) return undefined;
  if (state !== undefined && state !== "cluster member") return `it reports the status "${state}"`;
  if (role === "candidate") return "it is a candidate and has no leader";
  if (leader === "unknown") return "it has no leader";
  if (term === undefined || verdict.term === undefined || term === verdict.term) return undefined;
  return `it is in term ${term}, but other members are in term ${verdict.term}`;
}

function concerns({ servers, members }: Finding, { key, member }: Voter): boolean {
  return servers.includes(key) || (member !== undefined && members.includes(member));
}

function lostContact({ silentTo }: Voter): string {
  const members = silentTo.filter((name) => name !== "observer");
  return members.length === 0 ? "it does not respond" : `it does not respond to ${members.join(", ")}`;
}

function evidenceOf(voter: Voter, observed: MemberObservation | undefined): string {
  if (voter.isGhost) return "a server with a different ID now uses its address";
  if (voter.liveness === "silent") return lostContact(voter);
  if (voter.heardBy.length > 0) return `${voter.heardBy.join(", ")} recently received a message from it`;
  return observed?.server?.ok === true ? "it responds to clients" : "no member reports it as down";
}

function blockersOf({ findings, quorum }: DatabaseVerdict, pasted: PasteReport["statuses"], active: number): string[] {
  const found = findings
    .filter(({ code, severity, isHint }) => isHint !== true && (severity === "critical" || BLOCKING.has(code)))
    .map(({ title, members }) => (members.length === 0 ? title : `${title} (${members.join(", ")})`));
  const outdated = pasted.flatMap(({ member, skipped }) =>
    skipped?.reason === "older-term" ? [`${member}: ${skipped.text}`] : [],
  );
  if (found.length + outdated.length > 0) return [...found, ...outdated];
  const hasQuorum = quorum.state === "yes" || quorum.state === "presumed";
  if (!hasQuorum) return ["the cluster is not known to have a working quorum"];
  return active - quorum.needed > quorum.toleranceLeft ? ["not every member is confirmed to be up"] : [];
}

function refuseMixed(statuses: readonly ClusterStatus[]): void {
  const ids = statuses.flatMap(({ serverId }) => serverId?.short ?? []);
  const twice = ids.find((id, i) => ids.indexOf(id) !== i);
  if (twice !== undefined)
    throw new ScenarioError(`the cluster/status output of server ${twice} appears twice; pass it once per member`);
  const databases = new Set(statuses.flatMap(({ name }) => name ?? []));
  if (databases.size > 1)
    throw new ScenarioError(
      `the cluster/status outputs are from different databases (${[...databases].join(", ")}); pass the outputs of only one database`,
    );
  const clusters = new Set(statuses.flatMap(({ clusterId }) => (typeof clusterId === "object" ? clusterId.short : [])));
  if (clusters.size > 1)
    throw new ScenarioError(
      `the cluster/status outputs are from different clusters (${[...clusters].join(", ")}); pass the outputs of only one cluster`,
    );
}

/** How many more members can fail before writes stop, in a sentence. */
export function spareOf(live: Pick<LiveCluster, "members" | "ghosts" | "active" | "inactive" | "blockers">): string {
  if (live.blockers.includes(NEEDS_LEADER)) return NEEDS_LEADER;
  const { active } = live;
  const configured = live.members + live.ghosts;
  const needed = majority(configured);
  const count = `${active} of ${plural(configured, "configured member")} ${active === 1 ? "is" : "are"} active and the quorum is ${needed}`;
  if (active < needed) return `${count}, so writes have stopped`;
  // With a fault such as stalled writes, the count promises nothing.
  if (live.blockers.length > 0 || (active > needed && isBlocked(live)))
    return "In this state, the cluster may not survive a failure";
  if (active === needed) return `${count}, so one more failure stops writes`;
  return `${count}, so the cluster tolerates ${plural(active - needed, "more failure")}`;
}
