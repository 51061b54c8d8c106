/** Servers that join the cluster. */
import { ovnha } from "../advice/advice.ts";
import { arrivalsOf, keyOf, type MemberView } from "../quorum/view.ts";
import { type Context, defineRemedy, type FindingDefinition, type Subject, waitRemedy } from "./definition.ts";
import { inServerRow, inStatus, printEntries } from "./evidence.ts";
import { lasting } from "./lasting.ts";
import { lostLinks } from "./lost-links.ts";
import { hasSlowDisk } from "./delays.ts";

export const joining: FindingDefinition<"joining"> = {
  code: "joining",
  area: "joining",
  severity: "warning",
  title: "a server is joining the cluster",
  explanation:
    "The server has asked to join, but cannot vote or serve data yet. It waits indefinitely if no leader responds. The severity drops to info once the leader starts adding the server.",
  remedy: defineRemedy({
    kind: "wait",
    text: [
      "Wait for the join, which can take minutes for a large database.",
      {
        text: "If the leader has not started adding the server after a few election timeouts, run {command}.",
        command: ovnha("recover"),
      },
    ],
  }),
  sources: ["status", "server"],
  sightings: 2,
  check({ view }) {
    const arrivals = [...arrivalsOf(view.voices).values()];
    return view.members.flatMap(({ member, status, short, row, isUnreachable }): Subject[] => {
      if (isUnreachable) return [];
      if (status !== undefined) {
        if (status.state !== "joining cluster" || status.role === "leader") return [];
        const isUnderWay = arrivals.some((one) => one.short === short);
        const text = `trying to join through ${status.remotesForJoining?.join(" ") ?? "an unknown address"}`;
        return [{ members: [member], evidence: [inStatus(member, text)], ...(isUnderWay ? { severity: "info" } : {}) }];
      }
      if (row?.model !== "clustered" || row.connected || row.cid !== undefined || row.hasSchema) return [];
      return [{ members: [member], evidence: [inServerRow(member, "no cluster ID, no schema, not connected")] }];
    });
  },
};

export const joiningStuck: FindingDefinition<"joining-stuck"> = {
  code: "joining-stuck",
  area: "joining",
  severity: "warning",
  title: "a server has been joining for too long",
  explanation:
    "No leader is adding the server. Often `ovsdb-tool join-cluster` was given addresses where no member is listening, or client ports instead of Raft ports.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      { text: "Run {command} to retry the join with the addresses of the running members.", command: ovnha("recover") },
      "If the server is already using the members' Raft addresses, check TLS and the firewall.",
    ],
  }),
  sources: ["history"],
  sightings: 1,
  check: (context) => stuck(joining, context).filter(({ severity }) => severity !== "info"),
};

export const remotesUnreachable: FindingDefinition<"remotes-unreachable"> = {
  code: "remotes-unreachable",
  area: "joining",
  severity: "warning",
  title: "a joining server cannot reach any member",
  explanation: "The server cannot connect to any of the addresses that were given to `ovsdb-tool join-cluster`.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      {
        text: "Run {command} to start stopped members or correct the addresses used for the join.",
        command: ovnha("recover"),
      },
      "If the members are running, check TLS and the firewall between them and the joining server.",
    ],
  }),
  sources: ["status"],
  sightings: 2,
  check: ({ view }) =>
    view.members.flatMap(({ member, status, isUnreachable }) => {
      if (isUnreachable || status?.state !== "joining cluster" || status.role === "leader") return [];
      const out = status.connections?.filter(({ direction }) => direction === "out") ?? [];
      if (out.length === 0 || out.some(({ isConnected }) => isConnected)) return [];
      const text = `cannot connect to ${status.remotesForJoining?.join(" ") ?? "any member"}`;
      return [{ members: [member], evidence: [inStatus(member, text)] }];
    }),
};

export const joinInProgress: FindingDefinition<"join-in-progress"> = {
  code: "join-in-progress",
  area: "joining",
  severity: "info",
  title: "the leader is adding a server",
  explanation: "The new server receives a full copy of the database before it becomes a member.",
  remedy: { kind: "wait", text: "Wait until the server has joined. Do not stop any member until then." },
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
  explanation:
    "The new server is not catching up with the leader. Before Open vSwitch 3.4, a join can hang forever after a lost connection.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      {
        text: "Do not restart the joining server, because it may not start again after an unfinished join.",
        protects: "data",
      },
      "If its disk or network is busy, wait.",
      { text: "If both are idle, run {command}.", command: ovnha("recover") },
    ],
    manualAction: "always",
  }),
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
    "The server was elected before it finished joining, so no write can be committed. This is a bug in Open vSwitch before 3.4.",
  remedy: defineRemedy({
    kind: "restart",
    text: [
      { text: "Run {command} to restart this server, so that another member is elected.", command: ovnha("recover") },
      "To prevent this problem, upgrade to Open vSwitch 3.4 or later.",
    ],
    ifUpgraded: {
      version: "3.4",
      text: {
        text: "Run {command} to restart this server, so that another member is elected.",
        command: ovnha("recover"),
      },
    },
    manualAction: "always",
  }),
  sources: ["status"],
  sightings: 1,
  check(context) {
    const { leader } = context.view;
    if (leader?.status?.state !== "joining cluster") return [];
    const { uncommitted = 0, unapplied = 0 } = leader.status;
    const text = `leader with status "joining cluster", ${printEntries(uncommitted)} not committed, ${unapplied} not applied`;
    const patience = hasSlowDisk(context, [leader.member])
      ? {
          remedy: waitRemedy([
            { text: "Do not restart this server while its disk is slow.", protects: "data" },
            "Resolve the slow-disk finding first.",
          ]),
        }
      : {};
    return [{ members: [leader.member], evidence: [inStatus(leader.member, text)], ...patience }];
  },
};

export const joinerDisconnects: FindingDefinition<"joiner-disconnects"> = {
  code: "joiner-disconnects",
  area: "joining",
  severity: "warning",
  title: "a joining server keeps losing its connection",
  explanation:
    "The initial sync takes longer than the inactivity probe allows, so the connection drops and the join starts over.",
  remedy: {
    kind: "repair",
    text: "Upgrade to Open vSwitch 3.4 or later. Until then, compact the database before a join, and join while the load is low.",
    ifUpgraded: { version: "3.4", text: "Compact the database before a join, and join while the load is low." },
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
  title: "this Open vSwitch version cannot use a host name in the database file",
  explanation: "Before Open vSwitch 3.0, the Raft addresses in a database file must be IP addresses.",
  remedy: {
    kind: "repair",
    text: "Upgrade both ovsdb-server and its tools to Open vSwitch 3.0 or later.",
    ifUpgraded: {
      version: "3.0",
      text: "The server's version supports host names. Check the DNS records, and that ovsdb-tool has the same version.",
    },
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
