/** Whether enough members are alive, and how many more can fail. */
import { toleranceOf } from "../quorum/quorum.ts";
import type { Quorum } from "../quorum/types.ts";
import { arrivalsOf, type DatabaseView } from "../quorum/view.ts";
import { advice, type Context, type FindingDefinition, type Subject, TEMPORARY, waitRemedy } from "./definition.ts";
import { inStatus, printLinks, printQuorum, rolesOf, unanswered } from "./evidence.ts";
import type { Evidence } from "./types.ts";
import { judgeRows } from "../quorum/rows.ts";
import { remedyOfCause, splitMembers } from "./outage.ts";

export const noQuorum: FindingDefinition<"no-quorum"> = {
  code: "no-quorum",
  area: "quorum",
  severity: "critical",
  title: "the cluster has no quorum",
  explanation:
    "Fewer than a majority of the configured servers are alive. No write is committed and no leader can be elected. Servers that are down still count.",
  remedy: {
    kind: "start",
    text: "Delete no file: the cluster needs the votes of its members. Run `ovnha recover`: it starts those that are down, or rebuilds the cluster from the best file.",
  },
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
  title: "enough members run, but they cannot reach each other",
  explanation: "No member has links to a majority, so no election can succeed.",
  remedy: {
    kind: "repair",
    text: "A person must decide how to repair the network. Check the firewall and the certificates between the members; links in parentheses are down. Do not restart or rebuild anything.",
  },
  sources: ["status"],
  sightings: 2,
  order: "cause",
  check(context) {
    const members = splitMembers(context);
    const evidence = members.map((one) => inStatus(one.member, `links ${printLinks(one)}`));
    return members.length === 0 ? [] : [{ members: members.map(({ member }) => member), evidence }];
  },
};

export const partialView: FindingDefinition<"partial-view"> = {
  code: "partial-view",
  area: "quorum",
  severity: "info",
  title: "the answers do not show the whole cluster",
  explanation: "A client address does not reveal the other members. The health is unknown; the cluster may be healthy.",
  remedy: {
    kind: "inspect",
    text: "A person must decide how ovnha reaches the other members. Give the client addresses of all, or write a site file: `ovnha init --ssh USER@HOST`.",
  },
  sources: ["server"],
  sightings: 1,
  order: "cause",
  check({ view, expected }) {
    const rows = judgeRows(view, expected.members);
    if (rows === undefined || rows.hasLeader === false || (rows.hasLeader && view.members.length >= rows.size))
      return [];
    const answered = view.members.filter(({ hasAnswered }) => hasAnswered).length;
    const size = `${expected.members === undefined ? "probably " : ""}${rows.size}`;
    const text = `${answered} of ${size} members answered${rows.hasLeader ? "" : ", but not the leader"}; no control socket lists the members`;
    return [{ members: [], evidence: [unanswered(text)] }];
  },
};

export const quorumLostToDeadIds: FindingDefinition<"quorum-lost-to-dead-ids"> = {
  code: "quorum-lost-to-dead-ids",
  area: "quorum",
  severity: "critical",
  title: "servers that no longer exist prevent a quorum",
  explanation:
    "The members that run would be a majority of the expected number, but the cluster still counts the ids of servers that were replaced or removed without being kicked.",
  remedy: {
    kind: "start",
    text: "No id can be removed without a leader. Run `ovnha recover`: it starts a missing server with its old file, or rebuilds the cluster from the best file.",
  },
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
  "This user was refused, so the servers may be working. Correct the login, or get the rights that are named above.",
);

export const noAnswer: FindingDefinition<"no-answer"> = {
  code: "no-answer",
  area: "quorum",
  severity: "critical",
  title: "no member answered",
  explanation: "The state of the database is unknown. The servers may be down, or this machine cannot reach them.",
  remedy: {
    kind: "inspect",
    text: "If the servers are down, run `ovnha recover`: it starts them in a safe order. If they run, check the network between this machine and their hosts.",
  },
  sources: ["observer"],
  sightings: 1,
  check({ view: { members } }) {
    if (members.length === 0 || !members.every(({ isUnreachable }) => isUnreachable)) return [];
    const evidence = members.map(({ failure = "no answer", member }) => unanswered(`${member}: ${failure}`));
    const isDenied = members.some(({ seen: { status } }) => status?.ok === false && status.error.isDenied === true);
    return [{ members: members.map(({ member }) => member), evidence, ...(isDenied && { remedy: GET_ACCESS }) }];
  },
};

export const singleMember: FindingDefinition<"single-member"> = {
  code: "single-member",
  area: "quorum",
  severity: "warning",
  title: "the cluster has one member",
  explanation: "If this server fails, the database is not available, and its disk holds the only copy.",
  remedy: {
    kind: "resize",
    text: "A person must decide on two more hosts. Add each to the site file, and run `ovnha join MEMBER`. If one member is intended, set the expected number of members to 1.",
  },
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
  explanation: "An even number of members tolerates no more failures than one member fewer, and votes can be tied.",
  remedy: {
    kind: "resize",
    text: "A person must decide whether to add a member (`ovnha join MEMBER`) or to remove one (`ovnha leave all MEMBER`).",
  },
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
  title: "the next failure stops the database",
  explanation: "Exactly as many members are alive as a majority needs.",
  remedy: {
    kind: "inspect",
    text: "Stop no member. If one is down, run `ovnha recover`. Otherwise add one to the site file, and run `ovnha join MEMBER`.",
  },
  sources: ["status"],
  sightings: 1,
  isAboutSize: true,
  check: (context) =>
    checkSize(context, ({ quorum, expected }, evidence) => {
      const { state, configured, live, needed, toleranceLeft } = quorum;
      const works = state === "yes" || state === "presumed" || state === "at-risk";
      if (!works || toleranceLeft > 0 || (expected.members ?? 3) <= 1) return [];
      const isForGhosts = toleranceOf(live, configured - quorum.ghosts) > 0;
      const text = `${printQuorum(quorum)}: ${live} - ${needed} = no failure more`;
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
  "Stop no member and add none. The cluster tolerates a failure again when the id of the replaced server is removed.";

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
