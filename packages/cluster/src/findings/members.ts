/** Members that are down or do not answer, and links between members. */
import { ovnha } from "../advice/advice.ts";
import { lineOf, type MemberView, nameOf } from "../quorum/view.ts";
import { advice, type Context, defineRemedy, type FindingDefinition, type Subject, waitRemedy } from "./definition.ts";
import { inServerRow, inStatus, unanswered } from "./evidence.ts";
import { LAG_MAX, leaderByRow } from "./server-rows.ts";
import { brokenLinks, silentServers } from "./silence.ts";
import { flappingMembers } from "./lost-links.ts";
import { findingKey } from "../history/history.ts";
import { askedMs, givenMs, sampleBefore } from "./times.ts";

export const peerDown: FindingDefinition<"peer-down"> = {
  code: "peer-down",
  area: "members",
  severity: "warning",
  title: "a member is down",
  explanation:
    "The other members have no connection to this member. It still counts toward the quorum, so the cluster tolerates fewer failures.",
  remedy: defineRemedy({
    kind: "start",
    text: {
      text: "Run {command} to start the member, or to rejoin it if its database file is lost.",
      command: ovnha("recover"),
    },
  }),
  sources: ["status", "observer"],
  sightings: 2,
  check: (context) => [...silentServers(context, "down"), ...brokenLinks(context, "unexplained")],
};

export const peerHung: FindingDefinition<"peer-hung"> = {
  code: "peer-hung",
  area: "members",
  severity: "warning",
  title: "a member is connected but is not responding",
  explanation:
    "The ovsdb-server process exists but is hung. It may be suspended (SIGSTOP), blocked on its disk, or on a stalled host.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      { text: "Do not restart any other member.", protects: "data" },
      { text: "Run {command} to restart this one.", command: ovnha("recover") },
      "If the member hangs again, check for a failing disk or a stalled host.",
    ],
  }),
  sources: ["status", "observer"],
  sightings: 2,
  check: (context) => silentServers(context, "hung"),
};

export const peerLinkDown: FindingDefinition<"peer-link-down"> = {
  code: "peer-link-down",
  area: "members",
  severity: "warning",
  title: "two members are not connected",
  explanation:
    "Both members are running, but cannot reach each other. If one of them becomes the leader, the other cannot follow it.",
  remedy: {
    kind: "repair",
    text: "Check the routes, the firewall and the certificates between the two members.",
  },
  sources: ["status"],
  sightings: 2,
  isBetweenMembers: true,
  check: (context) => [...silentServers(context, "disconnected"), ...brokenLinks(context, "down")],
};

/** A server waits up to 8 s before it connects again to a member that was down. In ms. */
const RECONNECT_MS = 10_000;

export const oneWayLink: FindingDefinition<"one-way-link"> = {
  code: "one-way-link",
  area: "members",
  severity: "warning",
  title: "two members are connected in one direction only",
  explanation:
    "One member can connect to the other, but not the reverse. The severity is info for the first 10 s, because members need that long to reconnect after a restart.",
  remedy: {
    kind: "repair",
    text: "On the member that is not accepting connections, check the firewall, the Raft address, and that the Raft port is open.",
  },
  sources: ["status"],
  sightings: 2,
  isBetweenMembers: true,
  check: (context) =>
    brokenLinks(context, "one-way").map((subject) => {
      const { history, nowMs } = context;
      const sinceMs = history?.findings[findingKey("one-way-link", subject.members)]?.firstMs ?? nowMs;
      if (nowMs - sinceMs >= RECONNECT_MS) {
        const text = `${subject.members[1]} is not accepting Raft connections. Check its firewall, its Raft address, and that its Raft port is open.`;
        return { ...subject, remedy: advice("repair", text) };
      }
      const remedy = waitRemedy(
        "Check again in 10 s, which members can take to reconnect after a restart. If the connection is still down, check the firewall and that the Raft port is open.",
      );
      return { ...subject, severity: "info", remedy };
    }),
};

export const linkFlapping: FindingDefinition<"link-flapping"> = {
  code: "link-flapping",
  area: "members",
  severity: "warning",
  title: "connections between members keep dropping",
  explanation: "Each lost connection delays commits, and can cause an election.",
  remedy: {
    kind: "repair",
    text: "Check for packet loss between the members, a short inactivity probe interval, or a service that keeps restarting.",
  },
  sources: ["history", "log"],
  sightings: 1,
  check: (context) => flappingMembers(context),
};

export const memberUnreachable: FindingDefinition<"member-unreachable"> = {
  code: "member-unreachable",
  area: "members",
  severity: "info",
  title: "a member is unreachable from this machine, but its peers can reach it",
  explanation:
    "The other members are still receiving this member's messages, so the problem is probably between it and the machine that runs ovnha.",
  remedy: {
    kind: "inspect",
    text: "Check the network, the ports and the certificates between this machine and the member.",
  },
  sources: ["observer"],
  sightings: 2,
  check(context) {
    const { view, quorum } = context;
    const heard = view.configured.flatMap((server, index): Subject[] => {
      const voter = quorum.voters[index];
      if (voter === undefined || voter.isGhost || voter.liveness === "silent") return [];
      if (server.view?.isUnreachable !== true || voter.heardBy.length === 0) return [];
      const text = `${server.view.failure ?? "no answer"}; still in contact with ${voter.heardBy.join(", ")}`;
      return [{ members: [nameOf(server)], servers: [server.key], evidence: [unanswered(text)] }];
    });
    const { members, isHeard } = unlistedSilent(context);
    const others = isHeard === true ? members : [];
    return [
      ...heard,
      ...others.map(({ member, failure = "no answer" }) => ({ members: [member], evidence: [unanswered(failure)] })),
    ];
  },
};

