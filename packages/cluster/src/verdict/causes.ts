/** The findings of a database as people read them: one for each cause, with its members and its consequences. */
import type { FindingCode } from "../findings/index.ts";
import { LOCAL_CONNECT_ERROR } from "../findings/socket-errors.ts";
import { compareSeverity, type Severity } from "../findings/types.ts";
import { weightOf } from "./to-findings.ts";
import type { Finding, Verdict } from "./types.ts";
import { groupBy } from "../findings/group.ts";

export type FindingCause = {
  readonly finding: Finding;
  /** The worst first. */
  readonly consequences: readonly Finding[];
  /** The worst weight of all of them. */
  readonly weight: Severity;
};

/** What any member that is missing can do to the whole cluster. */
const OUTAGE: readonly FindingCode[] = [
  ...(["no-quorum", "no-leader", "connected-without-quorum", "no-fault-tolerance", "stale-leader"] as const),
  ...(["leader-silent", "replication-stalled", "disconnected", "clients-disconnected", "relay-disconnected"] as const),
  ...(["leaving-stuck", "removal-stuck", "timer-change-stuck", "frequent-elections"] as const),
];
/** How a member that is missing looks to the others. */
const SILENCE: readonly FindingCode[] = [
  "peer-down",
  "member-silent",
  "peer-link-down",
  "link-flapping",
  "server-crashed",
  "crash-loop",
];
/** What the id of a server with a lost file leaves behind. These name the old id or other members. */
const OLD_ID: readonly FindingCode[] = [
  ...(["quorum-lost-to-dead-ids", "duplicate-address", "misrouted-messages", "foreign-inbound"] as const),
  ...(["foreign-server-at-address", "missing-members", "unexpected-members", "even-members"] as const),
];
/** What a server shows that tries to join in vain. */
const JOINING: readonly FindingCode[] = ["joining", "joining-stuck", "joiner-disconnects", "remotes-unreachable"];
const NEW_FILE: readonly FindingCode[] = [...SILENCE, ...JOINING, "identity-changed", "connect-failed"];
/** What follows when the cluster lists fewer members. */
const TOO_FEW: readonly FindingCode[] = ["missing-members", "even-members", "single-member", "no-fault-tolerance"];
/** How a member that cannot keep up looks to the leader. */
const BEHIND: readonly FindingCode[] = ["peer-not-replicating", "follower-lagging", "send-backlog", "frozen-entries"];
/** What the file of any server can show after a crash. */
const CRASHED: readonly FindingCode[] = ["file-torn", "uncommitted-in-file"];
/** Files that a server refuses or must not use. The earlier ones explain the later ones. */
const BAD_FILES: readonly FindingCode[] = [
  ...(["not-clustered", "zero-cluster-id", "file-damaged", "committed-entries-cut"] as const),
  ...(["commit-beyond-log", "state-went-backwards", "own-id-missing"] as const),
];
/** What failed writes do to a server and its file. */
const FAILED_WRITES: readonly FindingCode[] = [
  "write-errors",
  "storage-failed",
  "commit-beyond-log",
  "file-damaged",
  "file-not-open",
];
const REMOVED: readonly FindingCode[] = ["kicked-file", "not-a-member", "removed-while-down"];

/** Faults that break the connections between running servers, and the errors that follow from them. */
const LINK_CAUSES: readonly FindingCode[] = [
  "certificate-expired",
  "tls-key-unusable",
  "name-unresolved",
  "tls-link-failed",
];
/** These findings explain broken links only if they quote such an error, which no network fault causes. */
const LINK_ERRORS: Partial<Record<FindingCode, RegExp>> = {
  "listen-failed": /\|raft\|WARN\|/,
  "connect-failed": LOCAL_CONNECT_ERROR,
};
/** What the servers log while their TLS handshakes fail. */
const TLS_ERRORS: readonly FindingCode[] = ["tls-link-failed", "tls-error"];
const BROKEN_LINK: readonly FindingCode[] = ["one-way-link", "peer-link-down", "term-ahead", "connect-failed"];
/** How a server looks that can connect to no peer. */
const CUT_OFF: readonly FindingCode[] = [
  ...BROKEN_LINK,
  ...JOINING,
  ...(["peer-down", "disconnected", "relay-disconnected", "standby-cut-off"] as const),
];
/** How `cluster/status` shows the connections whose errors `connect-failed` quotes from the logs. */
const LINK_SYMPTOMS: readonly FindingCode[] = ["network-split", "peer-link-down", "one-way-link", "peer-down"];

