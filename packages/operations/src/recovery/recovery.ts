/** Chooses the recovery for the findings of one database. */
import type { FileFacts, Site } from "@ovnha/cluster/core";
import { isFrozen } from "@ovnha/cluster/core";
import { weightOf } from "@ovnha/cluster/core";
import { compareSeverity, type Finding, type Voter } from "@ovnha/cluster/core";
import type { Observation } from "@ovnha/cluster/core";
import type { ClusterStatus } from "@ovnha/cluster/core";
import { expectedBy, judge } from "../judge/conditions.ts";
import type { Condition } from "../plan/condition.ts";
import { makePlan, type Plan } from "../plan/plan.ts";
import { serviceActions } from "../plan/site.ts";
import { observed, type Step, step } from "../plan/step.ts";
import { planKick } from "../recipes/kick.ts";
import { planTimer } from "../recipes/timer.ts";
import { at, type Case, type Choice, looks, type RecoveryDecision, type RecoveryOptions, simple } from "./case.ts";
import { idsKnown, type Renewal, renewLost } from "./lost.ts";
import { neighboursOf } from "./neighbours.ts";
import { rankFiles, type RankedFile } from "./rank.ts";
import { rebuild } from "./rebuild.ts";
import { addressFromHistory, asksNoMember, rejoin, renewJoin, stopSecondCluster } from "./rejoin.ts";
import { fileCheck, startStep } from "./steps.ts";

export type RecoveryPlan = Plan & {
  readonly kind: "recovery";
  readonly decision: RecoveryDecision;
  readonly because: readonly Finding[];
  /** The known files, the best one first. */
  readonly files: readonly RankedFile[];
};

/**
 * Plans what to do about the findings of one database: wait, start or restart a member, remove a dead server, let a member
 * join again with a new file, raise the election timer, or build a new cluster from the best file.
 */
export function planRecovery(site: Site, observation: Observation, given: RecoveryOptions): RecoveryPlan {
  const options = expectedBy(site, given);
  const { database } = options;
  const judged = judge(observation, options).get(database);
  if (judged === undefined) {
    const plan = makePlan(observation, {
      kind: "recovery",
      title: `Recover ${database}`,
      databases: [database],
      blockers: [{ code: "NOT_FOUND", text: `${database} was not observed` }],
    });
    return { ...plan, kind: "recovery", decision: "look", because: [], files: [] };
  }
  const files = rankFiles(collectFiles(observation, options));
  const findings = judged.verdict.findings.filter((finding) => weightOf(finding) !== "info");
  const one: Case = { site, judged, observation, options, findings, files };
  const { decision, because, plan } = choose(one);
  return { ...plan, kind: "recovery", decision, because, files };
}

function collectFiles(
  observation: Observation,
  { database, files = {} }: RecoveryOptions,
): (FileFacts & { member: string })[] {
  const seen = observation.databases.find((one) => one.database === database)?.members ?? [];
  return seen.flatMap(({ member, disk }) => {
    const facts = files[member] ?? (disk?.ok === true ? disk.value.file : undefined);
    return facts === undefined ? [] : [{ ...facts, member }];
  });
}

