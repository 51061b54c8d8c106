/** Connects clients to the servers of a site, also where this machine reaches nothing but ssh or the API server of Kubernetes. */
import { type OvsdbError, TransportError } from "@ovnha/client";
import { formatEndpoint, parseRemotes } from "@ovnha/client/core";
import {
  type Connection,
  type Dialer,
  request,
  type SocketOptions,
  socketDialer,
  streamDialer,
} from "@ovnha/client/transport";
import { formatDuration } from "@ovnha/client/util/quantities";
import { clientRemote, portOf, socketOf } from "../../site/client-remote.ts";
import type { DatabaseKey } from "../../site/profile.ts";
import type { Site, SiteMember } from "../../site/site.ts";
import { tlsOf } from "./access.ts";
import { isDirect, runnerOf } from "./runners.ts";
import { placeOf } from "./this-machine.ts";
import { openTunnel } from "./tunnel.ts";

/** A port that has not accepted a connection after this time, in ms, is probably behind a firewall. */
const PORT_MS = 1_000;

/**
 * Returns the `transport` for sessions with the servers of a site; undefined if sockets of this machine are the only way. A server is
 * reached at its address if that works, and otherwise at its Unix socket, through ssh or `kubectl exec`. That may take some seconds.
 * `OVNHA_NO_TUNNEL=1` turns that fallback off, for a process that has no credentials for it.
 *
 *     const options = { transport: dialerOf(site), tls: tlsOf(site) };
 *     await using session = openSession(clientRemote(member, "nb"), options);
 */
export function dialerOf(site: Site, { tls = tlsOf(site), limits }: SocketOptions = {}): Dialer | undefined {
  if (process.env["OVNHA_NO_TUNNEL"] === "1") return undefined;
  const ways = site.members.flatMap((member) =>
    member.serves.filter((key) => hasTunnel(site, member, key)).map((key) => ({ member, key })),
  );
  if (ways.length === 0) return undefined;
  const direct = socketDialer({ tls, limits });
  const dialers = new Map<string, Dialer>();
  for (const { member, key } of ways) {
    const { kind } = member.tools;
    const socket = { path: socketOf(member, key), prefix: kind === "pod" ? [] : member.databases[key].toolPrefix };
    const tunnel = streamDialer(
      (_to, signal) => openTunnel(runnerOf(member.tools), socket, signal).catch(asIs),
      limits,
    );
    // The caller may have a certificate that the site does not name.
    const hasOwnTls = kind !== "pod" && site.tls === undefined && tls !== undefined;
    const hasPort = portOf(site, member, key) !== undefined || (hasOwnTls && member.remotes[key]?.startsWith("ssl:"));
    // The group of a socket may be enough, also where sudo allows only certain commands.
    const isHere = kind === "local" && clientRemote(member, key).startsWith("unix:");
    const way = kind === "pod" ? "kubectl" : isHere ? "sudo" : "the server's Unix socket";
    const dialer = hasPort || isHere ? eitherWay(direct, tunnel, way) : tunnel;
    for (const name of namesOf(clientRemote(member, key))) dialers.set(name, dialer);
  }
  return (endpoint, events, sink) => (dialers.get(formatEndpoint(endpoint)) ?? direct)(endpoint, events, sink);
}

/** Whether a command reaches the socket of this server and no other, and can do more than this process itself. */
function hasTunnel({ members }: Site, member: SiteMember, key: DatabaseKey): boolean {
  const place = placeOf(member, "tools");
  if (place.kind !== "local") return place.kind !== "none";
  if (clientRemote(member, key).startsWith("unix:")) return !isDirect(place);
  // A port of this machine may be forwarded from another cluster, and several members here cannot all own the usual socket.
  const here = members.filter((each) => placeOf(each, "tools").kind === "local");
  return here.length === 1 && member.addresses[key] !== undefined;
}

/** Any other kind of error would be explained as one of the port, such as a failed handshake. */
function asIs(cause: Error): never {
  throw new TransportError(cause.message, { cause });
}

/** A remote that is not valid is reported by the session that uses it. */
function namesOf(remote: string): string[] {
  try {
    return parseRemotes(remote).endpoints.map(formatEndpoint);
  } catch {
    return [];
  }
}

/** Tries the port for a short time, then the tunnel. If that fails too, a port that was only slow gets the rest of the time. */
function eitherWay(direct: Dialer, tunnel: Dialer, way: string): Dialer {
  return (endpoint, events, sink) => {
    let isSettled = false;
    let current: Connection;
    const attempt = (dial: Dialer, next?: (error: OvsdbError) => void): void => {
      let settle: (() => void) | undefined;
      const own: typeof events = {
        opened(info) {
          settle = () => {
            isSettled = true;
            settle = undefined;
            clearTimeout(timer);
            events.opened(info);
          };
          // With TLS 1.3, a server rejects our certificate only after the handshake, so only an answer shows that the port works.
          if (dial === direct && endpoint.kind === "ssl" && next !== undefined && !isSettled)
            current.send(request("port", "echo", []));
          else settle();
        },
        bytes: (count) => settle ?? events.bytes(count),
        message: (message, bytes) => (settle === undefined ? events.message(message, bytes) : settle()),
        closed(error) {
          clearTimeout(timer);
          if (isSettled || error === undefined || next === undefined) events.closed(error);
          else next(error);
        },
      };
      current = dial(endpoint, own, sink);
    };
    const slow = new TransportError(`${formatEndpoint(endpoint)}: no connection within ${formatDuration(PORT_MS)}`);
    const timer = setTimeout(() => current.close(slow), PORT_MS);
    attempt(direct, (first) =>
      attempt(tunnel, (second) => {
        if (first === slow) return attempt(direct);
        events.closed(new TransportError(`${first.message}; through ${way}: ${second.message}`, { cause: first }));
      }),
    );
    return {
      endpoint,
      get backlogBytes() {
        return current.backlogBytes;
      },
      send(message) {
        // What waits in one attempt would be lost in the next.
        isSettled = true;
        current.send(message);
      },
      close(cause) {
        isSettled = true;
        current.close(cause);
      },
    };
  };
}
