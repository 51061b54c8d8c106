/** Converts the errors of the system and of the TLS library into errors that say what to do. */
import { type OvsdbError, TlsError, type TlsReason, TransportError } from "../../error/index.ts";
import { type Endpoint, formatEndpoint } from "../remote.ts";

type SystemError = Error & {
  readonly code?: string;
  readonly errors?: readonly SystemError[];
  readonly reason?: string;
};

/** How far the connection was established. */
export type Progress = {
  /** The connection was open, including the TLS handshake. */
  readonly isOpen: boolean;
  /** At least one byte of the server had arrived. */
  readonly hasHeard: boolean;
};

const SYSTEM: Readonly<Record<string, string>> = {
  ECONNREFUSED: "no server is listening on this address; check the address and port, and that the server is running",
  ENOENT: "this socket does not exist; check the path, and that the server is running",
  EACCES: "permission denied; check the permissions of the socket and its directory",
  ENOTFOUND: "the host name is not known; check its spelling and the resolver",
  EAI_AGAIN: "the DNS server is not responding; check the resolver",
  ETIMEDOUT: "the connection timed out; check routes and firewalls",
  EHOSTUNREACH: "the host cannot be reached; check routes and the network",
  ENETUNREACH: "the network cannot be reached; check routes and the network",
  ECONNRESET: "the server reset the connection; check the server's log",
  EPIPE: "the server closed the connection during a write; check the server's log",
  ENOTSOCK: "the path is not a socket; check the path",
  EADDRINUSE: "another process already uses this address; choose another address, or stop that process",
  EADDRNOTAVAIL: "the address is not assigned to this machine; check the address and the network interfaces",
};

/** OpenSSL's names for the refusals of a certificate, sorted by what an operator does about them. */
const CERTIFICATE: Readonly<Record<string, readonly [TlsReason, string]>> = {
  CERT_HAS_EXPIRED: [
    "expired",
    "the peer's certificate, or one in its chain, has expired; renew it, and check this machine's clock",
  ],
  CERT_NOT_YET_VALID: ["not-yet-valid", "the peer's certificate is not valid yet; check the clocks of both machines"],
  ERR_TLS_CERT_ALTNAME_INVALID: [
    "wrong-host",
    "the peer's certificate does not match the host name; connect to a name in the certificate, set serverName to such a name, or set verifyHost: false to verify only the CA, as ovn-nbctl does",
  ],
  SELF_SIGNED_CERT_IN_CHAIN: [
    "self-signed",
    "the peer's certificate chain ends in an untrusted CA; if you trust that CA, add its certificate to the TLS option ca",
  ],
  DEPTH_ZERO_SELF_SIGNED_CERT: [
    "self-signed",
    "the peer's certificate is self-signed; if you trust the certificate, add it to the TLS option ca",
  ],
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: [
    "unknown-ca",
    "the peer's certificate is signed by an untrusted CA; if you trust that CA, add its certificate to the TLS option ca",
  ],
  UNABLE_TO_GET_ISSUER_CERT: [
    "unknown-ca",
    "the peer's certificate has an untrusted issuer; if you trust that issuer, add its certificate to the TLS option ca",
  ],
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: [
    "unknown-ca",
    "the peer's certificate has an untrusted issuer; if you trust that issuer, add its certificate to the TLS option ca",
  ],
  CERT_SIGNATURE_FAILURE: [
    "unknown-ca",
    "the peer's certificate was signed by a different CA with the same name as a trusted CA; set the TLS option ca to the current CA certificate",
  ],
  CERT_UNTRUSTED: ["unknown-ca", "the peer's certificate is not trusted for this use; check the TLS option ca"],
  CERT_REVOKED: ["revoked", "the peer's certificate was revoked; issue a new certificate for the peer"],
  INVALID_PURPOSE: [
    "bad-purpose",
    "the peer's certificate is not meant for this side of a connection (extended key usage); reissue it with serverAuth for a server, or clientAuth for a client",
  ],
  INVALID_CA: [
    "unknown-ca",
    "an issuer in the peer's certificate chain is not a valid CA; check the peer's certificate chain",
  ],
};

