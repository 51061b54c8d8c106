/** Decides which database and which member each pasted log belongs to. */
import { comparable, hostOf, networkEndpoint } from "../address.ts";
import { wakingConnection } from "../findings/busy-time.ts";
import { hasGaps, linesOf, ofLastProcess, ofPresentServer, SERVER_ID, termIn } from "../observe/log-lines.ts";
import { databaseName } from "../site/targets.ts";
import { knowsLeader } from "../status/leader.ts";
import type { DatabaseVerdict } from "../verdict/types.ts";
import { type Program, programOf } from "./clients.ts";
import { type LogLine, textOf } from "./log-line.ts";
import { hostName } from "./members.ts";
import { DATABASE_OF_PORT } from "./ports.ts";
import type { FoundLog } from "./read.ts";
import type { PastedLog, PastedStatus, Place } from "./types.ts";
import { FAILURE } from "./unexplained.ts";

type ReadLog = Place & {
  readonly name: string;
  readonly lines: readonly LogLine[];
  /** Also has the lines that repeat an earlier one, including its timestamp. */
  readonly allLines: readonly LogLine[];
  readonly program: Program;
  readonly writer: PastedLog["writer"];
  /** The time of its last line that has one. */
  readonly endMs: number | undefined;
};

export type AssignedLog = ReadLog & {
  readonly database: string | undefined;
  /** Nothing in the log shows that it belongs to `database`. */
  readonly isAssumed: boolean;
  /** The member that wrote it, as the findings name that member. */
  readonly member: string | undefined;
  /** Its name in the findings: that of its member, or one that no member and no other log has. */
  readonly author: string;
  /** For a rotated file: the name of a later file of the same log. */
  readonly continuesIn: string | undefined;
};

/** A server that a status describes or lists. */
type Server = {
  readonly database: string;
  readonly short: string | undefined;
  readonly address: string;
  readonly pasted?: PastedStatus;
};

/** Returns the logs in the order of the paste. `verdicts` are about the statuses alone. */
export function assignLogs(
  found: readonly FoundLog[],
  statuses: readonly PastedStatus[],
  verdicts: readonly DatabaseVerdict[],
): AssignedLog[] {
  const logs = found.map(readLog);
  const servers = serversOf(statuses, verdicts);
  const faulty = only(verdicts.filter(({ health }) => health === "warning" || health === "critical"));
  const authors = new Set<string>();
  const assigned = new Map<ReadLog, AssignedLog>();
  // Of several logs of one member, the newest goes with its status.
  for (const log of logs.toSorted((one, other) => (other.endMs ?? 0) - (one.endMs ?? 0))) {
    const isOfServer = log.writer === "server" && !isOfRelay(log);
    const shown = isOfServer ? databaseOfServer(log, servers) : databaseOfClient(log);
    // People paste the log of the database that fails. Such a log gets no member, so no status can refute it.
    const database = shown ?? (isOfServer && serverIdOf(log) === undefined ? faulty?.database : undefined);
    const candidates = isOfServer ? servers.filter((server) => server.database === shown) : [];
    const server = findSoleAuthor(log, candidates);
    const isFree = (name: string): boolean => !authors.has(`${database} ${name}`);
    const wanted = server && memberName(server, log);
    const member = wanted !== undefined && isFree(wanted) ? wanted : undefined;
    const isOwnName = isFree(log.name) && statuses.every((status) => status.member !== log.name);
    const author = member ?? (isOwnName ? log.name : `${log.source}:${log.line}`);
    authors.add(`${database} ${author}`);
    const continuesIn = logs.find((other) => continues(other, log))?.source;
    assigned.set(log, { ...log, database, isAssumed: database !== shown, member, author, continuesIn });
  }
  return logs.flatMap((log) => assigned.get(log) ?? []);
}

