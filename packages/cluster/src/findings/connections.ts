/** Why a server cannot connect to its peers or its source. These findings are hints that explain a measured failure. */
import { comparable, hostOf } from "../address.ts";
import { type Line, ofLastProcess } from "../observe/log-lines.ts";
import { FAILED_TO_RESOLVE } from "../observe/look-ups/host-names.ts";
import { failureText, type MemberView } from "../quorum/view.ts";
import { USE_CLIENT_PORT } from "./client-address.ts";
import { type Context, defineRemedy, type FindingDefinition } from "./definition.ts";
import { unanswered } from "./evidence.ts";
import { hasEnded } from "./expiry.ts";
import { explainAttempt, explainHostName, RESTORE_DNS } from "./host-names.ts";
import { namesOf } from "./logs.ts";
import { BROKEN_LINKS, isClient, mayLackLink, ownTlsFailures, serverOf, unlinkedPeers } from "./own-links.ts";
import { LOCAL_CONNECT_ERROR, RELOAD_KEYS } from "./socket-errors.ts";

const NAMES_MAX = 5;

export const nameUnresolved: FindingDefinition<"name-unresolved"> = {
  code: "name-unresolved",
  area: "clients",
  severity: "warning",
  title: "a host name does not resolve",
  explanation: "A server can neither listen on nor connect to an address whose DNS lookup fails.",
  remedy: { kind: "repair", text: RESTORE_DNS },
  sources: ["log"],
  sightings: 1,
  order: "cause",
  log: {
    causedBy: "anyone",
    explains: BROKEN_LINKS,
    isOfOthers: true,
    lasts: "while repeated",
    pattern: FAILED_TO_RESOLVE,
    keep(context, member, matching, all) {
      const own = serverOf(context, member);
      if (matching.length === 0 || own === undefined || !mayLackLink(own)) return [];
      const startMs = ofLastProcess(all)[0]?.atMs ?? 0;
      const hosts = [own.address ?? "", ...unlinkedPeers(own)].map(hostOf);
      return matching
        .filter(({ atMs = startMs }) => atMs >= startMs)
        .filter((line) => own.status === undefined || hosts.includes(nameIn(line)));
    },
    lookUp(context, member, matching) {
      const evidence = namesOf(context, member);
      const resolves = (line: Line): boolean => (evidence.resolved?.[nameIn(line) ?? ""]?.length ?? 0) > 0;
      const last = matching.at(-1);
      if (last !== undefined && matching.every(resolves))
        return {
          title: "a server cannot resolve a name that its host resolves",
          remedy: explainHostName(last, evidence),
        };
      // A rate limit hides most names from each log.
      const lines = [...matching, ...context.logs.flatMap(({ wholeLines }) => wholeLines.findLast(nameIn) ?? [])];
      const names = [...new Set(lines.map(nameIn))].sort().slice(0, NAMES_MAX);
      return { remedy: `The DNS lookup of ${names.join(", ")} fails. ${RESTORE_DNS}` };
    },
  },
};

function nameIn({ text }: Line): string | undefined {
  return FAILED_TO_RESOLVE.exec(text)?.[1]?.toLowerCase();
}

/** The outcome of an outgoing connection, from a daemon or a tool. The second group is absent if it succeeded. */
const ATTEMPT =
  /(?:\breconnect\|\w{3,4}\||ctl: )([^|\p{C}]{1,300}?): (?:connected$|(?:connection attempt|database connection) (timed out|failed.{0,80}))/u;