/** TLS alerts, with which the server refuses the client (RFC 8446 §6.2). OpenSSL's code contains one of these. */
const ALERTS: readonly (readonly [string, TlsReason, string])[] = [
  [
    "CERTIFICATE_REQUIRED",
    "no-client-certificate",
    "the peer requires a client certificate; set the TLS options cert and key",
  ],
  [
    "ALERT_UNKNOWN_CA",
    "client-certificate-refused",
    "the peer does not trust the CA that signed our certificate; use a certificate from a CA that the peer trusts",
  ],
  [
    "ALERT_CERTIFICATE_EXPIRED",
    "client-certificate-refused",
    "the peer reports that our certificate has expired; renew it, and check the peer's clock",
  ],
  [
    "ALERT_CERTIFICATE_REVOKED",
    "client-certificate-refused",
    "the peer reports that our certificate was revoked; issue a new certificate",
  ],
  ["ALERT_BAD_CERTIFICATE", "client-certificate-refused", "the peer refused our certificate; check the peer's log"],
  ["ALERT_CERTIFICATE_UNKNOWN", "client-certificate-refused", "the peer refused our certificate; check the peer's log"],
  [
    "ALERT_UNSUPPORTED_CERTIFICATE",
    "client-certificate-refused",
    "the peer refused our certificate type; check the peer's log",
  ],
  [
    "ALERT_ACCESS_DENIED",
    "client-certificate-refused",
    "the peer recognized our certificate, but denied access; check the peer's log",
  ],
  [
    "ALERT_DECRYPT_ERROR",
    "client-certificate-refused",
    "the peer could not verify our signature or certificate; check that both sides use the same CA",
  ],
  [
    "PEER_DID_NOT_RETURN_A_CERTIFICATE",
    "no-client-certificate",
    "the peer did not send a client certificate; configure a certificate and key on the peer",
  ],
  [
    "ALERT_PROTOCOL_VERSION",
    "protocol",
    "the peer supports none of the allowed TLS versions; check the TLS option minVersion",
  ],
  [
    "UNSUPPORTED_PROTOCOL",
    "protocol",
    "the peer supports none of the allowed TLS versions; check the TLS option minVersion",
  ],
  ["NO_SHARED_CIPHER", "protocol", "no cipher is common to both sides; check the TLS option ciphers"],
  [
    "ALERT_HANDSHAKE_FAILURE",
    "alert",
    "the peer refused the TLS handshake; check that both sides share a cipher, and set cert and key if a client certificate is required",
  ],
  ["UNRECOGNIZED_NAME", "wrong-host", "the peer does not serve this name; check the TLS option serverName"],
  ["WRONG_VERSION_NUMBER", "not-tls", "the server does not speak TLS on this port; if it is a plain port, use tcp:"],
  ["PACKET_LENGTH_TOO_LONG", "not-tls", "the server does not speak TLS on this port; if it is a plain port, use tcp:"],
  ["HTTP_REQUEST", "not-tls", "the server does not speak TLS on this port; if it is a plain port, use tcp:"],
];

/** The typed error for what a socket reported; `error` undefined means that the peer just closed it. */
export function socketError(endpoint: Endpoint, error: Error | undefined, progress: Progress): OvsdbError | undefined {
  const place = formatEndpoint(endpoint);
  const system = firstOf(error as SystemError | undefined);
  const code = system?.code ?? "";
  const isTls = endpoint.kind === "ssl" || endpoint.kind === "pssl";
  if (isTls) {
    const tls = tlsError(place, code, system);
    if (tls !== undefined) return tls;
    if (!progress.isOpen && (code === "ECONNRESET" || code === "" || code === "EPIPE")) {
      return new TlsError(
        "closed",
        `${place}: the connection was closed during the TLS handshake; check that this port uses TLS, and that the server accepts the client certificate`,
        { cause: error },
      );
    }
    // With TLS 1.3 the client finishes before the server has checked its certificate: a refusal looks like a lost
    // connection.
    if (progress.isOpen && !progress.hasHeard) {
      return new TlsError(
        "client-certificate-refused",
        `${place}: the server disconnected right after the TLS handshake, which usually means that it refused the client certificate; check the TLS options cert and key`,
        { cause: error },
      );
    }
  }
  if (system === undefined) return undefined;
  const remedy = SYSTEM[code] ?? system.message;
  return new TransportError(`${place}: ${remedy}${code === "" ? "" : ` (${code})`}`, {
    reason: code === "" ? undefined : code,
    cause: error,
  });
}

/** Returns the error for an attempt to connect or to listen that failed. */
export function connectError(endpoint: Endpoint, error: Error): OvsdbError {
  return (
    socketError(endpoint, error, { isOpen: false, hasHeard: false }) ??
    new TransportError(`${formatEndpoint(endpoint)}: ${error.message}`, { cause: error })
  );
}

function tlsError(place: string, code: string, error: SystemError | undefined): TlsError | undefined {
  const certificate = CERTIFICATE[code];
  if (certificate !== undefined) {
    const detail =
      code === "ERR_TLS_CERT_ALTNAME_INVALID" && error?.reason !== undefined ? ` (${error.reason})` : ` (${code})`;
    return new TlsError(certificate[0], `${place}: ${certificate[1]}${detail}`, { cause: error });
  }
  if (!code.startsWith("ERR_SSL_") && code !== "EPROTO") return undefined;
  const text = code === "EPROTO" ? (error?.message ?? "").toUpperCase().replaceAll(" ", "_") : code;
  const alert = ALERTS.find(([part]) => text.includes(part));
  if (alert !== undefined) return new TlsError(alert[1], `${place}: ${alert[2]} (${code})`, { cause: error });
  return new TlsError("alert", `${place}: the TLS handshake failed: ${error?.message ?? code}`, { cause: error });
}

/** If several addresses were tried, the first error says the most. */
function firstOf(error: SystemError | undefined): SystemError | undefined {
  return error?.errors?.[0] ?? error;
}
