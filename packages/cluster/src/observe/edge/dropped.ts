/** Tells a connection that a server has ended from one that never came about. */
import { OvsdbError, TlsError, TransportError } from "@ovnha/client";

const DROPPED: readonly string[] = ["not-tls", "closed", "EOF", "ECONNRESET", "EPIPE"];

/** Returns whether a server has accepted the connection, and has ended it or sent something else than an answer. */
export function wasDropped(error: unknown): boolean {
  if (error instanceof TlsError) return DROPPED.includes(error.reason);
  if (error instanceof TransportError) return DROPPED.includes(error.reason ?? "");
  return error instanceof OvsdbError && (error.code === "PROTOCOL" || wasDropped(error.cause));
}