type Rule = {
  readonly cause: FindingCode;
  /** Consequences if they concern one of its members. */
  readonly own?: readonly FindingCode[];
  /** Consequences whichever members they concern. */
  readonly any?: readonly FindingCode[];
  /** The cluster knows such a member only by its old id, so findings about an id without a name count as its own. */
  readonly hidesName?: boolean;
  /** The rule applies only if this finding is present too. */
  readonly onlyWith?: FindingCode;
  /** The rule applies only to the occurrences that pass this test. */
  readonly onlyIf?: (finding: Finding) => boolean;
};

/** The deepest causes come first. A finding belongs to the first cause that explains it. */
const RULES: readonly Rule[] = [
  {
    cause: "cluster-id-mismatch",
    hidesName: true,
    own: [...NEW_FILE, "split-suspect", "single-member"],
    any: [...OUTAGE, ...OLD_ID, "clients-see-stale-data"],
  },
  {
    cause: "content-lost",
    any: [
      "split-suspect",
      "identity-changed",
      "unexpected-cluster-id",
      "clients-see-stale-data",
      "file-missing",
      "no-answer",
    ],
  },
  // No fault of a member stops a relay, so this comes before the rules that would claim the relays' findings.
  { cause: "no-working-relay", own: ["relay-disconnected"] },
  // A copied file has the address of the original.
  {
    cause: "cloned-file",
    hidesName: true,
    own: [...SILENCE, ...BAD_FILES, ...CRASHED, "address-changed"],
    any: OUTAGE,
  },
  { cause: "address-changed", hidesName: true, own: [...SILENCE, "one-way-link"], any: [...OUTAGE, "network-split"] },
  { cause: "guard-blocked", hidesName: true, own: [...SILENCE, "file-missing"], any: [...OUTAGE, "no-answer"] },
  { cause: "file-missing", hidesName: true, own: SILENCE, any: OUTAGE },
  {
    cause: "disk-full",
    own: [...SILENCE, ...BEHIND, ...CRASHED, ...FAILED_WRITES, "peer-hung"],
    any: OUTAGE,
  },
  // A leader whose writes have failed stops reading messages, so its status blames the other members.
  {
    cause: "disk-full",
    onlyWith: "stale-leader",
    any: ["term-ahead", "peer-hung", "peer-not-replicating", "peer-link-down"],
  },
  ...REMOVED.map(
    (cause): Rule => ({
      cause,
      own: [...SILENCE, ...REMOVED, ...CRASHED, "own-id-missing", "disconnected"],
      any: [...TOO_FEW, "foreign-inbound"],
    }),
  ),
  ...BAD_FILES.map(
    (cause): Rule => ({ cause, hidesName: true, own: [...SILENCE, ...BAD_FILES, ...CRASHED], any: OUTAGE }),
  ),
  { cause: "storage-failed", own: [...SILENCE, ...BEHIND, "write-errors"], any: OUTAGE },
  { cause: "write-errors", own: BEHIND, any: ["replication-stalled"] },
  { cause: "storage-inconsistent", own: BEHIND },
  { cause: "quorum-lost-to-dead-ids", any: [...OUTAGE, ...OLD_ID, ...NEW_FILE, "join-in-progress"] },
  { cause: "duplicate-address", own: NEW_FILE, any: [...OUTAGE, ...OLD_ID, "identity-changed"] },
  // A wiped member that has not managed to rejoin still receives the messages for its old ID.
  { cause: "misrouted-messages", onlyWith: "joining", own: JOINING, any: [...OLD_ID, "join-in-progress"] },
  ...(["file-locked", "file-forbidden", "crash-loop", "server-crashed"] as const).map(
    (cause): Rule => ({ cause, own: [...SILENCE, ...CRASHED, "control-silent"], any: OUTAGE }),
  ),
  { cause: "election-deadlock", any: [...OUTAGE, ...SILENCE, "network-split", "term-ahead", "stuck-candidate"] },
  ...(["certificate-expired", "tls-key-unusable"] as const).map(
    (cause): Rule => ({ cause, own: [...CUT_OFF, "client-port-silent", "bad-answer"], any: TLS_ERRORS }),
  ),
  { cause: "name-unresolved", own: [...BROKEN_LINK, "listen-failed", "relay-disconnected"] },
  { cause: "tls-link-failed", own: [...CUT_OFF, "client-port-silent", "bad-answer", "tls-error"] },
  ...[...LINK_CAUSES, ...(Object.keys(LINK_ERRORS) as FindingCode[])].map(
    (cause): Rule => ({
      cause,
      onlyWith: "network-split",
      onlyIf: explainsLinks,
      any: ["network-split", ...OUTAGE, ...SILENCE, ...BROKEN_LINK],
    }),
  ),
  { cause: "network-split", any: [...OUTAGE, ...SILENCE, "one-way-link", "term-ahead"] },
  { cause: "peer-hung", own: BEHIND, any: OUTAGE },
  { cause: "client-on-raft-port", own: ["no-answer", "member-silent", "client-port-silent"] },
  { cause: "wrong-protocol", own: ["no-answer", "member-silent", "bad-answer"] },
  { cause: "listen-failed", own: ["client-port-silent", "one-way-link"] },
  // One member's status cannot tell a peer that is down from one with which TLS fails, but its log can.
  ...(["tls-key-unusable", "tls-link-failed"] as const).map(
    (cause): Rule => ({ cause, onlyWith: "peer-down", hidesName: true, own: ["peer-down"], any: OUTAGE }),
  ),
  { cause: "peer-down", own: [...SILENCE, ...CRASHED, "follower-lagging"], any: OUTAGE },
  { cause: "no-active-server", any: ["member-silent", "relay-disconnected"] },
  { cause: "no-answer", own: CRASHED },
  { cause: "slow-disk", own: [...BEHIND, "slow-poll"], any: OUTAGE },
  { cause: "slow-link", own: BEHIND, any: ["replication-stalled"] },
  { cause: "slow-poll", own: BEHIND, any: ["frequent-elections", "client-reconnects"] },
  { cause: "server-busy", own: ["follower-lagging"], any: ["frequent-elections"] },
  { cause: "descriptors-exhausted", own: ["client-port-silent", "control-silent", "one-way-link"] },
  ...LINK_CAUSES.map((cause): Rule => ({ cause, onlyWith: "peer-link-down", any: OUTAGE })),
  { cause: "peer-link-down", own: ["term-ahead", "one-way-link", "link-flapping", "views-differ"], any: OUTAGE },
  ...LINK_SYMPTOMS.map((cause): Rule => ({ cause, any: ["connect-failed"] })),
  { cause: "peer-not-replicating", own: BEHIND, any: OUTAGE },
  { cause: "no-quorum", any: OUTAGE },
  { cause: "remotes-unreachable", own: NEW_FILE, any: TOO_FEW },
  { cause: "joining-stuck", own: NEW_FILE, any: TOO_FEW },
  { cause: "catchup-stuck", own: ["join-in-progress"], any: ["joining"] },
  { cause: "removal-stuck", own: ["removing"] },
  { cause: "timer-change-stuck", any: ["election-timer-changing"] },
  { cause: "missing-members", any: TOO_FEW },
  { cause: "single-member", any: TOO_FEW },
  { cause: "even-members", any: ["no-fault-tolerance"] },
];

