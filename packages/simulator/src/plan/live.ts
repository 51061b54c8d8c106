/** Turns what the members of a running cluster report into a question for the planner. */
import type { ClusterStatus, Observation } from "@ovnha/cluster/core";
import { serverRowOf, statusOf } from "@ovnha/cluster/internal/core";
import { plural } from "@ovnha/client/util/plural";
import { formatDuration } from "@ovnha/client/util/quantities";
import { ScenarioError } from "../scenario/error.ts";

/** A configured member of which there is no `cluster/status`. */
export type WithoutStatus = {
  readonly id: string;
  readonly isAlive: boolean;
  /** The evidence, for people. */
  readonly why: string;
};

/** A configured member that runs and does not take part in the cluster now. */
export type Inactive = { readonly member: string; readonly id: string; readonly why: string };

export type LiveCluster = {
  /** Such as "OVN_Northbound"; undefined if no status names it. */
  readonly database: string | undefined;
  /** Number of configured members that are alive: they answered, or another member hears them. */
  readonly members: number;
  /** Number of configured server ids that no member hears: servers that are down, or ids that no server has any more. */
  readonly ghosts: number;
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
  /** Server ids that no member hears. Empty without the leader's own status: a kick needs the leader's confirmation. */
  readonly ghostIds: readonly string[];
  readonly withoutStatus: readonly WithoutStatus[];
};

/** One member's report, with the 4-digit ids that `cluster/status` prints. */
type Report = {
  readonly id: string;
  readonly status: ClusterStatus;
  readonly term: number;
  /** The id of the leader that this member follows, or its own. */
  readonly leader: string | undefined;
};

/** `connected` of each server that answered clients, by server id. */
type Answers = ReadonlyMap<string, boolean>;

/**
 * Describes a running cluster for `planWait`. Takes what `observe` of `@ovnha/cluster` returns, or statuses that
 * `parseClusterStatus` made from texts, one for each member.
 *
 * `database` selects one of several observed databases. Default: the first one that has a status.
 *
 * Throws `ScenarioError` if no status comes from a configured member, or if the statuses do not belong together.
 */
export function liveCluster(seen: Observation | readonly ClusterStatus[], database?: string): LiveCluster {
  const { statuses, answers, names }: Observed =
    "databases" in seen ? observed(seen, database) : { statuses: seen, answers: new Map(), names: new Map() };
  const reports = statuses.flatMap(reportOf);
  refuseMixed(reports);
  const newest = [...reports].sort((a, b) => rank(b) - rank(a)).find(({ status }) => status.servers?.length);
  if (newest === undefined)
    throw new ScenarioError(
      "the cluster/status output lists no servers; pass the output from a member that has joined the cluster",
    );
  const servers = newest.status.servers ?? [];
  const hasStatus = (id: string): boolean => reports.some((report) => report.id === id);
  const configured = servers.map(({ short }) => short);
  if (!configured.some(hasStatus))
    throw new ScenarioError(
      "the cluster/status output is only from servers outside the Raft configuration; pass the output from a current member",
    );
  const withoutStatus = configured.filter((id) => !hasStatus(id)).map((id) => findEvidence(id, reports, answers));
  const ghosts = withoutStatus.filter(({ isAlive }) => !isAlive).map(({ id }) => id);
  const leader = leaderOf(reports);
  const alive = servers.filter(({ short }) => !ghosts.includes(short));
  const named = [
    ...alive.filter(({ short }) => short === leader),
    ...alive.filter(({ short }) => short !== leader),
  ].map(({ short: id, address }, i) => ({ member: `m${i + 1}`, id, address }));
  return {
    database: newest.status.name,
    members: named.length,
    ghosts: ghosts.length,
    electionTimerMs: newest.status.electionTimer?.ms ?? 1000,
    ids: Object.fromEntries(named.map(({ member, id }) => [member, id])),
    labels: Object.fromEntries(named.map(({ member, id, address }) => [member, `${member} (${id} at ${address})`])),
    siteNames: Object.fromEntries(
      named.flatMap(({ member, id }) => (names.has(id) ? [[member, names.get(id) ?? ""]] : [])),
    ),
    leader: named.find(({ id }) => id === leader)?.member,
    inactive: named.flatMap(({ member, id }) => {
      const why = id === leader ? undefined : whyInactive(id, leader, reports, answers);
      return why === undefined ? [] : [{ member, id, why }];
    }),
    ghostIds: reports.some(({ id, status }) => id === leader && status.role === "leader") ? ghosts : [],
    withoutStatus,
  };
}

/** `names`: what the site calls each server id. */
type Observed = {
  readonly statuses: readonly ClusterStatus[];
  readonly answers: Answers;
  readonly names: ReadonlyMap<string, string>;
};

function observed({ databases }: Observation, database: string | undefined): Observed {
  const found = databases.find(({ database: name, members }) =>
    database === undefined ? members.some((member) => statusOf(member) !== undefined) : name === database,
  );
  if (found === undefined) {
    const names = databases.map(({ database: name }) => name).join(", ") || "none";
    throw new ScenarioError(
      database === undefined
        ? "could not read cluster/status from any member; check that the control sockets are reachable"
        : `the observation has no database ${database}; it has ${names}`,
    );
  }
  const rows = found.members.flatMap((member) => serverRowOf(member) ?? []);
  return {
    statuses: found.members.flatMap((member) => statusOf(member) ?? []),
    names: new Map(
      found.members.flatMap((member) => {
        const id = statusOf(member)?.serverId?.short ?? serverRowOf(member)?.sid?.slice(0, 4);
        return id === undefined ? [] : [[id, member.member]];
      }),
    ),
    answers: new Map(rows.flatMap(({ sid, connected }) => (sid === undefined ? [] : [[sid.slice(0, 4), connected]]))),
  };
}

