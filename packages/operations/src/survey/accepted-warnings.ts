/** The warnings in spite of which an operator may take a member down. None of them may cost the quorum. */
import { nearestWord } from "@ovnha/client/util/nearest-word";
import { ClusterError, type Finding, type FindingCode } from "@ovnha/cluster/core";
import { FINDINGS } from "@ovnha/cluster/internal/core";
import { isObjection } from "@ovnha/cluster/internal";
import type { Judged } from "./conditions.ts";

/** The name of the gate's reason `CRASHING`. Restarts that follow each other quickly leave the same log as crashes. */
export const CRASHING = "crashing";
/** The name of the gate's reason `EARLY_CONVERSION`, for start scripts whose options the gate cannot read. */
export const EARLY_CONVERSION = "early-conversion";

/** These say nothing against the vote of any member. */
const HARMLESS: readonly FindingCode[] = [
  "compaction-elections",
  "even-members",
  "frequent-elections",
  "log-growth",
  "successor-compacting",
];
/** The members that these name may fail when their votes are needed. */
const WEAKENING: readonly FindingCode[] = [
  "crash-loop",
  "link-flapping",
  "one-way-link",
  "peer-link-down",
  "send-backlog",
  "slow-disk",
  "slow-link",
  "slow-poll",
];
/** With one of these, the gate does not know the state of the cluster. */
const BLINDING: readonly FindingCode[] = ["bad-answer", "partial-capture", "wrong-database"];
/** The areas that concern Raft. Their findings must be listed above to be acceptable. */
const OF_RAFT: readonly string[] = ["quorum", "leader", "members", "identity", "joining", "storage"];

function isAcceptable(code: FindingCode): boolean {
  if (HARMLESS.includes(code) || WEAKENING.includes(code)) return true;
  return !OF_RAFT.includes(FINDINGS[code].area) && !BLINDING.includes(code);
}

/** @throws ClusterError `INVALID_CONFIG` for a name that is unknown, or that can never be accepted. */
export function checkAccepted(names: readonly string[] = []): void {
  const codes = Object.values(FINDINGS).map(({ code }) => code);
  for (const name of names.filter((one) => one !== CRASHING && one !== EARLY_CONVERSION)) {
    const code = codes.find((one) => one === name);
    if (code !== undefined && isAcceptable(code)) continue;
    const meant = nearestWord(name, [...codes, CRASHING, EARLY_CONVERSION]);
    const help =
      meant === undefined ? "Use the name that `ovnha gate` prints when its check fails" : `Did you mean ${meant}?`;
    const reason =
      code === undefined
        ? `cannot accept unknown warning "${name}". ${help}`
        : `${name} cannot be accepted, because a member or the quorum could be lost. ` +
          'Run "ovnha doctor" to see how to fix it';
    throw new ClusterError("INVALID_CONFIG", reason);
  }
}

/** Returns the findings that speak against taking a member down. */
export function objectionsOf({ verdict }: Judged): Finding[] {
  return verdict.findings.filter(isObjection);
}

/** Returns whether a finding may be accepted if `member` goes down, or any member if none is given. */
export function mayAccept(
  finding: Finding,
  judged: Judged,
  member: string | undefined,
  crashing: readonly string[] = [],
): boolean {
  // Closed client ports cost no vote, and a corrected --remote option takes effect only after a restart.
  const isTolerable = finding.severity === "warning" || finding.code === "client-port-silent";
  return isTolerable && isAcceptable(finding.code) && keepsQuorum(judged, member, crashing);
}

/** Returns whether a majority remains without the member, and without all members that a warning names as weak. */
export function keepsQuorum(judged: Judged, member: string | undefined, crashing: readonly string[]): boolean {
  const doubts = objectionsOf(judged).filter(({ code }) => WEAKENING.includes(code));
  if (doubts.some(({ members }) => members.length === 0)) return false;
  // A link to the member that goes down is not needed.
  const named = doubts.flatMap(({ code, members }) =>
    FINDINGS[code].isBetweenMembers === true && member !== undefined && members.includes(member) ? [] : members,
  );
  const { voters, needed } = judged.verdict.quorum;
  const sound = voters.filter(({ liveness, member: name }) => {
    return liveness === "live" && name !== undefined && name !== member && ![...named, ...crashing].includes(name);
  });
  return sound.length - Number(member === undefined) >= needed;
}
