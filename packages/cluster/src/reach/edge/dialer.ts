/** Connects clients to the servers of a site, also where this machine reaches nothing but the API server of Kubernetes. */
import { type OvsdbError, TransportError } from "@ovnha/ovsdb";
import { formatEndpoint, parseRemotes } from "@ovnha/ovsdb/core";
import { type Connection, type Dialer, type SocketOptions, socketDialer, streamDialer } from "@ovnha/ovsdb/transport";
import { besidePod, clientRemote, socketInPod } from "../../site/client-remote.ts";
import type { Site } from "../../site/site.ts";
import { tlsOf } from "./access.ts";
import { runnerOf } from "./runners.ts";
import { openTunnel } from "./tunnel.ts";

/** A port that has not accepted a connection after this time, in ms, is probably behind a firewall. */
const PORT_MS = 1_000;

/**
 * Returns the `transport` for sessions with the servers of a site; undefined if none of them is in a pod. A server in a pod is
 * reached at its address if that answers, and otherwise through `kubectl exec`, which may take some seconds.
 *
 *     await using session = openSession(clientRemote(member, "nb"), { transport: dialerOf(site), tls: tlsOf(site) });
 */
export function dialerOf(site: Site, { tls = tlsOf(site), limits }: SocketOptions = {}): Dialer | undefined {
  const inPods = site.members.filter(({ tools }) => tools.kind === "pod");
  if (inPods.length === 0) return undefined;
  const direct = socketDialer({ tls, limits });
  const dialers = new Map<string, Dialer>();
  for (const member of inPods)
    for (const key of member.serves) {
      const socket = socketInPod(member, key);
      const pod = streamDialer((_to, signal) => openTunnel(runnerOf(member.tools), socket, signal), limits);
      const dialer = besidePod(site, member, key) === undefined ? pod : eitherWay(direct, pod);
      for (const name of namesOf(clientRemote(member, key))) dialers.set(name, dialer);
    }
  return (endpoint, events, sink) => (dialers.get(formatEndpoint(endpoint)) ?? direct)(endpoint, events, sink);
}

/** A remote that is not valid is reported by the session that uses it. */
function namesOf(remote: string): string[] {
  try {
    return parseRemotes(remote).endpoints.map(formatEndpoint);
  } catch {
    return [];
  }
}

/** Tries the port for a short time, then the pod. If that fails too, a port that was only slow gets the rest of the time. */
function eitherWay(direct: Dialer, pod: Dialer): Dialer {
  return (endpoint, events, sink) => {
    let isSettled = false;
    let current: Connection;
    const attempt = (dial: Dialer, next?: (error: OvsdbError) => void): void => {
      const own: typeof events = {
        opened(info) {
          isSettled = true;
          clearTimeout(timer);
          events.opened(info);
        },
        bytes: (count) => events.bytes(count),
        message: (message, bytes) => events.message(message, bytes),
        closed(error) {
          clearTimeout(timer);
          if (isSettled || error === undefined || next === undefined) events.closed(error);
          else next(error);
        },
      };
      current = dial(endpoint, own, sink);
    };
    const slow = new TransportError(`${formatEndpoint(endpoint)}: no connection within ${PORT_MS} ms`);
    const timer = setTimeout(() => current.close(slow), PORT_MS);
    attempt(direct, (first) =>
      attempt(pod, (second) => {
        if (first === slow) return attempt(direct);
        events.closed(new TransportError(`${first.message}; through kubectl: ${second.message}`, { cause: first }));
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
