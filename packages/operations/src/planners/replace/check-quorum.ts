/** Whether the other members can let one member join, and do without its old server. */
import { DATABASE_NAMES, type DatabaseKey, type SiteMember } from "@ovnha/cluster/core";
import { isWorking } from "../../plan/server.ts";
import { commandText } from "../../plan/text.ts";
import type { MemberDatabaseFacts, RestoreFacts } from "../../survey/facts.ts";
import type { Findings } from "../findings.ts";
import { type PlanContext, serving } from "../../steps/context.ts";

/** What a healthy part of the cluster says, and who of it says so. */
export interface Healthy {
  readonly key: DatabaseKey;
  readonly leader: SiteMember;
  readonly live: readonly SiteMember[];
  readonly cid: string;
  /** What the leader has configured at the address of the member that is replaced. */
  readonly ghosts: readonly string[];
}

/** Whether the other members keep the quorum of a database that is stopped with the one that is replaced. */
export function judgeNeighbour(facts: RestoreFacts, findings: Findings, target: SiteMember, key: DatabaseKey): void {
  const found = facts.members.map((member) => ({
    isTarget: member.name === target.name,
    of: member.reachable ? member.databases[key] : undefined,
  }));
  const connected = found.filter(({ of }) => of?.server?.connected === true);
  const others = connected.filter(({ isTarget }) => !isTarget);
  const size = Math.max(0, ...connected.map(({ of }) => of?.configured.length ?? 0)) || found.length;
  // A server that is not connected is no part of the quorum.
  if (others.length === connected.length || others.length * 2 > size) return;
  findings.refuse(
    "NO_QUORUM",
    `stopping ${target.name} stops its ${DATABASE_NAMES[key]} too, and only ${others.length} of ${size} members of that would stay connected`,
    `bring another member of ${DATABASE_NAMES[key]} back first`,
  );
}

export function judgeQuorum(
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
  const live = others.filter((member) => isWorking(of(member)?.server));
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
  // The site may name members that have not joined yet.
  const size = configured.length || members.length;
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
  const missing = configured.find((server) => live.every((member) => member.addresses[key] !== server.address));
  const kick = commandText(["ovnha", "kick", key, (stranger ?? missing)?.address ?? "MEMBER"]);
  if (stranger !== undefined)
    findings.warn(
      "ADDRESS",
      `${database} has a server ${stranger.shortId} at ${stranger.address}, which the site file does not have`,
      `it counts for the majority; correct the site file, or if its host is gone for good, run: ${kick}`,
    );
  const address = target.addresses[key];
  const ghosts = configured.filter((server) => server.address === address && !server.self);
  // A server counts from the moment it is added. If it fails then, the others must be a majority of the larger cluster.
  if (ghosts.length === 0 && live.length < size && live.length * 2 === size + 1)
    findings.refuse(
      "QUORUM_AFTER",
      `${database}: only ${live.length} of ${size} servers are connected, so it would stop if ${target.name} failed while it joins`,
      `first bring the missing server back, or remove it: ${kick}`,
    );
  if (ghosts.length === 0 && size % 2 === 1)
    findings.warn(
      "MEMBER_COUNT",
      `${database} will have ${size + 1} members, which survive no more failures than ${size}`,
      "add or remove one more member afterwards",
    );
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
  return { key, leader, live, cid, ghosts: ids };
}
