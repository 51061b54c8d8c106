/** Whether a condition holds in an observation. A condition that the observation does not show does not hold. */
import {
  assess,
  type DatabaseHistory,
  type DatabaseVerdict,
  type Expected,
  type History,
  type MemberView,
  type Observation,
  showsStopped,
  type Voter,
} from "@ovnha/cluster/core";
import {
  arrivalsOf,
  type DatabaseView,
  judgeTime,
  keyOf,
  lineOf,
  linkState,
  majorityOf,
  type Moment,
  momentOf,
  type Site,
  viewDatabase,
} from "@ovnha/cluster/internal/core";
import { plural } from "@ovnha/client/util/plural";
import { formatDuration } from "@ovnha/client/util/quantities";
import { isObjection } from "@ovnha/cluster/internal";
import type { Condition } from "../plan/condition.ts";
import { fileFailure } from "./file-conditions.ts";

export type Held = {
  readonly isHeld: boolean;
  readonly why: string;
  /** It does not hold because a file has changed since the plan was made. */
  readonly isOutdated?: true;
};

/** One database with its verdict. */
export type Judged = {
  readonly view: DatabaseView;
  readonly verdict: Pick<DatabaseVerdict, "database" | "quorum" | "findings" | "health"> &
    Partial<Pick<DatabaseVerdict, "leader">>;
  /** Keys of the servers to which another member had a link within the last two election rounds. */
  readonly linkedLately?: ReadonlySet<string>;
};

export type JudgeOptions = {
  readonly expected?: Expected | undefined;
  readonly history?: History | undefined;
  readonly nowMs?: number | undefined;
};

/** Adds what the site expects, unless the options say what is expected. */
export function expectedBy<T extends JudgeOptions>({ expected }: Pick<Site, "expected">, options: T): T {
  return options.expected === undefined && expected !== undefined ? { ...options, expected } : options;
}

/** The election timer that the site file gives for a database, in ms. A backup does not have it. */
export function expectedTimerMs({ expected }: Pick<JudgeOptions, "expected">, database: string): number | undefined {
  const timer = expected?.electionTimerMs;
  return typeof timer === "number" ? timer : timer?.[database];
}

export function judge(observation: Observation, options: JudgeOptions = {}): Map<string, Judged> {
  const verdict = assess(observation, options);
  const judged = new Map<string, Judged>();
  for (const seen of observation.databases) {
    const one = verdict.databases.find(({ database }) => database === seen.database);
    if (one === undefined) continue;
    const past = options.history?.databases[seen.database];
    const clusterId = options.expected?.clusterIds?.[seen.database] ?? past?.clusterId;
    const view = viewDatabase(seen, { ...past, clusterId });
    const now = momentOf(observation, verdict.atMs);
    judged.set(seen.database, { view, verdict: one, linkedLately: linkedLately(view, past, now) });
  }
  return judged;
}

/** The time in which a live server sends at least one message, in ms: two election rounds. */
const roundsMs = ({ timerMs }: Pick<DatabaseView, "timerMs">): number => 2 * timerMs + 1_000;

/** The longest time until all members notice that a server has stopped, in ms. */
export function silenceMs(view: Pick<DatabaseView, "timerMs">): number {
  return roundsMs(view) + view.timerMs + 5_000;
}

function linkedLately(view: DatabaseView, past: DatabaseHistory | undefined, now: Moment): Set<string> {
  const samples = past?.samples ?? [];
  const nowMs = judgeTime(samples.at(-1), now);
  return new Set(samples.filter(({ atMs }) => nowMs - atMs < roundsMs(view)).flatMap(({ linked = [] }) => linked));
}

const yes = (why: string): Held => ({ isHeld: true, why });
const no = (why: string): Held => ({ isHeld: false, why });

/** A server is silent if two members miss it, and no member has heard it. */
export function isSilent(voter: Voter): Held {
  const who = voter.silentTo.join(", ");
  if (voter.heardBy.length > 0 && !voter.isGhost)
    return no(`server ${voter.short} is still in contact with ${voter.heardBy.join(", ")}`);
  if (voter.liveness !== "silent") return no(`cannot confirm that server ${voter.short} is down`);
  if (voter.silentTo.length < 2)
    return no(
      `two members must report that server ${voter.short} is not ` +
        `responding${who === "" ? "" : `, but only ${who} does`}`,
    );
  return yes(`not responding to ${who}`);
}