const CHECK_SERVER = "Check whether the member's server is running and reachable from this machine.";

export const memberSilent: FindingDefinition<"member-silent"> = {
  code: "member-silent",
  area: "members",
  severity: "warning",
  title: "a member is not responding and may be down",
  explanation:
    "The member is either down or unreachable from this machine. ovnha cannot tell which, because it has no `cluster/status` output that covers the member.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      CHECK_SERVER,
      { text: "To let ovnha check this, add SSH access or control sockets to the site file.", needs: "site-file" },
    ],
  }),
  sources: ["observer"],
  sightings: 2,
  check(context) {
    const { members, isHeard } = unlistedSilent(context);
    if (isHeard !== undefined) return [];
    return members.map(({ member, seen, failure = "no answer" }) => ({
      members: [member],
      evidence: [unanswered(failure)],
      ...(seen.asked?.control === undefined ? {} : { remedy: advice("inspect", CHECK_SERVER) }),
    }));
  },
};

export const disconnected: FindingDefinition<"disconnected"> = {
  code: "disconnected",
  area: "members",
  severity: "warning",
  title: "a member reports that it is disconnected from the cluster",
  explanation: "The member may be serving stale data. Clients that need a leader switch to another server.",
  remedy: {
    kind: "inspect",
    text: "Check the network, the firewall and the certificates between this member and the leader.",
  },
  sources: ["server"],
  sightings: 2,
  check({ view, quorum }) {
    if (leaderByRow(view) === undefined && view.leader === undefined && quorum.state !== "unknown") return [];
    return view.members.flatMap(({ member, status, row, clusterId }) => {
      // The status of the leader is better evidence, where there is one.
      if (status !== undefined || row?.model !== "clustered" || row.connected) return [];
      // A server that is joining has neither a cluster id nor a schema, and a finding of its own.
      if (clusterId === undefined && !row.hasSchema) return [];
      const text = `_Server reports connected ${row.connected}, leader ${row.leader}, index ${row.index ?? "none"}`;
      return [{ members: [member], evidence: [inServerRow(member, text)] }];
    });
  },
};

export const followerLagging: FindingDefinition<"follower-lagging"> = {
  code: "follower-lagging",
  area: "members",
  severity: "warning",
  title: "a member is far behind the leader",
  explanation:
    "The member is more than 1,000 Raft log entries behind. Its clients read stale data, and a backup from it would miss recent writes.",
  remedy: {
    kind: "inspect",
    text: "Until this member has caught up, do not take a backup from it or stop any member. If it does not catch up, check it for a slow disk or network.",
  },
  sources: ["status", "server"],
  sightings: 2,
  check(context) {
    const { view, quorum } = context;
    const { leader } = view;
    const last = (leader?.status?.log?.end ?? 0) - 1;
    const byStatus = view.configured.flatMap((server, index): Subject[] => {
      const voter = quorum.voters[index];
      const line = leader === undefined ? undefined : lineOf(leader, server);
      const { matchIndex = 0 } = line ?? {};
      if (voter === undefined || voter.isGhost || voter.liveness === "silent" || line?.isSelf === true) return [];
      if (leader === undefined || matchIndex === 0 || last - matchIndex <= LAG_MAX) return [];
      const evidence = [inStatus(leader.member, `${nameOf(server)} has acknowledged entry ${matchIndex} of ${last}`)];
      return [{ members: [nameOf(server)], servers: [server.key], evidence }];
    });
    const first = leaderByRow(view);
    if (first === undefined) return byStatus;
    const byRow = view.members.flatMap(({ member, row, clusterId, seen }): Subject[] => {
      if (row?.index === undefined || row.model !== "clustered" || clusterId !== first.clusterId) return [];
      // An older answer is compared with what the leader had before it.
      const isOlder = givenMs(context, seen.server) < askedMs(context, first.seen.server);
      const index = isOlder ? sampleBefore(context, seen.server)?.members[first.member]?.rowIndex : first.row?.index;
      if (index === undefined || index - row.index <= LAG_MAX) return [];
      const text = `has applied entry ${row.index}, while the leader ${first.member} is at entry ${index}`;
      return [{ members: [member], evidence: [inServerRow(member, text)] }];
    });
    return [...byStatus, ...byRow];
  },
};

/**
 * The members that gave no answer and that no reported list names. `isHeard`: the list has as many ids without a process,
 * which may be theirs, and whether one of those ids is alive.
 */
function unlistedSilent({ view, quorum }: Context): { members: readonly MemberView[]; isHeard: boolean | undefined } {
  const listed = new Set(view.configured.map((server) => server.view));
  const silent = view.members.filter((member) => member.isUnreachable && !listed.has(member));
  if (silent.length === view.members.length) return { members: [], isHeard: undefined };
  const nameless = view.configured.filter((server) => server.view === undefined);
  if (silent.length > nameless.length || silent.length === 0) return { members: silent, isHeard: undefined };
  const isHeard = nameless.some(({ key }) => quorum.voters.some((one) => one.key === key && one.liveness === "live"));
  return { members: silent, isHeard };
}
