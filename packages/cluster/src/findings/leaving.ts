/** Members that leave or are removed, and servers that no longer serve the database. */
import { ovnha } from "../advice/advice.ts";
import { type ConfiguredServer, keyOf, type MemberView } from "../quorum/view.ts";
import { advice, type Context, defineRemedy, type FindingDefinition, type Subject } from "./definition.ts";
import { inServerRow, inStatus, printEntries, printLinks } from "./evidence.ts";
import { filesOf, inFile } from "./files-of.ts";
import { lasting } from "./lasting.ts";
import { isWorkingMember, leaderMissesSince, mayBeListed } from "./log-evidence.ts";
import type { Evidence } from "./types.ts";
import { followsLeader } from "../quorum/quorum.ts";

export const leaving: FindingDefinition<"leaving"> = {
  code: "leaving",
  area: "joining",
  severity: "info",
  title: "a member is leaving the cluster",
  explanation: "The member was asked to leave, and the remaining members have not committed its removal yet.",
  remedy: {
    kind: "wait",
    text: "Wait until the member is gone from every member list before you make another change.",
  },
  sources: ["status"],
  sightings: 1,
  check: (context) => membersLeaving(context, false),
};

export const leavingStuck: FindingDefinition<"leaving-stuck"> = {
  code: "leaving-stuck",
  area: "joining",
  severity: "critical",
  title: "a member cannot leave the cluster",
  explanation: "The member was asked to leave, but the cluster has no leader or cannot commit the removal.",
  remedy: defineRemedy({
    kind: "start",
    text: [
      "Do not remove any other member.",
      {
        text: "Run {command} to start the members that are down and, if there is no leader, cancel the request to leave.",
        command: ovnha("recover"),
      },
    ],
  }),
  sources: ["status"],
  sightings: 2,
  check: (context) => [...membersLeaving(context, true), ...lasting(leaving, { timers: 4, leastMs: 4_000 })(context)],
};

export const removing: FindingDefinition<"removing"> = {
  code: "removing",
  area: "joining",
  severity: "info",
  title: "the leader is removing a server",
  explanation: "The leader has accepted the removal, but a majority has not committed it yet.",
  remedy: { kind: "wait", text: "Wait until the removal is committed. Do not request it again." },
  sources: ["status"],
  sightings: 1,
  check: removals,
};

export const removalStuck: FindingDefinition<"removal-stuck"> = {
  code: "removal-stuck",
  area: "joining",
  severity: "warning",
  title: "a server's removal from the cluster is stuck",
  explanation:
    "The removal is still uncommitted after two election timeouts, because too few members are acknowledging Raft log entries.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      "Do not request the removal again.",
      { text: "If a member is down, run {command}.", command: ovnha("recover") },
      "If all members are running, check the disk and network of the member that is lagging.",
    ],
    manualAction: "always",
  }),
  sources: ["status", "history"],
  sightings: 2,
  check: lasting(removing, { timers: 2, leastMs: 2_000 }),
};

export const removingLiveMember: FindingDefinition<"removing-live-member"> = {
  code: "removing-live-member",
  area: "joining",
  severity: "info",
  title: "a running member is being removed from the cluster",
  explanation:
    "The leader was asked to remove a server that is still running. A removed server ID can never be used again.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      "If you intended to remove or replace this member, no action is needed.",
      {
        text: "Otherwise wait until the removal is committed, then run {command} to rejoin the member.",
        command: ovnha("recover"),
      },
    ],
    manualAction: "always",
  }),
  sources: ["status"],
  sightings: 1,
  check: (context) =>
    removals(context).flatMap((subject) => {
      const target = context.view.members.find(
        ({ short = "", address = "" }) => subject.servers?.[0] === keyOf({ short, address }),
      );
      const isAlive = target?.status !== undefined && target.status.state !== "leaving cluster";
      return isAlive && context.quorum.live > 0 ? [subject] : [];
    }),
};

const BRING_BACK = defineRemedy({
  kind: "rejoin",
  text: [
    {
      text: "To bring the member back, run {command}, which rejoins it with a new server ID and database file (the old file is kept).",
      command: ovnha("recover"),
    },
    { text: "If you no longer need the member, remove it from the site file.", needs: "site-file" },
  ],
  untilConfirmed: [
    { text: "Keep the database file.", protects: "data" },
    { text: "To bring the member back, run {command} and review the proposed repair.", command: ovnha("recover") },
    { text: "If you no longer need the member, remove it from the site file.", needs: "site-file" },
  ],
});