/** What a finding costs, the worst first: data, the service, or a member. All other findings cost nothing yet. */
const STAKES: readonly (readonly FindingCode[])[] = [
  ["content-lost", "cluster-id-mismatch", "unexpected-cluster-id", "two-active-servers", "unrelated-servers"],
  ["no-answer", "no-quorum", "quorum-lost-to-dead-ids", "no-leader", "no-active-server", "no-working-relay"],
  ["guard-blocked", "file-missing", ...BAD_FILES],
  [...SILENCE, ...REMOVED, "peer-hung", "no-fault-tolerance"],
];

function stakeOf({ finding, consequences }: FindingCause): number {
  const confirmed = [finding, ...consequences].filter((each) => weightOf(each) !== "info");
  const rank = STAKES.findIndex((codes) => confirmed.some(({ code }) => codes.includes(code)));
  return rank < 0 ? STAKES.length : rank;
}

/** Returns whether a cause is critical, or has cost data, the service or a member. */
export function isCostly(cause: FindingCause): boolean {
  return cause.weight === "critical" || stakeOf(cause) < STAKES.length;
}

function compareCauses(one: FindingCause, other: FindingCause): number {
  return compareSeverity(one.weight, other.weight) || stakeOf(one) - stakeOf(other);
}

/** Returns the causes of all databases, the worst first. */
export function worstCauses({ databases }: Pick<Verdict, "databases">): FindingCause[] {
  return databases.flatMap(({ findings }) => groupByCause(findings)).sort(compareCauses);
}

/** How findings name a server that is no known member: `9c20 (tcp:10.0.0.3:6643)`. */
const UNNAMED = /^[0-9a-f]{4} \(.+\)$/;

