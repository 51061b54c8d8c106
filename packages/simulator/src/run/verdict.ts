/** The verdict of a run, and what an operator can do. */
import { type Header, logEnd, nodeStatus, type RaftNode, type Servers, termAt } from "@ovnha/raft";
import { majority } from "@ovnha/raft/internal";
import { plural } from "@ovnha/client/util/plural";
import { NO_RECOVERY, type MemberEnd, type Run } from "./trace.ts";
import { hasWriter } from "../scenario/check.ts";
import { usableLeader } from "../world/conditions.ts";
import type { Host } from "../world/host.ts";
import type { Server } from "../world/server.ts";
import type { World } from "../world/world.ts";

export type Judgement = Pick<
  Run,
  "verdict" | "quorum" | "leader" | "configuration" | "members" | "ackedLost" | "clusters"
>;

type Lead = Host<Server> | undefined;

export function judge(world: World): Judgement {
  const members = world.hosts.map(endOf);
  const lead = usableLeader(world);
  const cids = new Set(members.filter(({ up, joining }) => up && !joining).map(({ cid }) => cid));
  const configuration = newestConfiguration(world);
  const configured = Object.keys(configuration);
  const alive = configured.filter((sid) =>
    world.hosts.some(({ server }) => server?.node.sid === sid && !server.node.failed),
  );
  const returning = configured.filter((sid) => world.hosts.some(({ disk }) => isMemberFile(disk.header, sid)));
  const needed = majority(configured.length);
  const quorum = {
    configured: configured.length,
    needed,
    alive: alive.length,
    ghosts: configured.length - returning.length,
  };
  const ackedLost = lostWrites(world, lead);
  return {
    members,
    configuration: configured.map((sid) => ({
      sid,
      address: configuration[sid] ?? "",
      member: members.find((member) => member.sid === sid)?.name,
    })),
    leader: lead?.name,
    quorum,
    ackedLost,
    clusters: Math.max(1, cids.size),
    verdict: wordOf(world, lead, quorum, ackedLost),
  };
}

function wordOf(world: World, lead: Lead, quorum: Run["quorum"], ackedLost: number): Run["verdict"] {
  const { configured, needed } = quorum;
  const returning = configured - quorum.ghosts;
  const longestMs = Math.max(0, ...world.clients.outages.map(({ fromUs, toUs }) => toUs - fromUs)) / 1000;
  const { electionTimerMs } = world.scenario.cluster;
  const { violations } = world.trace;
  const seconds = `${(longestMs / 1000).toFixed(longestMs < 10_000 ? 2 : 0)} s`;
  if (ackedLost > 0)
    return {
      word: "violation",
      text: `${plural(ackedLost, "acknowledged write is", "acknowledged writes are")} lost`,
      recovery: rebuildAdvice(world),
    };
  if (violations.length > 0)
    return { word: "violation", text: violations[0]?.text ?? "", recovery: recoveryOf(world, lead) };
  if (configured === 0)
    return {
      word: "permanent",
      text: "the quorum is permanently lost: no member has a database file",
      recovery: rebuildAdvice(world),
    };
  if (lead === undefined && returning < needed)
    return {
      word: "permanent",
      text: `the quorum is permanently lost: it needs ${needed} of ${plural(configured, "configured server")}, but ${returning === 0 ? "none still exists" : `only ${plural(returning, "still exists", "still exist")}`}`,
      recovery: rebuildAdvice(world),
    };
  if (lead === undefined)
    return {
      word: "outage",
      text: isDeadlocked(world)
        ? "no leader at the end: the election is deadlocked between different OVS versions"
        : `no leader at the end: ${quorum.alive} of ${plural(configured, "configured server")} ${quorum.alive === 1 ? "is" : "are"} running, and the quorum is ${needed}`,
      recovery: recoveryOf(world, lead),
    };
  if (world.clients.outages.length === 0 && !hasWriter(world.scenario)) {
    const text = 'the scenario sends no writes; add a writer under "clients"';
    return { word: "safe", text, recovery: recoveryOf(world, lead), isJudged: false };
  }
  if (world.clients.outages.length === 0)
    return { word: "safe", text: "writes were never interrupted", recovery: NO_RECOVERY };
  const isBrief = longestMs <= 2 * (electionTimerMs + 1000);
  return {
    word: isBrief ? "brief" : "outage",
    text: `writes stopped for at most ${seconds}${isBrief ? "" : ", then the cluster recovered"}`,
    recovery: recoveryOf(world, lead),
  };
}

