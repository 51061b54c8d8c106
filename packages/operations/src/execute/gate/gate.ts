/**
 * The gate: whether a member may go down now. It opens only if every database is healthy, has been so for a settle time, and
 * keeps a majority without the member. It compares two observations: the first shows where the log ended, the second that all
 * members have acknowledged the log up to there.
 */
import { lineOf, nameOf, SETTLE_TIMERS, soundElapsedBetween } from "@ovnha/cluster/internal/core";
import { plural } from "@ovnha/client/util/plural";
import { formatDuration } from "@ovnha/client/util/quantities";
import type { ClusterStatus, Observation } from "@ovnha/cluster/core";
import { releaseOf, splitByPreVote } from "@ovnha/cluster/internal";
import { checkAccepted, CRASHING, keepsQuorum, mayAccept, objectionsOf } from "../../survey/accepted-warnings.ts";
import { whyNeeded, whyNoCluster } from "../../survey/unclustered.ts";
import { whyCrashing, whyNotBack } from "./coming-back.ts";
import {
  isOnlyObserved,
  changeUnderWay,
  holds,
  judge,
  type JudgeOptions,
  type Judged,
} from "../../survey/conditions.ts";

export type GateReasonCode =
  | "NOT_ASKED"
  | "MEMBER_SILENT"
  | "NO_LEADER"
  | "NOT_CLUSTERED"
  | "TWO_CLUSTERS"
  | "NO_QUORUM"
  | "QUORUM_AFTER"
  | "NOT_CAUGHT_UP"
  | "NOT_COMMITTED"
  | "NOT_SETTLED"
  | "TOO_OLD"
  | "UNEXPECTED_SIZE"
  | "CHANGE_UNDER_WAY"
  | "STORAGE"
  | "NO_STATUS"
  | "CANNOT_COME_BACK"
  | "CRASHING"
  | "PODS_NOT_READY"
  | "MIXED_RELEASES"
  | "EARLY_CONVERSION"
  | "LOCKED"
  | "FINDING";

/** Reasons that concern only what has happened since the previous observation. */
export const PROGRESS: readonly GateReasonCode[] = ["NOT_SETTLED", "NOT_COMMITTED", "NOT_CAUGHT_UP", "TOO_OLD"];

/** Reasons that do not count if no server stops. */
export const OF_RESTARTS: readonly GateReasonCode[] = ["MIXED_RELEASES", "EARLY_CONVERSION"];

export type GateReason = {
  readonly code: GateReasonCode;
  readonly database: string;
  readonly text: string;
  /** The name in `accept` that sets this reason aside. Absent if it cannot be accepted. */
  readonly accept?: string;
  /** The code of the finding behind this reason, if there is one. */
  readonly finding?: string;
};

export type GateVerdict = {
  readonly isOpen: boolean;
  /** The member that may go down. */
  readonly member: string | undefined;
  /** Why the gate is closed; empty if it is open. */
  readonly reasons: readonly GateReason[];
  /** The reasons that `accept` has set aside. Absent if there are none. */
  readonly accepted?: readonly GateReason[];
};

export type GateOptions = JudgeOptions & {
  /** The member that will go down. Default: the gate judges only the cluster as it is. */
  readonly member?: string | undefined;
  /**
   * An observation from at least `settleMs` ago. The time between both is measured with a monotonic clock, or by the age of
   * the leader's election. Without either the gate stays closed, because the wall clock can be changed.
   */
  readonly previous?: Observation | undefined;
  /** How long everything must have been healthy, in ms. Default: two election timers. */
  readonly settleMs?: number | undefined;
  /** Only the servers go down and the host stays up, so a file system in memory keeps its files. Default: false. */
  readonly keepsMemory?: boolean | undefined;
  /**
   * Warnings that do not shut the gate: codes of findings, or `"crashing"`. They still shut it if the quorum would depend on
   * a member that they name as slow or unreliable.
   */
  readonly accept?: readonly string[] | undefined;
};

/**
 * Returns whether a member may go down now, and why not.
 * @throws ClusterError `INVALID_CONFIG` for a name in `accept` that is unknown, or that can never be accepted.
 */
export function gate(observation: Observation, options: GateOptions = {}): GateVerdict {
  checkAccepted(options.accept);
  const now = judge(observation, options);
  const before = options.previous === undefined ? undefined : judge(options.previous, { expected: options.expected });
  const reasons: GateReason[] = [];
  const accepted: GateReason[] = [];
  for (const [database, judged] of now) {
    if (isOnlyObserved(judged)) continue;
    const add: Add = (code, text, accept, finding) => {
      const reason: GateReason = { code, database, text, ...(finding !== undefined && { finding }) };
      if (accept === undefined) return reasons.push(reason);
      return (options.accept?.includes(accept) === true ? accepted : reasons).push({ ...reason, accept });
    };
    const layout = whyNoCluster(judged);
    // A silent member may belong to a cluster, so it is judged as one below.
    if (layout !== undefined && judged.view.members.every(({ hasAnswered }) => hasAnswered)) {
      const why = whyNeeded(judged, options.member);
      const accept = judged.verdict.health === "not-applicable" ? "not-clustered" : undefined;
      if (why !== undefined) add("NOT_CLUSTERED", `${layout}, and ${why}`, accept);
      continue;
    }
    if (!checkAccess(judged, add)) continue;
    checkHealth(judged, options, add);
    checkWarnings(judged, observation.endedMs, options, add);
    checkComingBack(judged, options, add);
    checkReleases(judged, options, add);
    checkProgress(judged, before?.get(database), observation, options, add);
    if (options.member !== undefined) checkMember(judged, options.member, observation, add);
  }
  if (now.size === 0) reasons.push({ code: "NOT_ASKED", database: "", text: "no database was checked" });
  return {
    isOpen: reasons.length === 0,
    member: options.member,
    reasons,
    ...(accepted.length > 0 ? { accepted } : {}),
  };
}

