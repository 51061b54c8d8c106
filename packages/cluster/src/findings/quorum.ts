/** Whether enough members are alive, and how many more can fail. */
import { isToolMissing, MISSING_TOOL } from "./local-tool.ts";
import { FIX_LOCAL_TLS, isBlockedByLocalTls, LOCAL_TLS_TITLE } from "./local-tls.ts";
import { ovnha } from "../advice/advice.ts";
import { toleranceOf } from "../quorum/quorum.ts";
import type { Quorum } from "../quorum/types.ts";
import { arrivalsOf, type DatabaseView } from "../quorum/view.ts";
import {
  advice,
  type Context,
  defineRemedy,
  type FindingDefinition,
  type Subject,
  TEMPORARY,
  waitRemedy,
} from "./definition.ts";
import { USE_CLIENT_PORT } from "./client-address.ts";
import { inStatus, printLinks, printQuorum, rolesOf, unanswered } from "./evidence.ts";
import type { Evidence } from "./types.ts";
import { judgeRows } from "../quorum/rows.ts";
import { areAllStopped, remedyOfCause, splitMembers } from "./outage.ts";
import { explainTlsError, PROTOCOL_MISMATCH } from "./socket-errors.ts";

export const noQuorum: FindingDefinition<"no-quorum"> = {
  code: "no-quorum",
  area: "quorum",
  severity: "critical",
  title: "the cluster has no quorum",
  explanation:
    "Fewer than a majority of the servers in the Raft configuration are available. The cluster can neither commit writes nor elect a leader.",
  remedy: defineRemedy({
    kind: "start",
    text: [
      { text: "Do not delete any database file, because a member cannot vote without its file.", protects: "data" },
      {
        text: "Run {command} to start the members that are down or, if necessary, rebuild the cluster from the most recent usable file.",
        command: ovnha("recover"),
      },
    ],
  }),
  sources: ["status", "server"],
  sightings: 1,
  check: (context) =>
    hasNoQuorum(context.quorum)
      ? [{ members: [], ...lostQuorum(context.view, context.quorum), ...remedyOfCause(context) }]
      : [],
};

export const networkSplit: FindingDefinition<"network-split"> = {
  code: "network-split",
  area: "quorum",
  severity: "critical",
  title: "the running members cannot reach each other (network partition)",
  explanation:
    "Enough members are running for a quorum, but none is connected to a majority, so no leader can be elected.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      "Check the network, the firewall and the certificates between the members. Connections shown in parentheses are down.",
      { text: "Do not restart or rebuild anything.", protects: "data" },
    ],
  }),
  sources: ["status"],
  sightings: 2,
  order: "cause",
  check(context) {
    const members = splitMembers(context);
    const evidence = members.map((one) => inStatus(one.member, `connections ${printLinks(one)}`));
    return members.length === 0 ? [] : [{ members: members.map(({ member }) => member), evidence }];
  },
};

export const partialView: FindingDefinition<"partial-view"> = {
  code: "partial-view",
  area: "quorum",
  severity: "info",
  title: "ovnha can see only part of the cluster",
  explanation:
    "Querying a member's database port does not reveal the other members, so ovnha reports the health as unknown. This does not mean that the cluster has a problem.",
  remedy: defineRemedy({
    kind: "inspect",
    text: {
      text: "Give ovnha the address and database port of every member, or discover the members with {command}.",
      command: ovnha("init", "--ssh", "USER@HOST"),
    },
  }),
  sources: ["server"],
  sightings: 1,
  order: "cause",
  check({ view, expected }) {
    const rows = judgeRows(view, expected.members);
    if (rows === undefined || rows.hasLeader === false || (rows.hasLeader && view.members.length >= rows.size))
      return [];
    const answered = view.members.filter(({ hasAnswered }) => hasAnswered).length;
    const size = `${expected.members === undefined ? "probably " : ""}${rows.size}`;
    const text = `${answered} of ${size} ${rows.size === 1 ? "member" : "members"} answered${rows.hasLeader ? "" : ", but not the leader"}; the member list is available only through a control socket`;
    return [{ members: [], evidence: [unanswered(text)] }];
  },
};

