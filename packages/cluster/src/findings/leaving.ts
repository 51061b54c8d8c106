/** Members that leave or are removed, and servers that no longer serve the database. */
import { type ConfiguredServer, keyOf, type MemberView } from "../quorum/view.ts";
import type { Context, FindingDefinition, Subject } from "./definition.ts";
import { inServerRow, inStatus, printLinks } from "./evidence.ts";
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
  explanation: "It was told to leave, and the remaining members must commit its removal.",
  remedy: { kind: "wait", text: "Wait until no member lists it any more before you take the next step." },
  sources: ["status"],
  sightings: 1,
  check: (context) => membersLeaving(context, false),
};

export const leavingStuck: FindingDefinition<"leaving-stuck"> = {
  code: "leaving-stuck",
  area: "joining",
  severity: "critical",
  title: "a member cannot leave the cluster",
  explanation: "Only a leader can remove it, and there is none, or the removal is not committed.",
  remedy: {
    kind: "start",
    text: "Let no other member leave. Run `ovnha recover`: it starts the missing members, and cancels the leaving if there is no leader.",
  },
  sources: ["status"],
  sightings: 2,
  check: (context) => [...membersLeaving(context, true), ...lasting(leaving, { timers: 4, leastMs: 4_000 })(context)],
};

export const removing: FindingDefinition<"removing"> = {
  code: "removing",
  area: "joining",
  severity: "info",
  title: "the leader is removing a server",
  explanation: "The removal is in its log and not committed yet.",
  remedy: { kind: "wait", text: "Wait until it is committed. Do not repeat the command." },
  sources: ["status"],
  sightings: 1,
  check: removals,
};

export const removalStuck: FindingDefinition<"removal-stuck"> = {
  code: "removal-stuck",
  area: "joining",
  severity: "warning",
  title: "the removal of a server is not committed",
  explanation: "It has waited for longer than two election timers. Too few members acknowledge entries.",
  remedy: {
    kind: "inspect",
    text: "Do not repeat the command. If a member is down, run `ovnha recover`. Otherwise a person must decide how to repair the disk or the network of the member that is behind.",
    manualAction: "always",
  },
  sources: ["status", "history"],
  sightings: 2,
  check: lasting(removing, { timers: 2, leastMs: 2_000 }),
};

export const removingLiveMember: FindingDefinition<"removing-live-member"> = {
  code: "removing-live-member",
  area: "joining",
  severity: "warning",
  title: "a member that is alive is being removed",
  explanation: "This is normal if a member is replaced on purpose. The removed id can never be used again.",
  remedy: {
    kind: "inspect",
    text: "A person must decide whether this was intended. If it was not, run `ovnha recover` when the removal is committed.",
    manualAction: "always",
  },
  sources: ["status"],
  sightings: 1,
  check: (context) =>
    removals(context).flatMap((subject) => {
      const target = context.view.members.find(
        ({ short = "", address = "" }) => subject.servers?.[0] === keyOf({ short, address }),
      );
      const isAlive = target?.status !== undefined && target.status.state !== "leaving cluster";
      return isAlive && context.quorum.live > 0 ? [{ ...subject, severity: "info" }] : [];
    }),
};

export const kickedFile: FindingDefinition<"kicked-file"> = {
  code: "kicked-file",
  area: "joining",
  severity: "critical",
  title: "the database file belongs to a server that left the cluster",
  explanation: "The server refuses to start with it: an id that was removed can never join again.",
  remedy: {
    kind: "rejoin",
    text: "If the member should return, run `ovnha recover`: it moves the file aside, and lets the server join with a new id. Otherwise remove the member from the site file.",
    untilConfirmed:
      "Keep the file. If the member should return, run `ovnha recover`: it shows its plan first. Otherwise remove the member from the site file.",
  },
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
    "A standalone database has no quorum. Among members of a cluster it is a different database with the same name.",
  remedy: { kind: "none", text: "Nothing to do for a standalone database." },
  sources: ["status", "server"],
  sightings: 1,
  check: (context) => [...notServing(context, "not clustered"), ...standaloneFiles(context)],
};

