/** Disks, replication, memory and releases. */
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { ovnha } from "../advice/advice.ts";
import { WRITE_ERROR } from "../quorum/quorum.ts";
import { isKnownByLogOnly, lineOf, nameOf } from "../quorum/view.ts";
import { defineRemedy, type FindingDefinition, type Subject } from "./definition.ts";
import { inServerRow, inStatus, printEntries } from "./evidence.ts";
import { groupBy } from "./group.ts";
import { isWorkingMember, leaderMissesSince } from "./log-evidence.ts";
import { quote } from "./logs.ts";
import { leaderByRow } from "./server-rows.ts";
import { silentServers } from "./silence.ts";
import { lateAcknowledgements, slowDisks } from "./delays.ts";
import { hasEnded } from "./expiry.ts";
import { sampleBefore } from "./times.ts";

/** Entries. Automatic compaction starts long before, at twice the size or after 24 hours. */
const LOG_ENTRIES_MAX = 100_000;
const BACKLOG_KB_MAX = 100_000;

export const peerNotReplicating: FindingDefinition<"peer-not-replicating"> = {
  code: "peer-not-replicating",
  area: "storage",
  severity: "warning",
  title: "a member is connected but is not acknowledging writes",
  explanation:
    "The member's disk may be full or failing. If entries are missing from its database file, the server will not be able to start again.",
  remedy: defineRemedy({
    kind: "rejoin",
    text: [
      "Free up space on the member's disk, or repair the disk if it is failing.",
      {
        text: "Then run {command}, which rejoins the member if its database file is missing entries.",
        command: ovnha("recover"),
      },
    ],
    untilConfirmed: [
      { text: "Do not restart the member.", protects: "data" },
      "Check it for a full or failing disk and for network problems, and fix them.",
      { text: "Then run {command}.", command: ovnha("recover") },
    ],
    manualAction: "always",
  }),
  sources: ["status"],
  sightings: 2,
  check(context) {
    const { view, quorum } = context;
    const { leader } = view;
    const before = sampleBefore(context, leader?.seen.status);
    const slow = [...slowDisks(context), ...lateAcknowledgements(context, "link")];
    const isUnexplained = ({ members }: Subject): boolean => !slow.some(({ member }) => members.includes(member));
    const silent = silentServers(context, "not replicating").filter(isUnexplained);
    const lastBefore = before?.leaderLastIndex;
    if (before === undefined || leader?.status === undefined || lastBefore === undefined) return silent;
    const last = (leader.status.log?.end ?? 0) - 1;
    const isSameLeader = before.term === leader.status.term;
    const standing = view.configured.flatMap((server): Subject[] => {
      const line = lineOf(leader, server);
      const matched = before.matched[server.key];
      const voter = quorum.voters.find(({ key }) => key === server.key);
      if (!isSameLeader || line?.isSelf !== false || voter?.liveness === "silent") return [];
      // It lacked entries at the previous observation, and has acknowledged none of them since.
      if (matched === undefined || line.matchIndex !== matched || matched >= lastBefore) return [];
      const text = `${nameOf(server)} is stuck at entry ${matched}, while the leader is at entry ${last} (previous check: ${lastBefore})`;
      return [{ members: [nameOf(server)], servers: [server.key], evidence: [inStatus(leader.member, text)] }];
    });
    return [...silent, ...standing.filter(isUnexplained)];
  },
};