/** Returns the causes, the worst first: by severity, and then by what is lost or at risk. Every finding is part of exactly one. */
export function groupByCause(findings: readonly Finding[]): FindingCause[] {
  const causeOf = new Map<Finding, Finding>();
  const leading = new Set<Finding>();
  for (const { cause, own = [], any = [], hidesName = false, onlyWith = cause, onlyIf } of RULES)
    for (const finding of findings) {
      // What is not confirmed yet must not hide anything.
      if (finding.code !== cause || weightOf(finding) === "info" || causeOf.has(finding)) continue;
      if (!findings.some(({ code }) => code === onlyWith) || onlyIf?.(finding) === false) continue;
      leading.add(finding);
      for (const other of findings) {
        if (other.code === cause || leading.has(other) || causeOf.has(other)) continue;
        const isOwn =
          own.includes(other.code) &&
          other.members.some((member) => finding.members.includes(member) || (hidesName && UNNAMED.test(member)));
        if (isOwn || any.includes(other.code)) causeOf.set(other, finding);
      }
    }
  const causes = alike(
    findings.filter((finding) => !causeOf.has(finding)),
    true,
  ).map((group): FindingCause => {
    const following = findings.filter((finding) => group.some((cause) => causeOf.get(finding) === cause));
    const [weight = "info"] = [...group, ...following].map(weightOf).sort(compareSeverity);
    return { finding: merged(group), consequences: alike(following, false).map(merged), weight };
  });
  return causes.sort(compareCauses);
}

/**
 * Returns the remedy of the worst consequence, if that is worse than its cause. The others end with the cause. For broken links,
 * the explanation of the logged error comes first.
 */
export function urgentRemedy({ finding, consequences, weight }: FindingCause): string | undefined {
  const explainsSplit = explainsLinks(finding) && consequences.some(({ code }) => code === "network-split");
  if (LINK_CAUSES.includes(finding.code) || explainsSplit) return undefined;
  const [worst] = consequences;
  const ofWorst = weight === weightOf(finding) || worst?.remedy.kind === "none" ? undefined : worst?.remedy.text;
  const ofError = LINK_SYMPTOMS.includes(finding.code) ? connectionCause(consequences)?.remedy.text : undefined;
  return ofWorst === undefined || ofError === undefined ? (ofWorst ?? ofError) : `${ofError} ${ofWorst}`;
}

/**
 * Returns the first finding of this weight among a cause and its consequences. Broken links alone would send the reader to the
 * network, so the title then begins with their logged cause.
 */
export function leadingFinding({ finding, consequences }: FindingCause, weight: string): Finding | undefined {
  const first = [finding, ...consequences].find((one) => weightOf(one) === weight);
  if (first === undefined || first === finding || !explainsLinks(finding)) return first;
  return { ...first, title: `${finding.title}, so ${first.title}` };
}

/** Returns whether a finding shows, in a server's own log, why that server's links fail. */
function explainsLinks({ code, evidence }: Finding): boolean {
  return LINK_CAUSES.includes(code) || evidence.some(({ text }) => LINK_ERRORS[code]?.test(text));
}

/** Returns the most specific finding that explains broken connections. It is a hint, so use it only in messages. */
export function connectionCause(findings: readonly Finding[]): Finding | undefined {
  const supported = findings.filter((finding) => weightOf(finding) !== "info");
  const ordered = [...LINK_CAUSES, ...Object.keys(LINK_ERRORS)].flatMap((code) =>
    supported.filter((finding) => finding.code === code),
  );
  const [group] = alike(
    [
      ...ordered.filter(explainsLinks),
      ...ordered.filter((one) => one.code === "connect-failed" && !explainsLinks(one)),
    ],
    false,
  );
  return group && merged(group);
}

/** Returns whether two databases have the same cause on the same members, with the same advice. */
export function isSameCause(one: FindingCause, other: FindingCause): boolean {
  const keyOf = (cause: FindingCause): string => {
    const { code, members, isConfirmed, remedy } = cause.finding;
    // A server has another id and another port in each database.
    const hosts = members.map((member) => (UNNAMED.test(member) ? member.slice(5).replace(/:\d+\)$/, "") : member));
    return JSON.stringify([code, hosts.sort(), isConfirmed, cause.weight, remedy.text, urgentRemedy(cause)]);
  };
  return keyOf(one) === keyOf(other);
}

type Group = [Finding, ...Finding[]];

/** Groups the findings that differ only in their members, their evidence, and a remedy that is not shown. */
function alike(findings: readonly Finding[], showsRemedy: boolean): Group[] {
  const keyOf = ({ code, severity, isConfirmed, remedy }: Finding): string =>
    JSON.stringify([code, severity, isConfirmed, showsRemedy && remedy.text]);
  return [...groupBy(findings, keyOf).values()];
}

function merged(group: Group): Finding {
  // Only the first lines of evidence are shown, so each finding gives one in turn.
  const evidence = group
    .flatMap((finding) => finding.evidence.map((line, turn) => ({ line, turn })))
    .sort((one, other) => one.turn - other.turn)
    .map(({ line }) => line);
  return { ...group[0], members: [...new Set(group.flatMap(({ members }) => members))], evidence };
}
