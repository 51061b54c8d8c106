/** Whether there is one leader, and whether the members follow it. */
import { formatDuration } from "@ovnha/client/util/quantities";
import { ovnha } from "../advice/advice.ts";
import { followsLeader, isReplicationStalled } from "../quorum/quorum.ts";
import { type DatabaseView, type MemberView, nameOf } from "../quorum/view.ts";
import { advice, type Context, defineRemedy, type FindingDefinition, type Subject } from "./definition.ts";
import { inServerRow, inStatus, printEntries, printLinks, printQuorum, rolesOf } from "./evidence.ts";
import type { Evidence } from "./types.ts";
import { judgeRows } from "../quorum/rows.ts";
import { quote } from "./logs.ts";
import { ASK_OTHERS, electionsWithoutWinner, remedyOfCause } from "./outage.ts";
import { askedMs, givenMs } from "./times.ts";

export const noLeader: FindingDefinition<"no-leader"> = {
  code: "no-leader",
  area: "leader",
  severity: "critical",
  title: "the cluster has no known leader",
  explanation: "No member reports a leader, so no write can be committed until one is elected.",
  remedy: defineRemedy({
    kind: "wait",
    text: [
      "Wait for the election, which normally takes one or two election timeouts.",
      { text: "If there is still no leader, run {command}.", command: ovnha("recover") },
    ],
  }),
  sources: ["status", "server"],
  sightings: 2,
  check(context) {
    const { view, quorum, expected } = context;
    const { voices, members } = view;
    const isKnown = view.leader !== undefined || voices.some((voice) => followsLeader(view, voice));
    const isPartial = voices.every(({ status }) => status?.role === undefined);
    const rows = members.filter(({ row }) => row?.model === "clustered");
    const byRows = judgeRows(view, expected.members);
    const rowsKnowNone = byRows?.hasLeader === false;
    const onlyJoining = voices.length === 0 && quorum.state === "no";
    if (!((!isKnown && !isPartial && voices.length > 0) || rowsKnowNone || onlyJoining))
      return loggedCandidates(context);
    const fromRows = rows.map(({ member, row }) =>
      inServerRow(member, `leader ${row?.leader}, connected ${row?.connected}`),
    );
    return [
      {
        members: [],
        evidence: voices.length > 0 ? rolesOf(view, quorum) : fromRows,
        ...(quorum.state === "no" && quorum.configured > 0
          ? {
              remedy: advice("inspect", [
                "No election can succeed without a quorum.",
                { text: "Run {command}.", command: ovnha("recover") },
              ]),
            }
          : {}),
        ...remedyOfCause(context),
      },
    ];
  },
};

const ASK_AGAIN =
  "Either this server is cut off from the leader, or the cluster/status output is older than the log. Run cluster/status on every member again. Do not delete any files.";

function loggedCandidates(context: Context): Subject[] {
  return context.view.members.flatMap((own) => {
    const lost = electionsWithoutWinner(context, own);
    if (lost.length === 0) return [];
    const title = "a server keeps starting elections, and its log shows no winner";
    return [
      {
        members: [own.member],
        title,
        evidence: [quote(own.member, lost)],
        remedy: advice("inspect", context.view.leader === undefined ? ASK_OTHERS : ASK_AGAIN),
      },
    ];
  });
}

export const staleLeader: FindingDefinition<"stale-leader"> = {
  code: "stale-leader",
  area: "leader",
  severity: "critical",
  title: "a leader has lost its majority",
  explanation:
    "The server still reports that it is the leader, but cannot commit writes and may serve stale data. The severity drops to warning if the other members have elected a new leader.",
  remedy: {
    kind: "wait",
    text: "Wait for this leader to step down, which takes one or two election timeouts. Until then, do not write to it or take a backup from it.",
  },
  sources: ["status", "server"],
  sightings: 1,
  check(context) {
    const { view, quorum } = context;
    const { leader, voices } = view;
    if (leader === undefined) return [];
    const found: Subject[] = [];
    if (quorum.state === "no") found.push({ members: [leader.member], evidence: [claim(leader)] });
    for (const other of voices) {
      if (other === leader || other.status?.role !== "leader" || other.status.term === leader.status?.term) continue;
      const wonMs =
        givenMs(context, leader.seen.status) - (leader.status?.electionWon?.agoMs ?? Number.POSITIVE_INFINITY);
      // It may have answered before it handed over.
      if (askedMs(context, other.seen.status) <= wonMs) continue;
      // The other members have elected a new leader, so the cluster works.
      found.push({ members: [other.member], evidence: [claim(other), claim(leader)], severity: "warning" });
    }
    return found;
  },
};

