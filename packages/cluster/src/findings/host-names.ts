/** Explains why a program has no address for a host name, from its log and from a look-up on its host. */
import type { Line } from "../observe/log-lines.ts";
import {
  FAILED_TO_RESOLVE,
  failedNameIn,
  type ResolvedNames,
  unreachableNameIn,
} from "../observe/look-ups/host-names.ts";
import { numberOf } from "../observe/quoted-text.ts";
import { explainConnectError } from "./socket-errors.ts";

export type NameEvidence = {
  readonly resolved?: ResolvedNames | undefined;
  /** The lines of the program's current process. */
  readonly log: readonly Line[];
};

export const RESTORE_DNS =
  "Restore the DNS records, or correct /etc/resolv.conf on the server's host. Open vSwitch reads that file and /etc/hosts only at startup. If the name belongs to a stopped pod, start that pod first. A rebuild does not repair DNS.";
const OWN_RESOLVER =
  "Either DNS was repaired a moment ago, or /etc/resolv.conf or /etc/hosts has changed since the process started: Open vSwitch reads them only at startup. If the error persists, compare the times of those files with the start of the process.";
/** Open vSwitch sends a query at one attempt, and uses the answer at the next one only if it is still valid (lib/dns-resolve.c). */
const SHORT_TTL =
  "each DNS answer expires before Open vSwitch tries that address again. Raise the TTL of the records to at least 60 s, or use IP addresses instead of names.";

/**
 * Returns the cause and remedy for a line that reports a host name without an address, or undefined for any other line.
 *
 * The error alone does not show that the name is wrong. For example, a relay logs "Address family not supported" for names that
 * resolve all the time, if their TTL is shorter than its pause between two attempts. So a wrong name is stated only if the look-up
 * or the program's own resolver has failed.
 */
export function explainHostName(line: Line, { resolved = {}, log }: NameEvidence): string | undefined {
  const name = failedNameIn(line);
  // A tool such as ovn-nbctl waits for the answer to its query, so none of this applies to its error message.
  if (name === undefined || numberOf(line) === undefined) return undefined;
  const addresses = Object.hasOwn(resolved, name) ? resolved[name] : undefined;
  // A rate limit hides most names, so the failure of any name counts.
  const hasQueryFailed = [line, ...log].some(({ text }) => FAILED_TO_RESOLVE.test(text));
  if (addresses?.length === 0) return `${name} does not resolve on that host. Check its spelling. ${RESTORE_DNS}`;
  if (addresses === undefined)
    return hasQueryFailed
      ? `The DNS lookup of ${name} may have failed. Check its spelling. ${RESTORE_DNS}`
      : `${name} may not resolve; try \`getent hosts ${name}\` on that host. If it does resolve, it is possible that ${SHORT_TTL}`;
  const fact = `${name} resolves to ${addresses.join(", ")} on that host`;
  return hasQueryFailed
    ? `${fact}, but the process could not resolve it. ${OWN_RESOLVER}`
    : `${fact}, and no query of the process has failed. If the error repeats, the likely cause is that ${SHORT_TTL}`;
}

/** Returns the cause and remedy of a failed connection, with what its host name resolves to. */
export function explainAttempt(line: Line, error: string, names: NameEvidence): string | undefined {
  const ofName = explainHostName(line, names);
  if (ofName !== undefined) return ofName;
  const [, addresses = []] =
    Object.entries(names.resolved ?? {}).find(([name]) => name === unreachableNameIn(line)) ?? [];
  const cause = explainConnectError(error);
  if (addresses.length === 0) return cause;
  return `${unreachableNameIn(line)} resolves to ${addresses.join(", ")} on that host; check that this is the right address. ${cause ?? ""}`.trim();
}