export const kickedFile: FindingDefinition<"kicked-file"> = {
  code: "kicked-file",
  area: "joining",
  severity: "critical",
  title: "the database file belongs to a server that left the cluster",
  explanation: "The server cannot start with this file, because a removed server ID can never rejoin the cluster.",
  remedy: BRING_BACK,
  sources: ["log", "file"],
  sightings: 1,
  log: {
    causedBy: "itself",
    pattern: /server has left the cluster|shows that the server left the cluster/,
    // If the leader hears the member, the line is about an earlier time or another file.
    keep: (context, member, matching) => (isWorkingMember(context, member) ? [] : matching),
    isConfirmed: (context, member, voter, matching) =>
      voter === undefined ? !mayBeListed(context, member) : leaderMissesSince(context, member, voter, matching),
  },
  check: (context) =>
    filesOf(context).flatMap(({ member, facts, about }) =>
      facts.hasLeft === true && !isWorkingMember(context, member)
        ? [{ ...about, evidence: [inFile(member, `${facts.path}: its server has left the cluster`)] }]
        : [],
    ),
};

export const notClustered: FindingDefinition<"not-clustered"> = {
  code: "not-clustered",
  area: "clients",
  severity: "info",
  title: "the database is not clustered",
  explanation:
    "The database is standalone, so the Raft checks do not apply. The severity rises to critical if the other members form a cluster, because writes to this server never reach them. In that case, keep clients away from the server and run `ovnha doctor`.",
  remedy: { kind: "none", text: "Nothing to do if the database is meant to be standalone." },
  sources: ["status", "server"],
  sightings: 1,
  check: (context) => [...notServing(context, "not clustered"), ...standaloneFiles(context)],
};

const STANDALONE: Pick<Subject, "severity" | "remedy"> = {
  severity: "critical",
  remedy: advice("inspect", [
    { text: "Keep clients away from this member, because their writes do not reach the cluster.", protects: "data" },
    { text: "Check its entry in the site file.", needs: "site-file" },
    "Save any rows that you need from its database file.",
    { text: "Then join it to the cluster with {command}.", command: ovnha("replace", "MEMBER") },
  ]),
};

function standaloneFiles(context: Context): Subject[] {
  if (context.view.voices.length === 0) return [];
  return filesOf(context)
    .filter(({ facts, isRunning }) => facts.format === "standalone" && !isRunning)
    .map(({ member, facts }) => ({
      members: [member],
      evidence: [inFile(member, `${facts.path} is a standalone file`)],
      ...STANDALONE,
    }));
}

export const databaseMissing: FindingDefinition<"database-missing"> = {
  code: "database-missing",
  area: "storage",
  severity: "warning",
  title: "a server does not serve this database",
  explanation: "The server is running, but was started without this database's file.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      "If this server should serve the database, correct its start options.",
      { text: "Otherwise correct the site file.", needs: "site-file" },
    ],
  }),
  sources: ["server"],
  sightings: 1,
  check: (context) => notServing(context, "no row"),
};

export const storageFailed: FindingDefinition<"storage-failed"> = {
  code: "storage-failed",
  area: "storage",
  severity: "critical",
  title: "a member closed its database after a failed write",
  explanation: "The ovsdb-server process is still running, but no longer takes part in the cluster.",
  remedy: defineRemedy({
    kind: "rejoin",
    text: [
      "Free up space on the member's disk, or repair the disk if it is failing.",
      { text: "Then run {command} to restart or rejoin the member.", command: ovnha("recover") },
    ],
    untilConfirmed: [
      "Free up space on the member's disk, or repair the disk if it is failing.",
      { text: "Keep the database file.", protects: "data" },
      { text: "Then run {command}.", command: ovnha("recover") },
    ],
    manualAction: "always",
  }),
  sources: ["server", "status"],
  sightings: 1,
  check: (context) => notServing(context, "failed"),
};

export const believesRemoved: FindingDefinition<"believes-removed"> = {
  code: "believes-removed",
  area: "joining",
  severity: "warning",
  title: "a member reports that it left, but the leader still lists it",
  explanation:
    "The member still counts toward the quorum, but no longer votes. This is a bug in Open vSwitch before 2.11.",
  remedy: defineRemedy({
    kind: "restart",
    text: [
      { text: "Run {command} to restart the member.", command: ovnha("recover") },
      "To prevent this problem, upgrade to Open vSwitch 2.11 or later.",
    ],
    ifUpgraded: { version: "2.11", text: { text: "Run {command} to restart the member.", command: ovnha("recover") } },
    manualAction: "always",
  }),
  sources: ["status"],
  sightings: 2,
  check: (context) => notServing(context, "still listed"),
};

