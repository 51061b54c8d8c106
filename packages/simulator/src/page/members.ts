/** What the trace has told about each member so far. The ring and the lanes both follow it, so they cannot disagree. */
import type { ProcessState, TraceEvent } from "../run/trace.ts";

/** `wiped`: it is down and has no database file. */
export type MemberState = "leader" | "follower" | "candidate" | "joining" | "wiped" | Exclude<ProcessState, "running">;

export type Told = {
  readonly name: string;
  role: "leader" | "follower" | "candidate";
  process: ProcessState;
  sid: string | undefined;
  /** The id with which it has asked to join, until it is a member. A restart does not end that. */
  joiningSid: string | undefined;
  term: number;
  commitIndex: number | undefined;
  cutTo: readonly string[];
};

export function stateOf({ process: state, sid, role, joiningSid }: Told): MemberState {
  if (state === "down" && sid === undefined) return "wiped";
  if (state !== "running") return state;
  return role === "follower" && joiningSid !== undefined && joiningSid === sid ? "joining" : role;
}

/** Applies an event. Returns the member that it is about, if there is one. */
export function follow(members: Map<string, Told>, event: TraceEvent): Told | undefined {
  const name = event.type === "message" ? event.from : "member" in event ? event.member : "";
  if (!members.has(name) && (event.type === "start" || event.type === "state")) {
    const unknown = { sid: undefined, joiningSid: undefined, commitIndex: undefined };
    members.set(name, { name, role: "follower", process: "down", term: 0, cutTo: [], ...unknown });
  }
  const member = members.get(name);
  if (member === undefined) return undefined;
  if (event.type === "state") Object.assign(member, { process: event.process, sid: event.sid, cutTo: event.cutTo });
  else if (event.type === "start") {
    member.role = "follower";
    if (event.origin === "join") Object.assign(member, { joiningSid: event.sid, term: 0 });
  } else if (event.type === "joined") member.joiningSid = undefined;
  else if (event.type === "stop") member.commitIndex = undefined;
  else if (event.type === "commit") member.commitIndex = event.index;
  else if (event.type === "role") Object.assign(member, { role: event.role, term: event.term });
  else if (event.type === "message") member.term = Math.max(member.term, event.term);
  return member;
}

export type StateChange = { readonly fromUs: number; readonly state: MemberState };

/** Returns every change of the state of each member. */
export function stateChanges(trace: readonly TraceEvent[]): Map<string, StateChange[]> {
  const members = new Map<string, Told>();
  const changes = new Map<string, StateChange[]>();
  for (const event of trace) {
    if (event.type === "message" || event.type === "commit") continue;
    const member = follow(members, event);
    if (member === undefined) continue;
    const own = changes.get(member.name) ?? [];
    changes.set(member.name, own);
    if (own.at(-1)?.fromUs === event.atUs) own.pop();
    const state = stateOf(member);
    if (own.at(-1)?.state !== state) own.push({ fromUs: event.atUs, state });
  }
  return changes;
}