export const connectFailed: FindingDefinition<"connect-failed"> = {
  code: "connect-failed",
  area: "clients",
  severity: "warning",
  title: "an outgoing connection is failing",
  explanation:
    "The last logged attempt to reach a Raft peer or a database server has failed. Open vSwitch keeps retrying, but logs only the first attempts, so the error may have changed since.",
  remedy: { kind: "inspect", text: "Check the address in the log message, and the network path to that address." },
  sources: ["log"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    explains: [...BROKEN_LINKS, "peer-down"],
    isOfOthers: true,
    lasts: "until restarted",
    pattern: ATTEMPT,
    keep(context, member, matching, all) {
      const own = serverOf(context, member);
      if (matching.length === 0 || own === undefined || !mayLackLink(own)) return [];
      const startMs = ofLastProcess(all)[0]?.atMs ?? 0;
      const current = matching.filter(({ atMs = startMs }) => atMs >= startMs);
      // A client or a relay needs only one of its addresses, whereas a Raft member needs all of them.
      const latest = isClient(own)
        ? current.slice(-1)
        : new Map(current.map((line) => [attemptIn(line).target, line])).values();
      return [...latest].filter((line) => isStillFailing(context, own, line));
    },
    lookUp(context, member, matching) {
      const error = LOCAL_CONNECT_ERROR.exec(matching.at(-1)?.text ?? "")?.[1];
      const isOfRaft = serverOf(context, member)?.status !== undefined;
      return error !== undefined && isOfRaft
        ? { title: `a server's connections fail on its own host with "${error}"` }
        : {};
    },
    advise(context, member, matching) {
      const last = matching.at(-1);
      const { target, error = "" } = attemptIn(last);
      const cause = last && explainAttempt(last, error, namesOf(context, member));
      const own = serverOf(context, member);
      if (own?.status !== undefined && LOCAL_CONNECT_ERROR.test(error)) return cause;
      const peers = matching.map((line) => attemptIn(line).target).map((address) => hostOf(address) ?? address);
      if (own !== undefined && (own.status !== undefined || (!isClient(own) && isRaftAddress(context, target))))
        return cause && `The Raft port of ${[...new Set(peers)].sort().join(" and ")} is unreachable. ${cause}`;
      if (isRaftAddress(context, target)) return `${target} is a Raft port. ${USE_CLIENT_PORT}`;
      const working = context.view.voices.flatMap(({ seen: { server } }) =>
        server?.ok === true && hostOf(target) !== undefined && hostOf(server.via) === hostOf(target) ? server.via : [],
      );
      if (working.length === 0 || working.map(comparable).includes(target)) return cause;
      return `This server connects to ${target}, but that host serves the database at ${working.join(", ")}. ${cause ?? ""}`.trim();
    },
  },
};

function attemptIn(line: Line | undefined): { readonly target: string; readonly error: string | undefined } {
  const [, target = "", error] = ATTEMPT.exec(line?.text ?? "") ?? [];
  return { target: comparable(target), error };
}

function isStillFailing(context: Context, own: MemberView, line: Line): boolean {
  const { target, error } = attemptIn(line);
  // A Raft port accepts a relay's connection, but never serves it.
  if (own.status === undefined) return error !== undefined || (isClient(own) && isRaftAddress(context, target));
  if (error === undefined || !unlinkedPeers(own).includes(target)) return false;
  const peer = context.view.configured.find(({ address }) => comparable(address) === target)?.view;
  const peerStartMs = context.logs.find(({ member }) => member === peer?.member)?.ofLastProcess[0]?.atMs ?? 0;
  // A peer that is down has its own finding, and an error from before its restart is out of date.
  return peer?.isUnreachable !== true && (line.atMs ?? peerStartMs) >= peerStartMs;
}

function isRaftAddress({ view }: Context, target: string): boolean {
  return view.configured.some(({ address }) => comparable(address) === target);
}

export const certificateExpired: FindingDefinition<"certificate-expired"> = {
  code: "certificate-expired",
  area: "clients",
  severity: "warning",
  title: "a server's TLS certificate has expired",
  explanation:
    "Peers and clients reject the certificate. Existing connections continue, so the outage often begins at a later restart.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      "Renew the expired certificates.",
      RELOAD_KEYS,
      "If `openssl x509 -noout -enddate -in FILE` shows a future date, check the CA certificate, the clocks and the firewall.",
      { text: "Do not restart or rebuild anything.", protects: "data" },
    ],
  }),
  sources: ["log", "observer"],
  sightings: 1,
  order: "cause",
  log: {
    causedBy: "anyone",
    explains: [...BROKEN_LINKS, "client-port-silent", "member-silent", "no-answer"],
    lasts: "until restarted",
    // The owner of the certificate receives this alert. The other side logs only that the verification failed.
    pattern: /alert certificate expired/,
    keep(context, member, matching, all) {
      const own = serverOf(context, member);
      if (matching.length === 0 || own === undefined) return [];
      if (own.seen.server?.ok === true && !mayLackLink(own)) return [];
      if (!hasEnded(context, member, matching, "while repeated")) return matching;
      // All TLS errors share one rate limit, so those of the server's own attempts can displace the alert for minutes.
      const isDisplaced = ownTlsFailures(context, member).some(({ text }) => text.endsWith("verify failed"));
      const startMs = ofLastProcess(all)[0]?.atMs ?? 0;
      return isDisplaced ? matching.filter(({ atMs = startMs }) => atMs >= startMs) : [];
    },
  },
  check: ({ view }) =>
    view.members.flatMap(({ member, seen: { server } }) =>
      server?.ok === false && server.error.connectError === "expired"
        ? [{ members: [member], evidence: [unanswered(failureText(server))], isHint: true }]
        : [],
    ),
};