const STANDALONE: Pick<Subject, "severity" | "remedy"> = {
  severity: "critical",
  remedy: {
    kind: "inspect",
    text: "Keep clients away from this member: the cluster does not get their writes. Check its entry in the site file. A person must decide which rows to save from its file. Then let it join: `ovnha replace MEMBER`.",
    isDestructive: false,
    isIrreversible: false,
  },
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
  explanation: "The server runs, but it was started without the file of this database.",
  remedy: {
    kind: "inspect",
    text: "A person must decide whether this server should have the database. If so, correct its start options; otherwise correct the site file.",
  },
  sources: ["server"],
  sightings: 1,
  check: (context) => notServing(context, "no row"),
};

export const storageFailed: FindingDefinition<"storage-failed"> = {
  code: "storage-failed",
  area: "storage",
  severity: "critical",
  title: "a member closed its database after a failed write",
  explanation: "The process runs, but it no longer takes part in the cluster.",
  remedy: {
    kind: "rejoin",
    text: "A person must decide how to free or repair its disk. Then run `ovnha recover`: it restarts the server, or lets it join again.",
    untilConfirmed: "A person must decide how to free or repair its disk. Keep the file. Then run `ovnha recover`.",
    manualAction: "always",
  },
  sources: ["server", "status"],
  sightings: 1,
  check: (context) => notServing(context, "failed"),
};

export const believesRemoved: FindingDefinition<"believes-removed"> = {
  code: "believes-removed",
  area: "joining",
  severity: "warning",
  title: "a member reports that it left, but the leader still lists it",
  explanation: "Its vote counts and it does not vote. This is a defect of releases before 2.11.",
  remedy: {
    kind: "restart",
    text: "Run `ovnha recover`: it restarts the member. A person must decide when to upgrade to 2.11 or later.",
    manualAction: "always",
  },
  sources: ["status"],
  sightings: 2,
  check: (context) => notServing(context, "still listed"),
};

export const notAMember: FindingDefinition<"not-a-member"> = {
  code: "not-a-member",
  area: "joining",
  severity: "warning",
  title: "a server no longer serves the database",
  explanation: "It left the cluster, was removed, or its storage failed.",
  remedy: {
    kind: "rejoin",
    text: "If the member should return, run `ovnha recover`: it moves the file aside, and lets the server join with a new id. Otherwise remove the member from the site file.",
    untilConfirmed:
      "Keep the file. If the member should return, run `ovnha recover`: it shows its plan first. Otherwise remove the member from the site file.",
  },
  sources: ["status", "server"],
  sightings: 1,
  check: (context) => notServing(context, "gone"),
};

function membersLeaving({ view }: Context, isStuck: boolean): Subject[] {
  return view.voices.flatMap((voice) => {
    const { member, status } = voice;
    if (status?.state !== "leaving cluster") return [];
    if ((!followsLeader(view, voice) && view.leader === undefined) !== isStuck) return [];
    const text = `leaving, leader ${status.leader}, links ${printLinks(voice)}`;
    return [{ members: [member], evidence: [inStatus(member, text)] }];
  });
}

function removals({ view }: Context): Subject[] {
  return view.voices.flatMap(({ member, status }) => {
    if (status?.removing === undefined) return [];
    const { short, address, phase } = status.removing;
    const text = `Removing server ${short} at ${address} (${phase}), ${status.uncommitted ?? 0} entries not committed`;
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
          : inServerRow(member, `model ${row.model}`);
      const isOther = isAmongMembers && row?.model === "standalone";
      return { evidence: [evidence], ...(isOther ? STANDALONE : {}) };
    }
    case "failed":
      return {
        evidence: [inServerRow(member, "_Server has the database, disconnected; cluster/status does not know it")],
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
  return inStatus(member, "unknown cluster");
}

/** The configured server that a member was before, by the id that earlier observations showed. */
function formerServer({ view, history }: Context, { member }: MemberView): ConfiguredServer | undefined {
  const id = history?.idOfMember[member];
  if (id === undefined) return undefined;
  return view.configured.find(({ short, key }) => short === id.slice(0, 4) && (history?.serverIds[key] ?? id) === id);
}