export const quorumLostToDeadIds: FindingDefinition<"quorum-lost-to-dead-ids"> = {
  code: "quorum-lost-to-dead-ids",
  area: "quorum",
  severity: "critical",
  title: "stale server IDs are preventing a quorum",
  explanation:
    "The Raft configuration still lists the IDs of servers that were wiped or retired. These IDs count toward the quorum but cannot vote, so the running members are no longer a majority.",
  remedy: defineRemedy({
    kind: "start",
    text: [
      "Stale server IDs cannot be removed without a leader.",
      {
        text: "Run {command} to start a missing server that still has its database file, or else rebuild the cluster from the most recent usable file.",
        command: ovnha("recover"),
      },
    ],
  }),
  sources: ["status"],
  sightings: 1,
  check({ view, quorum, expected }) {
    const size = expected.members ?? quorum.configured - quorum.ghosts;
    const isEnough = quorum.live > Math.floor(size / 2) && size < quorum.configured;
    return hasNoQuorum(quorum) && isEnough ? [{ members: [], ...lostQuorum(view, quorum) }] : [];
  },
};

const GET_ACCESS = advice(
  "inspect",
  "Access was denied, so the servers may still be healthy. Correct the login, or get the permissions named in the error.",
);

const ALL_STOPPED: Pick<Subject, "title" | "remedy"> = {
  title: "all servers are stopped",
  remedy: advice("inspect", { text: "Run {command} to start them in a safe order.", command: ovnha("recover") }),
};

export const noAnswer: FindingDefinition<"no-answer"> = {
  code: "no-answer",
  area: "quorum",
  severity: "critical",
  title: "no member answered",
  explanation: "The state of the database is unknown. The servers may be down, or this machine cannot reach them.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      { text: "If the servers are down, run {command} to start them in a safe order.", command: ovnha("recover") },
      "If the servers are running, check the network between this machine and their hosts, and whether they need ssl: or tcp: addresses.",
    ],
  }),
  sources: ["observer"],
  sightings: 1,
  check(context) {
    const { members } = context.view;
    if (members.length === 0 || !members.every(({ isUnreachable }) => isUnreachable)) return [];
    if (areAllStopped(context)) {
      const evidence = members.map(({ member }) => unanswered(`${member}: the server is not running`));
      return [{ members: members.map(({ member }) => member), evidence, ...ALL_STOPPED }];
    }
    const evidence = members.map(({ failure = "no answer", member }) => unanswered(`${member}: ${failure}`));
    if (isBlockedByLocalTls(members))
      return [{ members: [], evidence, title: LOCAL_TLS_TITLE, remedy: advice("inspect", FIX_LOCAL_TLS) }];
    if (members.every(({ seen }) => isToolMissing(seen))) return [{ members: [], evidence, ...MISSING_TOOL }];
    if (members.every(({ seen: { server } }) => server?.ok === false && server.error.reason === "RAFT_PORT"))
      return [{ members: members.map(({ member }) => member), evidence, remedy: advice("inspect", USE_CLIENT_PORT) }];
    if (members.every(({ seen: { server } }) => server?.ok === false && server.error.reason === "WRONG_PROTOCOL"))
      return [{ members: members.map(({ member }) => member), evidence, remedy: advice("none", PROTOCOL_MISMATCH) }];
    const isDenied = members.some(({ seen: { status } }) => status?.ok === false && status.error.isDenied === true);
    // A server that fails in the TLS handshake is running, so starting it does not help.
    const causes = new Set(
      members.map(({ seen: { server } }) => (server?.ok === false ? explainTlsError(server.error.message) : undefined)),
    );
    const tlsRemedy = causes.has(undefined) ? undefined : advice("inspect", [...causes].join(" "));
    const remedy = isDenied ? GET_ACCESS : tlsRemedy;
    return [{ members: members.map(({ member }) => member), evidence, ...(remedy && { remedy }) }];
  },
};

