/** Removes a dead server from the cluster. */
import type { Observation, Voter } from "@ovnha/cluster/core";
import { hostOf, type Site, statusOf } from "@ovnha/cluster/internal/core";
import { advised, type Advised, ovnha } from "@ovnha/cluster/internal";
import { checkOptions } from "../safety.ts";
import { relayRefusal, whyNoCluster } from "../survey/unclustered.ts";
import { expectedBy, isDead, judge, type Judged, quorumWithout, silenceMs } from "../survey/conditions.ts";
import { makePlan, type Plan, type PlanFinding } from "../plan/plan.ts";
import { appctl, pathsOf, runAt } from "../plan/site.ts";
import { observed, type Step, step } from "../plan/step.ts";
import { removeIdStep } from "../steps/remove-id.ts";
import { statusLook } from "../steps/looks.ts";
import { whyNoLeaderStatus } from "./no-leader.ts";
import { type QuorumAfter, removalBlockers, type RemoveOptions, sizeWarnings } from "./removal.ts";

export type KickPlan = Plan & {
  readonly target?: Voter;
  /** What remains when the server is gone. */
  readonly quorumAfter?: QuorumAfter;
};

/** Finds servers by the name of the member, the full id, the beginning of the id, the full address, or its host. */
export function findVoters(voters: readonly Voter[], target: string): Voter[] {
  const exact = voters.filter(({ serverId, address, member, key }) =>
    [serverId, address, member, key].includes(target),
  );
  if (exact.length > 0) return exact;
  const onHost = voters.filter(({ address }) => hostOf(address) === bareHost(target));
  if (onHost.length > 0) return onHost;
  const isPrefix = /^[0-9a-f-]{4,}$/i.test(target);
  return isPrefix
    ? voters.filter(
        ({ serverId, short }) => (serverId ?? short).startsWith(target) || target.startsWith(serverId ?? short),
      )
    : [];
}

function bareHost(target: string): string {
  return target.replace(/^\[(.*)\]$/, "$1").toLowerCase();
}

/**
 * Plans the removal of a silent server from one database. It is refused if any member hears the server, if only one source
 * reports it as silent, if only a part of its id is known, or if the remaining servers would have no majority.
 */
export function planKick(site: Site, seen: Observation, target: string, options: RemoveOptions): KickPlan {
  checkOptions("planKick", options);
  const { database } = options;
  const judged = judge(seen, expectedBy(site, options)).get(database);
  const base = { kind: "kick", title: `Remove ${target} from ${database}`, databases: [database] } as const;
  const refuse = (code: PlanFinding["code"], text: string, remedy?: string): KickPlan =>
    makePlan(seen, { ...base, blockers: [{ code, text, remedy }] });
  if (judged === undefined) return refuse("NOT_FOUND", `no status was collected for ${database}`);
  const relay = relayRefusal(judged, target);
  if (relay !== undefined) return makePlan(seen, { ...base, blockers: [relay] });
  const layout = whyNoCluster(judged);
  if (layout !== undefined)
    return refuse(
      "NOT_CLUSTERED",
      `${layout}, so there is no Raft member to remove`,
      "stop the server with the tool that manages it",
    );
  const { voters } = judged.verdict.quorum;
  const found = findVoters(voters, target);
  // A name or an address may belong to a dead server and to its successor: the dead one is meant.
  const candidates =
    found.length > 1 && found.some(({ isGhost }) => isGhost) ? found.filter(({ isGhost }) => isGhost) : found;
  const [voter] = candidates;
  if (voter === undefined) {
    const why = whyNotListed(judged, target, knownHosts(site, seen));
    return why === undefined ? makePlan(seen, { ...base, isDone: true }) : refuse(why.code, why.text, why.remedy);
  }
  if (candidates.length > 1) {
    const list = candidates.map(({ short, address }) => `${short} at ${address}`).join(", ");
    return refuse("AMBIGUOUS", `${target} matches several servers (${list}). Specify the full server ID`);
  }
  const known = voter.serverId ?? options.serverIds?.[voter.key] ?? fullId(target, voter);
  const logged = known === undefined ? idInLogs(seen, database, voter) : undefined;
  const serverId = known ?? logged?.serverId;
  const whole = serverId === undefined ? voter : { ...voter, serverId };
  const quorumAfter = quorumWithout(voters, voter.key);
  const warnings = sizeWarnings(quorumAfter);
  if (logged !== undefined)
    warnings.push({
      code: "ID_FROM_LOG",
      text: `the full server ID was taken from the server log on ${logged.member}, where only one ID begins with ${voter.short}`,
    });
  const plan = makePlan(seen, {
    ...base,
    title: `Remove ${whole.short} at ${whole.address} from ${database}`,
    blockers: [...removalBlockers(judged, quorumAfter), ...kickBlockers(judged, whole, serverId)],
    warnings,
    steps: kickSteps(site, judged, whole, options),
    witnesses: whole.silentTo,
  });
  return { ...plan, target: whole, quorumAfter };
}

