/** Members that belong to another cluster, and servers that connect from one. */
import { ovnha } from "../advice/advice.ts";
import { strayWriters } from "../quorum/stray-writers.ts";
import { arrivalsOf, isSameId, type MemberView } from "../quorum/view.ts";
import { advice, defineRemedy, type FindingDefinition, type Subject, TRAFFIC_AT_RISK } from "./definition.ts";
import { clusterIdOf, inStatus, printLinks } from "./evidence.ts";
import { filesOf, inFile } from "./files-of.ts";
import type { Evidence } from "./types.ts";

export const clusterIdMismatch: FindingDefinition<"cluster-id-mismatch"> = {
  code: "cluster-id-mismatch",
  area: "identity",
  severity: "critical",
  title: "a split brain has left members in different clusters",
  explanation:
    "Usually a server lost its database file and bootstrapped a new cluster. Clients are now divided between two clusters, and writes to one never reach the other.",
  remedy: defineRemedy({
    kind: "stop",
    text: [
      {
        text: "Run {command} to stop the newly bootstrapped cluster and rejoin its server to the original cluster.",
        command: ovnha("recover"),
      },
      "The data of the two clusters cannot be merged.",
      TRAFFIC_AT_RISK,
    ],
    untilConfirmed: [
      "Do not stop any server manually, and keep all database files.",
      { text: "Run {command} to compare the clusters' data.", command: ovnha("recover") },
      "If both clusters have valid data, you must choose which one to keep.",
      TRAFFIC_AT_RISK,
    ],
    manualAction: "until confirmed",
  }),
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
    const strays = strayWriters(view, quorum).map(({ member }) => member);
    const foreign: Subject = {
      ...(strays.length > 0 && strays.length === others.length && { remedy: stopByHand(strays) }),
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
      const other = `cluster ID ${view.clusterId}`;
      return [
        {
          ...about,
          evidence: [
            inFile(member, `${path}: cluster ID ${clusterId}`),
            authority === undefined ? { source: "status", text: other } : inStatus(authority.member, other),
          ],
          isAgreed: false,
        },
      ];
    });
    return [...(view.foreign.length > 0 ? [foreign] : []), ...files];
  },
};

/** A recovery cannot stop these members, and each write that they acknowledge is lost. */
function stopByHand(names: readonly string[]): NonNullable<Subject["remedy"]> {
  return advice("repair", [
    {
      text: `Stop the database servers on ${names.join(", ")} now, from the console, because ovnha has no access there and clients are writing to the second cluster. Keep the files.`,
      protects: "data",
    },
    { text: "Restore the access, and run {command}.", command: ovnha("recover"), needs: "earlier-steps" },
    TRAFFIC_AT_RISK,
  ]);
}

export const splitSuspect: FindingDefinition<"split-suspect"> = {
  code: "split-suspect",
  area: "identity",
  severity: "critical",
  title: "a server may have bootstrapped a second cluster, causing a split brain",
  explanation:
    "The server is alone in its cluster although more members are expected, and unknown servers are connecting to it. This can happen when a server starts without its database file.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      {
        text: "Keep clients away from this server until you know which cluster has the correct data.",
        protects: "data",
      },
      { text: "List all members in the site file, so that ovnha can compare their cluster IDs.", needs: "site-file" },
    ],
  }),
  sources: ["status", "expected"],
  sightings: 1,
  check({ view, quorum }) {
    const { leader } = view;
    if (quorum.state !== "own" || leader === undefined) return [];
    const { start, end } = leader.status?.log ?? {};
    const text = `the only member of its cluster, with unknown inbound connections: ${printLinks(leader)}; log [${start}, ${end}]`;
    return [{ members: [leader.member], evidence: [inStatus(leader.member, text)] }];
  },
};

export const foreignInbound: FindingDefinition<"foreign-inbound"> = {
  code: "foreign-inbound",
  area: "identity",
  severity: "warning",
  title: "an unknown server is connecting to a member's Raft port",
  explanation:
    "The connecting server is not in the member list. It was removed from the cluster, lost its database file, or belongs to another cluster. A connection without a server ID may be only a health check or port scan.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      "Run `ss -tn` on the member to find the unknown server's address. If that server does not belong to this cluster, stop it.",
      { text: "Otherwise add it to the site file.", needs: "site-file" },
    ],
  }),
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
      return [
        { members: [voice.member], evidence: [inStatus(voice.member, `connections ${printLinks(voice)}`)], isHint },
      ];
    });
  },
};

export const zeroClusterId: FindingDefinition<"zero-cluster-id"> = {
  code: "zero-cluster-id",
  area: "identity",
  severity: "critical",
  title: "a saved database file header has no cluster ID",
  explanation:
    "A start script saved the header before the server had joined its cluster. The server cannot start with a database file created from that header.",
  remedy: {
    kind: "repair",
    text: "Prevent the start script from reusing the saved header. Without the header, the server can join the cluster.",
  },
  sources: ["log", "file"],
  sightings: 1,
  log: { causedBy: "itself", isOfOthers: true, pattern: /missing or zero cluster ID/i },
  check: (context) =>
    filesOf(context).flatMap(({ member, facts, about }) =>
      facts.clusterId !== undefined && /^0{8}-/.test(facts.clusterId)
        ? [{ ...about, evidence: [inFile(member, `${facts.path}: cluster ID is all zeros`)] }]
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
  return [inStatus(first.member, `has different server IDs on record for ${names}, which may have been wiped`)];
}