function choose(one: Case): Choice {
  const { findings, judged } = one;
  const { quorum } = judged.verdict;
  const has = (...codes: readonly string[]): Finding[] => findings.filter(({ code }) => codes.includes(code));
  if (findings.length === 0)
    return { decision: "none", because: [], plan: simple(one, "Nothing is wrong", [], { isDone: true }) };
  // A server that reaches none of its remotes needs a network, not a restart.
  const cutOff = has("remotes-unreachable").flatMap(({ members }) => members);
  const stuckTerm = [
    ...has("leader-while-joining", "stuck-candidate", "catchup-stuck"),
    ...has("joining-stuck").filter(({ members: [member = ""] }) => !cutOff.includes(member)),
  ];
  const works = judged.view.leader !== undefined && (quorum.state === "yes" || quorum.state === "presumed");
  const split = has("cluster-id-mismatch").filter(({ remedy }) => remedy.isDestructive);
  if (split.length > 0) return stopSecondCluster(one, split);
  const apart = has("cluster-id-mismatch");
  if (apart.length > 0) return lookAtBoth(one, apart);
  if (!works && knowsRowsOnly(one)) return lookForStatus(one);
  if (!works) return withoutQuorum(one);
  const ghosts = has("duplicate-address").filter(({ remedy }) => remedy.isDestructive);
  if (ghosts.length > 0) return kickGhost(one, ghosts);
  const renew = findings.filter(({ remedy }) => remedy.kind === "rejoin" && remedy.isDestructive);
  if (renew.length > 0) return rejoin(one, renew);
  const misled = has("joining-stuck", "remotes-unreachable").filter(({ members }) => asksNoMember(one, members[0]));
  if (misled.length > 0) return renewJoin(one, misled);
  if (stuckTerm.length > 0) return restartOne(one, stuckTerm);
  const down = has("peer-down");
  if (down.length > 0) return startDown(one, down);
  const timer = has("frequent-elections", "slow-poll", "timer-differs");
  if (timer.length > 0) return raiseTimer(one, timer);
  const patience = findings.filter(({ remedy }) => remedy.kind !== "wait");
  if (patience.length === 0)
    return { decision: "wait", because: findings, plan: simple(one, "Wait, and look again", looks(one)) };
  return {
    decision: "look",
    because: findings,
    plan: simple(one, `Look closer: ${forPeople(patience)}`, looks(one)),
  };
}

/** What a plan shows of the members that join again. */
function factsOf({ witnesses, warnings }: Renewal): Pick<Plan, "witnesses" | "warnings"> {
  return { witnesses, warnings };
}

/** The worst finding and its remedy, for problems that no command solves. */
function forPeople(findings: readonly Finding[]): string {
  const hasMembers = ({ members }: Finding): number => Number(members.length > 0);
  const [worst] = [...findings].sort(
    (one, other) => compareSeverity(one.severity, other.severity) || hasMembers(other) - hasMembers(one),
  );
  if (worst === undefined) return "the findings name nothing to do";
  const who = worst.members.length === 0 ? "" : ` (${worst.members.join(", ")})`;
  return `${worst.title}${who}. ${worst.remedy.text}`;
}

/** The index of the last entry that is known to be committed, as far as the status tells. */
function committedOf({ log, uncommitted }: ClusterStatus): string {
  return log === undefined || uncommitted === undefined ? "?" : String(log.end - 1 - uncommitted);
}

/** Two clusters, and no member can tell which is the old one: the plan changes neither. */
function lookAtBoth(one: Case, because: readonly Finding[]): Choice {
  const logs = one.judged.view.members.flatMap(({ member, clusterId, status }) =>
    clusterId === undefined || status === undefined
      ? []
      : `${member} ${clusterId.slice(0, 8)}, term ${status.term ?? "?"}, log [${status.log?.start ?? "?"}, ${status.log?.end ?? "?"}], committed ${committedOf(status)}, ${status.servers?.length ?? 0} listed`,
  );
  const title = `Two clusters: ${logs.join("; ")}. Name yours in the site file (expected.clusterIds). Until then, stop no server and let none join`;
  return { decision: "look", because, plan: simple(one, title, looks(one)) };
}

/** Whether servers answer, but none gave its status. Without the list of members a plan would be a guess. */
function knowsRowsOnly({ judged: { view, verdict } }: Case): boolean {
  return (
    verdict.quorum.configured === 0 && view.members.some(({ row, status }) => row !== undefined && status === undefined)
  );
}

function lookForStatus(one: Case): Choice {
  const title =
    "Give access to the control sockets: only they tell which members the cluster has, and which of them are live";
  return { decision: "look", because: one.findings, plan: simple(one, title, looks(one)) };
}