function readLog(log: FoundLog): ReadLog {
  // People quote a line again in their prose, which must not make it a repeated error.
  const distinct = new Map(log.lines.map((line, index) => [line.atMs === undefined ? index : line.text, line]));
  const lines = [...distinct.values()];
  const program = log.program ?? programOf(log.name, lines);
  const writer = log.writer ?? (program === "ovsdb-server" ? "server" : "client");
  return {
    ...log,
    lines,
    allLines: log.lines,
    program,
    writer,
    endMs: lines.findLast(({ atMs }) => atMs !== undefined)?.atMs,
  };
}

function serversOf(statuses: readonly PastedStatus[], verdicts: readonly DatabaseVerdict[]): Server[] {
  const described = statuses
    .filter(({ skipped }) => skipped === undefined)
    .map((pasted): Server => {
      const { serverId, address = "" } = pasted.status;
      return { database: pasted.database, short: serverId?.short, address, pasted };
    });
  const listed = verdicts.flatMap(({ database, quorum }) =>
    quorum.voters
      .filter(({ member, isGhost }) => member === undefined && !isGhost)
      .map(({ short, address }): Server => ({ database, short, address })),
  );
  return [...described, ...listed];
}

function only<T>(items: readonly T[]): T | undefined {
  return new Set(items).size === 1 ? items[0] : undefined;
}

/** Returns the distinct values of a pattern's first group. */
function captured(lines: readonly { readonly text: string }[], pattern: RegExp): string[] {
  return [...new Set(lines.flatMap(({ text }) => pattern.exec(text)?.[1] ?? []))];
}

function isOfRelay({ name, lines }: ReadLog): boolean {
  if (lines.some(({ text }) => text.includes("|raft|"))) return false;
  return name.includes("relay") || lines.some(({ text }) => /\|(?:relay|ovsdb_cs)\|/.test(text));
}

function serverIdOf({ lines }: ReadLog): string | undefined {
  return captured(ofPresentServer(lines), SERVER_ID).at(-1);
}

const DATABASE_IN_NAME = /(?:\b|_)(?:ovn)?(ic[-_])?(nb|sb)(?:\b|_?db)/g;
/** Other modules also log the names that clients ask for. */
const OWN_DATABASE =
  /(?:\|(?:ovsdb|ovsdb_server|raft)\||ovsdb-server: ).{0,200}?\b(OVN_(?:IC_)?(?:North|South)bound)\b/;
const DIALED_ADDRESS = /\|reconnect\|\w{3,4}\|((?:tcp|ssl):\S{1,300}): connect(?:ing|ed|ion attempt)/;
const PEER_ID =
  /\|raft\|INFO\|(?:\S{1,300}: learned server ID|received leadership transfer from|server(?= \w{4} is leader)) (\w{4})/;
const LISTENER_PORT = /\|p(?:tcp|ssl):(\d{1,5})/;
const RAFT_LISTENER_HOST = /\|raft\|WARN\|p(?:tcp|ssl):\d{1,5}:(\S{1,300}): listen failed/;

/** Uses the server ID, or else the name of the file or pod, a schema name, the IDs of the peers, or the ports. */
function databaseOfServer(log: ReadLog, servers: readonly Server[]): string | undefined {
  const withIds = (ids: readonly (string | undefined)[]): string[] =>
    servers.filter(({ short }) => short !== undefined && ids.includes(short)).map(({ database }) => database);
  return (
    only(withIds([serverIdOf(log)])) ??
    only([...log.name.matchAll(DATABASE_IN_NAME)].map(([, ic, key]) => databaseName(`${ic ? "ic-" : ""}${key}`))) ??
    only(captured(log.lines, OWN_DATABASE)) ??
    only(withIds(captured(log.lines, PEER_ID))) ??
    only(portsIn(log).flatMap((port) => databaseAt(port, servers) ?? []))
  );
}

