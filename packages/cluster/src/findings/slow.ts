/** Members that work, but slowly: their disk, their link, or their main loop. */
import { formatDuration } from "@ovnha/client/util/quantities";
import { networkEndpoint } from "../address.ts";
import { busyPeriod, describeBusiestPeer, OVERLOAD } from "./busy-time.ts";
import { defineRemedy, type FindingDefinition, type Subject } from "./definition.ts";
import { hasSlowDisk, lateAcknowledgements, pauses, slowDisks, slowSyncs } from "./delays.ts";
import { quote } from "./logs.ts";
import { ifTimerUnknown, withLongerTimer } from "./timer-advice.ts";

export const slowDisk: FindingDefinition<"slow-disk"> = {
  code: "slow-disk",
  area: "storage",
  severity: "warning",
  title: "a member's disk is slow",
  explanation:
    "The member must sync to disk before it acknowledges a write or votes. Writes are delayed only if the quorum depends on this member. While a majority has fast disks, a longer election timer does not help. The severity is info while the syncs take less than half the election timer.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      { text: "Do not restart the member.", protects: "data" },
      "If `iostat -x 1` shows other load on its disk, reduce that load. Otherwise move the database to a faster disk.",
    ],
  }),
  sources: ["log", "status", "history"],
  sightings: 2,
  order: "cause",
  check(context) {
    const { view, quorum } = context;
    const delays = slowDisks(context);
    const isSlow = (name: string | undefined): boolean => delays.some(({ member }) => member === name);
    const slow = quorum.voters.filter(({ member }) => isSlow(member)).length;
    // If a slow member is needed only because another one is down, the remedy is to start that one.
    const isNeeded = slow > 0 && quorum.configured - slow < quorum.needed;
    const longestMs = Math.max(...delays.map(({ ms }) => ms));
    const milder = slowSyncs(context)
      .filter(({ member }) => !isSlow(member))
      .map(({ member, evidence }): Subject => ({ members: [member], evidence: [evidence], severity: "info" }));
    const severe = delays.map(
      ({ member, evidence }): Subject => ({
        members: [member],
        evidence: [evidence],
        ...(isNeeded ? withLongerTimer(context, longestMs, slowDisk.remedy.text) : {}),
        ...(isNeeded && view.leader === undefined && quorum.state !== "yes" ? { severity: "critical" } : {}),
        ...ifTimerUnknown(context, slowDisk.remedy.text),
      }),
    );
    return [...severe, ...milder];
  },
};

export const slowLink: FindingDefinition<"slow-link"> = {
  code: "slow-link",
  area: "members",
  severity: "warning",
  title: "the network between the leader and a member is slow",
  explanation:
    "Raft log entries reach the member late. Its clients read stale data, and writes will slow down if another member fails. ovnha can measure the delay only while clients are writing.",
  remedy: {
    kind: "repair",
    text: "Check latency, packet loss and bandwidth between the leader and this member (`ping`, `ss -ti`). A restart does not help.",
  },
  sources: ["status", "history"],
  sightings: 2,
  order: "cause",
  check: (context) =>
    lateAcknowledgements(context, "link")
      .filter(({ member }) => !hasSlowDisk(context, [member]))
      .map(({ member, evidence }) => ({ members: [member], evidence: [evidence] })),
};

export const slowPoll: FindingDefinition<"slow-poll"> = {
  code: "slow-poll",
  area: "leader",
  severity: "warning",
  title: "a server is stalling for longer than the election timeout",
  explanation:
    "The server sends no heartbeats or votes while its main loop is stalled, so each stall can trigger an election.",
  remedy: {
    kind: "repair",
    text: "If the logged user time is close to the stall, check whether the database has grown too large. Otherwise the server was waiting, so check for a CPU limit, a loaded host, or swapping.",
  },
  sources: ["log"],
  sightings: 1,
  order: "cause",
  check: (context) =>
    pauses(context)
      // The main loop syncs when it replaces the file.
      .filter(({ member }) => !hasSlowDisk(context, [member]))
      .map(({ member, ms, evidence }) => ({
        members: [member],
        evidence: [evidence],
        ...withLongerTimer(context, ms, slowPoll.remedy.text),
        ...ifTimerUnknown(context, slowPoll.remedy.text),
      })),
};

/** The worst level comes first. */
const LOAD_LEVELS = [
  { severity: "warning", ...OVERLOAD },
  { severity: "info", leastShare: 0.3, leastMs: 60_000 },
] as const;

export const serverBusy: FindingDefinition<"server-busy"> = {
  code: "server-busy",
  area: "clients",
  severity: "warning",
  title: "a server is under sustained load",
  explanation:
    "The CPU usage and the stalls in the server's log add up to at least 80% of the last two minutes or more. The severity is info from 30% of one minute. One thread handles all clients and Raft messages, so replies are late, and more load can cause elections.",
  remedy: {
    kind: "repair",
    text: "Check for a client that reconnects, writes or reads whole tables in a loop. If there is none, spread the clients over all members or add relays, and check the server's CPU limit and its host's load. A restart only moves the clients to the other members.",
  },
  sources: ["log"],
  sightings: 1,
  order: "cause",
  check: ({ view, logs, wallMs }) =>
    logs.flatMap(({ member, ofLastProcess }): Subject[] => {
      for (const { severity, leastShare, leastMs } of LOAD_LEVELS) {
        const period = busyPeriod(ofLastProcess, wallMs, leastShare);
        if (period === undefined || period.durationMs < leastMs) continue;
        const raftPorts = view.configured.flatMap(({ address }) => networkEndpoint(address)?.port ?? []);
        const peer = describeBusiestPeer(period.lines, raftPorts);
        const load = `busy for about ${Math.round(100 * period.share)}% of ${formatDuration(period.durationMs)}`;
        const text = peer === undefined ? load : `${load}; ${peer}`;
        return [
          { members: [member], severity, evidence: [{ source: "log", member, text }, quote(member, period.lines)] },
        ];
      }
      return [];
    }),
};
