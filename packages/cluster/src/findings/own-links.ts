/** The outgoing connections that a server lacks, and the TLS errors with which they fail. */
import { comparable } from "../address.ts";
import { type Line, ofLastProcess } from "../observe/log-lines.ts";
import { roleOf } from "../observe/standalone.ts";
import type { MemberView } from "../quorum/view.ts";
import type { Context } from "./definition.ts";
import { hasFallenSilent } from "./expiry.ts";

/** The measured findings that a failing connection can explain. */
export const BROKEN_LINKS: readonly string[] = [
  "network-split",
  "peer-link-down",
  "one-way-link",
  "disconnected",
  "remotes-unreachable",
  "joining-stuck",
  "relay-disconnected",
  "standby-cut-off",
];

/** Returns whether the log is that of a relay, a standby, or a client such as ovn-northd. */
export function isClient({ seen }: MemberView): boolean {
  return seen.logText === undefined || roleOf(seen) !== undefined;
}

/** Returns the member of this name. */
export function serverOf({ view }: Context, member: string): MemberView | undefined {
  return view.members.find((one) => one.member === member);
}

/** Returns false if the server is down, or reports that it has all its connections. A pasted log shows neither. */
export function mayLackLink(own: MemberView): boolean {
  if (own.status !== undefined) return unlinkedPeers(own).length > 0;
  // A member that has left its cluster needs no connection.
  if (own.seen.status?.ok === true && !isClient(own)) return false;
  return !own.isUnreachable && (own.row?.connected !== true || roleOf(own.seen) === "standby");
}

/** Returns the Raft addresses to which a member has no outgoing connection. */
export function unlinkedPeers({ status }: MemberView): string[] {
  const { connections = [], servers = [], remotesForJoining = [] } = status ?? {};
  const down = connections.filter(({ direction, isConnected }) => direction === "out" && !isConnected);
  const peers = servers.filter(({ nickname }) => down.some((link) => link.nickname === nickname));
  return [...peers.map(({ address }) => address), ...remotesForJoining].map(comparable);
}

/** A server logs this whenever it opens or accepts a TLS connection without having all its files. */
export const LACKS_TLS_FILE: RegExp =
  /\bstream_ssl\|ERR\|(?:Private key|Certificate|CA certificate) must (?:be configured|match)/;
/** A server logs this for a connection that it has opened itself. */
export const FAILED_HANDSHAKE: RegExp = /\bstream_ssl\|(?:WARN|ERR)\|SSL_connect: /;
/** One side has rejected the other's certificate. Only `SSL_read` reports that for a connection of the server's own. */
export const REJECTED_CERTIFICATE: RegExp =
  /\bstream_ssl\|WARN\|SSL_(?:read|accept): .{0,200}(?:alert (?:unknown ca|(?:\w+ )?certificate)|certificate verify failed)/;
/** A server logs `connected` only for a connection that it has opened itself. */
const LINK_EVENT = /\|reconnect\|\w+\|(ssl:\S+): (connected$|connection dropped )/;
/** A peer that rejects a certificate ends the connection within this time, in ms. A network fault takes longer to show. */
const REJECTION_MS = 2_000;
const ATTEMPT_WITHOUT_FILE = /: connection attempt failed \(Protocol not available\)$/;
/** A peer that exits during a handshake causes one error. */
const FAILURES_LEAST = 2;

/**
 * Returns the TLS errors of the connections that a server opens itself, if they still repeat. No outsider can cause those. Errors of
 * incoming connections alone do not count, because a scanner could then pass for the cause of a network partition.
 */
export function ownTlsFailures(context: Context, member: string): readonly Line[] {
  const own = serverOf(context, member);
  if (own === undefined || !mayLackLink(own)) return [];
  if (own.status !== undefined && !unlinkedPeers(own).some((address) => mayAnswerTls(context, address))) return [];
  const lines = ofLastProcess(context.logs.find((log) => log.member === member)?.wholeLines ?? []);
  // Without a status, only such an attempt shows that the server needs the files for more than its client port.
  const needsFiles = own.status !== undefined || lines.some(({ text }) => ATTEMPT_WITHOUT_FILE.test(text));
  const failures = lines.filter(({ text }) => FAILED_HANDSHAKE.test(text) || (needsFiles && LACKS_TLS_FILE.test(text)));
  return areRepeating(failures, context) ? failures : lateRejections(lines, context);
}

function areRepeating(failures: readonly Line[], { wallMs }: Context): boolean {
  return failures.length >= FAILURES_LEAST && !hasFallenSilent(failures, wallMs);
}

/**
 * With TLS 1.3, a handshake succeeds before the peer has checked the certificate, so a rejected connection is up for a moment. The
 * log's rate limit soon drops the alert that says why. Errors of incoming connections then stand in for it.
 */
function lateRejections(lines: readonly Line[], context: Context): readonly Line[] {
  const errors = lines.filter(({ text }) => REJECTED_CERTIFICATE.test(text));
  if (!areRepeating(errors, context) || !areRepeating(instantDrops(lines), context)) return [];
  const own = errors.filter(({ text }) => text.includes("|SSL_read: "));
  return own.length > 0 ? own : errors;
}

/** Returns the lines about outgoing TLS connections that ended as soon as they were up. */
function instantDrops(lines: readonly Line[]): Line[] {
  const connectedMs = new Map<string, number>();
  return lines.filter(({ text, atMs }) => {
    const [, address, event] = LINK_EVENT.exec(text) ?? [];
    if (address === undefined || atMs === undefined) return false;
    if (event === "connected") connectedMs.set(address, atMs);
    return event !== "connected" && atMs - (connectedMs.get(address) ?? Number.NEGATIVE_INFINITY) <= REJECTION_MS;
  });
}

function mayAnswerTls({ view }: Context, address: string): boolean {
  const peer = view.configured.find((server) => comparable(server.address) === address)?.view;
  return address.startsWith("ssl:") && peer?.isUnreachable !== true;
}

/** Returns when a server last connected to a Raft peer (wall clock), if it has all its links now. */
export function linksRestoredMs(context: Context, member: string): number | undefined {
  const own = serverOf(context, member);
  if (own?.status === undefined || mayLackLink(own)) return undefined;
  const endings = context.view.configured.map(({ address }) => `|reconnect|INFO|${address}: connected`);
  const lines = context.logs.find((log) => log.member === member)?.wholeLines ?? [];
  return lines.findLast(({ text }) => endings.some((ending) => text.endsWith(ending)))?.atMs;
}