type Add = (code: GateReasonCode, text: string, accept?: string, finding?: string) => unknown;

/** Without the status of a server that runs, every other reason would be a guess. */
function checkAccess({ view }: Judged, add: Add): boolean {
  const hidden = view.members.filter(
    ({ row, seen: { status } }) => row?.connected === true && status?.ok !== true && status?.error.code !== "TIMEOUT",
  );
  const [first] = hidden;
  if (first === undefined) return true;
  const { status } = first.seen;
  const why =
    status?.ok === false
      ? status.error.message
      : "Create a site file that describes how to reach the hosts: `ovnha init`";
  add(
    "NO_STATUS",
    `this check needs the control socket on ${hidden.map(({ member }) => member).join(", ")}${status?.ok === false ? ":" : "."} ${why}`,
  );
  return false;
}

function checkComingBack({ view }: Judged, { member, keepsMemory = false }: GateOptions, add: Add): void {
  for (const { seen } of view.members) {
    const lost = member === undefined || member === seen.member ? whyNotBack(seen, keepsMemory) : undefined;
    if (lost !== undefined) add("CANNOT_COME_BACK", lost);
  }
}

/** Under load, one member is often an entry ahead when the leader stops. If that is the newer one, neither can be elected. */
function checkReleases({ view: { leader, voices }, verdict }: Judged, { member }: GateOptions, add: Add): void {
  if (leader === undefined || (member ?? leader.member) !== leader.member) return;
  const others = voices.filter((voice) => voice !== leader);
  if (splitByPreVote(others, verdict.quorum.needed) === undefined) return;
  const releases = others.map(({ seen }) => `${seen.member} (${releaseOf(seen)})`).join(", ");
  const remedy = `Upgrade the followers first, or transfer leadership of only this database: \`ovnha drill --db ${verdict.database}\``;
  add(
    "MIXED_RELEASES",
    `${leader.member} is the leader, and its followers may fail to elect a new one because their versions differ: ${releases}. ${remedy}`,
  );
}

function checkHealth({ view, verdict }: Judged, options: GateOptions, add: Add): void {
  const { quorum, database } = verdict;
  for (const { member, status, failure, hasAnswered } of view.members) {
    if (!hasAnswered) add("MEMBER_SILENT", `${member} is not responding${failure === undefined ? "" : `: ${failure}`}`);
    else if (status === undefined) add("MEMBER_SILENT", `${member} returned no cluster/status output`);
    else if (status.state !== "cluster member")
      add("MEMBER_SILENT", `${member} has the status "${status.state ?? "unknown"}", expected "cluster member"`);
  }
  const leader = holds({ type: "one-leader", database }, { view, verdict });
  if (!leader.isHeld) add("NO_LEADER", leader.why);
  if (view.foreign.length > 0)
    add("TWO_CLUSTERS", `a different cluster is running on ${view.foreign.map(({ member }) => member).join(", ")}`);
  if (quorum.state !== "yes" && quorum.state !== "presumed") add("NO_QUORUM", QUORUM_PROBLEMS[quorum.state]);
  const wanted = options.expected?.members;
  const size = typeof wanted === "number" ? wanted : (wanted?.[database] ?? view.members.length);
  if (quorum.configured !== size)
    add("UNEXPECTED_SIZE", `the Raft configuration has ${plural(quorum.configured, "server")}, expected ${size}`);
  const change = changeUnderWay(view);
  if (change !== undefined) add("CHANGE_UNDER_WAY", change);
  for (const { member, seen } of view.members) {
    if (seen.storage?.ok === true && !seen.storage.value.ok) add("STORAGE", `${member}: ${seen.storage.value.text}`);
  }
}

function checkWarnings(judged: Judged, nowMs: number, { member }: GateOptions, add: Add): void {
  const loops = judged.view.members.flatMap(({ member: name, seen }) => {
    const text = whyCrashing(seen, nowMs);
    return text === undefined ? [] : [{ name, text }];
  });
  const crashing = loops.map(({ name }) => name);
  // A crash loop is reported below, under a name of its own.
  for (const finding of objectionsOf(judged).filter(({ code }) => code !== "crash-loop")) {
    const text = `${finding.code}${finding.members.length > 0 ? ` (${finding.members.join(", ")})` : ""}: ${finding.title}`;
    const accept = mayAccept(finding, judged, member, crashing) ? finding.code : undefined;
    // A finding that is not confirmed yet delays the restart until the next observation.
    add(finding.isConfirmed ? "FINDING" : "NOT_SETTLED", text, accept, finding.code);
  }
  for (const { text } of loops) add("CRASHING", text, keepsQuorum(judged, member, crashing) ? CRASHING : undefined);
}