/**
 * Whether a server counts as dead: it is silent to two members, and no member has a link to it or has heard it within two
 * election rounds. The links do not matter for an old id whose address now belongs to another server.
 */
export function isDead(voter: Voter, { view, linkedLately }: Judged): Held {
  const silence = isSilent(voter);
  if (!silence.isHeld || voter.isGhost) return silence;
  const server = view.configured.find(({ key }) => key === voter.key);
  if (server === undefined) return silence;
  const alive = answersItself(voter, view);
  if (alive !== undefined) return alive;
  for (const voice of view.voices) {
    if (voice === server.view) continue;
    if (linkState(voice, server) === "up") return no(`${voice.member} still has a connection to server ${voter.short}`);
    const age = lineOf(voice, server)?.lastMessageMs;
    if (age !== undefined && age <= roundsMs(view))
      return no(`${voice.member} received a message from server ${voter.short} ${formatDuration(age)} ago`);
  }
  if (linkedLately?.has(voter.key) === true)
    return no(`server ${voter.short} was connected a moment ago, so try again shortly`);
  return silence;
}

/** A server that is cut off is silent to all members. It returns with its link, unless its id was removed. */
function answersItself({ key }: Voter, { configured }: DatabaseView): Held | undefined {
  const own = configured.find((server) => server.key === key)?.view;
  return own?.hasAnswered === true
    ? no(`${own.member} is running but cut off from the other members, so repair its network connection`)
    : undefined;
}

/** Judges one condition by an observation. */
export function checkCondition(condition: Condition, observation: Observation, options: JudgeOptions = {}): Held {
  const judged = judge(observation, options).get(condition.database);
  return judged === undefined ? no(`no status was collected for ${condition.database}`) : holds(condition, judged);
}

