/** Servers that join the cluster. */
import { arrivalsOf, keyOf, type MemberView } from "../quorum/view.ts";
import { type Context, type FindingDefinition, type Subject, waitRemedy } from "./definition.ts";
import { inServerRow, inStatus } from "./evidence.ts";
import { lasting } from "./lasting.ts";
import { lostLinks } from "./lost-links.ts";
import { hasSlowDisk } from "./delays.ts";

export const joining: FindingDefinition<"joining"> = {
  code: "joining",
  area: "joining",
  severity: "warning",
  title: "a server is joining the cluster",
  explanation: "It is not a member yet. If the leader is adding it, this is normal; otherwise it may ask forever.",
  remedy: {
    kind: "wait",
    text: "Wait; a large database takes minutes. If no leader is adding it after a few election timers, run `ovnha recover`.",
  },
  sources: ["status", "server"],
  sightings: 2,
  check({ view }) {
    const arrivals = [...arrivalsOf(view.voices).values()];
    return view.members.flatMap(({ member, status, short, row, isUnreachable }): Subject[] => {
      if (isUnreachable) return [];
      if (status !== undefined) {
        if (status.state !== "joining cluster" || status.role === "leader") return [];
        const isUnderWay = arrivals.some((one) => one.short === short);
        const text = `joining, asks ${status.remotesForJoining?.join(" ") ?? "no server"}`;
        return [{ members: [member], evidence: [inStatus(member, text)], ...(isUnderWay ? { severity: "info" } : {}) }];
      }
      if (row?.model !== "clustered" || row.connected || row.cid !== undefined || row.hasSchema) return [];
      return [{ members: [member], evidence: [inServerRow(member, "no cluster id, no schema, not connected")] }];
    });
  },
};

export const joiningStuck: FindingDefinition<"joining-stuck"> = {
  code: "joining-stuck",
  area: "joining",
  severity: "warning",
  title: "a server has been joining for too long",
  explanation:
    "No leader adds it. Often its join file names addresses where no member listens, or the ports for clients.",
  remedy: {
    kind: "repair",
    text: "Run `ovnha recover`: it gives the server a new join file with the addresses of live members. If those are right already, check TLS and the firewall.",
  },
  sources: ["history"],
  sightings: 1,
  check: (context) => stuck(joining, context).filter(({ severity }) => severity !== "info"),
};

export const remotesUnreachable: FindingDefinition<"remotes-unreachable"> = {
  code: "remotes-unreachable",
  area: "joining",
  severity: "warning",
  title: "a joining server cannot reach any member",
  explanation: "None of the addresses in its join file accepts its connection.",
  remedy: {
    kind: "repair",
    text: "Run `ovnha recover`: it starts the members that the server asks, or corrects its join file. If those run, check TLS and the firewall between them.",
  },
  sources: ["status"],
  sightings: 2,
  check: ({ view }) =>
    view.members.flatMap(({ member, status, isUnreachable }) => {
      if (isUnreachable || status?.state !== "joining cluster" || status.role === "leader") return [];
      const out = status.connections?.filter(({ direction }) => direction === "out") ?? [];
      if (out.length === 0 || out.some(({ isConnected }) => isConnected)) return [];
      const text = `reaches none of ${status.remotesForJoining?.join(" ") ?? "its remotes"}`;
      return [{ members: [member], evidence: [inStatus(member, text)] }];
    }),
};

export const joinInProgress: FindingDefinition<"join-in-progress"> = {
  code: "join-in-progress",
  area: "joining",
  severity: "info",
  title: "the leader is adding a server",
  explanation: "The new member first receives the whole database.",
  remedy: { kind: "wait", text: "Wait until it is a member. Stop no member meanwhile." },
  sources: ["status"],
  sightings: 1,
  check: ({ view }) =>
    [...arrivalsOf(view.voices)].map(([key, { short, address, phase, saidBy }]) => ({
      members: [`${short} (${address})`],
      servers: [key],
      evidence: [inStatus(saidBy, `Adding server ${short} at ${address} (${phase})`)],
    })),
};