export const writeErrors: FindingDefinition<"write-errors"> = {
  code: "write-errors",
  area: "storage",
  severity: "critical",
  title: "a member cannot write to its disk",
  explanation:
    "The disk is full or failing. The server keeps running, but its database file is missing entries, so the server will not be able to start again.",
  remedy: defineRemedy({
    kind: "rejoin",
    text: [
      { text: "Do not restart the server manually.", protects: "data" },
      "Free up space on the member's disk, or repair the disk if it is failing.",
      { text: "Then run {command} to rejoin the member.", command: ovnha("recover") },
    ],
    untilConfirmed: [
      {
        text: "Do not restart the server manually, because its database file may be missing entries.",
        protects: "data",
      },
      "Free up space on the member's disk, or repair the disk if it is failing.",
      { text: "Then run {command} to check the file.", command: ovnha("recover") },
    ],
    manualAction: "always",
  }),
  sources: ["log"],
  sightings: 1,
  log: {
    causedBy: "itself",
    lasts: "until restarted",
    pattern: WRITE_ERROR,
    // A server whose writes fail still answers. One that does not answer may only hang.
    isConfirmed: (context, member, voter, matching) =>
      context.view.voices.some((voice) => voice.member === member) &&
      leaderMissesSince(context, member, voter, matching),
  },
  check: (context) =>
    context.logs.flatMap(({ member, lines }) => {
      const { view } = context;
      const own = view.members.find((one) => one.member === member);
      const reports = lines.filter(({ text }) => /\|\w{1,40} reported I\/O error$/.test(text));
      // Of a pasted log no server was asked, so only the line names the one that fails.
      if (own !== undefined && isKnownByLogOnly(own) && !hasEnded(context, member, reports, "while repeated"))
        return [{ members: [], evidence: [quote(member, reports)] }];
      return (own?.status?.servers ?? []).flatMap(({ nickname, short, address, isSelf }): Subject[] => {
        const matching = reports.filter(({ text }) => text.endsWith(`|${nickname} reported I/O error`));
        const server = view.configured.find((one) => one.short === short && one.address === address);
        if (isSelf || matching.length === 0 || server === undefined) return [];
        const name = nameOf(server);
        // A server that has started since has accepted its file, so there is no gap.
        const log = context.logs.find((one) => one.member === name);
        const startMs = log?.ofLastProcess.length === log?.lines.length ? undefined : log?.ofLastProcess[0]?.atMs;
        if ((startMs ?? 0) > (matching.at(-1)?.atMs ?? 0) && hasEnded(context, name, matching)) return [];
        // Old lines of several leaders say nothing about a server that works again.
        const isAgreed = !isWorkingMember(context, name);
        return [{ members: [name], servers: [server.key], evidence: [quote(member, matching)], isAgreed }];
      });
    }),
};

export const storageInconsistent: FindingDefinition<"storage-inconsistent"> = {
  code: "storage-inconsistent",
  area: "storage",
  severity: "critical",
  title: "a member could not apply a Raft log entry",
  explanation: "The member's copy of the database now differs from the other members' copies.",
  remedy: defineRemedy({
    kind: "rejoin",
    text: {
      text: "Run {command} to rejoin the member, or to rebuild the cluster if most members are affected.",
      command: ovnha("recover"),
    },
    untilConfirmed: [
      { text: "Do not restart the member.", protects: "data" },
      {
        text: "Run {command} to rejoin it, or to rebuild the cluster if most members are affected.",
        command: ovnha("recover"),
      },
    ],
  }),
  sources: ["storage"],
  sightings: 1,
  check: ({ view }) =>
    view.members.flatMap(({ member, seen: { storage } }) =>
      storage?.ok === true && !storage.value.ok
        ? [{ members: [member], evidence: [{ source: "storage", member, text: storage.value.text }] }]
        : [],
    ),
};

export const frozenEntries: FindingDefinition<"frozen-entries"> = {
  code: "frozen-entries",
  area: "storage",
  severity: "warning",
  title: "a member is not applying committed writes",
  explanation: "The member's clients are reading stale data. The server may still be processing a large transaction.",
  remedy: {
    kind: "inspect",
    text: "If a large transaction is in progress, wait for it to finish. Otherwise check whether the member's host is short of CPU or memory.",
  },
  sources: ["status", "history"],
  sightings: 2,
  check(context) {
    const { view } = context;
    const first = leaderByRow(view);
    const index = first?.row?.index;
    const byRow = view.members.flatMap(({ member, status, row, clusterId, seen }): Subject[] => {
      const before = sampleBefore(context, seen.server);
      const indexBefore = first === undefined ? undefined : before?.members[first.member]?.rowIndex;
      const past = before?.members[member]?.rowIndex;
      if (status !== undefined || row?.model !== "clustered" || past === undefined || row.index !== past) return [];
      if (first === undefined || index === undefined || indexBefore === undefined) return [];
      // It lacked entries at the previous observation, and has applied none of them since.
      if (clusterId !== first.clusterId || past >= indexBefore || index <= indexBefore) return [];
      const text = `stuck at entry ${past}, while the leader advanced from entry ${indexBefore} to ${index}`;
      return [{ members: [member], evidence: [inServerRow(member, text)] }];
    });
    const last = (view.leader?.status?.log?.end ?? 0) - 1;
    const byStatus = view.voices.flatMap(({ member, status, seen }): Subject[] => {
      const before = sampleBefore(context, seen.status);
      if (before?.leaderLastIndex === undefined || last <= before.leaderLastIndex) return [];
      const { log, unapplied = 0, uncommitted = 0 } = status ?? {};
      const applied = log === undefined ? undefined : log.end - 1 - unapplied;
      if (applied === undefined || applied !== before.members[member]?.applied || unapplied <= uncommitted) return [];
      const text = `stuck at entry ${applied}, with ${printEntries(unapplied)} waiting to be applied`;
      return [{ members: [member], evidence: [inStatus(member, text)] }];
    });
    return [...byRow, ...byStatus];
  },
};

