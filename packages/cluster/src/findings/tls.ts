/** TLS handshakes that fail, and the peers that cause them. */
import { hostOf } from "../address.ts";
import type { Line } from "../observe/log-lines.ts";
import type { Peer } from "../observe/look-ups/peers.ts";
import type { Context, Explanation, FindingDefinition } from "./definition.ts";
import { causedBy, peersOf } from "./logs.ts";
import { explainTlsError, MISSING_KEY, RELOAD_KEYS } from "./socket-errors.ts";

/** The peer has ended the connection without a TLS alert about a certificate. */
const CLOSED = /SSL_ERROR_ZERO_RETURN|unexpected eof|system error|unexpected SSL connection close/;

export const tlsError: FindingDefinition<"tls-error"> = {
  code: "tls-error",
  area: "clients",
  severity: "warning",
  title: "TLS connections are failing",
  explanation:
    "A certificate may have expired, or the other side may not trust its issuer. A health check that only opens the port causes similar errors.",
  remedy: {
    kind: "repair",
    text: `Read the peer's log for its side of the error. A certificate may be invalid, so check the expiry dates and issuers of the member and client certificates. ${RELOAD_KEYS}`,
  },
  sources: ["log"],
  sightings: 1,
  order: "cause",
  log: {
    causedBy: "anyone",
    explains: [
      "peer-link-down",
      "one-way-link",
      "network-split",
      "client-port-silent",
      "disconnected",
      "member-silent",
      "remotes-unreachable",
      "joining-stuck",
      "relay-disconnected",
      "standby-cut-off",
    ],
    lasts: "while repeated",
    pattern:
      /certificate (has )?expired|certificate verify failed|Private key must be configured|SSL_(accept|connect): .{0,300}error|received \S{1,10} data on \S{1,10} channel/i,
    lookUp: explainHandshakes,
  },
};

function explainHandshakes(context: Context, member: string, matching: readonly Line[]): Explanation {
  // The lines of a health check must not hide an error that names its cause.
  const cause = matching.map(({ text }) => explainTlsError(text)).findLast((text) => text !== undefined);
  const relevant = matching.filter(({ text }) => explainTlsError(text) === cause);
  const peers = peersOf(context, member, relevant);
  const seen = causedBy(peers);
  if (cause !== undefined) return { seen, remedy: cause === MISSING_KEY ? `${cause} ${RELOAD_KEYS}` : cause };
  if (!matching.every(({ text }) => CLOSED.test(text))) return { seen };
  const isPeriodic = peers.length > 0 && peers.every(({ intervalMs }) => intervalMs !== undefined);
  const guess = isPeriodic
    ? "The fixed interval suggests a health check that only opens the port, or a client that keeps retrying."
    : "The peer may be a health check, a port scanner, or a client that gives up.";
  return {
    seen,
    title: "a peer closes its connections during the TLS handshake",
    remedy: `The server logs no certificate error. ${guess} Only a client needs attention: it may not trust the server, and its own log has the reason.`,
    // Such lines cannot explain a broken link between members unless a member causes them.
    ...(peers.length > 0 && !peers.some((peer) => isOtherMember(context, member, peer)) && { severity: "info" }),
  };
}

function isOtherMember({ view }: Context, member: string, { host }: Peer): boolean {
  const others = view.configured.filter((server) => server.view?.member !== member);
  // A log has only IP addresses, so a member with a host name may be any peer.
  return others
    .map(({ address }) => hostOf(address) ?? "")
    .some((own) => own === host || /^[^:]*[a-z][^:]*$/.test(own));
}
