/** Members that work, but slowly: their disk, their link, or their main loop. */
import { defineRemedy, type FindingDefinition } from "./definition.ts";
import { hasSlowDisk, lateAcknowledgements, pauses, slowDisks } from "./delays.ts";
import { withLongerTimer } from "./timer-advice.ts";

export const slowDisk: FindingDefinition<"slow-disk"> = {
  code: "slow-disk",
  area: "storage",
  severity: "warning",
  title: "a member's disk is slow",
  explanation:
    "The member must sync to disk before it acknowledges a write or votes. Writes are delayed only if the quorum depends on this member. While a majority has fast disks, a longer election timer does not help.",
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
    return delays.map(({ member, evidence }) => ({
      members: [member],
      evidence: [evidence],
      ...(isNeeded ? withLongerTimer(context, longestMs, slowDisk.remedy.text) : {}),
      ...(isNeeded && view.leader === undefined && quorum.state !== "yes" ? { severity: "critical" } : {}),
    }));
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
    text: "If the server is short of CPU or memory, give it more. Otherwise check whether the database has grown too large.",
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
      })),
};
