/** What an observation shows about each server of one database, and what it leaves open. */
import type { ClusterStatus, DatabaseObservation, FileFacts, History, MemberView } from "@ovnha/cluster/core";
import {
  comparable,
  type DatabaseKey,
  diskOf,
  linkState,
  ownWords,
  recentLines,
  type Site,
  viewDatabase,
} from "@ovnha/cluster/internal/core";
import type { LoadedFile, LoadedMember } from "@ovnha/simulator/internal/core";
import { isStopped } from "../survey/conditions.ts";
import type { RestoreFacts } from "../survey/facts.ts";
import { isDeclaredStopped } from "../survey/stopped.ts";
import type { Plan } from "../plan/plan.ts";
import { keyOfDatabase, memberOf } from "../plan/site.ts";
import { alignLogs, fileOfFacts, fileOfStatus, newestFirst, REFUSED } from "./files.ts";

export interface KnownMember extends LoadedMember {
  /** Its server is given as stopped, but it may be running. */
  readonly mayRun?: boolean;
  /** Its log was not read. It is given as the newest one of its cluster. */
  readonly isLogGuessed?: boolean;
  /** The operator has confirmed that it is stopped, and does without it. */
  readonly isGivenUp?: boolean;
  /** It answers and may be heard, but it stores nothing. */
  readonly hasFailed?: boolean;
  /** A configured server that is not a member of the site. */
  readonly isOutside?: boolean;
}

export interface KnownDatabase {
  readonly seen: DatabaseObservation;
  /** The id that the site file, the history or the plan gives. */
  readonly clusterId: string | undefined;
  readonly members: readonly KnownMember[];
  readonly accept: readonly string[];
  /** The clusters that the plan gives up on purpose. */
  readonly givesUp: readonly string[];
  /** The cluster that a plan which was begun has created already. */
  readonly created?: string | undefined;
}

export interface Knowledge extends Pick<RestoreFacts, "northdCaches" | "northboundProbes"> {
  /** What earlier observations showed. */
  readonly history?: History | undefined;
  /** Losses that the operator accepts: `SECOND_CLUSTER`, `NEWER_FILE`. */
  readonly accept?: readonly string[] | undefined;
  /** Members, or Raft addresses, that the operator has confirmed as stopped. */
  readonly stopped?: readonly string[] | undefined;
  /** By schema name, the members on which no process holds the lock of the database file. */
  readonly unlocked?: Readonly<Record<string, readonly string[]>> | undefined;
  /** What ovn-northd does on each member. One that is not listed runs. Default: what the steps of the plan show. */
  readonly northd?:
    | Readonly<Record<string, "active" | "standby" | "cut off" | "silent" | "paused" | "stopped" | "unknown">>
    | undefined;
  /** An ovn-northd has already erased Southbound, so no change of the lock holder can make that worse. */
  readonly isSouthboundErased?: boolean | undefined;
  /** By cluster id, the number of rows that clients have stored. Of a cluster that has no file left: those of its backup. */
  readonly rows?: Readonly<Partial<Record<DatabaseKey, Readonly<Record<string, number>> | undefined>>> | undefined;
}

/** With less than one block, a server cannot append to its file. */
const BLOCK_BYTES = 4096;

export function knownOf(
  site: Site,
  seen: DatabaseObservation,
  { history, stopped = [], accept = [], unlocked }: Knowledge,
  plan: Pick<Plan, "clusterIds" | "givesUp">,
): KnownDatabase {
  const past = history?.databases[seen.database];
  const givesUp = plan.givesUp?.[seen.database] ?? [];
  const clusterId = [
    site.expected?.clusterIds?.[seen.database],
    past?.clusterId,
    plan.clusterIds?.[seen.database],
  ].find((id) => id !== undefined && !givesUp.some((other) => other.startsWith(id)));
  const { members: views, configured } = viewDatabase(seen, { ...past, clusterId });
  const key = keyOfDatabase(seen.database);
  const addresses = views.map(({ member }) => key && memberOf(site, member)?.addresses[key]);
  const [version] = views.flatMap((view) => versionOf(view) ?? []);
  const read = alignLogs(
    views.map((view, index): KnownMember => {
      const own = view.address ?? diskOf(view.seen)?.file?.address;
      const isCopy =
        view.status === undefined && !isSame(own, addresses[index]) && addresses.some((other) => isSame(own, other));
      const listed = configured.find((server) => server.view === view)?.address;
      return {
        name: view.member,
        address: (isCopy ? undefined : own) ?? listed ?? addresses[index] ?? `unix:${view.member}`,
        version: versionOf(view) ?? version,
        isDiskFull: (diskOf(view.seen)?.freeBytes ?? BLOCK_BYTES) < BLOCK_BYTES,
        ...(view.status === undefined ? withoutStatus(view, isCopy) : withStatus(view, view.status, views)),
      };
    }),
  );
  const members = withUnread(read, views, version)
    .map((member) => (unlocked?.[seen.database]?.includes(member.name) ? { ...member, mayRun: false } : member))
    .map((member) => asOthersSee(member, views))
    .map((member) =>
      // The operator's word counts only where no observation contradicts it.
      member.process === "stopped" && (stopped.includes(member.name) || isDeclaredStopped(stopped, member.address))
        ? { ...member, isGivenUp: true, mayRun: false }
        : member,
    );
  return { seen, clusterId, members, accept, givesUp };
}

type State = Omit<KnownMember, "name" | "address">;