export const catchupStuck: FindingDefinition<"catchup-stuck"> = {
  code: "catchup-stuck",
  area: "joining",
  severity: "warning",
  title: "the leader has been adding a server for too long",
  explanation: "The new server does not catch up. Releases before 3.4 can wait forever after a lost connection.",
  remedy: {
    kind: "inspect",
    text: "Do not restart it: a server may refuse the file of an unfinished join. A person must decide whether its disk or its link is only slow. If both are idle, run `ovnha recover`.",
    manualAction: "always",
  },
  sources: ["history"],
  sightings: 1,
  check: (context) => stuck(joinInProgress, context),
};

export const leaderWhileJoining: FindingDefinition<"leader-while-joining"> = {
  code: "leader-while-joining",
  area: "joining",
  severity: "critical",
  title: "the leader is still joining the cluster",
  explanation:
    "It was elected before it finished joining, so nothing is committed. This is a defect of releases before 3.4.",
  remedy: {
    kind: "restart",
    text: "Run `ovnha recover`: it restarts that server, so that another member is elected. A person must decide when to upgrade to 3.4 or later.",
    manualAction: "always",
  },
  sources: ["status"],
  sightings: 1,
  check(context) {
    const { leader } = context.view;
    if (leader?.status?.state !== "joining cluster") return [];
    const { uncommitted = 0, unapplied = 0 } = leader.status;
    const text = `"joining cluster" and leader, ${uncommitted} entries not committed, ${unapplied} not applied`;
    const patience = hasSlowDisk(context, [leader.member])
      ? { remedy: waitRemedy("Do not restart it while its disk is slow; see slow-disk.") }
      : {};
    return [{ members: [leader.member], evidence: [inStatus(leader.member, text)], ...patience }];
  },
};

export const joinerDisconnects: FindingDefinition<"joiner-disconnects"> = {
  code: "joiner-disconnects",
  area: "joining",
  severity: "warning",
  title: "a joining server loses its connection repeatedly",
  explanation:
    "The first copy of the database takes longer than the inactivity probe allows, so the join starts again each time.",
  remedy: {
    kind: "repair",
    text: "A person must decide when to upgrade to 3.4 or later. Until then, compact the database first, and join while the load is low.",
  },
  sources: ["log", "history"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    explains: ["joining", "joining-stuck", "catchup-stuck"],
    pattern: /joining.{0,300}(connection dropped|no response to inactivity probe)|disconnected while joining/i,
    least: 3,
  },
  check: (context) =>
    lostLinks(context, (state) => state === "joining cluster").map((subject) => ({ ...subject, isHint: true })),
};

export const unreadableAddress: FindingDefinition<"unreadable-address"> = {
  code: "unreadable-address",
  area: "joining",
  severity: "warning",
  title: "the file contains a host name that this release cannot read",
  explanation: "Releases before 3.0 accept only IP addresses in the file of a clustered database.",
  remedy: {
    kind: "repair",
    text: "A person must decide when to upgrade to 3.0 or later, both the tools and the server.",
  },
  sources: ["log"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    explains: ["peer-down", "no-quorum", "remotes-unreachable"],
    pattern: /name resolution (failed|is not)|could not (be resolved|resolve)|expected a numeric address/i,
  },
};

const PATIENCE = { timers: 10, leastMs: 10_000 };

/** The occurrences of a join that have lasted, without those of servers that are only slow. */
function stuck(join: FindingDefinition, context: Context): Subject[] {
  const slow = context.view.members.filter((one) => hasSlowDisk(context, [one.member]) || advances(context, one));
  return lasting(
    join,
    PATIENCE,
  )(context).filter(({ members, servers = [] }) =>
    slow.every(
      ({ member, short = "", address = "" }) =>
        !members.includes(member) && !servers.includes(keyOf({ short, address })),
    ),
  );
}

function advances({ view, history, nowMs }: Context, { member, status }: MemberView): boolean {
  const sinceMs = nowMs - Math.max(PATIENCE.leastMs, PATIENCE.timers * view.timerMs);
  const samples = history?.samples.filter(({ members }) => members[member]?.lastIndex !== undefined) ?? [];
  const before = (samples.findLast(({ atMs }) => atMs <= sinceMs) ?? samples[0])?.members[member]?.lastIndex;
  return before !== undefined && status?.log !== undefined && status.log.end - 1 > before;
}
