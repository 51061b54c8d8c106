/** What is known about each ovn-northd, and about the clusters that it could connect to. */
import { type DatabaseKey, majorityOf, northdFolder, type Site, type SiteMember } from "@ovnha/cluster/internal/core";
import { openRecords, type PlanRecord, pausingRecords } from "../plan/record.ts";
import { serving } from "../steps/context.ts";
import { type Decision, discardOf } from "../steps/decision.ts";
import { hostFacts, type NorthdState, type RestoreFacts } from "../survey/facts.ts";
import { otherClusterServers } from "../survey/northbounds.ts";
import { storesDatabase } from "../survey/relays.ts";
import type { Survey } from "../survey/survey.ts";

/** The ovn-northd of a reachable member. */
export interface Instance {
  readonly name: string;
  readonly member: SiteMember;
  /** The directory of its control socket. Without one, the instance is paused by stopping its service. */
  readonly folder: string | undefined;
  readonly state: NorthdState;
  /** The Northbound whose rows it has. */
  readonly cache: "own" | "other" | undefined;
  /** The plan that has left it paused. */
  readonly pausedBy: PlanRecord | undefined;
}

/** The members of one database. */
interface Membership {
  /** The site's own cluster serves clients. */
  readonly works: boolean;
  /** The members that have a file of the site's own cluster. */
  readonly own: readonly string[];
  readonly running: readonly string[];
  /** The members that run a server of another cluster. */
  readonly other: readonly string[];
  /** One of them serves clients. */
  readonly otherWorks: boolean;
  /** The members that ovnha cannot inspect, and that might run such a server. */
  readonly unverified: readonly string[];
}

export interface NorthdSituation {
  readonly site: Site;
  readonly instances: readonly Instance[];
  /** The members whose ovn-northd an earlier plan has paused, and that do not respond now. */
  readonly pausedOutOfReach: readonly string[];
  readonly nb: Membership;
  readonly sb: Membership;
  /** An ovn-northd has already erased Southbound. */
  readonly isErased: boolean;
}

type IsOwn = (key: DatabaseKey, clusterId: string) => boolean;

/** Derives the situation from a survey. `isOwn` identifies the site's cluster of a database for which there is no decision. */
export function northdSituation(
  site: Site,
  { hosts, notices = [] }: Pick<Survey, "hosts" | "notices">,
  decisions: readonly Decision[],
  isOwn: IsOwn = () => true,
): NorthdSituation {
  const membership = (key: DatabaseKey): Membership => {
    const decision = decisions.find((one) => one.key === key);
    return decision === undefined ? membershipOnHosts(site, hosts, key, isOwn) : membershipIn(decision);
  };
  const open = openRecords(hosts.records ?? []);
  const unresponsive = hosts.members.filter(
    ({ name, reachable }) => !reachable || ["silent", "unknown"].includes(hosts.northd?.[name] ?? ""),
  );
  return {
    site,
    instances: instancesOf(site, hosts),
    pausedOutOfReach: names(unresponsive).filter((name) => open.some((record) => hasPaused(record, name))),
    nb: withProbes(membership("nb"), hosts),
    sb: membership("sb"),
    isErased: notices.some(({ code }) => code === "southbound-erased"),
  };
}

/** Returns the instances that ovnha can query or control. */
export function instancesOf(site: Site, { members, northd, northdCaches, records = [] }: RestoreFacts): Instance[] {
  return site.members.flatMap((member): Instance[] => {
    const { name } = member;
    const folder = northdFolder(site, member);
    const exists = folder === undefined ? member.northd !== undefined : northd?.[name] !== undefined;
    if (!exists || !members.some((host) => host.name === name && host.reachable)) return [];
    const record = pausingRecords(records).find((one) => hasPaused(one, name));
    // Without a control socket, a pause stops the service, and only an open record tells it from another stop.
    const recorded = record !== undefined && openRecords(records).includes(record) ? "paused" : "unknown";
    const state = folder === undefined && recorded === "paused" ? recorded : (northd?.[name] ?? recorded);
    return [
      { name, member, folder, state, cache: northdCaches?.[name], pausedBy: state === "paused" ? record : undefined },
    ];
  });
}

function hasPaused({ isPaused, paused }: PlanRecord, member: string): boolean {
  return isPaused && paused?.includes(member) !== false;
}

/** Returns whether an instance may be holding the lock or waiting for it. */
export function mayRun({ state }: Instance): boolean {
  return state !== "stopped" && state !== "paused";
}

/** Returns the names of members, servers or instances. */
export function names(items: readonly { readonly name: string }[]): string[] {
  return items.map(({ name }) => name);
}

function membershipIn(decision: Decision): Membership {
  const { works, servers, clusterId, unverified } = decision;
  const running = servers.filter(({ state }) => state !== "stopped");
  const other = [...discardOf(decision).servers, ...otherClusterServers(decision)];
  return {
    works,
    own: names(servers.filter((server) => clusterId !== undefined && server.clusterId === clusterId)),
    running: names(running),
    other: names(running.filter((server) => other.includes(server))),
    otherWorks: other.some(({ view }) => view.row?.connected === true),
    unverified: names(unverified),
  };
}

function membershipOnHosts(site: Site, hosts: RestoreFacts, key: DatabaseKey, isOwn: IsOwn): Membership {
  const all = serving(site, key).map(({ name }) => {
    const { server, fileCid, lock } = hostFacts(hosts, name, key) ?? {};
    const id = server?.cid ?? fileCid;
    const isRunning = server !== undefined || lock === "held";
    return { name, isRunning, isConnected: server?.connected, isOwn: id === undefined ? undefined : isOwn(key, id) };
  });
  return {
    works: all.some((one) => one.isOwn && one.isConnected),
    own: names(all.filter((one) => one.isOwn)),
    running: names(all.filter((one) => one.isRunning)),
    other: names(all.filter((one) => one.isRunning && one.isOwn === false)),
    otherWorks: all.some((one) => one.isConnected && one.isOwn === false),
    unverified: [],
  };
}

/** A server that answers the other members counts even if the operator has declared it stopped. */
function withProbes(nb: Membership, { northboundProbes = {} }: RestoreFacts): Membership {
  const answering = Object.keys(northboundProbes).filter((name) => northboundProbes[name] === "other");
  const other = [...new Set([...nb.other, ...answering])];
  return {
    ...nb,
    other,
    unverified: nb.unverified.filter((name) => !(name in northboundProbes) && !other.includes(name)),
  };
}

/** Returns whether the site's own Southbound has a quorum, or enough files for one. */
export function canSouthboundServe({ site, sb }: NorthdSituation): boolean {
  const voters = site.members.filter((member) => storesDatabase(member, "sb"));
  return sb.works || sb.own.length >= majorityOf(voters.length);
}
