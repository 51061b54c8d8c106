/** One member's server of one database, from everything that was observed: its answers, its process and its file. */
import { type DiskFacts, type FileFacts, isFrozen, type MemberView } from "@ovnha/cluster/core";
import { type DatabaseKey, diskOf, hostOf, type SiteMember } from "@ovnha/cluster/internal/core";
import { isSameAddress } from "@ovnha/cluster/internal";
import { isStopped } from "./conditions.ts";
import { hostFacts, type RestoreFacts } from "./facts.ts";
import { flawOf } from "./file-conditions.ts";

export { isSameAddress, sharesAddress } from "@ovnha/cluster/internal";

/** A server in a list of members. `id` is whole if a file has it, and otherwise its first four digits. */
export type Listed = { readonly id: string; readonly address: string };

export interface Server {
  readonly name: string;
  readonly member: SiteMember;
  readonly view: MemberView;
  /** `hung`: a process exists and does not answer. `unknown`: the server may run; one that only times out is not dead. */
  readonly state: "answers" | "hung" | "stopped" | "unknown";
  /** Undefined if its host cannot be read. */
  readonly disk: DiskFacts | undefined;
  readonly file: FileFacts | undefined;
  readonly id: string | undefined;
  /** A standalone database counts as a cluster of its own. */
  readonly clusterId: string | undefined;
  readonly address: string | undefined;
  /** The Raft address of the site file, if the host has that one now, and no longer the one in `address`. */
  readonly movedTo: string | undefined;
  /** Equal for two members that are one and the same; see `MemberDatabaseFacts.place`. */
  readonly place: string | undefined;
  readonly isJoining: boolean;
  /** The members of its cluster, as it knows them. */
  readonly listed: readonly Listed[];
  /** Term and index of its last entry. The term is unknown if the log is only in memory. */
  readonly log: { readonly term: number | undefined; readonly index: number };
  /** The last index that it knows to be committed. */
  readonly committed: number;
  /** Why the server cannot start with its file, such as `no file`. Undefined: it can, or that is not known. */
  readonly flaw: string | undefined;
}

/** Part of the stored format: a standalone database has no cluster ID, so plans identify it by this prefix and its member. */
export const STANDALONE = "standalone on ";

/** What a running server says about itself counts before its file, which may have been replaced. */
export function serverOf(
  member: SiteMember,
  key: DatabaseKey,
  view: MemberView,
  hosts: Pick<RestoreFacts, "members"> | undefined,
): Server {
  const { status, seen } = view;
  const disk = diskOf(seen);
  const file = disk?.file;
  const flaw = disk === undefined ? undefined : flawOf(disk);
  const inFile = Object.entries(file?.servers ?? {}).map(([id, address]) => ({ id, address }));
  const listed = status?.servers?.map(({ short, address }) => ({
    id: inFile.find((other) => other.id.startsWith(short) && isSameAddress(other.address, address))?.id ?? short,
    address,
  }));
  const isStandalone = view.hasAnswered && view.row !== undefined ? view.isStandalone : file?.format === "standalone";
  const address = view.address ?? file?.address ?? member.addresses[key];
  const has = (of: string | undefined): boolean | undefined => hasAddress(hosts, member.name, of);
  return {
    name: member.name,
    member,
    view,
    state: stateOf(view, disk),
    disk,
    file,
    id: view.serverId ?? file?.serverId,
    clusterId: isStandalone ? `${STANDALONE}${member.name}` : (view.clusterId ?? file?.clusterId),
    address,
    movedTo: has(address) === false && has(member.addresses[key]) === true ? member.addresses[key] : undefined,
    place: hostFacts(hosts, member.name, key)?.place,
    isJoining: status === undefined ? file?.format === "joining" : status.state === "joining cluster",
    listed: listed ?? inFile,
    log:
      status?.log !== undefined && (file === undefined || flaw !== undefined)
        ? { term: undefined, index: status.log.end - 1 }
        : { term: file?.lastTerm, index: file?.lastIndex ?? 0 },
    committed: status?.log === undefined ? (file?.commitIndex ?? 0) : status.log.end - 1 - (status.uncommitted ?? 0),
    flaw,
  };
}

/** Whether the host of a member has the IP address of a Raft address. Undefined if that is not known, as for a host name. */
export function hasAddress(
  hosts: Pick<RestoreFacts, "members"> | undefined,
  name: string,
  address: string | undefined,
): boolean | undefined {
  const found = hosts?.members.find((member) => member.name === name);
  const ip = plainAddress(hostOf(address ?? "") ?? "");
  if (ip === undefined || found?.reachable !== true || found.ipAddresses === undefined) return undefined;
  return ip.startsWith("127.") || found.ipAddresses.includes(ip);
}

/** Returns an IPv4 address as it is, and an IPv6 address as 32 digits, as /proc/net/if_inet6 has it. */
function plainAddress(host: string): string | undefined {
  if (/^\d+(\.\d+){3}$/.test(host)) return host;
  if (!/^[0-9a-f]*(:[0-9a-f]*){2,7}$/.test(host)) return undefined;
  const [head = [], tail = []] = host.split("::").map((part) => part.split(":").filter((group) => group !== ""));
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => "0");
  return [...head, ...zeros, ...tail].map((group) => group.padStart(4, "0")).join("");
}

function stateOf(view: MemberView, disk: DiskFacts | undefined): Server["state"] {
  if (view.seen.status?.ok === true) return "answers";
  if (view.hasAnswered || disk === undefined) return "unknown";
  if (disk.process === "stopped") return "stopped";
  if (disk.process === "unknown" && isStopped(view).isHeld) return "stopped";
  const { code, reason } = view.seen.status?.error ?? {};
  // If ssh or kubectl was too slow, the question may never have reached the server.
  const hasTimedOut = code === "TIMEOUT" && reason !== "TIMED_OUT_HERE";
  return isFrozen(view) || (disk.process === "running" && hasTimedOut) ? "hung" : "unknown";
}

/** Sorts the newest log first, by the rule of elections (Raft thesis §3.6.1). */
export function newestFirst({ log: a }: Server, { log: b }: Server): number {
  return (a.term === undefined || b.term === undefined ? 0 : b.term - a.term) || b.index - a.index;
}

/** Returns the other member whose Raft address is in the file of a server that does not answer. */
export function ownerOf(
  { name, state, file }: Server,
  servers: readonly Server[],
  key: DatabaseKey,
): Server | undefined {
  if (state === "answers") return undefined;
  return servers.find((other) => other.name !== name && isSameAddress(other.member.addresses[key], file?.address));
}

/** Two ids can begin with the same four digits, so only a whole id is ever removed. */
export function isWhole({ id }: Listed): boolean {
  return id.length === 36;
}

/** Whether a line of a list of members means this server. */
export function isListedAs(server: Server, { id, address }: Listed): boolean {
  return server.id?.startsWith(id) === true && isSameAddress(server.address, address);
}

export function isLeaving({ view }: Server): boolean {
  return view.status?.state === "leaving cluster";
}

export function namesOf(servers: readonly { readonly name: string }[]): string {
  return servers.map(({ name }) => name).join(", ");
}

/** Returns the end of a server's log, which can be further in its memory than in its file. */
export function lastIndexOf({ log, view }: Server): number {
  return Math.max(log.index, (view.status?.log?.end ?? 0) - 1);
}

/** Returns whether a server's directory is on the root file system, although another member has a disk for it. */
export function mayBeUnmounted({ disk }: Server, servers: readonly Server[]): boolean {
  return disk?.volume?.isRoot === true && servers.some((other) => other.disk?.volume?.isRoot === false);
}