/** The silent members that have a name, so that their servers can be started. */
function silentMembers({ judged }: Case): { readonly member: string; readonly voter: Voter | undefined }[] {
  const { view, verdict } = judged;
  const voters = verdict.quorum.voters;
  const named = voters.filter(
    ({ liveness, member, isGhost }) => liveness === "silent" && member !== undefined && !isGhost,
  );
  const known = new Set(voters.map(({ member }) => member));
  // A member that does not answer cannot say which id it has. It is one of the silent ids without a name.
  const nameless = view.members.filter(({ isUnreachable, member }) => isUnreachable && !known.has(member));
  return [
    ...named.map((voter) => ({ member: voter.member ?? "", voter })),
    ...nameless.map(({ member }) => ({ member, voter: undefined })),
  ];
}

/** Members that must not start with their files, with the reason. */
function unfitMembers({ files, findings }: Case): Map<string, string> {
  const aged = findings.filter(({ code }) => code === "state-went-backwards").flatMap(({ members }) => members);
  return new Map([
    ...aged.map((member) => [member, "an older file was restored, and its server could vote twice"] as const),
    ...files.flatMap(({ member, unfit }) => (unfit === undefined ? [] : [[member, unfit] as const])),
  ]);
}

function withoutQuorum(one: Case): Choice {
  const { judged, options, files, findings } = one;
  const { quorum, database } = judged.verdict;
  const unfit = unfitMembers(one);
  const down = silentMembers(one);
  const fit = down.filter(({ member }) => !unfit.has(member) && options.lost?.includes(member) !== true);
  // A server that hangs still runs, so a start does not help. It is left alone if the others are enough.
  const dead = fit.filter(({ member }) => !isFrozen(judged.view.members.find((seen) => seen.member === member)));
  const startable = quorum.live + dead.length >= quorum.needed ? dead : fit;
  const because = findings.filter(({ severity }) => severity === "critical");
  const reachable = quorum.live + startable.length;
  const stay = takeBack(one);
  if (quorum.live >= quorum.needed && stay.length > 0) {
    const title = `Restart ${stay.map(({ member }) => member).join(", ")}, which cannot leave without a leader`;
    const warnings = stay.flatMap(({ member = "" }) => neighboursOf(one, "restart", member).warnings);
    return { decision: "restart", because, plan: simple(one, title, [...looks(one), ...stay], { warnings }) };
  }
  // Enough members are live. They elect a leader by themselves, and a rebuild could lose committed entries.
  if (quorum.live >= quorum.needed && startable.length === 0)
    return { decision: "wait", because, plan: simple(one, "Wait for the election", looks(one)) };
  if (reachable < quorum.needed || startable.length === 0) return rebuild(one, because, unfit);
  // The newest file first: it can lead at once.
  const rank = new Map(files.map(({ member }, index) => [member, index]));
  const order = [...startable].sort((a, b) => (rank.get(a.member) ?? 99) - (rank.get(b.member) ?? 99));
  const enough = Math.max(1, quorum.needed - quorum.live);
  const steps = [
    ...looks(one),
    ...order.map(({ member }) => fileCheck(at(one, member))),
    ...stay,
    ...order.map(({ member }, index) => {
      const after: Condition[] = index + 1 >= enough ? [{ type: "one-leader", database }] : [];
      return startStep(at(one, member), [], after, options.withinMs ?? 120_000);
    }),
  ];
  const names = order.map(({ member }) => member);
  const renewal = renewLost(one, [...judged.view.voices.map(({ member }) => member), ...names]);
  const rest = renewal.members.length === 0 ? "" : `; then let ${renewal.members.join(", ")} join again`;
  const title = `Start ${names.join(", ")} with ${names.length === 1 ? "its file" : "their files"}: ${quorum.live} live, ${quorum.needed} needed${rest}`;
  return { decision: "start", because, plan: simple(one, title, [...steps, ...renewal.steps], factsOf(renewal)) };
}

/**
 * Restarts members that are leaving while there is no leader. Before 3.6 they start no election, and they leave as soon as there
 * is a leader, which can then lack a majority. A restart cancels the request to leave.
 */
function takeBack(one: Case): Step[] {
  const { judged } = one;
  const leaving = judged.view.voices.filter(({ status }) => status?.state === "leaving cluster");
  return leaving.map(({ member }) => {
    const restart = restartStep(one, member, [{ type: "staying", database: judged.verdict.database, member }]);
    return { ...restart, note: "It keeps its file and stays a member. Let it leave when the cluster is healthy." };
  });
}