/** Returns whether one of these names sets a reason aside. */
export function isAccepted({ accept }: GateReason, names: readonly string[] = []): boolean {
  return accept !== undefined && names.includes(accept);
}

/** Returns the text of a reason, with the option that sets it aside. */
export function withOption({ text, accept }: GateReason): string {
  return accept === undefined ? text : `${text} (to proceed anyway, add --accept ${accept})`;
}

function checkProgress(
  judged: Judged,
  before: Judged | undefined,
  observation: Observation,
  options: GateOptions,
  add: Add,
): void {
  const { view } = judged;
  const { leader } = view;
  if (leader?.status?.log === undefined) return;
  const settleMs = options.settleMs ?? SETTLE_TIMERS * view.timerMs;
  const past = before?.view.leader?.status;
  if (before === undefined || options.previous === undefined || past?.log === undefined) {
    add("NOT_SETTLED", "a second status sample is needed to confirm that all members have caught up");
    return;
  }
  const apartMs = soundElapsedBetween(options.previous, observation) ?? elapsedAtLeader(past, leader.status);
  if (apartMs === undefined && settleMs > 0) add("NOT_SETTLED", UNSOUND);
  else if (apartMs !== undefined && apartMs < settleMs)
    add(
      "NOT_SETTLED",
      `the cluster must stay healthy for ${formatDuration(settleMs)} (${formatDuration(apartMs)} so far)`,
    );
  if (before.view.leader?.member !== leader.member || past.term !== leader.status.term)
    add("NOT_SETTLED", `${leader.member} has only just become the leader`);
  // Under load some entries are always under way. All members must have those that were in the log one settle time ago.
  const mark = past.log.end - 1;
  const committed = leader.status.log.end - 1 - (leader.status.uncommitted ?? 0);
  if (committed < mark) add("NOT_COMMITTED", `the Raft log is committed only up to entry ${committed} of ${mark}`);
  for (const server of view.configured) {
    const line = lineOf(leader, server);
    if (line === undefined || line.isSelf) continue;
    if ((line.matchIndex ?? 0) < mark)
      add(
        "NOT_CAUGHT_UP",
        `${nameOf(server)} has acknowledged the Raft log only up to entry ${line.matchIndex ?? 0} of ${mark}`,
      );
    if (line.lastMessageMs !== undefined && line.lastMessageMs > view.timerMs)
      add("TOO_OLD", `the leader has had no message from ${nameOf(server)} for ${formatDuration(line.lastMessageMs)}`);
  }
  for (const { member, status } of view.voices) {
    if (status?.log === undefined) continue;
    const applied = status.log.end - 1 - (status.unapplied ?? 0);
    if (applied < mark)
      add("NOT_CAUGHT_UP", `${member} has applied the Raft log only up to entry ${applied} of ${mark}`);
  }
}

const QUORUM_PROBLEMS = {
  no: "the cluster has no quorum",
  "at-risk": "a majority of the members is running, but has no leader or has not acknowledged recent writes",
  own: "the quorum belongs to a cluster that appears to have been bootstrapped by mistake",
  unknown: "too few members responded to confirm a quorum",
  "not-applicable": "the database is not clustered",
} as const;

/** The wall clock can be changed between two observations, so it does not count. */
const UNSOUND =
  "the two status samples come from different machines, so the time between them is unknown. Take both on the same machine";

/** The time between two statuses of a leader by its own clock: each says how long ago it won its election. */
function elapsedAtLeader(before: ClusterStatus, now: ClusterStatus): number | undefined {
  const [past, present] = [before.electionWon?.agoMs, now.electionWon?.agoMs];
  const isSame = before.serverId?.uuid === now.serverId?.uuid && before.term === now.term && now.role === "leader";
  if (!isSame || past === undefined || present === undefined || present < past) return undefined;
  return present - past;
}

function checkMember({ view, verdict }: Judged, member: string, { databases }: Observation, add: Add): void {
  const own = verdict.quorum.voters.find((voter) => voter.member === member);
  if (!view.members.some((one) => one.member === member)) {
    // A member may serve only the other database. That is certain if every voter of this one is another member.
    const isElsewhere = databases.some(({ members }) => members.some((one) => one.member === member));
    const areAllKnown = verdict.quorum.voters.every((voter) => voter.member !== undefined);
    if (!isElsewhere || !areAllKnown) add("NOT_ASKED", `${member} is not among the members that were checked`);
    return;
  }
  // A member without a vote in this database is not needed.
  if (own === undefined) return;
  const { live, needed } = verdict.quorum;
  const left = own.liveness === "live" ? live - 1 : live;
  if (left < needed)
    add("QUORUM_AFTER", `stopping ${member} would leave ${plural(left, "live member")}, but the quorum is ${needed}`);
}
