/** Compares the address that clients use with the listeners of a running server. */
import { endpointOf, isSameAddress, networkEndpoint } from "../address.ts";
import type { DatabaseView, MemberView } from "../quorum/view.ts";
import { advice, type Subject } from "./definition.ts";
import { explainConnectError, explainTlsError, PROTOCOL_MISMATCH } from "./socket-errors.ts";

export const USE_CLIENT_PORT = "Use the client port, usually 6641 for Northbound and 6642 for Southbound.";

export const CHECK_LISTENERS =
  "Check the server's listeners (`ovs-appctl -t SOCKET ovsdb-server/list-remotes`), its certificates, and the firewall rules for the client port.";
export const MALFORMED_LISTENER =
  "The listener is malformed. It must have the form ptcp:PORT:ADDRESS or pssl:PORT:ADDRESS, as in ptcp:6642:10.0.0.1.";

const CHANGE_LISTENER = "Change the --remote option or the Connection row that defines the listener.";
const FIXES = {
  raftPort: `That is the Raft port, which does not serve clients. ${USE_CLIENT_PORT}`,
  malformed: `${MALFORMED_LISTENER} ${CHANGE_LISTENER}`,
  none: "There is no network listener. Do not open an empty database to its clients, because chassis behind a relay accept it and delete their flows. If it has your data, or you are about to refill it, add a --remote option or a Connection row that starts with ptcp: or pssl:.",
  port: "Correct the port of the listener or of the client address.",
  family: `A listener on 0.0.0.0, which is the default, accepts only IPv4. For IPv6, bind it to [::], as in ptcp:PORT:[::]. ${CHANGE_LISTENER}`,
  host: `Bind the listener to the IP address that clients use. ${CHANGE_LISTENER}`,
  protocol: PROTOCOL_MISMATCH,
};

type Listener = {
  readonly target: string;
  readonly kind: string;
  readonly port: number;
  readonly host?: string | undefined;
};

/**
 * Returns a specific remedy for a client address that does not answer, if the listeners or the error show the cause. Members with
 * the same cause get the same text, so that the cause is reported once.
 */
export function clientAddressRemedy(
  own: MemberView,
  { members }: Pick<DatabaseView, "members">,
): Pick<Subject, "remedy"> {
  const { server } = own.seen;
  if (server?.ok !== false) return {};
  const mismatch = findMismatch(own);
  if (mismatch === undefined) {
    const { message, connectError, code } = server.error;
    const text = explainTlsError(message) ?? explainConnectError(connectError ?? code);
    return text === undefined ? {} : { remedy: advice("repair", text) };
  }
  const alike = members.filter((member) => findMismatch(member) === mismatch);
  const used = alike.map(({ seen }) => seen.server?.via).join(", ");
  const targets = new Set(
    mismatch === "malformed"
      ? alike.flatMap(malformedListeners)
      : alike.flatMap((member) => networkListeners(member) ?? []).map(({ target }) => target),
  );
  const who = alike.length === 1 ? "the server is" : "the servers are";
  const contrast =
    targets.size === 0 || mismatch === "raftPort" ? "" : `, but ${who} set to listen on ${[...targets].join(", ")}`;
  return { remedy: advice("repair", `Clients use ${used}${contrast}. ${FIXES[mismatch]}`) };
}

/**
 * Returns whether the servers' own listeners show that no network client can connect. A failed connection is not enough, because a
 * firewall may block only this machine. Other clients may also use another port or protocol, or the host's Raft IP address.
 */
export function isClosedToClients({ members, configured }: DatabaseView): boolean {
  const isClosed = (member: MemberView): boolean => {
    const hosts = [member.seen.server?.via, member.address].flatMap(
      (remote) => networkEndpoint(remote ?? "")?.host ?? [],
    );
    const isUsable = (listener: Listener): boolean => hosts.some((host) => mayAccept(listener.host, host));
    return findMismatch(member) !== undefined && networkListeners(member)?.some(isUsable) === false;
  };
  return members.every(isClosed) && configured.every(({ view }) => view !== undefined);
}

/** Any client that can write a Connection row chooses the text of a listener. */
const PRINTABLE = /^[\w.:%[\]-]{1,300}$/;

/** Returns whether a target is meant to be a network listener, but has no valid port. */
export function isMalformedListener(target: string): boolean {
  const port = /^p(?:tcp|ssl):([^:]*)/.exec(target)?.[1];
  return port !== undefined && !(/^\d*$/.test(port) && Number(port) <= 65_535) && PRINTABLE.test(target);
}

/** A remote without its leading "p" makes the server connect to its own client address instead of listening there. */
function malformedListeners({ seen: { listeners = [], server } }: MemberView): string[] {
  return listeners.filter((target) => isMalformedListener(target) || isSameAddress(target, server?.via));
}

function networkListeners({ seen: { listeners } }: MemberView): Listener[] | undefined {
  return listeners?.flatMap((target) => {
    const endpoint = PRINTABLE.test(target) ? endpointOf(target) : undefined;
    return endpoint?.kind === "ptcp" || endpoint?.kind === "pssl" ? [{ ...endpoint, target }] : [];
  });
}

function findMismatch(member: MemberView): keyof typeof FIXES | undefined {
  const { server } = member.seen;
  const client = server?.ok === false ? networkEndpoint(server.via) : undefined;
  if (client === undefined) return undefined;
  if (client.port === networkEndpoint(member.address ?? "")?.port) return "raftPort";
  const network = networkListeners(member);
  if (network === undefined) return undefined;
  const onPort = network.filter(({ port }) => port === client.port);
  if (onPort.length === 0 && malformedListeners(member).length > 0) return "malformed";
  if (network.length === 0) return "none";
  if (onPort.length === 0) return "port";
  const onHost = onPort.filter(({ host }) => mayAccept(host, client.host));
  if (onHost.length === 0) return onPort.some(({ host }) => !host || host === "0.0.0.0") ? "family" : "host";
  return onHost.some(({ kind }) => kind === `p${client.kind}`) ? undefined : "protocol";
}

/** A host name can stand for any address, but other hosts never reach a loopback listener by name. */
export function mayAccept(bound: string | undefined, used: string): boolean {
  const isIp = (host: string): boolean => /^[\d.]+$|:/.test(host);
  if (!bound || bound === "0.0.0.0") return !used.includes(":");
  if (bound === "::" || !isIp(bound)) return true;
  return isIp(used) ? bound.toLowerCase() === used.toLowerCase() : used === "localhost" || !/^127\.|^::1$/.test(bound);
}