const UUID = "[0-9a-f]{4}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";

/** If the caller asked by the full id, it is known. */
function fullId(target: string, { short }: Voter): string | undefined {
  return new RegExp(`^${short}${UUID}$`).test(target) ? target : undefined;
}

/** Servers log full ids, above all of messages to dead servers. An id that could belong to two servers is not used. */
function idInLogs(
  { databases }: Observation,
  database: string,
  { short }: Voter,
): { readonly serverId: string; readonly member: string } | undefined {
  if (!/^[0-9a-f]{4}$/.test(short)) return undefined;
  const members = databases.find((one) => one.database === database)?.members ?? [];
  const found = new Map<string, string>();
  for (const { member, logText = "" } of members)
    for (const [id] of logText.matchAll(new RegExp(`(?<![0-9a-f-])${short}${UUID}(?![0-9a-f-])`, "g")))
      found.set(id, member);
  const [only] = found;
  return found.size === 1 && only !== undefined ? { serverId: only[0], member: only[1] } : undefined;
}

/** Returns the hosts of the members, and of the voters in any database. */
function knownHosts({ members }: Site, { databases }: Observation): string[] {
  const voters = databases.flatMap((seen) => seen.members.flatMap((member) => statusOf(member)?.servers ?? []));
  const addresses = [
    ...members.flatMap(({ addresses: { nb, sb } }) => nb ?? sb ?? []),
    ...voters.map(({ address }) => address),
  ];
  return addresses.flatMap((address) => hostOf(address) ?? []);
}

/** Undefined: the server has been removed already. */
function whyNotListed(judged: Judged, target: string, hosts: readonly string[]): PlanFinding | undefined {
  const { view, verdict } = judged;
  const removing = view.voices.find(
    ({ status }) =>
      status?.removing !== undefined &&
      ([status.removing.short, status.removing.address].some((word) => target.startsWith(word)) ||
        hostOf(status.removing.address) === bareHost(target)),
  );
  if (removing !== undefined)
    return {
      code: "CHANGE_UNDER_WAY",
      text:
        `${removing.member} is already removing this server. ` +
        "Wait for the removal to finish, and do not repeat the command",
    };
  // An id or an address that the leader does not list is gone; a name or an unknown host may be misspelled.
  const isIdentity = /^[0-9a-f]{4,8}(-|$)|^(tcp|ssl|unix):|@/.test(target);
  // The cluster may list a member by another form of its address.
  const hasMember = view.configured.some(
    ({ view: member }) => hostOf(member?.seen.asked?.remote ?? "") === bareHost(target),
  );
  if (view.leader !== undefined && (isIdentity || (hosts.includes(bareHost(target)) && !hasMember))) return undefined;
  // A member's name is gone too if every voter is known to be another member, as after a rebuild without that member.
  const isMemberName = view.members.some(({ member }) => member === target);
  const areVotersKnown = verdict.quorum.voters.every(({ member }) => member !== undefined);
  if (view.leader !== undefined && isMemberName && areVotersKnown) return undefined;
  const known = view.configured.map(({ short, address }) => `${short} at ${address}`).join(", ");
  const names = view.members.map(({ member }) => member).join(", ");
  const ifMisspelled = isMemberName || isIdentity ? "" : `, and is not the name of a member (${names})`;
  return {
    code: "NOT_FOUND",
    text: `${target} is not in the Raft configuration (servers: ${known || "unknown"})${ifMisspelled}`,
    ...advised(
      view.leader === undefined
        ? { text: "a removal needs a leader, so run {command} first", command: ovnha("recover") }
        : "specify the name, the ID or the address of the server that is down",
    ),
    ...whyNoLeaderStatus(judged),
  };
}

