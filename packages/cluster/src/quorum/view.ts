/** One database as its members describe it: which server is which, whose list of members is valid, and which links are up. */
import { isRelay } from "../observe/standalone.ts";
import { hostOf } from "../address.ts";
import {
  type Answer,
  type DatabaseObservation,
  type MemberObservation,
  type ServerRow,
  serverRowOf,
  statusOf,
} from "../observe/types.ts";
import type { ClusterStatus, MembershipChange, ServerLine } from "../status/types.ts";

/** One observed member, as it describes itself. */
export type MemberView = {
  readonly member: string;
  readonly seen: MemberObservation;
  readonly status: ClusterStatus | undefined;
  readonly row: ServerRow | undefined;
  /** It answered at least one question, even if it does not have the database. */
  readonly hasAnswered: boolean;
  /** It answered no question: it is down, it hangs, or it cannot be reached. */
  readonly isUnreachable: boolean;
  /** Why the first question failed. Undefined if one was answered. */
  readonly failure: string | undefined;
  readonly isStandalone: boolean;
  /** It answers, but it has no clustered database with this name. */
  readonly isUnknownCluster: boolean;
  /** The whole server id. */
  readonly serverId: string | undefined;
  readonly short: string | undefined;
  readonly address: string | undefined;
  readonly clusterId: string | undefined;
};

/** One server of the valid list of members. */
export type ConfiguredServer = {
  readonly key: string;
  readonly nickname: string;
  readonly short: string;
  readonly address: string;
  readonly serverId: string | undefined;
  /** The observed member behind it, if it is known. */
  readonly view: MemberView | undefined;
};

export type DatabaseView = {
  readonly database: string;
  readonly members: readonly MemberView[];
  /** They are among `members` only if nothing else is observed. */
  readonly relays: readonly MemberView[];
  /** The members of this cluster that reported a status. */
  readonly voices: readonly MemberView[];
  /** Observed members that belong to another cluster. */
  readonly foreign: readonly MemberView[];
  readonly clusterId: string | undefined;
  /** Reports that it leads, with the highest term of those that do. */
  readonly leader: MemberView | undefined;
  /** The member whose list of members is valid: the leader, or else the one with the newest term. */
  readonly authority: MemberView | undefined;
  readonly configured: readonly ConfiguredServer[];
  readonly timerMs: number;
};

const DEFAULT_TIMER_MS = 1_000;

/** Returns the key of a configured server: `short@address`. */
export function keyOf({ short, address }: { readonly short: string; readonly address: string }): string {
  return `${short}@${address}`;
}

function isWhole(uuid: string | undefined): uuid is string {
  return uuid !== undefined && uuid.length === 36;
}

function viewOf(seen: MemberObservation): MemberView {
  const status = statusOf(seen);
  const row = serverRowOf(seen);
  const answers = [seen.status, seen.server].filter((answer) => answer !== undefined);
  const failed = answers.find((answer) => !answer.ok);
  const hasAnswered = answers.some(({ ok }) => ok);
  const answer = seen.status?.ok === true ? seen.status.value : undefined;
  const printed = status?.serverId;
  const serverId = isWhole(printed?.uuid) ? printed.uuid : row?.sid;
  const own = status?.servers?.find(({ isSelf }) => isSelf);
  const clusterId = status?.clusterId;
  return {
    member: seen.member,
    seen,
    status,
    row,
    hasAnswered,
    isUnreachable: answers.length > 0 && !hasAnswered,
    failure: hasAnswered || failed?.ok !== false ? undefined : failureText(failed),
    isStandalone:
      row !== undefined ? row.model !== "clustered" : answer?.type === "unknown-command" && seen.server === undefined,
    isUnknownCluster: answer?.type === "unknown-cluster" || (answer?.type === "unknown-command" && row === undefined),
    serverId,
    short: printed?.short ?? own?.short ?? serverId?.slice(0, 4),
    address: status?.address ?? own?.address,
    clusterId: clusterId === "not yet known" ? undefined : (clusterId?.uuid ?? row?.cid),
  };
}

/** Returns whether a question failed on its way: ssh or kubectl failed or was killed, or this process stopped waiting for them. */
export function isObserversFailure(answer: Answer<unknown>): boolean {
  return !answer.ok && ["TRANSPORT_FAILED", "TIMED_OUT_HERE", "ENDED_BY_SIGNAL"].includes(answer.error.reason ?? "");
}

/** Returns why a question failed, with the place that was asked. */
export function failureText({ via, error }: Extract<Answer<unknown>, { readonly ok: false }>): string {
  return error.message.startsWith(via) ? error.message : `${via}: ${error.message}`;
}

/** Compares two printed ids. One of them may be abbreviated. */
export function isSameId(one: string, other: string): boolean {
  return one.startsWith(other) || other.startsWith(one);
}

