/** Elections that come too often or take too long, and the election timer. */
import { ovnha } from "../advice/advice.ts";
import { decidedElections, HOUR_MS, LEADER, type Line, termIn, undecidedElections } from "../observe/log-lines.ts";
import { isKnownByLogOnly } from "../quorum/view.ts";
import { advice, type Context, defineRemedy, type FindingDefinition } from "./definition.ts";
import { explainElections } from "./election-causes.ts";
import { inStatus } from "./evidence.ts";
import { lasting } from "./lasting.ts";
import { quote } from "./logs.ts";
import { hasEnded, isRecurring } from "./expiry.ts";
import { LOST_ELECTIONS_LEAST } from "./outage.ts";
import { FREQUENT_PER_HOUR } from "./rates.ts";
import { timerCommand } from "./timer-advice.ts";

/** Of one member. A busy server compacts automatically, at most every 10 minutes. */
const TRANSFERS_PER_HOUR = 7;

export const frequentElections: FindingDefinition<"frequent-elections"> = {
  code: "frequent-elections",
  area: "leader",
  severity: "warning",
  title: "leader elections are too frequent",
  explanation:
    "The members together started at least five elections in the last hour, and each pauses writes for about one election timeout. A longer election timer helps if servers stall, but not if they crash or lose their connections.",
  remedy: {
    kind: "inspect",
    text: "Check the members for a service that keeps restarting, network failures, a slow disk or high CPU load.",
  },
  sources: ["log", "history"],
  sightings: 1,
  order: "consequence",
  log: {
    causedBy: "itself",
    lasts: "while repeated",
    pattern: /timeout expired, starting election/,
    least: FREQUENT_PER_HOUR,
    eventKeys: electionKeys,
    lookUp(context) {
      const found = explainElections(context.logs.map(({ wholeLines }) => wholeLines));
      if (found === undefined) return {};
      const remedy = found.advice.replace(/^./, (letter) => letter.toUpperCase());
      return { seen: found.seen, remedy };
    },
    keep(context, member, matching, all) {
      if (matching.length === 0) return [];
      const undecided = undecidedElections(all);
      return [...decidedElections(all), ...(mayHaveMajority(context, member, undecided.length) ? undecided : [])];
    },
  },
  check(context) {
    const { elections } = countElections(context);
    if (elections < FREQUENT_PER_HOUR) return [];
    const text = `at least ${elections} elections in the last hour (election timer ${context.view.timerMs} ms)`;
    return [{ members: leaderOf(context), evidence: [{ source: "history", text }] }];
  },
};

/** Returns whether a candidate may have enough voters. Otherwise it tries again and again, and the timer is not the cause. */
function mayHaveMajority({ view, quorum }: Context, member: string, attempts: number): boolean {
  const own = view.members.find((one) => one.member === member);
  if (own === undefined || own.isUnreachable || quorum.state === "no") return false;
  if (isKnownByLogOnly(own)) return attempts < LOST_ELECTIONS_LEAST;
  return view.leader === undefined && (quorum.state === "at-risk" || quorum.state === "unknown");
}

/** Several members can stand in the election of one term. With pre-votes, one member can also time out repeatedly in one term. */
function electionKeys(lines: readonly Line[]): string[] {
  const counts = new Map<number | undefined, number>();
  return lines.map(termIn).map((term) => {
    counts.set(term, (counts.get(term) ?? 0) + 1);
    return `${term} ${counts.get(term)}`;
  });
}

const FIND_TRANSFER_CAUSE =
  "Check for a client that keeps rewriting rows, and for a script that transfers leadership. Let clients that need no lock use followers, so that they stay connected.";

export const compactionElections: FindingDefinition<"compaction-elections"> = {
  code: "compaction-elections",
  area: "leader",
  severity: "warning",
  title: "leadership transfers for database compaction are frequent",
  explanation:
    "The leader transfers leadership before it compacts its file, and leader-only clients then reconnect. A server compacts once a day, or at most every 10 minutes if its file has doubled. Five transfers within an hour, over the logs of all members, are reported as info for as long as they recur, because planned restarts and drills log the same message. The severity is warning if ovnha has itself observed seven per member in an hour.",
  remedy: {
    kind: "repair",
    text: `Upgrade to Open vSwitch 3.1 or later if you have not yet, because versions before 2.17.3 and 3.0.1 can compact every 10 to 20 minutes without any load. ${FIND_TRANSFER_CAUSE}`,
    ifUpgraded: { version: "3.1", text: FIND_TRANSFER_CAUSE },
  },
  sources: ["log", "history"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    lasts: "while repeated",
    pattern: /Transferring leadership to write a snapshot/,
    least: FREQUENT_PER_HOUR,
    eventKeys: (lines) => lines.map(({ text }) => text),
  },
  check(context) {
    const { transfers } = countElections(context);
    if (transfers < TRANSFERS_PER_HOUR * Math.max(1, context.quorum.configured)) return [];
    const text = `${transfers} leadership transfers in the last hour`;
    return [{ members: leaderOf(context), evidence: [{ source: "history", text }] }];
  },
};