export const twoLeaders: FindingDefinition<"two-leaders"> = {
  code: "two-leaders",
  area: "leader",
  severity: "critical",
  title: "two members both claim to be the leader",
  explanation:
    "Either a disconnected leader has not stepped down yet, or the members belong to different clusters (split brain). The two may serve different data. If both have the same cluster ID and term, the likely cause is a bug in the elections of Open vSwitch 3.3 and later, which is fixed in 3.3.8, 3.4.5, 3.5.3 and 3.6.2.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      { text: "Do not restart either member.", protects: "data" },
      "The leader with the lower term should step down within two election timeouts. If both remain leaders, compare their cluster IDs and data to choose which cluster to keep.",
    ],
  }),
  sources: ["status", "server"],
  sightings: 3,
  isBetweenMembers: true,
  check({ view }) {
    const { leader, voices, members, foreign } = view;
    const sameTerm = voices.filter(
      (other) => other !== leader && other.status?.role === "leader" && other.status.term === leader?.status?.term,
    );
    const found: Subject[] = sameTerm.flatMap((other) =>
      leader === undefined ? [] : [{ members: [leader.member, other.member], evidence: [claim(leader), claim(other)] }],
    );
    const claims = members.filter((one) => !foreign.includes(one) && claimsToLead(one));
    if (claims.length >= 2 && claims.some(({ status }) => status === undefined))
      found.push({
        members: claims.map(({ member }) => member),
        evidence: claims.map(({ member, status, row }) =>
          status === undefined
            ? inServerRow(member, `_Server reports leader true, index ${row?.index ?? "none"}`)
            : inStatus(member, `role leader in term ${status.term}`),
        ),
      });
    return found;
  },
};

export const connectedWithoutQuorum: FindingDefinition<"connected-without-quorum"> = {
  code: "connected-without-quorum",
  area: "members",
  severity: "critical",
  title: "a member has no leader, but tells clients that it is connected",
  explanation:
    "The member's `_Server` database still reports `connected: true`, so clients stay on this member and their writes hang.",
  remedy: defineRemedy({
    kind: "start",
    text: [
      "Do not rely on the `connected` column of `_Server` as a health check.",
      { text: "Run {command} to start any member that is down.", command: ovnha("recover") },
    ],
  }),
  sources: ["status", "server"],
  sightings: 2,
  check: (context) =>
    listedVoices(context.view).flatMap(({ member, status, row }) => {
      const { view, quorum } = context;
      if (row?.connected !== true || status?.role === "leader" || status?.leader !== "unknown") return [];
      const text = `_Server reports connected true, the leader is unknown; ${printQuorum(quorum)}`;
      const severity = view.leader !== undefined || quorum.state === "yes" ? "info" : "critical";
      return [{ members: [member], severity, evidence: [inServerRow(member, text)], ...remedyOfCause(context) }];
    }),
};

export const stuckCandidate: FindingDefinition<"stuck-candidate"> = {
  code: "stuck-candidate",
  area: "leader",
  severity: "warning",
  title: "a member is stuck as a candidate although the cluster has a leader",
  explanation:
    "The member can reach the leader but does not follow it, and so does not help to commit writes. This is a bug in Open vSwitch before 2.14.",
  remedy: defineRemedy({
    kind: "restart",
    text: [
      { text: "Run {command} to restart the member.", command: ovnha("recover") },
      "To prevent this problem, upgrade to Open vSwitch 2.14 or later.",
    ],
    ifUpgraded: { version: "2.14", text: { text: "Run {command} to restart the member.", command: ovnha("recover") } },
    manualAction: "always",
  }),
  sources: ["status"],
  sightings: 2,
  check({ view, quorum }) {
    const { leader } = view;
    if (leader === undefined || quorum.state !== "yes") return [];
    return listedVoices(view).flatMap(({ member, status }) => {
      const voter = quorum.voters.find((one) => one.member === member);
      // A member that the leader does not hear is disconnected, which is another finding.
      if (status?.role !== "candidate" || status.term !== leader.status?.term || voter?.liveness !== "live") return [];
      const text = `candidate in term ${status.term}, while ${leader.member} is the leader in term ${leader.status?.term} (servers up: ${quorum.live})`;
      return [{ members: [member], evidence: [inStatus(member, text)] }];
    });
  },
};

