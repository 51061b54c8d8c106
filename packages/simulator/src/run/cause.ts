/** Why a cluster takes writes or does not, at any moment of a run. Everything is derived from the trace. */
import { majority } from "@ovnha/raft/internal";
import type { Outage, ProcessState, Run, TraceEvent } from "./trace.ts";

/** A configured server id. `ghost`: no disk has this id any more. `cut`: a link to `seenBy` is cut, in either direction. */
type SimulatedVoter = {
  readonly sid: string;
  /** The member that has the id, or that had it last. */
  readonly member: string;
  readonly state: "reachable" | "cut" | "ghost" | Exclude<ProcessState, "running">;
};

/** The votes of a cluster from `fromUs` until its next change. */
export type Cause = {
  readonly fromUs: number;
  /** Whose configuration and links count: the leader, or else the running member that is closest to a majority. */
  readonly seenBy: string | undefined;
  /** The leader of the newest term, if it reaches a majority. */
  readonly leader: string | undefined;
  readonly voters: readonly SimulatedVoter[];
  /** Voters that run and have an uncut link to `seenBy`, which counts itself. Their sessions may still be closed. */
  readonly reachable: number;
  readonly needed: number;
  readonly ghosts: number;
  /** One sentence without a full stop, such as "1 voter is reachable and 2 are needed, because m1 and m2 are down". */
  readonly text: string;
};

/** A run, or `{ trace: world.trace.events }` of a world that still runs. The level of the trace must not be `none`. */
type Traced = Pick<Run, "trace">;

type State = Extract<TraceEvent, { readonly type: "state" }>;

/** What the trace has told about one Raft group so far. */
type Group = {
  readonly states: Map<string, State>;
  /** The term of each member that believes that it leads. */
  readonly leads: Map<string, number>;
  readonly owners: Map<string, string>;
  /** The member that each writer is connected to. */
  readonly writers: Map<string, string>;
  /** The last configuration that a member reported. It counts while no member runs. */
  voters: readonly string[];
  lastLeader: string | undefined;
};

/** Returns the cause at a moment of a run. With several groups, it is that of the group that is worst off. */
export function causeAt(run: Traced, atUs: number): Cause {
  return causesOf(run, atUs).at(-1) ?? causeOf(newGroup(), 0);
}

/** Returns every change of the cause until `toUs`, in the order of time. */
export function causesOf(run: Traced, toUs: number = Number.POSITIVE_INFINITY): Cause[] {
  return changesOf(run, toUs, (groups, fromUs) => groups.map((group) => causeOf(group, fromUs)).reduce(worse));
}

function changesOf({ trace }: Traced, toUs: number, describe: (groups: Group[], fromUs: number) => Cause): Cause[] {
  const groups = new Map<string, Group>();
  const causes: Cause[] = [];
  let changedUs: number | undefined;
  const settle = (fromUs: number): void => {
    const cause = describe([...groups.values()], fromUs);
    if (JSON.stringify({ ...causes.at(-1), fromUs }) !== JSON.stringify(cause)) causes.push(cause);
    changedUs = undefined;
  };
  for (const event of trace) {
    if (event.atUs > toUs) break;
    if (event.type !== "state" && event.type !== "role" && event.type !== "stop" && event.type !== "writer") continue;
    if (changedUs !== undefined && event.atUs > changedUs) settle(changedUs);
    // With groups, members have names such as nb-m1.
    const tag = event.member.replace(/m\d+$/, "");
    const group = groups.get(tag) ?? newGroup();
    groups.set(tag, group);
    follow(group, event);
    changedUs = event.atUs;
  }
  if (changedUs !== undefined) settle(changedUs);
  return causes;
}

/**
 * Returns the cause of each outage of a run: the one that held for most of it, or the last one if the outage did not end.
 * Undefined for an outage that the trace does not cover.
 */
export function outageCauses(run: Pick<Run, "trace" | "outages" | "isTraceCut">): (Cause | undefined)[] {
  const causes = changesOf(run, Number.POSITIVE_INFINITY, whyWritesWait);
  const coveredUs = run.isTraceCut ? (run.trace.at(-1)?.atUs ?? 0) : Number.POSITIVE_INFINITY;
  return run.outages.map((outage) => (outage.toUs > coveredUs ? undefined : mainCause(causes, outage)));
}