function portsIn({ lines }: ReadLog): number[] {
  const dialed = captured(lines, DIALED_ADDRESS).flatMap((address) => networkEndpoint(address)?.port ?? []);
  const local = lines.flatMap((line) => wakingConnection(line)?.ports[0] ?? []);
  return [...new Set([...dialed, ...local, ...captured(lines, LISTENER_PORT).map(Number)])];
}

function databaseAt(port: number, servers: readonly Server[]): string | undefined {
  return servers.find(({ address }) => address.endsWith(`:${port}`))?.database ?? DATABASE_OF_PORT[port];
}

/** A client can use both databases, so its log belongs to the one that it complains about. */
function databaseOfClient({ lines }: ReadLog): string | undefined {
  const ports = captured(lines, /:(\d{1,5}): clustered database server (?!is not cluster leader)/);
  return only(ports.map((port) => DATABASE_OF_PORT[port]));
}

/** A log with gaps may be the tails of several servers, and its lines identify only one of them. So its name must agree. */
function findSoleAuthor(log: ReadLog, servers: readonly Server[]): Server | undefined {
  const server = findAuthor(log, servers);
  if (server === undefined || isNamedAfter(log, server)) return server;
  return hasGaps(linesOf(textOf(log.lines))) ? undefined : server;
}

function isNamedAfter({ name }: ReadLog, { address }: Server): boolean {
  const words = name.toLowerCase().split(/[\s/_]|\.(?=[a-z])/);
  return words.includes(hostName(address) ?? "/");
}

/** Uses the server ID, or else the server's own address, a host in the name of the log, or the fact that all others are its peers. */
function findAuthor(log: ReadLog, servers: readonly Server[]): Server | undefined {
  if (servers.length === 0) return undefined;
  const id = serverIdOf(log);
  if (id !== undefined) return only(servers.filter(({ short }) => short === id));

  const { lines } = log;
  const peers = new Set([...captured(lines, PEER_ID), ...captured(lines, DIALED_ADDRESS).map(comparable)]);
  const candidates = servers.filter(({ short = "", address }) => !peers.has(short) && !peers.has(comparable(address)));
  const woken = new Set(lines.flatMap((line) => wakingConnection(line)?.localHost ?? []));
  const ownHosts = [...woken, ...captured(lines, RAFT_LISTENER_HOST)].map((host) => hostOf(`tcp:${host}:1`));
  return (
    only(candidates.filter(({ address }) => ownHosts.includes(hostOf(address) ?? ""))) ??
    only(candidates.filter((server) => isNamedAfter(log, server))) ??
    (servers.length > 1 ? only(candidates) : undefined)
  );
}

/** A status has no timestamp. If the log shows later events, the two stay apart, so that the status cannot refute the log. */
function memberName({ short, address, pasted }: Server, { lines }: ReadLog): string | undefined {
  if (pasted === undefined) return `${short} (${address})`;
  const { status } = pasted;
  const lastRun = ofLastProcess(lines);
  const hasStopped = lastRun.some(({ text }) => FAILURE.test(text) || text.includes("|terminating with signal"));
  const hasLaterTerm = knowsLeader(status) && lastRun.some((line) => (termIn(line) ?? 0) > (status.term ?? 0));
  return hasStopped || hasLaterTerm ? undefined : pasted.member;
}

/** Whether `rotated` is from a file such as `nb.log.2.gz` or `nb.log-20260301`, and `log` from a later one beside it. */
function continues(log: ReadLog, rotated: ReadLog): boolean {
  const stem = ({ source }: ReadLog): string => source.replace(/(?<=\.log)[.-]\d[^/]*$/, "");
  const isRotated = stem(rotated) !== rotated.source && log.source !== rotated.source;
  const isSameKind = (log.writer === "other") === (rotated.writer === "other");
  const isLater = (log.endMs ?? Number.NaN) > (rotated.endMs ?? Number.NaN);
  return isRotated && stem(log) === stem(rotated) && isSameKind && isLater;
}