export const singleMember: FindingDefinition<"single-member"> = {
  code: "single-member",
  area: "quorum",
  severity: "warning",
  title: "the cluster has one member",
  explanation: "If this server fails, the database is not available, and its disk holds the only copy.",
  remedy: defineRemedy({
    kind: "resize",
    text: [
      "Add two more members.",
      {
        text: "List their hosts in the site file, and run {command} for each.",
        command: ovnha("join", "MEMBER"),
        needs: "site-file",
      },
      { text: "If you want only one member, set expected.members to 1 in the site file.", needs: "site-file" },
    ],
  }),
  sources: ["status"],
  sightings: 1,
  isAboutSize: true,
  check: (context) =>
    checkSize(context, ({ quorum, expected }, evidence, isGrowing) =>
      quorum.configured === 1 && expected.members !== 1
        ? [{ members: [], evidence: [evidence], ...(isGrowing ? TEMPORARY : {}) }]
        : [],
    ),
};

export const evenMembers: FindingDefinition<"even-members"> = {
  code: "even-members",
  area: "quorum",
  severity: "warning",
  title: "the number of members is even",
  explanation:
    "An even number of members adds no fault tolerance, and allows tied votes. For example, four members tolerate one failure, the same as three.",
  remedy: defineRemedy({
    kind: "resize",
    text: [
      "Use an odd number of members.",
      { text: "To tolerate one more failure, add a member with {command}.", command: ovnha("join", "MEMBER") },
      {
        text: "If you have four or more members, you can instead remove one with {command}.",
        command: ovnha("leave", "all", "MEMBER"),
      },
    ],
  }),
  sources: ["status"],
  sightings: 1,
  isAboutSize: true,
  check: (context) =>
    checkSize(context, ({ quorum: { configured, ghosts, state } }, evidence, isGrowing) => {
      if (configured % 2 === 1) return [];
      // If only ghosts make it even, it is odd again when they are removed.
      const isLasting = (configured - ghosts) % 2 === 0 && !isGrowing && state !== "no";
      return [{ members: [], evidence: [evidence], ...(isLasting ? {} : TEMPORARY) }];
    }),
};

export const noFaultTolerance: FindingDefinition<"no-fault-tolerance"> = {
  code: "no-fault-tolerance",
  area: "quorum",
  severity: "warning",
  title: "the cluster cannot tolerate another failure",
  explanation: "Only just enough members are available for a quorum. If one more fails, writes stop.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      "Do not stop any member.",
      { text: "If a member is down, run {command}.", command: ovnha("recover") },
      "If all members are healthy, add a new one.",
      { text: "List it in the site file, and run {command}.", command: ovnha("join", "MEMBER"), needs: "site-file" },
    ],
  }),
  sources: ["status"],
  sightings: 1,
  isAboutSize: true,
  check: (context) =>
    checkSize(context, ({ quorum, expected }, evidence) => {
      const { state, configured, live, toleranceLeft } = quorum;
      const works = state === "yes" || state === "presumed" || state === "at-risk";
      if (!works || toleranceLeft > 0 || (expected.members ?? 3) <= 1) return [];
      const isForGhosts = toleranceOf(live, configured - quorum.ghosts) > 0;
      const text = `${printQuorum(quorum)}; tolerates 0 failures`;
      return [
        {
          members: [],
          severity: live < configured || configured <= 2 ? "warning" : "info",
          ...(isForGhosts ? { remedy: waitRemedy(UNTIL_REMOVED) } : {}),
          evidence: [{ ...evidence, text }],
        },
      ];
    }),
};

const UNTIL_REMOVED =
  "Do not stop or add any member. The cluster will tolerate a failure again once the stale server ID is removed.";

function hasNoQuorum({ state, configured }: Quorum): boolean {
  return state === "no" && configured > 0;
}

function lostQuorum(view: DatabaseView, quorum: Quorum): Omit<Subject, "members"> {
  return {
    servers: quorum.voters.filter(({ liveness }) => liveness === "silent").map(({ key }) => key),
    evidence: rolesOf(view, quorum),
  };
}

/** Checks the number of members, if a whole status tells it. While a server is being added, the number is about to change. */
function checkSize(
  context: Context,
  check: (context: Context, evidence: Evidence, isGrowing: boolean) => readonly Subject[],
): readonly Subject[] {
  const { authority } = context.view;
  if (authority?.status?.role === undefined) return [];
  const evidence = inStatus(authority.member, printQuorum(context.quorum));
  return check(context, evidence, arrivalsOf([authority]).size > 0);
}