export const termAhead: FindingDefinition<"term-ahead"> = {
  code: "term-ahead",
  area: "leader",
  severity: "warning",
  title: "a member has a higher Raft term than the leader",
  explanation:
    "The member was cut off from the others and kept starting elections. When it reconnects, its higher term will force a new election.",
  remedy: {
    kind: "repair",
    text: "Repair the network between this member and the others, and keep the member stopped until then. Open vSwitch 3.3 and later avoid the extra election when a member reconnects.",
  },
  sources: ["status"],
  sightings: 2,
  order: "consequence",
  check({ view }) {
    const leaderTerm = view.leader?.status?.term;
    if (leaderTerm === undefined) return [];
    return listedVoices(view).flatMap((voice) => {
      if (voice === view.leader || (voice.status?.term ?? 0) <= leaderTerm) return [];
      const text = `term ${voice.status?.term}, the leader has term ${leaderTerm}`;
      return [{ members: [voice.member], evidence: [inStatus(voice.member, text)] }];
    });
  },
};

export const leaderSilent: FindingDefinition<"leader-silent"> = {
  code: "leader-silent",
  area: "leader",
  severity: "warning",
  title: "a follower is not receiving heartbeats from the leader",
  explanation:
    "The last message from the leader is older than the election timeout. Either the leader is down, or this follower has lost its connection to the leader.",
  remedy: {
    kind: "inspect",
    text: "If the leader is down, wait for the other members to elect a new one. Otherwise check the network between the follower and the leader.",
  },
  sources: ["status"],
  sightings: 2,
  order: "consequence",
  check: ({ view }) =>
    listedVoices(view).flatMap((voice) => {
      const { member, status } = voice;
      if (status?.role !== "follower" || !knowsLeader(voice)) return [];
      const leader = status.servers?.find(
        ({ nickname, short }) => nickname === status.leader || short === status.leader,
      );
      if (leader?.lastMessageMs === undefined || leader.lastMessageMs <= view.timerMs + 1_000) return [];
      const text = `last message from its leader ${status.leader} was ${formatDuration(leader.lastMessageMs)} ago; the election timer is ${view.timerMs} ms`;
      return [{ members: [member], evidence: [inStatus(member, text)] }];
    }),
};

export const replicationStalled: FindingDefinition<"replication-stalled"> = {
  code: "replication-stalled",
  area: "leader",
  severity: "warning",
  title: "writes are stalled waiting for a majority",
  explanation:
    "The leader has uncommitted Raft log entries, and too few members have responded recently to commit them.",
  remedy: {
    kind: "inspect",
    text: "Do not stop any member. Check the lagging members for a slow disk, high CPU load or network problems.",
  },
  sources: ["status"],
  sightings: 2,
  order: "consequence",
  check({ view, quorum }) {
    const { leader, configured } = view;
    if (leader === undefined || quorum.state === "no" || !isReplicationStalled(view, leader, quorum.needed)) return [];
    const last = (leader.status?.log?.end ?? 0) - 1;
    const waiting = configured.filter((server) => {
      const line = leader.status?.servers?.find((one) => one.short === server.short && one.address === server.address);
      return line !== undefined && !line.isSelf && (line.matchIndex ?? 0) < last;
    });
    const text = `${printEntries(leader.status?.uncommitted ?? 0)} not committed; not acknowledged by ${waiting.map(nameOf).join(", ")}`;
    return [
      {
        members: [leader.member],
        servers: waiting.map(({ key }) => key),
        evidence: [inStatus(leader.member, text)],
      },
    ];
  },
};

function knowsLeader({ status }: MemberView): boolean {
  return status?.leader !== undefined && status.leader !== "unknown";
}

function claim(one: MemberView): Evidence {
  return inStatus(one.member, `role leader in term ${one.status?.term}, connections ${printLinks(one)}`);
}

function claimsToLead({ status, row }: MemberView): boolean {
  if (status !== undefined) return status.role === "leader";
  return row?.model === "clustered" && row.leader && row.connected;
}

/** The members that report a status. One that the leader does not list takes no part in elections, and has its own finding. */
function listedVoices({ voices, leader, configured }: DatabaseView): readonly MemberView[] {
  return leader === undefined ? voices : voices.filter((voice) => configured.some((server) => server.view === voice));
}
