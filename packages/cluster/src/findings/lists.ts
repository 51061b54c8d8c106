/** The lists of members: what members report, and what the operator expects. */
import { ovnha } from "../advice/advice.ts";
import { comparable } from "../address.ts";
import { arrivalsOf, keyOf, type MemberView, nameOf } from "../quorum/view.ts";
import { advice, type Context, defineRemedy, type FindingDefinition, type Subject, TEMPORARY } from "./definition.ts";
import { inStatus } from "./evidence.ts";
import { filesOf, inFile } from "./files-of.ts";
import type { Evidence } from "./types.ts";

export const unexpectedMembers: FindingDefinition<"unexpected-members"> = {
  code: "unexpected-members",
  area: "identity",
  severity: "warning",
  title: "the cluster has unexpected members",
  explanation:
    "The Raft configuration has servers that the site file does not expect. Every server counts toward the quorum, so one that no longer exists reduces fault tolerance.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      { text: "If the extra servers belong to the cluster, add them to the site file.", needs: "site-file" },
      {
        text: "If an extra server is unwanted and down, remove it with {command}.",
        command: ovnha("kick", "DATABASE", "ADDRESS"),
      },
    ],
  }),
  sources: ["status", "expected"],
  sightings: 1,
  check: (context) => compareExpected(context).extra,
};

export const missingMembers: FindingDefinition<"missing-members"> = {
  code: "missing-members",
  area: "identity",
  severity: "warning",
  title: "the cluster has fewer members than expected",
  explanation: "A member left or was removed, and the cluster tolerates fewer failures.",
  remedy: defineRemedy({
    kind: "resize",
    text: [
      { text: "If you removed a member on purpose, update the site file.", needs: "site-file" },
      {
        text: "Unless the removal was intended, run {command} to rejoin the missing members.",
        command: ovnha("recover"),
      },
    ],
  }),
  sources: ["status", "expected"],
  sightings: 1,
  isAboutSize: true,
  check: (context) => compareExpected(context).missing,
};

export const viewsDiffer: FindingDefinition<"views-differ"> = {
  code: "views-differ",
  area: "identity",
  severity: "warning",
  title: "members disagree about the member list",
  explanation: "A membership change has not reached every member yet. The leader's list is authoritative.",
  remedy: {
    kind: "wait",
    text: "Wait for the leader's list to reach all members. If one still disagrees, check its connection to the leader.",
  },
  sources: ["status"],
  sightings: 2,
  check: (context) =>
    otherVoices(context).flatMap((voice) => {
      if (isRemoved(context, voice)) return [];
      const motion = inMotion(context);
      const listed = context.view.configured.map(({ key }) => key);
      const own = (voice.status?.servers ?? []).map(keyOf).filter((key) => !motion.has(key));
      const extra = own.filter((key) => !listed.includes(key));
      const missing = listed.filter((key) => !own.includes(key) && !motion.has(key));
      const texts = [
        ...(extra.length > 0 ? [`also lists ${extra.join(", ")}`] : []),
        ...(missing.length > 0 ? [`does not list ${missing.join(", ")}`] : []),
      ];
      return texts.length === 0
        ? []
        : [{ members: [voice.member], evidence: [inStatus(voice.member, texts.join("; "))] }];
    }),
};

export const removedWhileDown: FindingDefinition<"removed-while-down"> = {
  code: "removed-while-down",
  area: "identity",
  severity: "warning",
  title: "a server is running with an ID that was removed from the cluster",
  explanation:
    "The server was removed while it was down. It still considers itself a member, but cannot take part in the cluster.",
  remedy: defineRemedy({
    kind: "rejoin",
    text: [
      {
        text: "To bring the member back, run {command}, which rejoins it with a new server ID and database file (the old file is kept).",
        command: ovnha("recover"),
      },
      "If you no longer need the member, stop only this database server.",
      { text: "Then remove the member from the site file.", needs: "site-file" },
    ],
    untilConfirmed: [
      { text: "Keep the database file.", protects: "data" },
      { text: "To bring the member back, run {command} and review the proposed repair.", command: ovnha("recover") },
      "If you no longer need the member, stop only this database server.",
      { text: "Then remove the member from the site file.", needs: "site-file" },
    ],
  }),
  sources: ["status"],
  sightings: 2,
  check: (context) =>
    otherVoices(context).flatMap((voice) => {
      const { leader, configured } = context.view;
      const self = selfOf(voice);
      if (leader === undefined || self === undefined || !isRemoved(context, voice)) return [];
      return [
        {
          members: [voice.member],
          servers: [keyOf(self)],
          evidence: [
            inStatus(
              leader.member,
              `does not list server ${self.short}, only ${configured.map(({ short }) => short).join(", ")}`,
            ),
            inStatus(
              voice.member,
              `is running as server ${self.short}, ${voice.status?.role}, leader ${voice.status?.leader}`,
            ),
          ],
        },
      ];
    }),
};

