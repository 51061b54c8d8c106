/** Partial loss: the cluster has its quorum, and one member gets new files and joins again. */
import { DATABASE_NAMES, type DatabaseKey, type Site, type SiteMember } from "@ovnha/cluster/core";
import { BackupError } from "@ovnha/backup/core";
import { PLAN_VERSION, type PlannedMember, type RestorePlan } from "../plan/plan.ts";
import { serverRef } from "../plan/server.ts";
import { type Check, observed, type Step, step } from "../plan/step.ts";
import { diskNeeds } from "./disks.ts";
import { hadFiles, type MemberDatabaseFacts, type RestoreFacts, stoppedWith } from "./facts.ts";
import { forgetSteps, moveStep, placeStep, stageStep } from "./file-steps.ts";
import { Findings, judgeMembers } from "./findings.ts";
import type { ReplaceOptions } from "./restore-options.ts";
import { fileWord, newIds, type PlanContext, run, serving, type Target, unlocked, workFile } from "./step-parts.ts";
import { backupStep, preflightStep, startStep, stopStep, togetherStep } from "./steps.ts";

/** What a healthy part of the cluster says, and who of it says so. */
interface Healthy {
  readonly leader: SiteMember;
  readonly live: readonly SiteMember[];
  readonly cid: string;
  /** What the leader has configured at the address of the member that is replaced. */
  readonly ghosts: readonly string[];
}

/**
 * Plans the replacement of one member: stop it, keep its files, let the cluster forget its old id, and let it join again.
 * The plan can be undone until the old id is removed: a removed server never comes back.
 *
 * @throws BackupError `ARGUMENT` if the site has no such member.
 */
export function planReplace(site: Site, facts: RestoreFacts, name: string, options: ReplaceOptions = {}): RestorePlan {
  const target = site.members.find((member) => member.name === name);
  if (target === undefined)
    throw new BackupError("ARGUMENT", `the site has no member ${JSON.stringify(name)}`, {
      remedy: `name one of ${site.members.map((member) => member.name).join(", ")}`,
    });
  const { id, atMs, workFolder } = facts;
  const { accept = [], connectMs = 180_000 } = options;
  const databases = facts.databases.filter((key) => target.serves.includes(key));
  const context: PlanContext = { id, site, members: facts.members, workFolder, connectMs, ids: newIds(facts) };
  const findings = new Findings(accept);
  const judging = { nowMs: atMs, sourceAgeMsMax: 0, accept, databases, includeUncommitted: false };
  judgeMembers(site, facts, findings, judging, workFolder, name);
  const healthy = new Map<DatabaseKey, Healthy>();
  for (const key of databases) {
    const found = judgeQuorum(context, facts, findings, target, key);
    if (found !== undefined) healthy.set(key, found);
    const { stop, start } = target.databases[key];
    if (stop.length === 0 || start.length === 0)
      findings.refuse(
        "NO_COMMANDS",
        `no commands are known that stop and start ${DATABASE_NAMES[key]} on ${name}`,
        "give the commands in the site file",
      );
  }
  const beside = stoppedWith([target], databases);
  for (const key of beside) judgeNeighbour(facts, findings, target, key);
  const own = facts.members.find((member) => member.name === name);
  // Until the server is stopped, another member may be lost.
  const tolerant = observed(
    ...beside
      .filter((key) => own?.reachable === true && own.databases[key]?.server?.connected === true)
      .map((key) => ({ type: "tolerance", database: DATABASE_NAMES[key], least: 1 }) as const),
  );
  if ([...healthy.values()].some(({ ghosts }) => ghosts.length > 0))
    findings.warn(
      "POINT_OF_NO_RETURN",
      "once the cluster has forgotten the old server id, its file can never come back",
      "until then everything can be undone",
    );
  return {
    format: "ovnha-plan",
    formatVersion: PLAN_VERSION,
    id,
    createdMs: atMs,
    kind: "replace",
    title: `Replace ${name} in ${databases.map((key) => DATABASE_NAMES[key]).join(" and ")}, ${site.members.length} members`,
    databases: databases.map((key) => DATABASE_NAMES[key]),
    isDone: false,
    blockers: findings.blockers,
    warnings: findings.warnings,
    steps: [
      preflightStep(
        databases.map((key) => ({ member: target, key })),
        diskNeeds(site, facts, databases, workFolder, name),
      ),
      ...databases.flatMap((key, index) => {
        const found = healthy.get(key);
        return found === undefined ? [] : memberSteps(context, target, key, found, index === 0, tolerant);
      }),
      backupStep(context, databases),
    ],
    witnesses: [],
    profile: site.profile.name,
    workFolder,
    members: site.members.map(
      (member): PlannedMember => ({
        name: member.name,
        where: facts.members.find((found) => found.name === member.name)?.where ?? "",
        addresses: member.addresses,
        bootstraps: false,
        hadFiles: member.name === name && hadFiles(facts, name, databases),
      }),
    ),
    sources: [],
    clients: [],
  };
}