export const successorCompacting: FindingDefinition<"successor-compacting"> = {
  code: "successor-compacting",
  area: "leader",
  severity: "warning",
  title: "database compaction delayed a leadership transfer",
  explanation:
    "Leadership was transferred to a member that was busy compacting its database. The cluster had no leader until the compaction finished.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      "Upgrade to Open vSwitch 2.17 or later.",
      { text: "Until then, raise the election timer with {command}.", command: ovnha("timer", "DATABASE", "TIME") },
    ],
    ifUpgraded: {
      version: "2.17",
      text: { text: "Raise the election timer with {command}.", command: ovnha("timer", "DATABASE", "TIME") },
    },
  }),
  sources: ["log"],
  sightings: 1,
  check: (context) =>
    context.logs.flatMap(({ member, lines }) => {
      const received = lines.findLastIndex(({ text }) => /received leadership transfer/.test(text));
      if (received < 0) return [];
      const after = lines.slice(received);
      const elected = after.findIndex(({ text }) => LEADER.test(text));
      const until = elected < 0 ? after : after.slice(0, elected);
      const compaction = until.filter(({ text }) => /Database compaction took (\d+)ms/i.test(text));
      return hasEnded(context, member, compaction)
        ? []
        : [{ members: [member], evidence: [quote(member, compaction)] }];
    }),
};

export const voteDeferred: FindingDefinition<"vote-deferred"> = {
  code: "vote-deferred",
  area: "leader",
  severity: "critical",
  title: "a server is unable to vote in elections",
  explanation:
    "This is a bug in Open vSwitch before 2.13. Before it votes, the server waits for a Raft log entry that compaction has already removed.",
  remedy: {
    kind: "repair",
    text: "Upgrade to Open vSwitch 2.13 or later.",
    ifUpgraded: {
      version: "2.13",
      text: "The known bug is fixed in this version. Save the server's log, and report the problem to the Open vSwitch project.",
    },
  },
  sources: ["log"],
  sightings: 1,
  log: { causedBy: "itself", pattern: /deferred vote_request.{0,300}past last synced index 0/ },
};

export const timerDiffers: FindingDefinition<"timer-differs"> = {
  code: "timer-differs",
  area: "leader",
  severity: "info",
  title: "the election timer differs from the expected value",
  explanation: "The cluster's election timer does not match the value in the site file.",
  remedy: defineRemedy({
    kind: "timer",
    text: [
      {
        text: "If the expected value is right, set the timer with {command}.",
        command: ovnha("timer", "DATABASE", "TIME"),
      },
      { text: "Otherwise correct the site file.", needs: "site-file" },
    ],
  }),
  sources: ["status", "expected"],
  sightings: 1,
  check({ view: { authority, database }, expected }) {
    const timerMs = authority?.status?.role === undefined ? undefined : authority.status.electionTimer?.ms;
    const wantedMs = expected.electionTimerMs;
    if (authority === undefined || timerMs === undefined || wantedMs === undefined || timerMs === wantedMs) return [];
    const remedy = advice("timer", [
      { text: "If the expected value is right, run {command}.", command: timerCommand(database, wantedMs) },
      { text: "Otherwise correct the site file.", needs: "site-file" },
    ]);
    return [
      {
        members: [],
        remedy,
        evidence: [inStatus(authority.member, `election timer ${timerMs} ms, expected ${wantedMs} ms`)],
      },
    ];
  },
};

export const electionTimerChanging: FindingDefinition<"election-timer-changing"> = {
  code: "election-timer-changing",
  area: "leader",
  severity: "info",
  title: "the election timer is being changed",
  explanation: "The leader has accepted the change, but a majority has not committed it yet.",
  remedy: { kind: "wait", text: "Wait until the change is committed. Do not request it again." },
  sources: ["status"],
  sightings: 1,
  check: ({ view }) =>
    view.voices.flatMap(({ member, status }) => {
      const timer = status?.electionTimer;
      if (timer?.changingToMs === undefined) return [];
      return [{ members: [], evidence: [inStatus(member, `${timer.ms} ms, changing to ${timer.changingToMs} ms`)] }];
    }),
};

export const timerChangeStuck: FindingDefinition<"timer-change-stuck"> = {
  code: "timer-change-stuck",
  area: "leader",
  severity: "warning",
  title: "an election timer change is stuck",
  explanation:
    "The change is still uncommitted after two election timeouts, because too few members are acknowledging Raft log entries.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      "Do not request the change again.",
      { text: "If a member is down, run {command}.", command: ovnha("recover") },
      "If all members are running, check the disk and network of the member that is lagging.",
    ],
    manualAction: "always",
  }),
  sources: ["status", "history"],
  sightings: 2,
  check: lasting(electionTimerChanging, { timers: 2, leastMs: 2_000 }),
};

/** The elections and the leadership transfers of the last hour that observations have shown, if they still go on. */
function countElections({ view, quorum, history, nowMs }: Context): { elections: number; transfers: number } {
  const recent = (times: readonly number[] = []): number => {
    const ofHour = times.filter((atMs) => atMs > nowMs - HOUR_MS);
    return isRecurring(ofHour, nowMs) ? ofHour.length : 0;
  };
  const last = history?.samples.at(-1)?.term;
  const now = view.leader?.status?.term ?? view.authority?.status?.term;
  // Without a majority the term rises for as long as that lasts, and no member is elected.
  const isElected = quorum.state !== "no" && last !== undefined && now !== undefined && now > last;
  // A leader that hands over has not failed.
  const failures = history?.elections.filter((atMs) => !history.transfers.includes(atMs)) ?? [];
  const hasFailed = isElected && view.authority?.status?.electionStarted?.reason !== "leadership_transfer";
  return { elections: recent(hasFailed ? [...failures, nowMs] : failures), transfers: recent(history?.transfers) };
}

function leaderOf({ view: { leader } }: Context): string[] {
  return leader === undefined ? [] : [leader.member];
}
