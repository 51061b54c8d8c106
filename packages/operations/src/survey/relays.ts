/**
 * Tells relays from Raft members. A relay has no file and no vote, so no plan needs it or waits for it.
 *
 * Joining a stopped relay to the cluster would add an unwanted voter. A server without `relay: true` therefore also counts as a relay if:
 * - unlike the members, it has no Raft address or no Northbound server;
 * - it does not respond, has no database file, and has no server ID in the saved state; and
 * - the Raft configuration has `expected.members` servers (default: 3), all of which belong to other entries.
 */
import { assess, type DatabaseObservation, type History, type Observation, type Verdict } from "@ovnha/cluster/core";
import {
  DATABASE_KEYS,
  DATABASE_NAMES,
  type DatabaseKey,
  emptyHistory,
  remember,
  type Site,
  type SiteMember,
  viewDatabase,
} from "@ovnha/cluster/internal/core";
import { advised, ovnha } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../plan/plan.ts";
import { keyOfDatabase, memberOf } from "../plan/site.ts";
import type { FoundRelay, RestoreFacts } from "./facts.ts";
import { isSameAddress, type Server, serverOf } from "./server.ts";
import type { Evidence } from "./survey.ts";

const USUAL_CLUSTER_SIZE = 3;

/** Returns the servers that answer as relays, that the site file marks as relays, or that cannot be Raft members. */
export function findRelays(site: Site, observation: Observation, evidence: Evidence): FoundRelay[] {
  return observation.databases.flatMap((seen) => {
    const key = keyOfDatabase(seen.database);
    if (key === undefined) return [];
    const { members, relays } = viewDatabase(seen);
    // If only relays were observed, the planners report that there is no cluster.
    if (relays.length === seen.members.length) return [];
    const known = relays.map(({ member }) => ({ member, key, isInferred: false }));
    if (!site.members.some((member) => looksLikeRelay(site, member, key))) return known;
    const servers = members.flatMap((view) => {
      const member = memberOf(site, view.member);
      return member === undefined ? [] : [serverOf(member, key, view, evidence.hosts)];
    });
    const inferred = inferRelays(site, key, servers, evidence);
    return [...known, ...inferred.map(({ name }) => ({ member: name, key, isInferred: true }))];
  });
}

/**
 * A stopped relay looks like a wiped or unreachable member. It is taken for a relay only if its entry is written like one, and
 * the other entries account for every server of a complete Raft configuration.
 */
function inferRelays(site: Site, key: DatabaseKey, servers: readonly Server[], evidence: Evidence): Server[] {
  const formerIds = evidence.history?.databases[DATABASE_NAMES[key]]?.idOfMember;
  const sources = [...(evidence.backups ?? []), ...(evidence.hosts?.sources ?? [])];
  const live = servers.map(({ listed }) => listed.map(({ address }) => address));
  const isComplete = (addresses: readonly string[]): boolean => addresses.length >= clusterSize(site, key);
  const stored = sources.filter(({ database }) => database === key).map(({ addresses = [] }) => addresses);
  const configurations = live.some(isComplete) ? live : [...live, ...stored];
  const ownerOf = (address: string): Server | undefined => servers.find((one) => isSameAddress(one.address, address));
  const owners = configurations.flat().map(ownerOf);
  if (!configurations.some(isComplete) || owners.includes(undefined)) return [];
  return servers.filter(
    (server) =>
      looksLikeRelay(site, server.member, key) &&
      !owners.includes(server) &&
      !server.view.hasAnswered &&
      server.file === undefined &&
      formerIds?.[server.name] === undefined &&
      evidence.joining?.includes(server.name) !== true,
  );
}

/** Whether an entry lacks what a full cluster of other entries has: a Raft address, or a Northbound server. */
function looksLikeRelay(site: Site, member: SiteMember, key: DatabaseKey): boolean {
  const peers = site.members.filter(({ serves }) => serves.includes(key));
  const lacks = (has: (one: SiteMember) => boolean): boolean =>
    !has(member) && peers.filter(has).length >= clusterSize(site, key);
  return lacks(({ addresses }) => addresses[key] !== undefined) || lacks(({ serves }) => serves.includes("nb"));
}

function clusterSize({ expected }: Site, key: DatabaseKey): number {
  const members = expected?.members;
  return (typeof members === "object" ? members[DATABASE_NAMES[key]] : members) ?? USUAL_CLUSTER_SIZE;
}

