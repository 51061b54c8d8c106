/** The few facts about an outage that an operator needs first: its causes, and what it puts at risk. */
import type { DatabaseVerdict, FoundNotice, Health, Verdict } from "@ovnha/cluster/core";
import { weightOf } from "@ovnha/cluster/internal/core";
import { isCostly, NOTICES, worstCauses } from "@ovnha/cluster/internal";
import type { NextStep } from "./next-step.ts";

export interface OutageCause {
  /** The code of a finding or a notice. */
  readonly code: string;
  readonly title: string;
  /** The title of its worst consequence, if that is more severe. */
  readonly effect?: string | undefined;
  /** Both lists are empty for a notice. */
  readonly databases: readonly string[];
  readonly members: readonly string[];
}

export interface OutageRisk {
  /**
   * `split-brain`: clients can write to different clusters. `no-writes`: nothing can be committed. `no-tolerance`: another
   * failure would stop all writes. `relay-clients`: the clients of the relays receive no changes.
   */
  readonly code: "split-brain" | "no-writes" | "no-tolerance" | "relay-clients";
  readonly databases: readonly string[];
}

export interface OutageFacts {
  readonly health: Health;
  readonly verdict: Verdict;
  readonly notices: readonly FoundNotice[];
  readonly nextStep?: NextStep | undefined;
}

type Diagnosed = { readonly verdict: Verdict; readonly notices: readonly Pick<FoundNotice, "code" | "leadsTo">[] };

/** Returns whether the site is down in some way, or needs a recovery. */
export function isOutage(facts: OutageFacts): boolean {
  const { verdict, nextStep } = facts;
  const needsRecovery = verdict.health !== "ok" && nextStep !== undefined && nextStep.state !== "nothing";
  const isDown = (each: DatabaseVerdict): boolean =>
    each.health === "critical" || each.isStopped === true || has(each, "no-working-relay");
  return needsRecovery || verdict.databases.some(isDown) || causingNotices(facts).length > 0;
}

/** Returns whether a database has lost data. It may look healthy, because only its backups can show that. */
export function hasLostData({ verdict, notices }: Diagnosed): boolean {
  return (
    verdict.databases.some((each) => has(each, "content-lost")) ||
    notices.some(({ code }) => code === "data-replaced" || code === "data-missing")
  );
}

/** Returns the codes that follow from another reported fault. ovn-northd is right to reject a database that has lost its data. */
export function symptomsOf(facts: Diagnosed): string[] {
  return [...facts.notices.flatMap(({ leadsTo = [] }) => leadsTo), ...(hasLostData(facts) ? ["northd-stale"] : [])];
}

/** Returns the confirmed causes, the worst first. A cause that several databases share is listed once. */
export function outageCauses(facts: OutageFacts): OutageCause[] {
  const symptoms = symptomsOf(facts);
  const confirmed = worstCauses(facts.verdict).filter(
    ({ finding, weight }) => weight !== "info" && !symptoms.includes(finding.code),
  );
  const causes = confirmed.some(isCostly) ? confirmed.filter(isCostly) : confirmed;
  const merged = new Map<string, OutageCause>();
  for (const { finding, consequences, weight } of causes) {
    const { code, title, database } = finding;
    const members = finding.members.toSorted();
    const effect = weightOf(finding) === weight ? undefined : consequences[0]?.title;
    const key = JSON.stringify([code, title, members, effect]);
    merged.set(key, {
      code,
      title,
      members,
      effect,
      databases: [...new Set([...(merged.get(key)?.databases ?? []), database])],
    });
  }
  const hasExpired = causes.some(({ finding }) => finding.code === "certificate-expired");
  const others = causingNotices(facts).filter(
    ({ code }) => !(hasExpired && code === "certificate-expires") && !symptoms.includes(code),
  );
  const notices = others.map(({ code }): OutageCause => {
    const title = NOTICES.find((notice) => notice.code === code)?.title ?? code;
    return { code, title, databases: [], members: [] };
  });
  // Of all faults, only an erased Southbound is known to have stopped workload traffic.
  // A mass deletion is first too, because the next command is about it.
  const first = notices.filter(
    ({ code }) => code === "southbound-erased" || code === "mass-deletion" || causes[0]?.weight !== "critical",
  );
  return [...first, ...merged.values(), ...notices.filter((notice) => !first.includes(notice))];
}

/** Returns what the outage stops or endangers, the worst first. */
export function outageRisks({ databases }: Verdict): OutageRisk[] {
  const tests: readonly [OutageRisk["code"], (each: DatabaseVerdict) => boolean][] = [
    ["split-brain", (each) => has(each, "cluster-id-mismatch", "two-active-servers")],
    ["no-writes", (each) => cannotWrite(each) && !has(each, "cluster-id-mismatch")],
    ["relay-clients", (each) => has(each, "no-working-relay")],
    ["no-tolerance", (each) => !cannotWrite(each) && has(each, "no-fault-tolerance")],
  ];
  return tests
    .map(([code, test]) => ({ code, databases: databases.filter(test).map(({ database }) => database) }))
    .filter((risk) => risk.databases.length > 0);
}

function cannotWrite(each: DatabaseVerdict): boolean {
  return each.isStopped === true || has(each, "no-quorum", "quorum-lost-to-dead-ids", "no-leader", "no-active-server");
}

function has({ findings }: DatabaseVerdict, ...codes: readonly string[]): boolean {
  return findings.some((finding) => codes.includes(finding.code) && weightOf(finding) !== "info");
}

/** Returns the critical notices, and those that lead to another fault. The keeper's request for help is never a cause. */
function causingNotices({ notices }: OutageFacts): FoundNotice[] {
  return notices.filter(
    ({ code, severity, leadsTo }) =>
      (severity === "critical" || leadsTo !== undefined) && code !== "keeper-needs-person",
  );
}
