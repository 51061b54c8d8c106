/** Explains a failed listen or connect by its error: an error code, or the text that the C library has for that code. */

type Explanations = readonly (readonly [RegExp, string])[];

/** Open vSwitch reports a name that it cannot resolve as EAFNOSUPPORT. */
const UNRESOLVED = /Address family not supported|ENOTFOUND|EAI_AGAIN|no such host/i;
const CHECK_NAME = "The host name does not resolve, or the address is invalid. Check its spelling and the DNS records.";

export const PROTOCOL_MISMATCH =
  "One side uses TLS and the other does not. Use ssl: addresses for a pssl: listener, and tcp: addresses for a ptcp: listener.";
export const MISSING_KEY =
  "The process uses TLS, but has no usable key or certificate. Check its --private-key, --certificate and --ca-cert options.";
/** The server checks the key first, and looks at the certificate only if the key has changed (lib/stream-ssl.c). */
export const RELOAD_KEYS =
  "After you replace a certificate or key, run `touch CERTIFICATE KEY`: ovsdb-server reloads them only if both files have changed.";

const LISTEN: Explanations = [
  [UNRESOLVED, CHECK_NAME],
  // A Raft listener reports EAGAIN until its name resolves.
  [/Resource temporarily unavailable/, CHECK_NAME],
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

const CONNECT: Explanations = [
  [UNRESOLVED, CHECK_NAME],
  [
    /Connection refused|ECONNREFUSED/i,
    "The connection is refused. Check that the server is listening on that address and port (`ss -ltnp`), and that no firewall rejects it.",
  ],
  [
    /No route to host|(?:Network|Host) (?:is )?unreachable|E(?:HOST|NET)UNREACH/i,
    "There is no route to the host. Check that the host is up, the routes to it, and firewall rules that reject packets.",
  ],
  [
    /timed out|timeout|ETIMEDOUT/i,
    "The connection times out. Check that the host is up and not overloaded, and that no firewall drops packets to that port.",
  ],
  [
    /Permission denied|Operation not permitted|EACCES|EPERM/i,
    "The connecting host denies the connection. Check its outbound firewall rules, SELinux or AppArmor, and the permissions of a Unix socket.",
  ],
  [/Protocol not available/, MISSING_KEY],
  [/^not-tls$/, PROTOCOL_MISMATCH],
  [
    /Protocol error/,
    "The handshake fails. Check that both sides use the same protocol (ssl: or tcp:), and that their certificates are valid.",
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