export function holds(condition: Condition, judged: Judged): Held {
  const { view, verdict } = judged;
  switch (condition.type) {
    case "one-leader":
      return oneLeader({ view, verdict });
    case "leads":
      return view.leader?.member === condition.member
        ? yes(`${condition.member} is the leader`)
        : no(
            `${condition.member} is no longer the leader ` +
              `(${view.leader === undefined ? "there is none" : `${view.leader.member} is`}), so run the command again`,
          );
    case "follows": {
      const leader = view.leader?.member;
      return {
        isHeld: leader !== undefined && leader !== condition.member,
        why: `${leader ?? "no member"} is the leader`,
      };
    }
    case "no-leader": {
      const back = view.members.find(({ member, hasAnswered }) => hasAnswered && condition.away.includes(member));
      if (back !== undefined) return no(`${back.member} should be stopped, but is responding`);
      const leader = view.members.find(
        ({ clusterId, status, row }) =>
          clusterId === condition.clusterId && (status?.role === "leader" || row?.leader === true),
      );
      return leader === undefined ? yes("there is no leader") : no(`${leader.member} is the leader`);
    }
    case "spare": {
      const { voters, needed } = verdict.quorum;
      const others = voters.filter(
        ({ member, liveness }) =>
          liveness === "live" && member !== undefined && member !== condition.member && caughtUp(judged, member).isHeld,
      );
      return {
        isHeld: others.length >= needed,
        why: `${plural(others.length, "other member")} caught up, ${needed} needed for a quorum`,
      };
    }
    case "answers":
      return view.members.some(({ member, status }) => member === condition.member && status !== undefined)
        ? yes("is responding")
        : no(`${condition.member} is not responding`);
    case "unheard": {
      const voter = verdict.quorum.voters.find(({ key }) => key === condition.server);
      if (voter === undefined || voter.isGhost) return yes("no server has this ID");
      if (voter.heardBy.length > 0)
        return no(`server ${voter.short} is still in contact with ${voter.heardBy.join(", ")}`);
      return answersItself(voter, view) ?? yes("no member is in contact with the server");
    }
    case "has-file":
    case "same-cluster":
    case "no-newer-file": {
      const failure = fileFailure(condition, view);
      return failure === undefined ? yes("the database file is as expected") : { isHeld: false, ...failure };
    }
    case "quorum-without":
      return quorumHoldsWithout(verdict.quorum.voters, condition.server);
    case "tolerance": {
      const left = verdict.quorum.toleranceLeft;
      return left >= condition.least
        ? yes(`the cluster tolerates ${plural(left, "failure")}`)
        : no(`the cluster tolerates ${plural(left, "failure")}, but must tolerate ${condition.least}`);
    }
    case "caught-up":
      return isOnlyObserved(judged) ? yes("the standalone server is responding") : caughtUp(judged, condition.member);
    case "others-live": {
      const silent = verdict.quorum.voters.filter(
        ({ liveness, member, key, isGhost }) =>
          liveness === "silent" &&
          !isGhost &&
          !condition.except.includes(member ?? key) &&
          !condition.except.includes(key),
      );
      return silent.length === 0
        ? yes("all other members are up")
        : no(`not responding: ${silent.map(({ member, short }) => member ?? short).join(", ")}`);
    }
    case "absent":
      return absent(view, condition.server);
    case "silent": {
      const voter = verdict.quorum.voters.find(({ key }) => key === condition.server);
      return voter === undefined
        ? no(`server ${condition.server} is not in the Raft configuration`)
        : isDead(voter, judged);
    }
    case "timer": {
      const others = view.voices.filter(
        ({ status }) => status?.electionTimer?.ms !== condition.ms || status.electionTimer.changingToMs !== undefined,
      );
      if (view.voices.length === 0) return no("no member returned `cluster/status` output");
      return others.length === 0
        ? yes(`the election timer is ${condition.ms} ms on all members`)
        : no(`the election timer has not changed yet on ${others.map(({ member }) => member).join(", ")}`);
    }
    case "no-change-under-way": {
      const change = changeUnderWay(view);
      return change === undefined ? yes("no change is in progress") : no(change);
    }
    case "staying": {
      const status = view.voices.find((one) => one.member === condition.member)?.status;
      return status?.state === "cluster member" || status?.state?.startsWith("disconnected") === true
        ? yes("is a member")
        : no(`the Raft status of ${condition.member} is "${status?.state ?? "unknown"}"`);
    }
    case "stopped": {
      const member = view.members.find((one) => one.member === condition.member);
      if (member === undefined) return no(`${condition.member} was not queried`);
      return isStopped(member);
    }
    case "healthy": {
      // A problem that was seen only once is not confirmed, but the cluster does not count as healthy either.
      const wrong = verdict.findings.filter(isObjection);
      return wrong.length === 0 && (verdict.health === "ok" || verdict.health === "warning")
        ? yes("healthy")
        : no(wrong.map(({ code }) => code).join(", ") || verdict.health);
    }
  }
}

/** Whether no process listens at the member's sockets. A server that hangs is not stopped, nor one that cannot be reached. */
export function isStopped({ member, seen, isUnreachable }: MemberView): Held {
  if (!isUnreachable) return no(`${member} is still responding`);
  for (const answer of [seen.status, seen.server]) {
    if (answer === undefined || answer.ok) continue;
    if (!showsStopped(answer.error))
      return no(`${member} is not responding, but may still be running: ${answer.error.message}`);
  }
  return yes("no process is listening on the server's sockets");
}

function quorumHoldsWithout(voters: readonly Voter[], key: string): Held {
  const { live, needed, configured } = quorumWithout(voters, key);
  const text = `${live} of ${plural(configured, "other server")} up, ${needed} needed for a quorum`;
  return configured > 0 && live >= needed ? yes(text) : no(text);
}

/** The quorum of the cluster without one of its servers, named by its key `short@address`. */
export function quorumWithout(
  voters: readonly Voter[],
  key: string,
): { configured: number; needed: number; live: number } {
  const rest = voters.filter((voter) => voter.key !== key);
  return {
    configured: rest.length,
    needed: majorityOf(rest.length),
    live: rest.filter(({ liveness }) => liveness === "live").length,
  };
}