/** A member that reports a list of members. */
function isVoice(view: MemberView): boolean {
  return view.status !== undefined && (view.status.servers?.length ?? 0) > 0;
}

/** Returns the id of the cluster that is judged: the expected one, or the one with most observed members, or the larger one. */
function chooseCluster(views: readonly MemberView[], expected: string | undefined): string | undefined {
  const weigh = (id: string): number => {
    const own = views.filter((view) => view.clusterId !== undefined && isSameId(view.clusterId, id));
    const listed = Math.max(0, ...own.map(({ status }) => status?.servers?.length ?? 0));
    return own.length * 1_000 + listed;
  };
  const ids = [...new Set(views.map(({ clusterId }) => clusterId).filter((id) => id !== undefined))];
  const wanted = ids.find((id) => expected !== undefined && isSameId(id, expected));
  if (wanted !== undefined) return wanted;
  return ids.reduce<string | undefined>(
    (best, id) => (best === undefined || weigh(id) > weigh(best) ? id : best),
    undefined,
  );
}

function lastIndex({ status }: MemberView): number {
  return (status?.log?.end ?? 0) - 1;
}

/** What earlier observations showed. It identifies servers that do not answer now. */
export type Known = {
  readonly clusterId?: string | undefined;
  /** Whole ids by `short@address`. */
  readonly serverIds?: Readonly<Record<string, string>> | undefined;
  /** The last whole id of each member. */
  readonly idOfMember?: Readonly<Record<string, string>> | undefined;
  /** The election timer, in case no status shows it. */
  readonly timerMs?: number | undefined;
};

/** Combines what the members report about one database. */
export function viewDatabase(seen: DatabaseObservation, known: Known = {}): DatabaseView {
  const all = seen.members.map(viewOf);
  // A relay has no vote and no file. It is judged only if nothing else is observed.
  const relays = all.filter((view) => isRelay(view.seen) || isMisaddressedRelay(view, all));
  const servers = all.filter((view) => !relays.includes(view));
  const members = servers.length > 0 ? servers : all;
  const clusterId = chooseCluster(members, known.clusterId);
  const isForeign = (view: MemberView): boolean =>
    clusterId !== undefined && view.clusterId !== undefined && !isSameId(view.clusterId, clusterId);
  const foreign = members.filter(isForeign);
  const voices = members.filter((view) => isVoice(view) && !isForeign(view));
  const byTerm = [...voices].sort(
    (one, other) => (other.status?.term ?? 0) - (one.status?.term ?? 0) || lastIndex(other) - lastIndex(one),
  );
  const leader = byTerm.find(({ status }) => status?.role === "leader");
  const authority = leader ?? byTerm[0];
  const timerMs =
    authority?.status?.electionTimer?.ms ??
    members.find(({ status }) => status?.electionTimer !== undefined)?.status?.electionTimer?.ms ??
    known.timerMs ??
    DEFAULT_TIMER_MS;
  const listed = (authority?.status?.servers ?? []).map((line) => configuredServer(line, members, isForeign));
  const configured = nameSilent(listed, members, known);
  return {
    database: seen.database,
    members,
    relays,
    voices,
    foreign,
    clusterId,
    leader,
    authority,
    configured,
    timerMs,
  };
}

/** Returns whether a relay's entry reaches the server of a member's entry, which must not be counted twice. */
function isMisaddressedRelay({ seen, serverId }: MemberView, all: readonly MemberView[]): boolean {
  if (seen.asked.isRelay !== true || serverId === undefined) return false;
  return all.some((other) => other.seen.asked.isRelay !== true && other.serverId === serverId);
}

function configuredServer(
  line: ServerLine,
  members: readonly MemberView[],
  isForeign: (view: MemberView) => boolean,
): ConfiguredServer {
  const view = members.find(
    (member) =>
      member.short === line.short &&
      !isForeign(member) &&
      (member.address === undefined || member.address === line.address),
  );
  const { nickname, short, address } = line;
  return { key: keyOf(line), nickname, short, address, serverId: view?.serverId, view };
}

/** The hosts of its client addresses; empty for Unix sockets. */
function clientHosts({ seen }: MemberView): string[] {
  return seen.asked.remote?.split(",").flatMap((remote) => hostOf(remote) ?? []) ?? [];
}