export const logGrowth: FindingDefinition<"log-growth"> = {
  code: "log-growth",
  area: "storage",
  severity: "warning",
  title: "a member's Raft log is not being compacted",
  explanation:
    "The log has more than 100,000 entries, which uses disk space and slows startup. A server normally compacts its database file when the file has doubled in size.",
  remedy: {
    kind: "repair",
    text: "Check that the disk has room for a second copy of the database file. Then, while the load is low, run `ovs-appctl -t SOCKET ovsdb-server/compact` on the member.",
  },
  sources: ["status"],
  sightings: 1,
  check: ({ view }) =>
    view.members.flatMap(({ member, status }) => {
      const entries = status?.log === undefined ? 0 : status.log.end - status.log.start;
      if (entries <= LOG_ENTRIES_MAX) return [];
      return [{ members: [member], evidence: [inStatus(member, `${entries} entries since the last snapshot`)] }];
    }),
};

export const sendBacklog: FindingDefinition<"send-backlog"> = {
  code: "send-backlog",
  area: "storage",
  severity: "warning",
  title: "messages to a slow member are piling up",
  explanation: "A member or a client is not reading its messages fast enough, so the server queues them in memory.",
  remedy: {
    kind: "repair",
    text: "Check the peer that the log message names for an overloaded host or a slow network. Before Open vSwitch 2.15, the backlog can grow without limit.",
  },
  sources: ["log", "memory"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    explains: ["peer-hung", "follower-lagging", "slow-link"],
    lasts: "while repeated",
    pattern: /excessive sending backlog/,
  },
  check: ({ view }) =>
    view.members.flatMap(({ member, seen: { memory } }) => {
      const backlogKb = memory?.ok === true ? (memory.value["raft-backlog-kB"] ?? 0) : 0;
      if (backlogKb <= BACKLOG_KB_MAX) return [];
      const text = `${formatBytes(backlogKb * 1_000)} of Raft messages queued (raft-backlog-kB)`;
      return [{ members: [member], evidence: [{ source: "memory", member, text }] }];
    }),
};

export const schemaDiffers: FindingDefinition<"schema-differs"> = {
  code: "schema-differs",
  area: "storage",
  severity: "warning",
  title: "a server is logging schema or version mismatch errors",
  explanation:
    "The members may be running different versions, the database schema may be older than a client expects, or a client may have misspelled a column.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      "If the members' versions differ, upgrade them to the same version.",
      { text: "Then, if the schema is older than the installed one, run {command}.", command: ovnha("convert") },
    ],
  }),
  sources: ["log"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    explains: ["peer-down", "peer-not-replicating", "storage-inconsistent", "frozen-entries"],
    lasts: "while repeated",
    pattern: /unknown column|No column \S+ in table|unexpected record/i,
  },
};

export const versionsDiffer: FindingDefinition<"versions-differ"> = {
  code: "versions-differ",
  area: "storage",
  severity: "info",
  title: "members are running different Open vSwitch versions",
  explanation:
    "The versions should differ only during a rolling upgrade. Older members can crash if a newer member converts the schema.",
  remedy: {
    kind: "inspect",
    text: "Finish the upgrade on all members. Until then, do not let a start script convert the schema. Restart the leader last, after all members have caught up.",
  },
  sources: ["server"],
  sightings: 1,
  check({ view }) {
    const known = view.members.flatMap(({ member, seen: { version } }) =>
      version?.ok === true ? [{ member, version: version.value }] : [],
    );
    const versions = groupBy(known, ({ version }) => version);
    if (versions.size < 2) return [];
    const evidence = [...versions].map(([version, members]) => ({
      source: "server" as const,
      text: `${version}: ${members.map(({ member }) => member).join(", ")}`,
    }));
    return [{ members: [], evidence }];
  },
};