function reportOf(status: ClusterStatus): Report[] {
  const { serverId, leader, role, servers = [], term = 0 } = status;
  if (serverId === undefined) return [];
  // A server with a unix: address is called by the name of its socket, and two sockets can have one name.
  const followed = servers.filter(({ nickname }) => nickname === leader);
  const [one] = followed;
  const isOwn = role === "leader" || leader === "self";
  return [
    {
      id: serverId.short,
      status,
      term,
      leader: isOwn ? serverId.short : followed.length === 1 ? one?.short : undefined,
    },
  ];
}

function refuseMixed(reports: readonly Report[]): void {
  const twice = reports.find(({ id }, i) => reports.findIndex((other) => other.id === id) !== i);
  if (twice !== undefined)
    throw new ScenarioError(`the cluster/status output of server ${twice.id} appears twice; pass it once per member`);
  const databases = new Set(reports.flatMap(({ status }) => status.name ?? []));
  if (databases.size > 1)
    throw new ScenarioError(
      `the cluster/status outputs are from different databases (${[...databases].join(", ")}); pass the outputs of only one database`,
    );
  const clusters = new Set(
    reports.flatMap(({ status: { clusterId } }) => (typeof clusterId === "object" ? clusterId.short : [])),
  );
  if (clusters.size > 1)
    throw new ScenarioError(
      `the cluster/status outputs are from different clusters (${[...clusters].join(", ")}); pass the outputs of only one cluster`,
    );
}

/** The leader of the newest term. Its own report counts more than the report of a follower. */
function leaderOf(reports: readonly Report[]): string | undefined {
  const known = reports.filter(({ leader }) => leader !== undefined);
  return known.sort((a, b) => rank(b) - rank(a))[0]?.leader;
}

function rank({ term, status }: Report): number {
  return 2 * term + (status.role === "leader" ? 1 : 0);
}

/** A leader steps down, and a follower campaigns, after at most two of these windows of silence (raft_run). */
function silenceMaxMs({ status }: Report): number {
  return 2 * ((status.electionTimer?.ms ?? 1000) + 1000);
}

/** Why a member that is alive does not take part in the cluster; undefined if it does. */
function whyInactive(
  id: string,
  leader: string | undefined,
  reports: readonly Report[],
  answers: Answers,
): string | undefined {
  const own = reports.find((report) => report.id === id);
  const term = Math.max(...reports.map((report) => report.term));
  if (own !== undefined) {
    const { state, role } = own.status;
    if (state !== undefined && state !== "cluster member") return `it reports the status "${state}"`;
    if (role === "leader")
      return `it still acts as the leader of term ${own.term}, but ${leader ?? "another server"} is the leader of term ${term}`;
    if (role === "candidate") return "it is a candidate and has no leader";
    if (own.status.leader === "unknown") return "it has no leader";
    if (own.term < term) return `it is in term ${own.term}, but other members are in term ${term}`;
  }
  if (answers.get(id) === false) return "it reports to clients that it is not connected to the cluster";
  const lead = reports.find((report) => report.id === leader && report.status.role === "leader");
  const ms = lead?.status.servers?.find(({ short }) => short === id)?.lastMessageMs;
  if (lead === undefined || ms === undefined || ms <= silenceMaxMs(lead)) return undefined;
  return `the leader last received a message from it ${formatDuration(ms)} ago`;
}

/** Looks for signs of life of a member that gave no status. */
function findEvidence(id: string, reports: readonly Report[], answers: Answers): WithoutStatus {
  if (answers.has(id)) return { id, isAlive: true, why: "it responds to clients" };
  for (const report of reports) {
    const { servers = [], connections = [] } = report.status;
    const server = servers.find(({ short }) => short === id);
    // Only an incoming session proves which server it is: an outgoing one reaches any server that has the address now.
    const isLinked = connections.some(
      ({ direction, isConnected, nickname }) => direction === "in" && isConnected && nickname === server?.nickname,
    );
    if (isLinked) return { id, isAlive: true, why: `it is connected to ${report.id}` };
    const ms = server?.lastMessageMs;
    if (ms !== undefined && ms <= silenceMaxMs(report))
      return { id, isAlive: true, why: `${report.id} received a message from it ${formatDuration(ms)} ago` };
  }
  return { id, isAlive: false, why: "no member reports a connection or a recent message from it" };
}

/** How many more members can fail before writes stop, in a sentence. */
export function spareOf({ members, ghosts, inactive }: Pick<LiveCluster, "members" | "ghosts" | "inactive">): string {
  const configured = members + ghosts;
  const needed = Math.floor(configured / 2) + 1;
  const active = members - inactive.length;
  const count = `${active} of ${plural(configured, "configured member")} ${active === 1 ? "is" : "are"} active and the quorum is ${needed}`;
  if (active < needed) return `${count}, so writes have stopped`;
  if (active === needed) return `${count}, so one more failure stops writes`;
  return `${count}, so the cluster tolerates ${plural(active - needed, "more failure")}`;
}
