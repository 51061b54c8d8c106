/** Compares the address that clients use with the listeners of a running server. */
import { endpointOf, networkEndpoint } from "../address.ts";
import type { MemberView } from "../quorum/view.ts";
import { advice, type Subject } from "./definition.ts";
import { explainConnectError, PROTOCOL_MISMATCH } from "./socket-errors.ts";

export const USE_CLIENT_PORT = "Use the client port, usually 6641 for Northbound and 6642 for Southbound.";

/** Returns a specific remedy for a client address that does not answer, if the listeners or the error show the cause. */
export function clientAddressRemedy({ seen: { server, listeners }, address }: MemberView): Pick<Subject, "remedy"> {
  if (server?.ok !== false) return {};
  const text =
    findMismatch(server.via, address, listeners) ?? explainConnectError(server.error.connectError ?? server.error.code);
  return text === undefined ? {} : { remedy: advice("repair", text) };
}

function findMismatch(remote: string, raftAddress = "", listeners?: readonly string[]): string | undefined {
  const client = networkEndpoint(remote);
  if (client === undefined) return undefined;
  if (client.port === networkEndpoint(raftAddress)?.port)
    return `${remote} is the server's Raft port, which does not serve clients. ${USE_CLIENT_PORT}`;
  if (listeners === undefined) return undefined;
  const network = listeners.flatMap((target) => {
    // Any client that can write a Connection row chooses this text.
    const endpoint = /^[\w.:%[\]-]{1,300}$/.test(target) ? endpointOf(target) : undefined;
    return endpoint?.kind === "ptcp" || endpoint?.kind === "pssl" ? [{ ...endpoint, target }] : [];
  });
  if (network.length === 0)
    return `Clients use ${remote}, but the server has no network listener. Check that a --remote option or a Connection row starts with ptcp: or pssl:, and add one if not.`;

  const comparison = `Clients use ${remote}, but the server listens on ${network.map(({ target }) => target).join(", ")}.`;
  const onPort = network.filter(({ port }) => port === client.port);
  if (onPort.length === 0) return `${comparison} Correct the port of the listener or of the client address.`;
  const onHost = onPort.filter(({ host }) => mayAccept(host, client.host));
  if (onHost.length === 0) return `${comparison} Bind the listener to the IP address that clients use.`;
  return onHost.some(({ kind }) => kind === `p${client.kind}`) ? undefined : `${comparison} ${PROTOCOL_MISMATCH}`;
}

/** A host name can stand for any address, but other hosts never reach a loopback listener by name. */
function mayAccept(bound: string | undefined, used: string): boolean {
  const isIp = (host: string): boolean => /^[\d.]+$|:/.test(host);
  if (!bound || bound === "0.0.0.0") return !used.includes(":");
  if (bound === "::" || !isIp(bound)) return true;
  return isIp(used) ? bound.toLowerCase() === used.toLowerCase() : used === "localhost" || !/^127\.|^::1$/.test(bound);
}