function recoveryOf(world: World, lead: Lead): string {
  const down = world.hosts.filter(({ server, isMember }) => server === undefined && isMember);
  const refused = down.filter(({ refusal }) => refusal !== undefined);
  if (refused.length > 0)
    return `${refused.map(({ name, refusal }) => `${name} fails to start (${refusal})`).join("; ")}. Remove ${refused.length === 1 ? "its server ID, then add it as a new member" : "their server IDs, then add them as new members"}`;
  if (lead === undefined) {
    const repairs = repairsOf(world, down);
    if (repairs.length > 0) return repairs.join(", and ");
    if (isDeadlocked(world)) return "upgrade the members that run an OVS version before 3.3";
    const leaving = world.hosts.filter(({ server }) => server !== undefined && !mayCampaign(server.node));
    return leaving.length === 0 || canElect(world)
      ? "wait for an election, because enough servers are running"
      : `restart ${leaving.map(({ name }) => name).join(", ")} to cancel the pending cluster/leave, because a leaving member never starts an election`;
  }
  const ghosts = world.ghostsNow();
  const orphans = ghosts.filter((sid) => !world.hosts.some(({ disk }) => isMemberFile(disk.header, sid)));
  if (orphans.length > 0)
    return `remove the stale server ${orphans.length === 1 ? "ID" : "IDs"} ${orphans.map((sid) => sid.slice(0, 4)).join(", ")} from the Raft configuration`;
  return down.length === 0 ? NO_RECOVERY : `start ${down.map(({ name }) => name).join(", ")}`;
}

/** Returns what keeps voters from an election, as instructions. */
function repairsOf(world: World, down: readonly Host<Server>[]): string[] {
  const { hosts, net } = world;
  const isCut = (a: Host<Server>, b: Host<Server>): boolean =>
    net.isBlocked(a.index, b.index) || net.isBlocked(b.index, a.index);
  const isolated = hosts.filter((host) => hosts.length > 2 && hosts.every((b) => b === host || isCut(host, b)));
  const others = hosts.filter((host) => !isolated.includes(host));
  const links = others.flatMap((a, i) =>
    others.slice(i + 1).flatMap((b) => (isCut(a, b) ? `${a.name}–${b.name}` : [])),
  );
  const instruction = (verb: string, concerned: readonly Host<Server>[]): string[] =>
    concerned.length === 0 ? [] : [`${verb} ${concerned.map(({ name }) => name).join(", ")}`];
  const frozen = hosts.filter(({ server }) => server?.isPaused);
  const broken = hosts.filter(({ server }) => server?.isMuted || server?.node.failed);
  return [
    ...instruction("start", down),
    ...instruction("resume", frozen),
    ...instruction("restart", broken),
    ...instruction("restore the network links of", isolated),
    ...(links.length === 0 ? [] : [`restore the network ${links.length === 1 ? "link" : "links"} ${links.join(", ")}`]),
  ];
}

function mayCampaign(node: RaftNode): boolean {
  return !node.leaving || node.profile.leavingMayElect;
}

/** Only members that ask for pre-votes could win, and they need the vote of a release that rejects those. */
function isDeadlocked(world: World): boolean {
  return canElect(world) && !canElect(world, (node, voter) => voter.profile.preVote || !node.profile.preVote);
}

