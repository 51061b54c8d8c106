/** Takes back from a verdict what only a live observation of every member can claim. */
import { adviceOf, ovnha } from "../advice/advice.ts";
import { withRemedyOf } from "../findings/definition.ts";
import { ASK_OTHERS } from "../findings/outage.ts";
import type { Voter } from "../quorum/types.ts";
import { knowsLeader } from "../status/leader.ts";
import { weightOf } from "../verdict/to-findings.ts";
import { type DatabaseVerdict, type Finding, type Health, worstHealth } from "../verdict/types.ts";
import { forPastedText, inspect, introduce } from "./remedies.ts";
import type { PastedStatus } from "./types.ts";

/** Unlike in a live observation, "unknown" is the usual case, so it must not hide a warning. */
export function worstOf(healths: readonly Health[]): Health {
  const known = worstHealth(healths.filter((health) => health !== "unknown"));
  if (known === "warning" || known === "critical") return known;
  return healths.length === 0 || healths.includes("unknown") ? "unknown" : known;
}

/** Returns "unknown" if no finding is a warning or critical. */
export function healthOf(findings: readonly Finding[]): Health {
  return worstOf(findings.map(weightOf).map((weight) => (weight === "info" ? "unknown" : weight)));
}

/** Returns the verdict without its claims about members whose status is missing or incomplete. */
export function limitClaims(verdict: DatabaseVerdict, all: readonly PastedStatus[]): DatabaseVerdict {
  const statuses = all.filter(
    ({ database, skipped }) => database === verdict.database && skipped?.reason !== "repeated",
  );
  const { quorum } = verdict;
  const whole = statuses.filter(({ status, skipped }) => status.servers?.length && skipped === undefined);
  const isPasted = ({ member }: Voter): boolean => whole.some((one) => one.member === member);
  const unseen = quorum.voters.filter((voter) => !voter.isGhost && !isPasted(voter));
  // A member that is cut off reports the same as the last member of a dead cluster.
  const mayWork = quorum.state === "no" && (quorum.configured === 0 || unseen.length >= quorum.needed);
  const who =
    whole.length === statuses.length ? "member in the pasted output" : "member with complete cluster/status output";
  const askOthers =
    quorum.configured > 3
      ? [
          ASK_OTHERS,
          `If you have fewer than ${quorum.configured} servers, stale server IDs are counting toward the quorum, and cannot be removed without a leader.`,
          { text: "If those IDs prevent a quorum, run {command} to plan a rebuild.", command: ovnha("recover") },
        ]
      : ASK_OTHERS;
  const findings = verdict.findings.flatMap((finding): Finding[] => {
    const { code, evidence } = finding;
    if (evidence.some(({ source }) => source === "log")) return [finding];
    if (code === "partial-capture") return [];
    // The lines that name the servers which are being added or removed may be missing.
    if (code === "foreign-inbound" && whole.some(({ status }) => status.state === undefined)) return [];
    if (code === "no-leader" && quorum.configured === 0) return [];
    if (code === "no-leader") return [{ ...finding, title: `no ${who} reports a leader` }];
    if (code === "no-quorum" && mayWork)
      return [
        { ...finding, title: "the members in the pasted output cannot reach a quorum", remedy: inspect(askOthers) },
      ];
    if (code === "foreign-inbound") return [{ ...finding, remedy: inspect(ABOUT_STRANGER) }];
    if (code === "join-in-progress") return [withRemedyOf(finding, [adviceOf(finding), IF_JOIN_LASTS])];
    if (code !== "peer-down") return [finding];
    const remedy = inspect(
      introduce("Check whether the disconnected member is running and reachable. If it is down:", finding),
    );
    return [{ ...finding, title: "a member has no Raft connection to another member", remedy }];
  });
  const found = healthOf(findings);
  const isShownWell =
    (quorum.state === "yes" || quorum.state === "presumed") &&
    whole.some(({ status }) => status.role === "leader") &&
    quorum.voters.every(({ liveness }) => liveness !== "silent") &&
    statuses.every(({ status, cut }) => cut === undefined && knowsLeader(status) && status.term === verdict.term);
  return {
    ...verdict,
    health: found === "unknown" && isShownWell ? "ok" : found,
    quorum: mayWork ? { ...quorum, state: "unknown" } : quorum,
    // A log is not a member that failed to answer.
    asked: verdict.answered,
    findings: findings.map(forPastedText),
  };
}

const ABOUT_STRANGER =
  "Run `ss -tn` on the member to find the unknown peer's address. A peer with ID 0000 has not identified itself, and is often a client or health check that uses the Raft port by mistake. Any other ID belongs to a server that was rebuilt or removed, or is about to join.";
const IF_JOIN_LASTS =
  "If cluster/status shows the same state a few minutes later, the join is stuck. In that case, paste the logs of the leader and the new server.";