/**
 * Returns the members that count for a majority of hosts. It depends only on the site file, so that every process counts the same
 * hosts, whichever of them answer.
 */
export function quorumMembers(site: Site): SiteMember[] {
  return site.members.filter(
    (member) =>
      member.serves.length === 0 ||
      member.serves.some((key) => member.relays?.includes(key) !== true && !looksLikeRelay(site, member, key)),
  );
}

/** Returns the observation as if the site file marked all of these relays. */
export function markRelays(observation: Observation, relays: readonly FoundRelay[]): Observation {
  if (!relays.some(({ isInferred }) => isInferred)) return observation;
  const mark = (seen: DatabaseObservation): DatabaseObservation => ({
    ...seen,
    members: seen.members.map((one) =>
      relays.some(({ member, key }) => member === one.member && DATABASE_NAMES[key] === seen.database)
        ? { ...one, asked: { ...one.asked, isRelay: true } }
        : one,
    ),
  });
  return { ...observation, databases: observation.databases.map(mark) };
}

/**
 * Like `track`, but the history leaves out stopped relays that the site file does not mark. A cluster ID is learned only when every
 * member reports it, so such a relay would keep the cluster unknown.
 */
export function trackSite(
  site: Site,
  history: History | undefined,
  observation: Observation,
): { readonly history: History; readonly verdict: Verdict } {
  const before = history ?? emptyHistory();
  const verdict = assess(observation, { expected: site.expected, history: before });
  const marked = markRelays(observation, findRelays(site, observation, { history }));
  return { history: remember(before, marked, verdict), verdict };
}

/** Returns the site and its hosts without these relays. A host that has only relays stays if it runs ovn-northd. */
export function withoutRelays(
  site: Site,
  hosts: RestoreFacts,
  relays: readonly FoundRelay[] = hosts.relays ?? markedRelays(site),
): { readonly site: Site; readonly hosts: RestoreFacts } {
  if (relays.length === 0) return { site, hosts };
  const keysOf = (name: string): DatabaseKey[] =>
    DATABASE_KEYS.filter((key) => !relays.some((relay) => relay.member === name && relay.key === key));
  const members = site.members.flatMap((member) => {
    const serves = member.serves.filter((key) => keysOf(member.name).includes(key));
    if (serves.length === member.serves.length) return [member];
    const runsNorthd = !["unknown", "stopped"].includes(hosts.northd?.[member.name] ?? "unknown");
    return serves.length > 0 || runsNorthd ? [{ ...member, serves }] : [];
  });
  const names = members.map(({ name }) => name);
  const facts = hosts.members
    .filter(({ name }) => names.includes(name))
    .map((host) => (host.reachable ? { ...host, databases: pick(host.databases, keysOf(host.name)) } : host));
  const northd = hosts.northd && pick(hosts.northd, names);
  return { site: { ...site, members }, hosts: { ...hosts, members: facts, northd } };
}

/** Returns whether an entry serves a database, and is not marked as its relay. */
export function storesDatabase({ serves, relays = [] }: SiteMember, key: DatabaseKey): boolean {
  return serves.includes(key) && !relays.includes(key);
}

export function hasSouthboundRelays({ relays = [] }: RestoreFacts): boolean {
  return relays.some(({ key }) => key === "sb");
}

function markedRelays({ members }: Site): FoundRelay[] {
  if (members.every(({ serves, relays }) => serves.length === relays?.length)) return [];
  return members.flatMap(({ name, relays = [] }) => relays.map((key) => ({ member: name, key, isInferred: false })));
}

function pick<T>(values: Readonly<Record<string, T>>, keys: readonly string[]): Record<string, T> {
  return Object.fromEntries(Object.entries(values).filter(([key]) => keys.includes(key)));
}

/** Returns a warning for each server that a plan treats as a relay although the site file does not mark it. */
export function relayWarnings(relays: readonly FoundRelay[] = []): PlanFinding[] {
  return relays
    .filter(({ isInferred }) => isInferred)
    .map(({ member, key }) => ({
      code: "NOT_CLUSTERED",
      text:
        `${member} is not responding and is not in the ${DATABASE_NAMES[key]} Raft configuration, ` +
        "so ovnha assumes that it is a relay",
      ...advised([
        { text: `if it is a relay, add "relay: true" under its ${key} key in the site file.`, needs: "site-file" },
        { text: "If it is a new member, run {command}", command: ovnha("join") },
      ]),
    }));
}