function oneLeader({ view, verdict }: Judged): Held {
  const { leader } = view;
  if (leader === undefined) return no("there is no leader");
  if (verdict.quorum.state !== "yes" && verdict.quorum.state !== "presumed")
    return no(`the cluster has no confirmed quorum (quorum: ${verdict.quorum.state})`);
  const server = view.configured.find((one) => one.view === leader);
  // Servers that the leader does not list do not count.
  const voters = view.voices.filter((voice) => view.configured.some((one) => one.view === voice));
  const others = voters.filter((voice) => voice !== leader && voice.status?.leader !== server?.nickname);
  // Nicknames differ if addresses are sockets. The short id of the member always matches.
  const apart = others.filter(
    ({ status }) => status?.leader !== leader.short && status?.leader !== leader.status?.nickname,
  );
  const following = verdict.quorum.voters.filter(
    ({ member, liveness }) => liveness !== "silent" && !apart.some((voice) => voice.member === member),
  );
  return following.length >= verdict.quorum.needed
    ? yes(`${leader.member} is the leader in term ${leader.status?.term}`)
    : no(`not following the current leader: ${apart.map(({ member }) => member).join(", ")}`);
}

/** Whether it is one standalone server without a fault. It has no quorum or standby to wait for, so it may go down at any time. */
export function isOnlyObserved({ view, verdict }: Judged): boolean {
  return view.members.length === 1 && verdict.health === "not-applicable";
}

function caughtUp({ view }: Judged, name: string): Held {
  const member = view.members.find((one) => one.member === name);
  const status = member?.status;
  if (member === undefined || status === undefined) return no(`${name} returned no \`cluster/status\` output`);
  if (!view.voices.includes(member)) return no(`${name} is not in this cluster`);
  if (status.state !== "cluster member") return no(`the Raft status of ${name} is "${status.state}"`);
  const { leader } = view;
  if (leader === undefined) return no("there is no leader");
  if (member === leader) return yes("is the leader");
  if (status.leader === undefined || status.leader === "unknown") return no(`${name} does not know of a leader`);
  const line = leader.status?.servers?.find(
    ({ short, address }) => short === member.short && address === member.address,
  );
  if (line === undefined) return no(`${name} is not in the leader's Raft configuration`);
  const last = (leader.status?.log?.end ?? 0) - 1;
  // Entries that are not committed yet are not missing at this member.
  const committed = last - (leader.status?.uncommitted ?? 0);
  if ((line.matchIndex ?? 0) < committed)
    return no(`${name} is still catching up (log index ${line.matchIndex ?? 0} of ${committed})`);
  return yes(`caught up to log index ${line.matchIndex}`);
}

/** Its own status does not count: a server that was removed while it was down still lists itself. */
function absent({ voices, leader, configured }: DatabaseView, key: string): Held {
  const [short = "", address = ""] = splitKey(key);
  // Servers that the leader does not list do not count: of two removed servers, each still lists the other.
  const isListed = (voice: MemberView): boolean =>
    leader === undefined || configured.some((server) => server.view === voice);
  const others = voices.filter((voice) => isListed(voice) && (voice.short !== short || voice.address !== address));
  const knowing = others.filter(({ status }) => !status?.servers?.some((line) => keyOf(line) === key));
  // A member behind a cut link, or with a full disk, learns of the removal when it is back.
  const isCommitted =
    leader !== undefined && knowing.includes(leader) && knowing.length >= majorityOf(configured.length);
  for (const voice of isCommitted ? knowing : others) {
    const { member, status } = voice;
    if (!knowing.includes(voice)) return no(`${member} still lists server ${short} at ${address}`);
    if (status?.removing !== undefined && keyOf(status.removing) === key)
      return no(`${member} is still removing server ${short}`);
    if (status?.adding.some((one) => keyOf(one) === key)) return no(`${member} is adding server ${short}`);
  }
  return others.length === 0
    ? no("no other member returned `cluster/status` output")
    : yes(`no member lists server ${short}`);
}

export function splitKey(key: string): [short: string, address: string] {
  const at = key.indexOf("@");
  return [key.slice(0, at), key.slice(at + 1)];
}

export function changeUnderWay({ voices }: DatabaseView): string | undefined {
  const [arrival] = arrivalsOf(voices).values();
  if (arrival !== undefined) return `${arrival.saidBy} is adding server ${arrival.short}`;
  for (const { member, status } of voices) {
    if (status?.removing !== undefined) return `${member} is removing server ${status.removing.short}`;
    if (status?.electionTimer?.changingToMs !== undefined) return `${member} is changing the election timer`;
    if (status?.state === "leaving cluster") return `${member} is leaving the cluster`;
  }
  return undefined;
}