/** Whether a member that may start an election has a log that is new enough for a majority of those that answer it. */
function canElect(world: World, answers = (_node: RaftNode, _voter: RaftNode): boolean => true): boolean {
  const nodes = world.hosts.flatMap(({ server }) => (server === undefined || server.node.failed ? [] : [server.node]));
  const isNewEnough = (node: RaftNode, voter: RaftNode): boolean => {
    const [ours, theirs] = [node, voter].map((each) => termAt(each, logEnd(each) - 1));
    return ours === theirs ? logEnd(node) >= logEnd(voter) : (ours ?? 0) > (theirs ?? 0);
  };
  return nodes.some((node) => {
    const voters = nodes.filter((voter) => voter.sid in node.configuration && answers(node, voter));
    const votes = voters.filter((voter) => isNewEnough(node, voter)).length;
    return node.isMember && mayCampaign(node) && votes >= majority(Object.keys(node.configuration).length);
  });
}

function endOf(host: Host<Server>): MemberEnd {
  const { server, disk, name } = host;
  const node = server?.node;
  const header = disk.header;
  const cid = node?.cid ?? header?.cluster_id ?? "";
  return {
    name,
    up: node !== undefined,
    sid: node?.sid ?? header?.server_id ?? "",
    cid,
    status: node === undefined ? "not running" : nodeStatus(node, node.nowMs).status,
    role: node?.role ?? "down",
    term: node?.term ?? disk.term,
    connected: server?.connectedSeen ?? false,
    joining: node?.joining ?? false,
    failed: node?.failed ?? false,
    commitIndex: node?.commitIndex ?? 0,
    logEnd: disk.index + 1,
    refusal: host.refusal,
  };
}

function isMemberFile(header: Header | undefined, sid: string): boolean {
  return header !== undefined && header.remote_addresses === undefined && header.server_id === sid;
}

/** The newest configuration on any disk. It applies as soon as it is written, committed or not. */
function newestConfiguration(world: World): Servers {
  let best: { readonly term: number; readonly index: number; readonly servers: Servers } | undefined;
  const offer = (term: number, index: number, servers: Servers): void => {
    if (best === undefined || term > best.term || (term === best.term && index > best.index))
      best = { term, index, servers };
  };
  for (const { disk } of world.hosts) {
    const { header } = disk;
    if (header === undefined || header.remote_addresses !== undefined) continue;
    offer(header.prev_term, header.prev_index, header.prev_servers);
    for (const { term, index, servers } of disk.configurations()) offer(term, index, servers);
  }
  return best?.servers ?? {};
}

function rebuildAdvice(world: World): string {
  const member = bestFile(world);
  return member === undefined
    ? "restore the database from a backup"
    : `rebuild the cluster from the database file of ${member} (ovsdb-tool cluster-to-standalone)`;
}

/** The disk with the newest log: the highest last term, then the highest last index. */
function bestFile(world: World): string | undefined {
  let best: { readonly name: string; readonly term: number; readonly index: number } | undefined;
  for (const { disk, name, server, lastChain } of world.hosts) {
    if (disk.header === undefined || disk.header.remote_addresses !== undefined) continue;
    const chain = server?.chain ?? lastChain;
    const term = chain?.termAt(disk.index) ?? 0;
    if (best === undefined || term > best.term || (term === best.term && disk.index > best.index))
      best = { name, term, index: disk.index };
  }
  return best?.name;
}

/** Number of acknowledged writes that are missing from the log of the leader. */
function lostWrites(world: World, lead: Lead): number {
  const chain = lead?.server?.chain;
  const cid = lead?.server?.node.cid;
  if (chain === undefined || cid === undefined) return 0;
  const record = world.check.clusterOf(cid);
  if (world.trace.violations.length === 0) return 0;
  let lost = 0;
  for (const { cid: where, index, eid } of world.clients.acknowledged) {
    if (where !== cid) lost++;
    else if (index > chain.base && chain.eidAt(index) !== eid) lost++;
    else if (index <= chain.base && chain.baseHash !== record.hashAt(chain.base)) lost++;
  }
  return lost;
}