function isSame(one: string | undefined, other: string | undefined): boolean {
  return one !== undefined && other !== undefined && comparable(one) === comparable(other);
}

function versionOf({ seen: { version } }: MemberView): string | undefined {
  return version?.ok === true ? /\d+\.\d+\.\d+/.exec(version.value)?.[0] : undefined;
}

function withStatus(view: MemberView, status: ClusterStatus, views: readonly MemberView[]): State {
  const disk = diskOf(view.seen);
  const stored = disk?.file && fileOfFacts(disk.file);
  const isOpen = disk?.isOpenFile !== false && stored?.serverId === view.serverId && stored?.isRefused !== true;
  const facts: FileFacts | undefined = isOpen ? disk?.file : undefined;
  const link = (from: MemberView, to: MemberView) => linkOf(from, to.serverId ?? "", to.address);
  const isCut = (other: MemberView): boolean => {
    const states = [link(view, other), link(other, view)];
    return (
      other !== view && states.includes("down") && states.every((state) => state === "down" || state === "unknown")
    );
  };
  // After a failed write, it acknowledges nothing until it is restarted.
  const isUnwritten = (facts?.lastIndex ?? Number.POSITIVE_INFINITY) < (status.log?.end ?? 0) - 1;
  if (status.state === "failed" || (isUnwritten && logsFailedWrite(view)))
    return { process: "frozen", file: stored ?? fileOfStatus(view, status, facts, views), hasFailed: true };
  return {
    process: "running",
    file: fileOfStatus(view, status, facts, views),
    afterStop: disk === undefined || isOpen ? undefined : { file: stored },
    leads: status.role === "leader",
    isLeaving: status.state === "leaving cluster",
    cutFrom: views.filter(isCut).map(({ member }) => member),
  };
}

/** `isCopy`: its file has the address of another member. */
function withoutStatus(view: MemberView, isCopy: boolean): State {
  const disk = diskOf(view.seen);
  const file = isCopy ? REFUSED : disk?.file && fileOfFacts(disk.file);
  // Such a process takes no part in Raft.
  if (view.isUnknownCluster || view.isStandalone)
    return { process: "stopped", file: disk === undefined ? REFUSED : file };
  const isLogGuessed = disk === undefined;
  if (view.hasAnswered) return { process: "running", file, isLogGuessed, leads: view.row?.leader === true };
  if (disk?.process === "running") return { process: "frozen", file };
  return { process: "stopped", file, isLogGuessed, mayRun: disk?.process !== "stopped" && !isStopped(view).isHeld };
}

/** Gives each configured server whose file was not read a file, and a machine if the site has none at its address. */
function withUnread(
  read: readonly KnownMember[],
  views: readonly MemberView[],
  version: string | undefined,
): KnownMember[] {
  const members = [...read];
  const files = newestFirst(read);
  for (const best of files.filter((file) => file === files.find(({ clusterId }) => clusterId === file.clusterId)))
    for (const [serverId, address] of Object.entries(best.log.servers)) {
      if (members.some(({ file }) => file?.serverId === serverId)) continue;
      const file: LoadedFile = { ...best, serverId };
      const index = members.findIndex((member) => isSame(member.address, address));
      const there = members[index];
      if (there === undefined) {
        const name = `${serverId.slice(0, 4)} at ${address}`;
        members.push({
          name,
          address,
          version,
          file,
          process: "stopped",
          mayRun: true,
          isLogGuessed: true,
          isOutside: true,
        });
      } else if (
        there.isLogGuessed === true &&
        there.file === undefined &&
        (views[index]?.serverId ?? serverId) === serverId
      )
        members[index] = { ...there, address, file };
    }
  return members;
}

function lineAt({ status }: MemberView, serverId: string, address: string | undefined) {
  return status?.servers?.find((line) => serverId.startsWith(line.short) && line.address === address);
}

/** Undefined if the member does not list the server. */
function linkOf(from: MemberView, serverId: string, address: string | undefined): string | undefined {
  const line = lineAt(from, serverId, address);
  return line && linkState(from, { ...line, key: "", serverId, view: undefined });
}

/** A server that does not answer the operator runs if another server hears it. */
function asOthersSee(member: KnownMember, views: readonly MemberView[]): KnownMember {
  const { file, address } = member;
  if (file === undefined || member.hasFailed === true || (member.mayRun !== true && member.process !== "frozen"))
    return member;
  const hearing = views.filter((view) => {
    const { role, leader = "unknown", electionTimer } = view.status ?? {};
    const line = lineAt(view, file.serverId, address);
    const link = linkOf(view, file.serverId, address);
    if (line === undefined || link === "down") return false;
    if (line.lastMessageMs !== undefined && line.lastMessageMs <= (electionTimer?.ms ?? 0)) return true;
    // Followers do not talk to each other: of a cluster that is seen only through them, their links are all that is known.
    return (
      member.isOutside === true &&
      role === "follower" &&
      leader !== "unknown" &&
      link === "up" &&
      !views.some((other) => other.status?.role === "leader" && other.clusterId === view.clusterId)
    );
  });
  if (hearing.length === 0) return member;
  const leads = hearing.some((view) => view.status?.leader === lineAt(view, file.serverId, address)?.nickname);
  return { ...member, process: "running", mayRun: false, leads };
}

function logsFailedWrite({ seen }: MemberView): boolean {
  return ownWords(recentLines(seen.logText ?? "", 0)).some(({ text }) => text.includes("write failed"));
}
