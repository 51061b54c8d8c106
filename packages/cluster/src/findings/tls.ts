/** TLS handshakes that fail, and the peers or files that cause them. */
import { hostOf } from "../address.ts";
import { keyErrorOf, LOAD_ERROR } from "../observe/key-error.ts";
import type { Line } from "../observe/log-lines.ts";
import type { Peer } from "../observe/look-ups/peers.ts";
import { type Context, defineRemedy, type Explanation, type FindingDefinition } from "./definition.ts";
import { causedBy, peersOf } from "./logs.ts";
import {
  BROKEN_LINKS,
  FAILED_HANDSHAKE,
  LACKS_TLS_FILE,
  linksRestoredMs,
  ownTlsFailures,
  REJECTED_CERTIFICATE,
  serverOf,
} from "./own-links.ts";
import { explainTlsError, MISSING_KEY, RELOAD_KEYS } from "./socket-errors.ts";

/** The peer has ended the connection without a TLS alert about a certificate. */
const CLOSED = /SSL_ERROR_ZERO_RETURN|unexpected eof|system error|unexpected SSL connection close/;

const KEEP_DATA = "A rebuild does not repair TLS.";

export const tlsKeyUnusable: FindingDefinition<"tls-key-unusable"> = {
  code: "tls-key-unusable",
  area: "clients",
  severity: "warning",
  title: "a server cannot load its TLS key or certificate",
  explanation:
    "A file is missing or unreadable, or the key does not match the certificate. The server keeps running, but cannot connect to its peers.",
  remedy: defineRemedy({ kind: "repair", text: [MISSING_KEY, RELOAD_KEYS, KEEP_DATA] }),
  sources: ["log"],
  sightings: 1,
  order: "cause",
  log: {
    causedBy: "anyone",
    explains: BROKEN_LINKS,
    standsAlone: () => true,
    lasts: "until restarted",
    pattern: new RegExp(`${LACKS_TLS_FILE.source}|${LOAD_ERROR.source}|: accept failed: Protocol not available`),
    keep(context, member, matching) {
      if (matching.length === 0 || !lacksTlsFiles(context, member)) return [];
      // The error is logged once, and names the reason. The other lines only repeat its consequence.
      const error = keyErrorOf(serverOf(context, member)?.seen.logText);
      const reason = error === undefined ? undefined : matching.findLast(({ text }) => text.includes(error));
      return reason === undefined ? matching.filter(({ text }) => LACKS_TLS_FILE.test(text)) : [reason];
    },
    advise(context, member) {
      const error = keyErrorOf(serverOf(context, member)?.seen.logText);
      return error && `${explainLoadError(error)} ${APPLY_TLS_FILES} ${KEEP_DATA}`;
    },
  },
};

const APPLY_TLS_FILES = `If you change an option, restart the server. ${RELOAD_KEYS}`;

function explainLoadError(error: string): string {
  if (/key values mismatch|key type mismatch|check_private_key/.test(error))
    return "The files that the server's --private-key and --certificate options name do not belong together. Install a matching pair.";
  const other = /use_certificate/.test(error) ? "--certificate" : "--ca-cert";
  const file = `The file that the server's ${/use_PrivateKey/.test(error) ? "--private-key" : other} option names`;
  if (/No such file/.test(error)) return `${file} does not exist. Correct the path, or put the file there.`;
  if (/Permission denied/.test(error))
    return `${file} is not readable. Check its owner, its mode, and SELinux or AppArmor.`;
  return `${file} cannot be used. Check that it is complete and in PEM format, and that a key has no passphrase.`;
}

function lacksTlsFiles(context: Context, member: string): boolean {
  const failures = ownTlsFailures(context, member);
  const last = failures.at(-1);
  if (last === undefined) return false;
  if (LACKS_TLS_FILE.test(last.text)) return true;
  // Without its CA certificate, a server still begins each handshake. It reloads the other files, so their errors may be outdated.
  return /load client cert|load_verify|check_private_key/.test(
    keyErrorOf(serverOf(context, member)?.seen.logText) ?? "",
  );
}

export const tlsLinkFailed: FindingDefinition<"tls-link-failed"> = {
  code: "tls-link-failed",
  area: "clients",
  severity: "warning",
  title: "the TLS handshake between servers fails",
  explanation:
    "A server reaches its peer, so the network works, but they cannot agree on a TLS connection. Usually their certificates are from different CAs.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      "Read the peer's log for its side of the error.",
      "Check that each certificate is valid now and is from a CA that the other servers trust, and that their --ssl-protocols and --ssl-ciphers options overlap.",
      RELOAD_KEYS,
      KEEP_DATA,
    ],
  }),
  sources: ["log"],
  sightings: 1,
  order: "cause",
  log: {
    causedBy: "anyone",
    explains: BROKEN_LINKS,
    standsAlone: () => true,
    lasts: "until restarted",
    pattern: new RegExp(`${FAILED_HANDSHAKE.source}|${REJECTED_CERTIFICATE.source}`),
    keep: (context, member, matching) =>
      matching.length === 0 || lacksTlsFiles(context, member) ? [] : ownTlsFailures(context, member),
    advise(_context, _member, matching) {
      const last = matching.at(-1)?.text ?? "";
      const closed = `The peer ends the handshake without a reason. Read its log, because it may have no usable key. Also check that it listens on an ssl: address.`;
      const cause = explainTlsError(last) ?? (CLOSED.test(last) ? closed : undefined);
      return cause && `${cause} ${KEEP_DATA}`;
    },
  },
};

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
    standsAlone: (context, { member }) => ownTlsFailures(context, member).length > 0,
    pattern:
      /certificate (has )?expired|certificate verify failed|Private key must be configured|SSL_(accept|connect): .{0,300}error|received \S{1,10} data on \S{1,10} channel/i,
    // The errors of a link that works again have ended. A client that still fails logs new ones.
    keep(context, member, matching) {
      const restoredMs = matching.length === 0 ? undefined : linksRestoredMs(context, member);
      return restoredMs === undefined ? matching : matching.filter(({ atMs = Infinity }) => atMs > restoredMs);
    },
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
  if (!matching.every(({ text }) => CLOSED.test(text)) || ownTlsFailures(context, member).length > 0) return { seen };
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
