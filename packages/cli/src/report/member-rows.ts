/** The members of one database, as the table of the terminal and that of the page show them. */
import type {
  ClusterStatus,
  DatabaseObservation,
  DatabaseVerdict,
  MemberObservation,
  Voter,
} from "@ovnha/cluster/core";
import { serverRowOf, statusOf, viewDatabase } from "@ovnha/cluster/internal/core";
import { duration } from "../terminal/text.ts";
import { stateOf } from "./state.ts";

/** The state of a member with another cluster id, however well that cluster works. */
export const OTHER_CLUSTER = "other cluster";
/** The state of a server ID that is still in the Raft configuration, although its member has a new one. */
export const STALE_ID = "stale ID";

const LIVENESS_WORDS = { live: "up", silent: "no contact", unknown: "unknown" } as const;

/** A text is empty if it is not known. */
export type MemberRow = {
  /** Undefined for a configured server that the site does not name. */
  readonly name: string | undefined;
  readonly role: string;
  readonly state: string;
  readonly isWell: boolean;
  readonly id: string;
  readonly address: string;
  /** From the leader: entries not yet acknowledged, and the time since the last message. */
  readonly behind: string;
  readonly heard: string;
  readonly links?: { readonly up: number; readonly down: number } | undefined;
  /** The last entry of its log. */
  readonly index?: number | undefined;
  readonly answers: string;
};

/** Returns the members of the site, and then the configured servers that it does not name. */
export function memberRows(seen: DatabaseObservation, judged: DatabaseVerdict | undefined): MemberRow[] {
  const foreign = viewDatabase(seen, { clusterId: judged?.clusterId }).foreign.map((view) => view.seen);
  const own = seen.members.filter((member) => !foreign.includes(member));
  const leader = own.map(statusOf).find((status) => isLeader(status, judged));
  const voters = judged?.quorum.voters ?? [];
  const voterOf = ({ member }: MemberObservation): Voter | undefined => voters.find((each) => each.member === member);
  return [
    ...seen.members.map((member) => ({
      ...memberRow(member, voterOf(member), leader),
      ...outsideCluster(member, judged),
      ...(foreign.includes(member) ? { state: OTHER_CLUSTER, isWell: false } : {}),
    })),
    ...voters.filter(({ member }) => member === undefined).map((voter) => unnamedRow(voter, leader)),
  ];
}

/** In `_Server`, every standalone server is connected, also a standby that is cut off. */
function outsideCluster(seen: MemberObservation, judged: DatabaseVerdict | undefined): Partial<MemberRow> {
  const role = judged?.layout?.roles[seen.member];
  if (role === "relay") return { role };
  if (role === "active")
    return {
      role: Object.keys(judged?.layout?.roles ?? {}).length > 1 ? role : "standalone",
      state: "read-write",
      isWell: true,
    };
  if (role !== "standby") return {};
  const { sync, rows } = seen.standalone ?? {};
  if (sync?.isReplicating === false) return { role, state: "disconnected", isWell: false };
  if (rows?.behind === undefined) return { role, state: "read-only", isWell: true };
  return rows.behind.length > 0
    ? { role, state: "behind", isWell: false }
    : { role, state: "replicating", isWell: true };
}

/** If two members report that they lead, the one with the higher term does. */
function isLeader(status: ClusterStatus | undefined, judged: DatabaseVerdict | undefined): boolean {
  return status?.role === "leader" && (judged?.term === undefined || status.term === judged.term);
}

/** `voter`: the member as the others know it. It gives the id and the address of a member that does not answer. */
function memberRow(member: MemberObservation, voter: Voter | undefined, leader: ClusterStatus | undefined): MemberRow {
  const status = statusOf(member);
  const row = serverRowOf(member);
  const short = status?.serverId?.short ?? voter?.short;
  const address = status?.address ?? voter?.address;
  const state = stateOf(member, status);
  return {
    name: member.member,
    role: status?.role ?? (row === undefined ? "" : roleOfRow(row.model, row.leader)),
    state,
    isWell: state === "member" || state === "connected",
    id: short ?? row?.sid?.slice(0, 4) ?? "",
    address: address ?? "",
    ...peerCells(short, address, leader),
    links: linksOf(status),
    index: status?.log === undefined ? row?.index : status.log.end - 1,
    answers: answersOf(member),
  };
}

function unnamedRow({ short, address, isGhost, liveness }: Voter, leader: ClusterStatus | undefined): MemberRow {
  const state = isGhost ? STALE_ID : LIVENESS_WORDS[liveness];
  const isWell = !isGhost && liveness !== "silent";
  return {
    name: undefined,
    role: "",
    state,
    isWell,
    id: short,
    address,
    ...peerCells(short, address, leader),
    answers: "",
  };
}

function roleOfRow(model: string, leader: boolean): string {
  if (model !== "clustered") return model;
  return leader ? "leader" : "follower";
}

function peerCells(
  short: string | undefined,
  address: string | undefined,
  leader: ClusterStatus | undefined,
): Pick<MemberRow, "behind" | "heard"> {
  const line = leader?.servers?.find((each) => each.short === short && each.address === address);
  if (line === undefined || line.isSelf) return { behind: "", heard: "" };
  const last = (leader?.log?.end ?? 0) - 1;
  return {
    // A leader starts with 0 for each member, until that member answers.
    behind: line.matchIndex === undefined || line.matchIndex === 0 ? "" : String(Math.max(0, last - line.matchIndex)),
    heard: line.lastMessageMs === undefined ? "" : duration(line.lastMessageMs),
  };
}

function linksOf(status: ClusterStatus | undefined): MemberRow["links"] {
  if (status?.connections === undefined) return undefined;
  const up = status.connections.filter(({ isConnected }) => isConnected).length;
  return { up, down: status.connections.length - up };
}

/** Which of the two ways to a member gave an answer: the `_Server` database and the control socket. */
function answersOf({ server, status }: MemberObservation): string {
  const ways: string[] = [];
  if (server !== undefined) ways.push(server.ok ? "_Server" : `_Server: ${server.error.code}`);
  if (status !== undefined) ways.push(status.ok ? "control" : `control: ${status.error.code}`);
  return ways.join(", ");
}
