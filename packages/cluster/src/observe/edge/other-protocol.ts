/** Recognizes a client address with the wrong protocol: `tcp:` for a TLS port, or the reverse. */
import { openSession, type RawSessionOptions, TlsError } from "@ovnha/client";
import { ClusterError } from "../../error.ts";

/** Only a server that has begun a TLS handshake can cause these errors. */
const OF_TLS_SERVER: readonly string[] = [
  "expired",
  "not-yet-valid",
  "wrong-host",
  "unknown-ca",
  "self-signed",
  "no-client-certificate",
  "alert",
];

/**
 * Tries the other protocol on a port whose server has dropped the connection. Returns the error to report if the port speaks it.
 * `timeoutMs` limits the request.
 */
export async function findWrongProtocol(
  remote: string,
  options: RawSessionOptions,
  timeoutMs: number,
): Promise<ClusterError | undefined> {
  const [, scheme, address] = /^(tcp|ssl):(.+)$/.exec(remote) ?? [];
  if (scheme === undefined) return undefined;
  const other = `${scheme === "tcp" ? "ssl" : "tcp"}:${address}`;
  try {
    await using session = openSession(other, options);
    await session.call("list_dbs", [], { timeoutMs });
  } catch (error) {
    if (!isOfTlsServer(error)) return undefined;
  }
  const message = `this port ${scheme === "tcp" ? "requires" : "does not use"} TLS, so its address is ${other}`;
  return new ClusterError("UNREACHABLE", message, { reason: "WRONG_PROTOCOL" });
}

function isOfTlsServer(error: unknown): boolean {
  if (error instanceof TlsError) return OF_TLS_SERVER.includes(error.reason);
  return error instanceof Error && isOfTlsServer(error.cause);
}