/** While a leader has a majority, the votes do not explain an outage, so the sentence goes on with the writers. */
function whyWritesWait(groups: readonly Group[], fromUs: number): Cause {
  const all = groups.map((group) => ({ group, cause: causeOf(group, fromUs) }));
  const worst = all.map(({ cause }) => cause).reduce(worse);
  if (worst.leader === undefined) return worst;
  for (const { group, cause } of all) {
    const why = whyStranded(group, cause);
    if (why !== undefined) return { ...cause, text: `${cause.text}; ${why}` };
  }
  return { ...worst, text: `${worst.text}; a disk or a link is slow, or members have yet to reconnect or catch up` };
}

/** Undefined if a writer is connected to a member that reaches the leader. */
function whyStranded({ writers, states }: Group, { voters, leader }: Cause): string | undefined {
  const members = [...writers.values()];
  const voterOf = (member: string): SimulatedVoter | undefined =>
    voters.find(({ sid }) => sid === states.get(member)?.sid);
  if (members.some((member) => voterOf(member)?.state === "reachable")) return undefined;
  const [member] = members;
  if (member === undefined) return "no writer is connected to a member";
  return `a writer is still waiting for ${member}${voterOf(member) === undefined ? `, which is not in the Raft configuration of ${leader}` : ""}`;
}

function mainCause(causes: readonly Cause[], { fromUs, toUs, healed }: Outage): Cause | undefined {
  if (!healed) return causes.findLast((cause) => cause.fromUs <= toUs);
  const held = new Map<string, number>();
  let [main, mostUs]: [Cause | undefined, number] = [undefined, 0];
  for (const [i, cause] of causes.entries()) {
    const us = Math.min(toUs, causes[i + 1]?.fromUs ?? toUs) - Math.max(fromUs, cause.fromUs);
    if (us <= 0) continue;
    const sumUs = (held.get(cause.text) ?? 0) + us;
    held.set(cause.text, sumUs);
    if (sumUs > mostUs) [main, mostUs] = [cause, sumUs];
  }
  return main;
}

function newGroup(): Group {
  return {
    states: new Map(),
    leads: new Map(),
    owners: new Map(),
    writers: new Map(),
    voters: [],
    lastLeader: undefined,
  };
}

function follow(
  group: Group,
  event: Extract<TraceEvent, { readonly type: "state" | "role" | "stop" | "writer" }>,
): void {
  const { member } = event;
  if (event.type === "state") {
    group.states.set(member, event);
    if (event.sid !== undefined) group.owners.set(event.sid, member);
    if (isVoter(event)) group.voters = event.voters;
  } else if (event.type === "writer") {
    if (event.up) group.writers.set(event.client, member);
    else group.writers.delete(event.client);
  } else if (event.type === "role" && event.role === "leader") {
    group.leads.set(member, event.term);
    group.lastLeader = member;
  } else group.leads.delete(member);
}

/** A member that joins reads the log from its beginning. Until it finds its own id, its configuration is an old one. */
function isVoter({ sid, voters }: State): boolean {
  return sid !== undefined && voters.includes(sid);
}

function worse(a: Cause, b: Cause): Cause {
  const rank = ({ reachable, needed, leader }: Cause): number => reachable - needed + (leader === undefined ? 0 : 100);
  return rank(b) < rank(a) ? b : a;
}

function causeOf(group: Group, fromUs: number): Cause {
  const { states, leads } = group;
  const views = [...states.values()]
    .filter((state) => state.process === "running" && (isVoter(state) || leads.has(state.member)))
    .map((state) => viewOf(group, state));
  const newestTerm = Math.max(...leads.values());
  const led = views.find(
    ({ seenBy = "", reachable, needed }) => leads.get(seenBy) === newestTerm && reachable >= needed,
  );
  const [closest = viewOf(group, undefined)] = views.sort((a, b) => b.reachable - b.needed - (a.reachable - a.needed));
  const view = { ...(led ?? closest), leader: led?.seenBy };
  return { fromUs, ...view, text: textOf(group, view) };
}

type View = Omit<Cause, "fromUs" | "leader" | "text">;