const UNLESS_SILENT: Advised = advised([
  { text: "if the server is running, remove it with {command} instead.", command: ovnha("leave") },
  "If it has just stopped, wait for a few election timeouts, and try again. ovnha must be able to query the other members",
]);

function kickBlockers(judged: Judged, voter: Voter, serverId: string | undefined): PlanFinding[] {
  const blockers: PlanFinding[] = [];
  const silence = isDead(voter, judged);
  // A member that is cut off cannot leave either, and the reason already says to repair its connection.
  const answers = judged.view.members.some(({ member, hasAnswered }) => member === voter.member && hasAnswered);
  const isCutOff = answers && voter.liveness === "silent";
  if (!silence.isHeld)
    blockers.push({
      code:
        voter.liveness === "silent" && voter.heardBy.length === 0 && voter.silentTo.length < 2
          ? "ONE_WITNESS"
          : "NOT_SILENT",
      text: silence.why,
      ...(!isCutOff && UNLESS_SILENT),
    });
  // If the leader does not hear the server, others must miss it as well: most live members, or the observer.
  const leader = judged.view.leader?.member;
  if (leader !== undefined && !voter.silentTo.includes(leader))
    blockers.push({
      code: "NOT_SILENT",
      text: `the leader, ${leader}, does not report this server as unresponsive, so the server may still be running`,
      ...(silence.isHeld && UNLESS_SILENT),
    });
  if (serverId === undefined)
    blockers.push({
      code: "FULL_ID_UNKNOWN",
      text:
        `only the prefix ${voter.short} of the server ID is known. ` +
        "Find the full ID in a member's database file or log, and pass it to `ovnha kick`",
    });
  return blockers;
}

function kickSteps(site: Site, { view }: Judged, voter: Voter, options: RemoveOptions): Step[] {
  const { database } = options;
  const leader = view.leader?.member;
  if (leader === undefined) return [];
  const id = voter.serverId ?? `<full server ID of ${voter.short}>`;
  const pattern = `"${voter.short}[0-9a-f]{4}(-[0-9a-f]{4}){3}-[0-9a-f]{12}": ?"${literally(voter.address)}"`;
  const find = step({
    id: "find",
    phase: "look",
    title: `Find the full ID of server ${voter.short} in the leader's database file`,
    database,
    member: leader,
    do: [runAt(leader, ["grep", "-aoE", pattern, pathsOf(site, leader, database).file], { mayFail: true })],
    acts: false,
  });
  return [
    ...view.voices.map(({ member }) =>
      statusLook(site, member, database, `Show what ${member} reports about server ${voter.short} at ${voter.address}`),
    ),
    ...(voter.serverId === undefined ? [find] : []),
    {
      ...removeIdStep(site, {
        id: `kick.${voter.short}`,
        title: `Ask the leader to remove server ${id}`,
        database,
        serverId: voter.serverId ?? voter.short,
        address: voter.address,
        through: [leader],
        evidence: observed(
          { type: "leads", database, member: leader },
          { type: "no-change-under-way", database },
          { type: "silent", database, server: voter.key },
        ),
        patienceMs: silenceMs(view),
        waitMs: options.withinMs ?? 60_000,
      }),
      member: leader,
      note: `${voter.address} is reported as not responding by ${voter.silentTo.join(", ") || "no member"}`,
      // A plan without the full id is refused. Its text must not offer a command with four digits, which may fit two servers.
      ...(voter.serverId === undefined ? { do: [appctl(site, leader, database, "cluster/kick", database, id)] } : {}),
    },
  ];
}

/** For an extended regular expression. */
function literally(text: string): string {
  return text.replace(/[.[\]\\*+?(){}^$|]/g, "\\$&");
}