function kickGhost(one: Case, because: readonly Finding[]): Choice {
  const { site, observation, options } = one;
  const key = because[0]?.servers[0] ?? "";
  const plan = planKick(site, observation, key, { ...options, serverIds: idsKnown(one) });
  return { decision: "kick", because, plan: { ...plan, kind: "recovery" } };
}

function restartStep(one: Case, member: string, after: readonly Condition[]): Step {
  const { site, judged, options } = one;
  const { database } = judged.verdict;
  return step({
    id: `restart.${member}`,
    phase: "restart",
    title: `Restart ${member}`,
    database,
    member,
    before: observed(...neighboursOf(one, "restart", member).before),
    do: serviceActions(site, "restart", member, [database]),
    after: observed(...after),
    waitMs: options.withinMs ?? 120_000,
  });
}

function restartOne(one: Case, because: readonly Finding[]): Choice {
  const { judged, options } = one;
  const { database } = judged.verdict;
  const name = because[0]?.members[0] ?? "";
  // A server that hangs while it joins does not tell its address. An earlier observation may have it.
  const member = judged.view.members.find((seen) => {
    const address = seen.address ?? addressFromHistory(options, seen.member);
    return seen.member === name || (address !== undefined && name.endsWith(`(${address})`));
  })?.member;
  if (member === undefined)
    return {
      decision: "look",
      because,
      plan: simple(one, `Find the host of ${name} and restart its server`, looks(one)),
    };
  const restart = restartStep(one, member, [{ type: "caught-up", database, member }]);
  const { warnings } = neighboursOf(one, "restart", member);
  const plan = simple(one, `Restart ${member}: ${because[0]?.title ?? ""}`, [...looks(one), restart], { warnings });
  return { decision: "restart", because, plan };
}

function startDown(one: Case, because: readonly Finding[]): Choice {
  const { judged, options } = one;
  const { database } = judged.verdict;
  const down = silentMembers(one).map(({ member }) => member);
  const unfit = unfitMembers(one);
  const startable = down.filter((member) => !unfit.has(member) && options.lost?.includes(member) !== true);
  const living = judged.view.voices.filter(({ member }) => !down.includes(member)).map(({ member }) => member);
  const renewal = renewLost(one, [...living, ...startable]);
  const names = renewal.members.join(", ");
  if (startable.length === 0 && renewal.members.length > 0) {
    const title = `Let ${names} join again with a new file: the old one is lost`;
    return {
      decision: "rejoin",
      because,
      plan: simple(one, title, [...looks(one), ...renewal.steps], factsOf(renewal)),
    };
  }
  if (startable.length === 0) {
    const title = "Find the hosts of the silent ids. Remove ids whose servers are lost with: ovnha kick";
    // The warnings say why lost members cannot join again yet.
    return { decision: "look", because, plan: simple(one, title, looks(one), { warnings: renewal.warnings }) };
  }
  const steps = startable.flatMap((member) => [
    fileCheck(at(one, member)),
    startStep(at(one, member), [], [{ type: "caught-up", database, member }], options.withinMs ?? 120_000),
  ]);
  const title = `Start ${startable.join(", ")}${names === "" ? "" : `; then let ${names} join again`}`;
  const plan = simple(one, title, [...looks(one), ...steps, ...renewal.steps], factsOf(renewal));
  return { decision: "start", because, plan };
}

function raiseTimer(one: Case, because: readonly Finding[]): Choice {
  const { site, observation, options, judged } = one;
  const { database } = judged.verdict;
  const wanted = options.expected?.electionTimerMs;
  const nowMs = judged.view.timerMs;
  const target = (typeof wanted === "number" ? wanted : wanted?.[database]) ?? Math.min(16_000, nowMs * 2);
  const plan = planTimer(site, observation, target, options);
  return { decision: "timer", because, plan: { ...plan, kind: "recovery" } };
}