export const ownIdMissing: FindingDefinition<"own-id-missing"> = {
  code: "own-id-missing",
  area: "identity",
  severity: "warning",
  title: "a server is missing from its own member list",
  explanation: "The server's database file is corrupt, was edited, or was copied from another member.",
  remedy: defineRemedy({
    kind: "rejoin",
    text: {
      text: "Run {command} to remove the member's server ID and rejoin it with a new database file (the old file is kept).",
      command: ovnha("recover"),
    },
    untilConfirmed: [
      { text: "Do not delete this database file or start a server with it.", protects: "data" },
      { text: "Run {command}, which compares all members' files and proposes a repair.", command: ovnha("recover") },
    ],
  }),
  sources: ["status", "file"],
  sightings: 2,
  check(context) {
    const inLists = otherVoices(context).flatMap((voice): Subject[] => {
      const { servers, state, unknownLines = [] } = voice.status ?? {};
      // A status with lines that are not known may be abbreviated.
      if (selfOf(voice) !== undefined || state !== "cluster member" || unknownLines.length > 0) return [];
      if (servers === undefined) return [];
      const text = `lists ${servers.map(({ short }) => short).join(", ")}, but not its own ID ${voice.short}`;
      return [{ members: [voice.member], evidence: [inStatus(voice.member, text)] }];
    });
    const inFiles = filesOf(context).flatMap(({ member, facts, about, isRunning }): Subject[] => {
      const { serverId, servers, hasLeft, hasJoined, path } = facts;
      if (serverId === undefined || servers === undefined || servers[serverId] !== undefined) return [];
      // A server that joins gets the log before the entry that adds it.
      if (hasLeft === true || hasJoined === false || isRunning) return [];
      const shorts = Object.keys(servers).map((id) => id.slice(0, 4));
      const text = `${path}: lists ${shorts.join(", ")}, but not its own ID ${serverId.slice(0, 4)}`;
      return [{ ...about, evidence: [inFile(member, text)] }];
    });
    return [...inLists, ...inFiles];
  },
};

export const hostNotInList: FindingDefinition<"host-not-in-list"> = {
  code: "host-not-in-list",
  area: "identity",
  severity: "warning",
  title: "a host's address is missing from its start script's member list",
  explanation:
    "The start script refuses to start the server on a host that is not in its address list. The list is probably out of date.",
  remedy: {
    kind: "repair",
    text: "If this host should be a member, add its address to NODE_IPS or OVN_DB_IPS, in the configuration that generates the variable.",
  },
  sources: ["log"],
  sightings: 1,
  log: { causedBy: "itself", isOfOthers: true, pattern: /host ip .{0,300} not in env/i },
};

/** The members that report a status, without the one whose list counts. */
function otherVoices({ view: { voices, authority } }: Context): readonly MemberView[] {
  return authority === undefined ? [] : voices.filter((voice) => voice !== authority);
}

function selfOf({ status }: MemberView): NonNullable<NonNullable<MemberView["status"]>["servers"]>[number] | undefined {
  return status?.servers?.find(({ isSelf }) => isSelf);
}

function isRemoved(context: Context, voice: MemberView): boolean {
  const self = selfOf(voice);
  if (self === undefined || context.view.leader === undefined) return false;
  const key = keyOf(self);
  return !context.view.configured.some((server) => server.key === key) && !inMotion(context).has(key);
}

/** Servers that are being added or removed. They may be in one list and not in another. */
function inMotion({ view: { voices } }: Context): Set<string> {
  const motion = new Set(arrivalsOf(voices).keys());
  for (const { status } of voices) if (status?.removing !== undefined) motion.add(keyOf(status.removing));
  return motion;
}

/** Compares the list of members with what the operator expects. Servers that are being added end the difference. */
function compareExpected({ view, quorum, expected }: Context): { extra: Subject[]; missing: Subject[] } {
  const { authority, configured } = view;
  if (authority === undefined || configured.length === 0) return { extra: [], missing: [] };
  const arrivals = arrivalsOf([authority]);
  const evidence = (text: string): Evidence[] => [
    inStatus(authority.member, text),
    { source: "expected", text: expected.addresses?.join(", ") ?? `cluster size ${expected.members}` },
  ];
  const names = configured.map(nameOf).join(", ");
  if (expected.addresses !== undefined) {
    const wanted = new Set(expected.addresses.map(comparable));
    const listed = new Set(configured.map(({ address }) => comparable(address)));
    const arriving = new Set([...arrivals.values()].map(({ address }) => comparable(address)));
    const extra = configured.filter(({ address }) => !wanted.has(comparable(address)));
    const missing = expected.addresses.filter((address) => !listed.has(comparable(address)));
    const isTemporary = extra.every(({ key }) => arrivals.has(key));
    const about = { members: extra.map(nameOf), servers: extra.map(({ key }) => key), evidence: evidence(names) };
    const isArriving = missing.every((address) => arriving.has(comparable(address)));
    return {
      extra: extra.length === 0 ? [] : [{ ...about, ...(isTemporary ? TEMPORARY : {}) }],
      missing:
        missing.length === 0 ? [] : [{ members: missing, evidence: evidence(names), ...(isArriving ? TEMPORARY : {}) }],
    };
  }
  if (expected.members === undefined) return { extra: [], missing: [] };
  const surplus = configured.length - quorum.ghosts - expected.members;
  const listed = configured.filter(({ key }) => arrivals.has(key)).length;
  const about = { members: [], evidence: evidence(`cluster size ${configured.length}: ${names}`) };
  const remedy = advice("inspect", [
    {
      text: `If you added members on purpose, set expected.members to ${expected.members + surplus} in the site file, and check that it lists them all.`,
      needs: "site-file",
    },
    {
      text: "If an extra server is unwanted and down, remove it with {command}.",
      command: ovnha("kick", "DATABASE", "ADDRESS"),
    },
  ]);
  return {
    extra: surplus > 0 ? [{ ...about, remedy, ...(surplus <= listed ? TEMPORARY : {}) }] : [],
    missing: surplus < 0 ? [{ ...about, ...(-surplus <= arrivals.size - listed ? TEMPORARY : {}) }] : [],
  };
}