/** Whether the other members keep the quorum of a database that is stopped with the one that is replaced. */
function judgeNeighbour(facts: RestoreFacts, findings: Findings, target: SiteMember, key: DatabaseKey): void {
  const found = facts.members.map((member) => ({
    isTarget: member.name === target.name,
    of: member.reachable ? member.databases[key] : undefined,
  }));
  const connected = found.filter(({ of }) => of?.server?.connected === true);
  const others = connected.filter(({ isTarget }) => !isTarget);
  const size = Math.max(found.length, ...connected.map(({ of }) => of?.configured.length ?? 0));
  // A server that is not connected is no part of the quorum.
  if (others.length === connected.length || others.length * 2 > size) return;
  findings.refuse(
    "NO_QUORUM",
    `stopping ${target.name} stops its ${DATABASE_NAMES[key]} too, and only ${others.length} of ${size} members of that would stay connected`,
    `bring another member of ${DATABASE_NAMES[key]} back first`,
  );
}

function judgeQuorum(
  context: PlanContext,
  facts: RestoreFacts,
  findings: Findings,
  target: SiteMember,
  key: DatabaseKey,
): Healthy | undefined {
  const members = serving(context.site, key);
  const database = DATABASE_NAMES[key];
  const of = (member: SiteMember): MemberDatabaseFacts | undefined => {
    const found = facts.members.find(({ name }) => name === member.name);
    return found?.reachable === true ? found.databases[key] : undefined;
  };
  const others = members.filter((member) => member !== target);
  const live = others.filter(
    (member) => of(member)?.server?.connected === true && of(member)?.server?.model === "clustered",
  );
  const leaders = live.filter((member) => of(member)?.server?.leader === true);
  const [leader] = leaders;
  const cids = new Set(live.map((member) => of(member)?.server?.cid));
  if (cids.size > 1) {
    findings.refuse(
      "NO_QUORUM",
      `${database}: the other members are of ${cids.size} clusters: ${[...cids].join(", ")}`,
      "find out which of them is right first; never merge them",
    );
    return undefined;
  }
  if (leader === undefined || leaders.length > 1) {
    const asked =
      leaders.length > 1
        ? "the leader may have changed at this moment: try again"
        : of(target)?.server?.leader === true
          ? `${target.name} leads it, so it works; to replace it anyway, stop its server while all others are connected`
          : "bring a member back with its file, or restore the whole cluster";
    findings.refuse(
      "NO_QUORUM",
      `${database}: ${leaders.length === 0 ? "no other member leads" : "several members say that they lead"}`,
      asked,
    );
    return undefined;
  }
  const configured = of(leader)?.configured ?? [];
  const size = Math.max(configured.length, members.length);
  if (live.length * 2 <= size)
    findings.refuse(
      "NO_QUORUM",
      `${database}: ${live.length} of ${size} configured servers are connected without ${target.name}, and ${Math.floor(size / 2) + 1} must be`,
      "bring another member back first",
    );
  // A wrong address would have the cluster remove a server that works.
  for (const member of live) {
    const self = of(member)?.configured.find((server) => server.self)?.address;
    if (self !== undefined && self !== member.addresses[key])
      findings.refuse(
        "ADDRESS",
        `${member.name}'s ${database} has the raft address ${self}, and the site file gives ${member.addresses[key]}`,
        "correct the addresses in the site file",
      );
  }
  const stranger = configured.find((server) => members.every((member) => member.addresses[key] !== server.address));
  if (stranger !== undefined)
    findings.warn(
      "ADDRESS",
      `${database} has a server ${stranger.shortId} at ${stranger.address}, which the site file does not have`,
      `if it is ${target.name}'s old server, correct the address: otherwise it stays in the cluster and counts for the majority`,
    );
  const address = target.addresses[key];
  const ghosts = configured.filter((server) => server.address === address && !server.self);
  const fileSid = of(target)?.fileSid;
  if (fileSid !== undefined && ghosts.length > 0 && !ghosts.some(({ shortId }) => fileSid.startsWith(shortId)))
    findings.warn(
      "NOT_THE_MEMBER",
      `${target.name}'s file of ${database} is of server ${fileSid}, which the cluster does not know at ${address}`,
      "nothing: it is replaced either way",
    );
  const healthyServer = of(target)?.server;
  const otherKey = key === "nb" ? "sb" : "nb";
  if (healthyServer?.connected === true && healthyServer.cid === [...cids][0])
    findings.refuse(
      "STILL_ALIVE",
      `${database}: ${target.name} is connected to its cluster, so that nothing needs to be replaced`,
      `to replace only its ${DATABASE_NAMES[otherKey]}: --db ${otherKey}`,
    );
  const cid = [...cids][0];
  if (cid === undefined) return undefined;
  // The file has the whole id, and the status its first four digits; two ids at one address are two removals.
  const ids = ghosts.map(({ shortId }) => (fileSid?.startsWith(shortId) === true ? fileSid : shortId));
  return { leader, live, cid, ghosts: ids };
}

