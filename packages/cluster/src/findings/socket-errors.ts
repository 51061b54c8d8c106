/**
 * Explains a failed listen or connect by its error, in the words of C, OpenSSL, Go, Python or Node.js. Live checks, server logs and
 * pasted client errors share these tables.
 */

type Explanations = readonly (readonly [RegExp, string])[];

/** A resolver has failed. The Python library of Open vSwitch reports that as error -2 or -3. */
const UNRESOLVED = /ENOTFOUND|EAI_AGAIN|no such host|Unknown error -[23]\b/i;
const CHECK_NAME = "The host name does not resolve, or the address is invalid. Check its spelling and the DNS records.";
/** Open vSwitch uses this error for any address that it cannot use. `explainHostName` says more about a line with a host name. */
const NO_ADDRESS: Explanations[number] = [
  /Address family not supported/i,
  "The address may be malformed, or its host name may not resolve. Check its spelling and the DNS records.",
];

export const PROTOCOL_MISMATCH =
  "One side uses TLS and the other does not. Use ssl: addresses for a pssl: listener, and tcp: addresses for a ptcp: listener.";
export const MISSING_KEY =
  "The process uses TLS, but has no usable key or certificate. Check its --private-key, --certificate and --ca-cert options.";
/** The server checks the key first, and looks at the certificate only if the key has changed (lib/stream-ssl.c). */
export const RELOAD_KEYS =
  "After you replace a certificate or key, run `touch CERTIFICATE KEY`: ovsdb-server reloads them only if both files have changed.";

/** Errors of a connection attempt that has never left its host. */
export const LOCAL_CONNECT_ERROR: RegExp =
  /\((Address family not supported|Permission denied|Operation not permitted|Too many open files|Cannot assign requested address)/;

const LISTEN: Explanations = [
  NO_ADDRESS,
  // A Raft listener reports EAGAIN until its name resolves.
  [/Resource temporarily unavailable/, NO_ADDRESS[1]],
  [
    /Address (?:already )?in use/,
    "The port is already in use. Run `ss -ltnp` on the server's host to see which process has it.",
  ],
  [
    /Cannot assign requested address|Address not available/,
    "The IP address does not belong to the server's host. Compare it with the output of `ip address`.",
  ],
  [
    /Permission denied|Operation not permitted/,
    "The server lacks permission. Check SELinux or AppArmor, and the directory of a Unix socket. Ports below 1024 need privileges.",
  ],
  [/Protocol not available/, MISSING_KEY],
  [/No such file or directory/, "The socket's directory does not exist. Create it."],
];

const TLS: Explanations = [
  [/must be configured to use SSL|Protocol not available/, MISSING_KEY],
  [
    /:https? (?:proxy )?request/,
    "The peer sends HTTP, as an HTTP health check or a metrics scraper does. This port does not serve HTTP, so correct that peer's configuration.",
  ],
  [/wrong.version.number|not speak TLS| data on \S{1,10} channel|not look like a TLS handshake/i, PROTOCOL_MISMATCH],
  [
    /certificate (?:has )?expired|expired certificate|CERT_HAS_EXPIRED/,
    `A certificate has expired. Find it with \`openssl x509 -noout -enddate -in FILE\` on both sides, and renew it. If none has expired, check the clocks. ${RELOAD_KEYS}`,
  ],
  [
    /does not match the host name|x509: certificate is (?:not )?valid for|contain any IP SANs/,
    "The server's certificate does not contain the name or address that the client uses. Connect to a name in the certificate, or reissue the certificate.",
  ],
  [
    /alert unsupported certificate/,
    `The peer does not accept the certificate for this purpose. A member is both a TLS server and a client, so check that its certificate's extended key usage has serverAuth and clientAuth. ${RELOAD_KEYS}`,
  ],
  [
    /unknown.ca\b|unknown (?:certificate )?authority|certificate verify failed|SELF_SIGNED_CERT|UNABLE_TO_(?:VERIFY_LEAF|GET_ISSUER)|CERT_SIGNATURE_FAILURE/i,
    `One side does not trust the other's certificate. Check that both use the same CA certificate, and that no certificate has expired or is not yet valid. ${RELOAD_KEYS}`,
  ],
  [
    /certificate.required|did.not.return.a.certificate/i,
    "The server requires a client certificate. Configure a certificate and key on the client.",
  ],
];

const CONNECT: Explanations = [
  ...TLS,
  [UNRESOLVED, CHECK_NAME],
  NO_ADDRESS,
  [
    /Connection refused|ECONNREFUSED/i,
    "The connection is refused. Check that the server is listening on that address and port (`ss -ltnp`), and that no firewall rejects it.",
  ],
  [
    /No route to host|(?:Network|Host) (?:is )?unreachable|E(?:HOST|NET)UNREACH/i,
    "There is no route to the host. Check that the host is up, the routes to it, and firewall rules that reject packets.",
  ],
  [
    /timed out|(?<!-)\btimeout\b(?!=)|ETIMEDOUT/i,
    "The connection times out. Check that the host is up and not overloaded, and that no firewall drops packets to that port.",
  ],
  [
    /Permission denied|Operation not permitted|EACCES|EPERM/i,
    "The connecting host denies the connection. Check its outbound firewall rules, SELinux or AppArmor, and the permissions of a Unix socket.",
  ],
  [
    /Protocol error|TLS handshake|SSL connection has been closed/,
    "The handshake fails. Check that both sides use the same protocol (ssl: or tcp:), and that their certificates are valid.",
  ],
  [
    /End of file|Connection reset by peer|EPIPE|ECONNRESET/i,
    "The server closes the connection. If this happens every time, check that the client uses ssl: for a pssl: listener, and read the server's log.",
  ],
  [
    /failed \(\)/,
    "The client connects, but rejects the server. The server may be a follower, lack a quorum, or serve another database. Add -vconsole:ovsdb_cs:info to the command to see the reason.",
  ],
  [/No such file or directory|ENOENT/i, "The socket does not exist. Check its path, and that the server is running."],
];

/** Returns the cause and remedy of a failed listen, or undefined for an unknown error. */
export function explainListenError(error: string): string | undefined {
  return LISTEN.find(([pattern]) => pattern.test(error))?.[1];
}

/** Returns the cause and remedy of a failed connect, or undefined for an unknown error. */
export function explainConnectError(error: string): string | undefined {
  return CONNECT.find(([pattern]) => pattern.test(error))?.[1];
}

/** Returns the cause and remedy of a failed TLS handshake, or undefined for any other error. */
export function explainTlsError(error: string): string | undefined {
  return TLS.find(([pattern]) => pattern.test(error))?.[1];
}
