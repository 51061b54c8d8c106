/** The file of a simulated server, from the facts about the real file or from the status of the real server. */
import type { ClusterStatus, FileFacts, MemberView, ServerLine } from "@ovnha/cluster/core";
import { diskOf } from "@ovnha/cluster/internal/core";
import type { LoadedFile, LoadedLog, LoadedMember } from "@ovnha/simulator/internal/core";
import { flawOf } from "../survey/file-conditions.ts";

/** The election timer of ovsdb-server if none is reported, in ms. */
const TIMER_MS = 1_000;
/** A status does not show the term of the last entry. `alignLogs` replaces this value. */
const UNKNOWN_TERM = 0;

const padded = (short: string): string => `${short}0000-0000-4000-8000-000000000000`;

/** A file with which no clustered server starts. */
export const REFUSED: LoadedFile = { serverId: padded("0000"), clusterId: undefined, log: undefined, isRefused: true };

export function fileOfFacts(facts: FileFacts): LoadedFile {
  const { serverId, clusterId, servers, lastIndex, lastTerm = UNKNOWN_TERM, term = lastTerm } = facts;
  const { commitIndex = 0, electionTimerMs = TIMER_MS } = facts;
  if (serverId === undefined) return REFUSED;
  const hasLog = facts.format !== "joining" && servers !== undefined && lastIndex !== undefined;
  return {
    serverId,
    clusterId,
    log: hasLog ? { term, lastTerm, lastIndex, commitIndex, servers, electionTimerMs } : undefined,
    isRefused: flawOf({ file: facts, process: "stopped" }) !== undefined,
  };
}

/** `open`: the facts about the file that the server has open. They were read at another moment than the status. */
export function fileOfStatus(
  view: MemberView,
  status: ClusterStatus,
  open: FileFacts | undefined,
  views: readonly MemberView[],
): LoadedFile {
  const { clusterId, serverId = padded(view.short ?? "0000") } = view;
  const { servers = [], term = 1, log, uncommitted = 0 } = status;
  if (log === undefined || !servers.some(({ isSelf }) => isSelf))
    return { serverId, clusterId, log: undefined, remotes: status.remotesForJoining };
  const lastIndex = log.end - 1;
  const termOfFile = open?.lastIndex === lastIndex ? open.lastTerm : undefined;
  return {
    serverId,
    clusterId,
    log: {
      term,
      lastTerm: status.role === "leader" ? term : (termOfFile ?? UNKNOWN_TERM),
      lastIndex,
      commitIndex: lastIndex - uncommitted,
      servers: Object.fromEntries(servers.map((line) => [line.isSelf ? serverId : wholeId(line, views), line.address])),
      electionTimerMs: status.electionTimer?.ms ?? TIMER_MS,
    },
  };
}

function wholeId({ short, address }: ServerLine, views: readonly MemberView[]): string {
  const known = [
    ...views.map((view) => [view.serverId, view.address ?? address]),
    ...views.flatMap((view) => Object.entries(diskOf(view.seen)?.file?.servers ?? {})),
  ];
  return known.find(([id, at]) => id?.startsWith(short) === true && at === address)?.[0] ?? padded(short);
}

export type MemberFile = LoadedFile & { readonly log: LoadedLog; readonly clusterId: string };

/** The usable files that have a log. The newest is first, and of equal ones that of a leader. */
export function newestFirst(members: readonly LoadedMember[]): MemberFile[] {
  return members
    .toSorted((a, b) => Number(b.leads === true) - Number(a.leads === true))
    .map(({ file }) => file)
    .filter(
      (file): file is MemberFile => file?.log !== undefined && file.clusterId !== undefined && file.isRefused !== true,
    )
    .sort((a, b) => b.log.lastTerm - a.log.lastTerm || b.log.lastIndex - a.log.lastIndex);
}

export function withLog<M extends LoadedMember>(member: M, change: Partial<LoadedLog>): M {
  const { file } = member;
  return file?.log === undefined ? member : { ...member, file: { ...file, log: { ...file.log, ...change } } };
}

/** Makes logs fit together that were read at different moments, or without the term of their last entry. */
export function alignLogs<M extends LoadedMember>(members: readonly M[]): M[] {
  const logsBeside = (all: readonly M[], { file }: M): LoadedLog[] =>
    newestFirst(all).flatMap(({ clusterId, log }) => (clusterId === file?.clusterId ? [log] : []));
  const withTerms = members.map((member) => {
    const own = member.file?.log;
    if (own?.lastTerm !== UNKNOWN_TERM) return member;
    const known = logsBeside(members, member).filter(({ lastTerm }) => lastTerm !== UNKNOWN_TERM);
    const covering = known.findLast(({ lastIndex }) => lastIndex >= own.lastIndex) ?? known[0];
    return withLog(member, { lastTerm: Math.max(1, Math.min(own.term, covering?.lastTerm ?? 1)) });
  });
  // A leader has every entry of its term, also if a follower was asked later.
  return withTerms.map((member) => {
    if (member.leads !== true) return member;
    const longest = logsBeside(withTerms, member).find(({ lastTerm }) => lastTerm === member.file?.log?.lastTerm);
    return longest === undefined ? member : withLog(member, { lastIndex: longest.lastIndex });
  });
}