function memberSteps(
  context: PlanContext,
  target: SiteMember,
  key: DatabaseKey,
  healthy: Healthy,
  isFirst: boolean,
  tolerant: readonly Check[],
): Step[] {
  const database = DATABASE_NAMES[key];
  const one: Target = { member: target, key };
  const file = workFile(context, `${key}.${fileWord(target.name)}.db`);
  const address = target.addresses[key] ?? "";
  const { leader } = healthy;
  const layout = leader.databases[key];
  const server = serverRef(leader, key);
  const servers = healthy.live.map((member) => serverRef(member, key));
  return [
    step({
      id: `join.${key}.${target.name}`,
      phase: "prepare",
      title: `Make the file with which ${target.name} joins cluster ${healthy.cid}, at ${address}`,
      do: [
        {
          kind: "join-cluster",
          database: key,
          member: target.name,
          to: file,
          address,
          remotes: healthy.live.map((member) => member.addresses[key] ?? ""),
          cid: healthy.cid,
          sid: context.ids.sid(key, target.name),
        },
      ],
      acts: false,
    }),
    stageStep(context, `send.${key}`, [{ ...one, from: file }]),
    stopStep(
      context,
      `stop.${key}`,
      [one],
      [{ kind: "lost", servers: [serverRef(target, key)], cid: healthy.cid }, ...tolerant],
    ),
    ...healthy.ghosts.map((sid) => {
      const [program = "ovs-appctl", ...args] = [
        ...layout.toolPrefix,
        "ovs-appctl",
        "-t",
        layout.controlSocket,
        "cluster/kick",
        database,
        sid,
      ];
      return step({
        id: `remove.${key}.${sid}`,
        phase: "remove",
        title: `Let ${leader.name}, which leads ${database}, remove the old server ${sid} of ${target.name}`,
        // If another member is lost in the meantime, the old file may be needed for the majority.
        before: [
          unlocked(one),
          ...servers.map((live): Check => ({ kind: "connected", server: live, cid: healthy.cid })),
        ],
        do: [{ ...run(leader.name, [program, ...args]), tools: true, uncut: true }],
        effects: [{ type: "kick", database, member: leader.name, serverId: sid }],
        isDestructive: true,
        after: [{ kind: "forgotten", server, sid }],
        undo: {
          kind: "impossible",
          reason: `server ${sid} was removed from the cluster, and a removed server never comes back (ovsdb(7))`,
        },
      });
    }),
    moveStep(context, `move.${key}`, [one]),
    ...(isFirst ? forgetSteps(context, [target]) : []),
    placeStep(context, `place.${key}`, [one]),
    startStep(context, `start.${key}`, [one], () => healthy.cid),
    togetherStep(context, key, healthy.cid),
  ];
}
