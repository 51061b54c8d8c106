/** Members that belong to another cluster, and servers that connect from one. */
import { arrivalsOf, isSameId, type MemberView } from "../quorum/view.ts";
import { type FindingDefinition, type Subject, TRAFFIC_AT_RISK } from "./definition.ts";
import { clusterIdOf, inStatus, printLinks } from "./evidence.ts";
import { filesOf, inFile } from "./files-of.ts";
import type { Evidence } from "./types.ts";

export const clusterIdMismatch: FindingDefinition<"cluster-id-mismatch"> = {
  code: "cluster-id-mismatch",
  area: "identity",
  severity: "critical",
  title: "members belong to different clusters",
  explanation:
    "A server that lost its file created a cluster of its own. Clients are divided between the clusters, and each accepts writes that the other does not have.",
  remedy: {
    kind: "stop",
    text: `Run \`ovnha recover\`: it stops the server of the new cluster, and lets it join the old one. The contents cannot be merged. ${TRAFFIC_AT_RISK}`,
    untilConfirmed: `Stop no server by hand, and keep all files. Run \`ovnha recover\`: it compares the rows of the clusters. If both have valid data, a person must decide which one to keep. ${TRAFFIC_AT_RISK}`,
    manualAction: "until confirmed",
  },
  sources: ["status", "server"],
  sightings: 1,
  check(context) {
    const { view, quorum, expected } = context;
    const own = ownMembers(view);
    const known = expected.clusterId ?? context.known.clusterId;
    const isWorking = view.leader !== undefined && (quorum.state === "yes" || quorum.state === "presumed");
    const isKnown = view.clusterId !== undefined && known !== undefined && isSameId(view.clusterId, known);
    const others = view.foreign.map(({ member }) => member);
    const displaced = isKnown ? [] : displacedBy(own, view.foreign);
    const foreign: Subject = {
      members: displaced.length > 0 ? own.map(({ member }) => member) : others,
      evidence: [...displaced, ...[...view.foreign, ...own].map(clusterIdOf)],
      // The number of members does not tell which cluster is the old one. The operator does, or earlier observations do if
      // more than one member still belongs to it. And a cluster that does not work is not a reason to stop one that does.
      isAgreed: isKnown && isWorking && own.length >= (expected.clusterId === undefined ? 2 : 1),
    };
    const files = filesOf(context).flatMap(({ member, facts, about }): Subject[] => {
      if (others.includes(member)) return [];
      const { clusterId, hasJoined, path } = facts;
      if (clusterId === undefined || view.clusterId?.length !== 36 || clusterId === view.clusterId) return [];
      if (hasJoined === false) return [];
      const { authority } = view;
      const other = `cluster id ${view.clusterId}`;
      return [
        {
          ...about,
          evidence: [
            inFile(member, `${path}: cluster id ${clusterId}`),
            authority === undefined ? { source: "status", text: other } : inStatus(authority.member, other),
          ],
          isAgreed: false,
        },
      ];
    });
    return [...(view.foreign.length > 0 ? [foreign] : []), ...files];
  },
};

export const splitSuspect: FindingDefinition<"split-suspect"> = {
  code: "split-suspect",
  area: "identity",
  severity: "critical",
  title: "this server may have created a second cluster",
  explanation:
    "It is the only member of its cluster, more members are expected, and unknown servers connect to it. A server that lost its file can start like this.",
  remedy: {
    kind: "inspect",
    text: "A person must decide which cluster is the valid one. Keep clients away from this server, and name all members in the site file, so that their cluster ids can be compared.",
  },
  sources: ["status", "expected"],
  sightings: 1,
  check({ view, quorum }) {
    const { leader } = view;
    if (quorum.state !== "own" || leader === undefined) return [];
    const { start, end } = leader.status?.log ?? {};
    const text = `the only member of its cluster, with unknown inbound links: ${printLinks(leader)}; log [${start}, ${end}]`;
    return [{ members: [leader.member], evidence: [inStatus(leader.member, text)] }];
  },
};