/** Finds the members behind ids that no member reports as its own: by earlier observations, by their host, or by exclusion. */
function nameSilent(
  listed: readonly ConfiguredServer[],
  members: readonly MemberView[],
  { serverIds = {}, idOfMember = {} }: Known,
): ConfiguredServer[] {
  const free = new Set(members.filter((member) => member.isUnreachable));
  const take = (server: ConfiguredServer, candidates: readonly MemberView[]): ConfiguredServer => {
    const [view] = candidates;
    if (view === undefined || candidates.length > 1) return server;
    free.delete(view);
    return { ...server, view, serverId: server.serverId ?? serverIds[server.key] };
  };
  const nameless = (): MemberView[] => [...free];
  const remembered = listed.map((server) => {
    if (server.view !== undefined) return server;
    const id = serverIds[server.key];
    return take(server, id === undefined ? [] : nameless().filter(({ member }) => idOfMember[member] === id));
  });
  const byHost = remembered.map((server) => {
    const host = hostOf(server.address);
    if (server.view !== undefined || host === undefined) return server;
    // Servers of that host that answer are known already. Of two ids at one address, one was replaced.
    const there = remembered.filter(({ address, view }) => view === undefined && hostOf(address) === host);
    const isOnly = there.length === 1 && listed.filter(({ address }) => address === server.address).length === 1;
    const asked = nameless().filter((member) => clientHosts(member).includes(host));
    return isOnly ? take(server, asked) : server;
  });
  const left = byHost.filter((server) => server.view === undefined);
  const [last] = left;
  const [only] = free;
  const isPair = left.length === 1 && free.size === 1 && last !== undefined && only !== undefined;
  return isPair && !isApart(last, only, byHost, idOfMember[only.member])
    ? byHost.map((server) => (server === last ? take(server, [only]) : server))
    : byHost;
}

/** Whether the last unknown id cannot belong to the last unknown member: it had another id, or it has another host. */
function isApart(
  server: ConfiguredServer,
  member: MemberView,
  listed: readonly ConfiguredServer[],
  formerId: string | undefined,
): boolean {
  if (formerId !== undefined && !formerId.startsWith(server.short)) return true;
  const host = hostOf(server.address);
  const asked = clientHosts(member);
  if (host === undefined || asked.length === 0 || asked.includes(host)) return false;
  // Clients may use a network of their own. They do not if other members are asked at the host that the list names.
  return listed.some(({ address, view }) => {
    const own = hostOf(address);
    return view !== undefined && own !== undefined && clientHosts(view).includes(own);
  });
}

/** A server that is being added, and the member that reports it. */
export type Arrival = MembershipChange & { readonly saidBy: string };

/**
 * Returns the servers that are being added: those in "Adding server" lines, and those in the list whose entry is not committed
 * yet. The latter count for the quorum already (Raft thesis, §4.1: the newest list in the log is valid).
 */
export function arrivalsOf(voices: readonly MemberView[]): ReadonlyMap<string, Arrival> {
  const arrivals = new Map<string, Arrival>();
  for (const { member, status } of voices) {
    const listed = (status?.servers ?? []).filter(({ phase }) => phase?.startsWith("adding") === true);
    for (const { nickname, short, address, phase = "" } of [...(status?.adding ?? []), ...listed])
      arrivals.set(keyOf({ short, address }), { nickname, short, address, phase, saidBy: member });
  }
  return arrivals;
}

/** Returns the line of a server in the status of another member. */
export function lineOf(view: MemberView, { short, address }: ConfiguredServer): ServerLine | undefined {
  return view.status?.servers?.find((line) => line.short === short && line.address === address);
}

export type LinkState = "up" | "down" | "unknown";

/** Returns whether a member has a link to a server, in either direction. */
export function linkState(view: MemberView, server: ConfiguredServer): LinkState {
  const nickname = lineOf(view, server)?.nickname ?? server.nickname;
  const links = view.status?.connections?.filter((link) => link.nickname === nickname) ?? [];
  if (links.some(({ isConnected }) => isConnected)) return "up";
  if (links.length > 0) return "down";
  // Links that were made while joining keep the name 0000. If none of them is up, the link to this server is down.
  const nameless =
    view.status?.connections?.filter((link) => link.direction === "out" && link.nickname === "0000") ?? [];
  return nameless.length > 0 && nameless.every(({ isConnected }) => !isConnected) ? "down" : "unknown";
}

/** Whether the release prints when servers were last heard. Release 2.15 and later do, together with `Disconnections`. */
export function printsAges({ status }: MemberView): boolean {
  return (
    status?.disconnections !== undefined || status?.servers?.some((line) => line.lastMessageMs !== undefined) === true
  );
}

/** Returns the operator's name of a server, or its id and address. */
export function nameOf(server: ConfiguredServer): string {
  return server.view?.member ?? `${server.short} (${server.address})`;
}

/** Returns whether nothing but a log is known about a server or client, so that no measurement can confirm or refute its lines. */
export function isKnownByLogOnly({ hasAnswered, isUnreachable }: MemberView): boolean {
  return !hasAnswered && !isUnreachable;
}