export const notAMember: FindingDefinition<"not-a-member"> = {
  code: "not-a-member",
  area: "joining",
  severity: "warning",
  title: "a server no longer serves the database",
  explanation:
    "The process is running, but the server has left the cluster, was removed from it, or had a storage failure.",
  remedy: BRING_BACK,
  sources: ["status", "server"],
  sightings: 1,
  check: (context) => notServing(context, "gone"),
};

function membersLeaving({ view }: Context, isStuck: boolean): Subject[] {
  return view.voices.flatMap((voice) => {
    const { member, status } = voice;
    if (status?.state !== "leaving cluster") return [];
    if ((!followsLeader(view, voice) && view.leader === undefined) !== isStuck) return [];
    const text = `leaving, leader ${status.leader}, connections ${printLinks(voice)}`;
    return [{ members: [member], evidence: [inStatus(member, text)] }];
  });
}

function removals({ view }: Context): Subject[] {
  return view.voices.flatMap(({ member, status }) => {
    if (status?.removing === undefined) return [];
    const { short, address, phase } = status.removing;
    const text = `Removing server ${short} at ${address} (${phase}), ${printEntries(status.uncommitted ?? 0)} not committed`;
    const servers = [keyOf(status.removing)];
    return [{ members: [`${short} (${address})`], servers, evidence: [inStatus(member, text)] }];
  });
}

type Absence = "not clustered" | "failed" | "no row" | "still listed" | "gone";

/** Returns the servers that answer and do not serve the database as a member, for the given reason. */
function notServing(context: Context, reason: Absence): Subject[] {
  return context.view.members.flatMap((member): Subject[] => {
    const former = formerServer(context, member);
    if (absenceOf(context, member, former) !== reason) return [];
    return [{ members: [member.member], ...detailsOf(context, member, former, reason) }];
  });
}

function absenceOf(
  { view }: Context,
  { isStandalone, isUnknownCluster, seen, row }: MemberView,
  former: ConfiguredServer | undefined,
): Absence | undefined {
  if (seen.servesInstead !== undefined) return undefined;
  if (isStandalone) return row?.model === "relay" ? undefined : "not clustered";
  const hasNoRow = seen.server?.ok === true && seen.server.value === undefined;
  if (!isUnknownCluster && !hasNoRow) return undefined;
  if (row?.model === "clustered" && !row.connected) return "failed";
  if (!isUnknownCluster) return "no row";
  return former !== undefined && view.leader !== undefined ? "still listed" : "gone";
}

function detailsOf(
  { view, history }: Context,
  { member, row }: MemberView,
  former: ConfiguredServer | undefined,
  reason: Absence,
): Omit<Subject, "members"> {
  const { leader } = view;
  switch (reason) {
    case "not clustered": {
      // A standalone server among the members of a cluster is another database with the same name.
      const isAmongMembers = view.members.some((one) => one.row?.model === "clustered" || one.status !== undefined);
      const evidence =
        row === undefined
          ? inStatus(member, "the process has never opened a clustered database")
          : inServerRow(member, `database model is ${row.model}`);
      const isOther = isAmongMembers && row?.model === "standalone";
      return { evidence: [evidence], ...(isOther ? STANDALONE : {}) };
    }
    case "failed":
      return {
        evidence: [
          inServerRow(member, "_Server lists the database as disconnected, and cluster/status does not find it"),
        ],
      };
    case "no row":
      return { evidence: [inServerRow(member, "_Server has no row for this database")] };
    case "still listed": {
      const listed = `still lists ${former?.short} at ${former?.address}`;
      return {
        servers: former === undefined ? [] : [former.key],
        evidence: [unknownCluster(member), ...(leader === undefined ? [] : [inStatus(leader.member, listed)])],
      };
    }
    case "gone": {
      const id = history?.idOfMember[member];
      const isRemoved = id !== undefined && leader !== undefined;
      return {
        severity: leader === undefined ? "critical" : "warning",
        evidence: [unknownCluster(member), ...(isRemoved ? [inStatus(leader.member, `no longer lists ${id}`)] : [])],
      };
    }
  }
}

function unknownCluster(member: string): Evidence {
  return inStatus(member, 'cluster/status returns "unknown cluster"');
}

/** The configured server that a member was before, by the id that earlier observations showed. */
function formerServer({ view, history }: Context, { member }: MemberView): ConfiguredServer | undefined {
  const id = history?.idOfMember[member];
  if (id === undefined) return undefined;
  return view.configured.find(({ short, key }) => short === id.slice(0, 4) && (history?.serverIds[key] ?? id) === id);
}
