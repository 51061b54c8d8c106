/** Recognizes TLS files of this machine that cannot be loaded. No connection is attempted then, so no member is at fault. */
import type { Sentences } from "../advice/advice.ts";
import type { MemberObservation } from "../observe/types.ts";
import type { MemberView } from "../quorum/view.ts";

/** The reasons of a `TlsError` that occur before the handshake. */
const LOCAL_REASONS: readonly string[] = ["unreadable", "bad-key", "bad-certificate", "no-authority"];

export const LOCAL_TLS_TITLE = "this machine cannot load its TLS certificate or key";
export const FIX_LOCAL_TLS: Sentences = [
  "Copy a valid certificate, key and CA certificate to this machine, and make sure that your user can read them.",
  { text: 'If a path is wrong, correct "tls" in the site file.', needs: "site-file" },
];

/** Returns the error if this machine's own TLS files kept it from querying a member. */
export function localTlsError({ server }: MemberObservation): string | undefined {
  return server?.ok === false && LOCAL_REASONS.includes(server.error.connectError ?? "")
    ? server.error.message
    : undefined;
}

/** Returns whether those files kept every query from being sent, because the site has no control sockets. */
export function isBlockedByLocalTls(members: readonly MemberView[]): boolean {
  return members.every(({ seen }) => seen.status === undefined && localTlsError(seen) !== undefined);
}
