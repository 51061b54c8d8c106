/** Whether there is one leader, and whether the members follow it. */
import { followsLeader, isReplicationStalled } from "../quorum/quorum.ts";
import { type DatabaseView, type MemberView, nameOf } from "../quorum/view.ts";
import { advice, type FindingDefinition, type Subject } from "./definition.ts";
import { inServerRow, inStatus, printLinks, printQuorum, rolesOf } from "./evidence.ts";
import type { Evidence } from "./types.ts";
import { judgeRows } from "../quorum/rows.ts";
import { remedyOfCause } from "./outage.ts";
import { askedMs, givenMs } from "./times.ts";

export const noLeader: FindingDefinition<"no-leader"> = {
  code: "no-leader",
  area: "leader",
  severity: "critical",
  title: "no member knows a leader",
  explanation:
    "Without a leader no write is committed. This is normal for one or two election timers, until one is elected.",
  remedy: {
    kind: "wait",
    text: "An election takes one or two election timers. If it takes longer, run `ovnha recover`.",
  },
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
    if (!((!isKnown && !isPartial && voices.length > 0) || rowsKnowNone || onlyJoining)) return [];
    const fromRows = rows.map(({ member, row }) =>
      inServerRow(member, `leader ${row?.leader}, connected ${row?.connected}`),
    );
    return [
      {
        members: [],
        evidence: voices.length > 0 ? rolesOf(view, quorum) : fromRows,
        ...(quorum.state === "no" && quorum.configured > 0
          ? { remedy: advice("inspect", "No election can succeed without a quorum. Run `ovnha recover`.") }
          : {}),
        ...remedyOfCause(context),
      },
    ];
  },
};

export const staleLeader: FindingDefinition<"stale-leader"> = {
  code: "stale-leader",
  area: "leader",
  severity: "critical",
  title: "a leader has lost its majority",
  explanation:
    "It still reports that it leads, but it cannot commit anything. What clients read from it may be out of date. It steps down within one or two election timers.",
  remedy: {
    kind: "wait",
    text: "Wait one election timer: it steps down automatically. Until then, do not write to it and take no backup from it.",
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
  title: "two members report that they lead",
  explanation:
    "For a moment this is normal: a leader that lost its connection needs up to two election timers to step down. If it lasts, the members may belong to different clusters.",
  remedy: {
    kind: "inspect",
    text: "Restart neither: the leader with the lower term steps down within two election timers. If both go on, a person must decide which cluster to keep.",
  },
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
  title: "a member reports that it is connected, but it knows no leader",
  explanation:
    "`_Server` keeps `connected` true on a follower that has lost its leader. Clients stay connected to it and their writes wait.",
  remedy: { kind: "start", text: "Do not rely on `connected`. Run `ovnha recover`: it starts the missing members." },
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
  title: "a member stays a candidate while the others follow a leader",
  explanation:
    "The leader hears it, but it does not accept the leader, so it takes no part in commits. This is a defect of releases before 2.14.",
  remedy: {
    kind: "restart",
    text: "Run `ovnha recover`: it restarts the member. A person must decide when to upgrade to 2.14 or later.",
    manualAction: "always",
  },
  sources: ["status"],
  sightings: 2,
  check({ view, quorum }) {
    const { leader } = view;
    if (leader === undefined || quorum.state !== "yes") return [];
    return listedVoices(view).flatMap(({ member, status }) => {
      const voter = quorum.voters.find((one) => one.member === member);
      // A member that the leader does not hear is disconnected, which is another finding.
      if (status?.role !== "candidate" || status.term !== leader.status?.term || voter?.liveness !== "live") return [];
      const text = `candidate in term ${status.term}, while ${leader.member} leads in term ${leader.status?.term} with ${quorum.live} live voters`;
      return [{ members: [member], evidence: [inStatus(member, text)] }];
    });
  },
};

export const termAhead: FindingDefinition<"term-ahead"> = {
  code: "term-ahead",
  area: "leader",
  severity: "warning",
  title: "a member has a newer term than the leader",
  explanation:
    "It was cut off and started elections that it could not win. When the others hear it again, its term forces them to elect a new leader.",
  remedy: {
    kind: "repair",
    text: "A person must decide how to repair the network. Keep that member stopped until then. Release 3.3 and later avoid the election.",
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
  title: "a follower has not heard its leader for longer than an election timer",
  explanation: "The leader may be down, or only this follower has lost its connection to it.",
  remedy: {
    kind: "inspect",
    text: "If the leader is down, the others elect a new one. Otherwise a person must decide how to repair the network between the two.",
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
      const text = `last message from its leader ${status.leader} ${leader.lastMessageMs} ms ago; the election timer is ${view.timerMs} ms`;
      return [{ members: [member], evidence: [inStatus(member, text)] }];
    }),
};

export const replicationStalled: FindingDefinition<"replication-stalled"> = {
  code: "replication-stalled",
  area: "leader",
  severity: "warning",
  title: "writes wait for the acknowledgement of a majority",
  explanation: "The leader has entries that are not committed, and too few members have answered it lately.",
  remedy: {
    kind: "inspect",
    text: "Stop no member. A person must decide how to make the members that are behind faster: disk, processor or network.",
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
    const text = `${leader.status?.uncommitted} entries not committed; not acknowledged by ${waiting.map(nameOf).join(", ")}`;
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
  return inStatus(one.member, `role leader in term ${one.status?.term}, links ${printLinks(one)}`);
}

function claimsToLead({ status, row }: MemberView): boolean {
  if (status !== undefined) return status.role === "leader";
  return row?.model === "clustered" && row.leader && row.connected;
}

/** The members that report a status. One that the leader does not list takes no part in elections, and has its own finding. */
function listedVoices({ voices, leader, configured }: DatabaseView): readonly MemberView[] {
  return leader === undefined ? voices : voices.filter((voice) => configured.some((server) => server.view === voice));
}