function viewOf({ states, owners, voters: last }: Group, from: State | undefined): View {
  const voters = (from?.voters ?? last).map((sid): SimulatedVoter => {
    const member = owners.get(sid) ?? sid.slice(0, 4);
    const other = states.get(member);
    if (other?.sid !== sid) return { sid, member, state: "ghost" };
    if (other.process !== "running") return { sid, member, state: other.process };
    const isCut = from !== undefined && (from.cutTo.includes(member) || other.cutTo.includes(from.member));
    return { sid, member, state: isCut ? "cut" : "reachable" };
  });
  const count = (wanted: SimulatedVoter["state"]): number => voters.filter(({ state }) => state === wanted).length;
  return {
    seenBy: from?.member,
    voters,
    reachable: count("reachable"),
    needed: majority(voters.length),
    ghosts: count("ghost"),
  };
}

function textOf(group: Group, view: View & Pick<Cause, "leader">): string {
  const { lastLeader = "", leads, states } = group;
  const { reachable, needed, leader, voters } = view;
  if (voters.length === 0) return "the trace has no Raft configuration";
  const have = reachable === 1 ? "1 voter is" : `${reachable} voters are`;
  const votes = `${have} reachable and ${needed} ${needed === 1 ? "is" : "are"} needed`;
  const missing = reasonsOf(view);
  if (reachable < needed) return `${votes}, because ${listed(missing)}`;
  if (leader !== undefined)
    return `${leader} is the leader: ${votes}${missing.length === 0 ? "" : `; ${listed(missing)}`}`;
  const own = voters.filter(({ member }) => member === lastLeader);
  const lost = whyLost(view, own);
  const stale = leads.has(lastLeader) ? states.get(lastLeader) : undefined;
  if (lost === undefined && stale?.process === "running") {
    const its = viewOf(group, stale);
    return `${votes}, but the leader ${lastLeader} reaches only ${its.reachable}: ${listed(reasonsOf(its))}`;
  }
  const present = voters.filter(({ state }) => state === "reachable").map(({ member }) => member);
  const newer = present.filter((member) => states.get(member)?.preVote === true);
  const older = present.filter((member) => !newer.includes(member));
  if (newer.length > 0 && newer.length < needed)
    return `${votes}, but OVS before 3.3 (${listed(older)}) rejects the pre-votes of ${listed(newer)}. The election deadlocks if the older version's log is too far behind to win`;
  if (lost === undefined) return `${votes}, but they have not elected a leader`;
  return `${votes}, but they have not replaced the leader yet: ${lost}`;
}

/** Why the last leader is missing; undefined if it is not. `own` has its server ids. */
function whyLost(view: View, own: readonly SimulatedVoter[]): string | undefined {
  const last = own.at(-1);
  if (last === undefined || own.some(({ state }) => state === "reachable")) return undefined;
  // The others have a quorum, so the stale ID that the leader left is not what they wait for.
  if (last.state === "ghost") return `${last.member} was stopped and lost its database`;
  return reasonsOf({ ...view, voters: [last] })[0];
}

const STATE_WORDS = { down: "down", frozen: "frozen", muted: "muted", failed: "in a failed state" } as const;

/** One clause for each reason why voters are missing. */
function reasonsOf({ voters, seenBy }: View): string[] {
  const having = (wanted: string): string[] => voters.filter(({ state }) => state === wanted).map((v) => v.member);
  const names = (members: readonly string[]): string =>
    listed([...new Set(members)].sort((a, b) => a.length - b.length || (a < b ? -1 : 1)));
  const reasons = Object.entries({ ...STATE_WORDS, cut: `cut off from ${seenBy}` }).flatMap(([state, words]) => {
    const members = having(state);
    return members.length === 0 ? [] : [`${names(members)} ${members.length === 1 ? "is" : "are"} ${words}`];
  });
  const ghosts = having("ghost");
  if (ghosts.length === 1) reasons.push(`the stale server ID of ${names(ghosts)} still counts toward the quorum`);
  if (ghosts.length > 1)
    reasons.push(`${ghosts.length} stale server IDs of ${names(ghosts)} still count toward the quorum`);
  return reasons;
}

function listed(items: readonly string[]): string {
  if (items.length < 2) return items.join("");
  const and = items.some((item) => item.includes(" ")) ? ", and " : " and ";
  return `${items.slice(0, -1).join(", ")}${and}${items.at(-1)}`;
}