export const foreignInbound: FindingDefinition<"foreign-inbound"> = {
  code: "foreign-inbound",
  area: "identity",
  severity: "warning",
  title: "a server that is not a member connects to the cluster",
  explanation: "It was removed from the cluster, or lost its file, or belongs to another cluster.",
  remedy: {
    kind: "inspect",
    text: "A person must decide whether that server belongs to this cluster. If so, add it to the site file; otherwise stop it. `ss -tn` on the member shows its address.",
  },
  sources: ["status"],
  sightings: 2,
  check({ view, quorum }) {
    if (quorum.state === "own" || quorum.ghosts > 0 || view.foreign.length > 0) return [];
    // A server that joins connects to all members, and only the leader reports which one it is.
    const arriving = [...arrivalsOf(view.voices).values()].flatMap(({ nickname, short }) => [nickname, short]);
    return view.voices.flatMap((voice) => {
      const { servers = [], connections = [], removing } = voice.status ?? {};
      const listed = [...servers, ...(removing === undefined ? [] : [removing])];
      const known = new Set([...arriving, ...listed.flatMap(({ nickname, short }) => [nickname, short])]);
      const strangers = new Set(
        connections.flatMap(({ direction, isConnected, nickname }) =>
          direction === "in" && isConnected && !known.has(nickname) ? [nickname] : [],
        ),
      );
      // An observed member has its own finding.
      const isExplained = view.members.some(
        ({ short, status }) => short !== undefined && strangers.has(short) && status !== undefined,
      );
      if (strangers.size === 0 || isExplained) return [];
      // A connection has this name until it sends a server id, so a port scanner or a health check looks the same.
      const isHint = strangers.size === 1 && strangers.has("0000");
      return [{ members: [voice.member], evidence: [inStatus(voice.member, `links ${printLinks(voice)}`)], isHint }];
    });
  },
};

export const zeroClusterId: FindingDefinition<"zero-cluster-id"> = {
  code: "zero-cluster-id",
  area: "identity",
  severity: "critical",
  title: "a saved identity has no cluster id",
  explanation:
    "The header of the database file was saved before the server knew its cluster, so the server cannot start with it.",
  remedy: {
    kind: "repair",
    text: "A person must decide whether the start script may keep the saved header. Without the header, the server can join the cluster.",
  },
  sources: ["log", "file"],
  sightings: 1,
  log: { causedBy: "itself", isOfOthers: true, pattern: /missing or zero cluster ID/i },
  check: (context) =>
    filesOf(context).flatMap(({ member, facts, about }) =>
      facts.clusterId !== undefined && /^0{8}-/.test(facts.clusterId)
        ? [{ ...about, evidence: [inFile(member, `${facts.path}: cluster id is all zeros`)] }]
        : [],
    ),
};

/** The members with a cluster id that belong to the cluster that is judged. */
function ownMembers({
  members,
  foreign,
}: {
  members: readonly MemberView[];
  foreign: readonly MemberView[];
}): MemberView[] {
  return members.filter((one) => one.clusterId !== undefined && !foreign.includes(one));
}

/**
 * Returns evidence if the judged members seem to be the wiped ones, although they are the majority: the other cluster lists
 * all their addresses, and they list none of its members. After a rebuild that is so too, but the new log begins above the old one.
 */
function displacedBy(own: readonly MemberView[], foreign: readonly MemberView[]): Evidence[] {
  const lists = ({ status }: MemberView, { address }: MemberView): boolean =>
    status?.servers?.some((line) => line.address === address) === true;
  const hasTakenPlace = (member: MemberView, old: MemberView): boolean =>
    lists(old, member) && !lists(member, old) && (member.status?.log?.start ?? 0) <= (old.status?.log?.end ?? 0);
  const [first] = foreign;
  if (first === undefined || !foreign.every((old) => own.every((member) => hasTakenPlace(member, old)))) return [];
  const names = own.map(({ member }) => member).join(", ");
  return [inStatus(first.member, `lists other ids at the addresses of ${names}, which may have lost their files`)];
}
