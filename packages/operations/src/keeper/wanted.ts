/** Which parts of a recovery a keeper can do alone. If any part needs a person, it does none of them. */
import {
  DATABASE_KEYS,
  diskOf,
  hostOf,
  type KeeperRight,
  majorityOf,
  type Observation,
  type Site,
  statusOf,
} from "@ovnha/cluster/core";
import { namesOf, type Server } from "../survey/server.ts";
import type { Renewal, ClusterRepair, Decision } from "../steps/decision.ts";
import { changedVolume, unmountedId, type Volumes } from "./volumes.ts";

/** One action that the cluster needs. */
export interface Wanted {
  readonly right: KeeperRight;
  /** Such as `rejoin m2`. It has no id that the action changes, so that a repetition is recognized. */
  readonly key: string;
  /** The part of the recovery that it consists of. */
  readonly decisions: readonly Decision[];
}

/** Returns the listed Raft addresses whose hosts the site file declares as gone for good. */
export function retiredAddresses({ keeper }: Site, { databases }: Observation): string[] {
  const retired = keeper?.retired?.map((host) => host.toLowerCase()) ?? [];
  const listed = databases
    .flatMap(({ members }) => members)
    .flatMap((seen) => [
      ...(statusOf(seen)?.servers ?? []).map(({ address }) => address),
      ...Object.values(diskOf(seen)?.file?.servers ?? {}),
    ]);
  return [...new Set(listed)].filter((address) => retired.includes(hostOf(address) ?? address));
}

/**
 * Returns why the keeper leaves this database to a person. Undefined: it can do all that is needed. `isUnfinished`: whether an
 * action with this key was interrupted.
 */
export function reasonForPerson(
  decision: Decision,
  isUnfinished: (key: string) => boolean,
  volumes: Volumes,
): string | undefined {
  const { servers, repair, rebuild, questions, works } = decision;
  const hidden = unseen(decision);
  if (hidden !== undefined) return hidden;
  if (rebuild !== undefined) return "only a rebuild brings the quorum back";
  if (questions[0] !== undefined) return questions[0].text;
  if (repair === undefined) return undefined;
  // A start would give clients two databases to write to.
  const rivals = servers.filter((server) => isRival(decision, server));
  if (!works && rivals.length > 0) return `the second cluster on ${namesOf(rivals)} must be stopped first`;
  // A server that seems to hang may be loading or writing a large file, and a restart makes it begin again.
  const running = [...repair.first, ...repair.later].filter(({ state }) => state !== "stopped");
  if (running.length > 0) return `${namesOf(running)} would have to be restarted`;
  // An operator may have removed that member on purpose, or its file may hold the only copy of some rows.
  const stored = repair.renewals.filter((renewal) => !hasNoDatabase(decision, renewal)).map(({ server }) => server);
  const meant = stored.filter((server) => !isAccidental(decision, server));
  if (meant.length > 0) return `the file of ${namesOf(meant)} would have to be replaced`;
  const unmounted = changedVolume(decision, stored, volumes) ?? unmountedId(decision, volumes);
  if (unmounted !== undefined) return unmounted;
  const added = repair.renewals
    .filter((renewal) => raisesMajority(repair, renewal) && !isUnfinished(`rejoin ${renewal.server.name}`))
    .map(({ server }) => server);
  return added.length > 0 ? `${namesOf(added)} would make the cluster larger` : undefined;
}

/** Returns a text if a host is unreachable or a disk is unread. The keeper then changes nothing. */
export function unseen({ servers }: Decision): string | undefined {
  const hidden = servers.filter(({ state, disk }) => state === "unknown" || disk === undefined);
  return hidden.length === 0 ? undefined : `the keeper cannot see the server and the disk of ${namesOf(hidden)}`;
}

/** Whether the server has a cluster that a wiped member has created, and that a recovery gives up without a flag. */
export function isAccidental({ givenUp = [], accidental = [], empty = [] }: Decision, server: Server): boolean {
  return givenUp.includes(server) && (accidental.includes(server.clusterId ?? "") || empty.includes(server));
}

/** A retired host that is not a ghost still runs. Either it or the site file is wrong, and its next reboot would remove it. */
export function stillListed({ servers, repair }: Decision, retired: readonly string[]): string | undefined {
  const listed = servers.find(({ view }) => view.status?.role === "leader")?.listed ?? [];
  const alive = listed.find(
    ({ id, address }) => retired.includes(address) && !repair?.ghosts.some((ghost) => ghost.id.startsWith(id)),
  );
  return (
    alive &&
    `${alive.address} is retired in the site file, but it is not known to be gone; let it leave, or correct the file`
  );
}

function hasNoDatabase({ empty = [] }: Decision, { server, isVoting }: Renewal): boolean {
  return !isVoting && server.state !== "hung" && (server.isJoining || empty.includes(server));
}

function isRival({ clusterId }: Decision, server: Server): boolean {
  return server.view.row?.connected === true && server.clusterId !== clusterId;
}

/** Whether the cluster lists an id at the member's address. A server that is joining has one that is not listed yet. */
function hasPlace({ voters }: ClusterRepair, { ids }: Renewal): boolean {
  return voters.some(({ listed }) => listed.some((line) => ids.some(({ id }) => id.startsWith(line.id))));
}

/** A member that takes no other's place is added only if the cluster then needs no more votes than before. */
function raisesMajority(repair: ClusterRepair, renewal: Renewal): boolean {
  if (repair.ghosts.length > 0 || hasPlace(repair, renewal)) return false;
  return repair.voters.some(({ listed }) => majorityOf(listed.length + 1) > majorityOf(listed.length));
}

/** Returns the repairs that the ways contain, the most urgent first. A rejoin is about one member. */
export function wantedRepairs(decisions: readonly Decision[]): Wanted[] {
  const renewals = decisions.flatMap((decision) =>
    (decision.repair?.renewals ?? []).map((renewal) => ({
      name: renewal.server.name,
      isRival: isRival(decision, renewal.server),
      // Its id and one that is still listed for another host would together raise the majority.
      mustWait:
        decision.repair !== undefined && decision.repair.ghosts.length > 0 && !hasPlace(decision.repair, renewal),
    })),
  );
  const ready = renewals.filter(({ name }) => !renewals.some((other) => other.name === name && other.mustWait));
  const joining = ready.find((one) => one.isRival) ?? ready[0];
  const start = part("start", decisions, ({ first, later, voters }) => ({ first, later, voters }));
  const remove = part("remove-ids", decisions, ({ ghosts }, { works }) => (works ? { ghosts } : {}));
  const rejoin = part("rejoin", decisions, (repair, { works }) =>
    works ? { renewals: repair.renewals.filter(({ server }) => server.name === joining?.name) } : {},
  );
  // A client can move to an empty second cluster at any election, and then the two can no longer be made one.
  return joining?.isRival === true ? [...rejoin, ...start, ...remove] : [...start, ...remove, ...rejoin];
}

type Picker = (repair: ClusterRepair, decision: Decision) => Partial<ClusterRepair>;

function part(right: KeeperRight, all: readonly Decision[], pick: Picker): Wanted[] {
  const wanted = partOf(all, pick);
  const decisions =
    withPause(all, wanted) ?? partOf(all, (repair, decision) => (decision.key === "sb" ? {} : pick(repair, decision)));
  const items = [...new Set(decisions.flatMap(({ repair }) => (repair ? itemsOf(repair) : [])))];
  return items.length === 0 ? [] : [{ right, key: `${right} ${items.sort().join(", ")}`, decisions }];
}

/**
 * ovn-northd may have the rows of a Northbound that is given up, and would erase Southbound with them. A plan that gives that
 * Northbound up pauses it. Returns undefined if the part must leave Southbound alone, because no pause could end safely.
 */
function withPause(all: readonly Decision[], part: readonly Decision[]): readonly Decision[] | undefined {
  const givenUp = all.find(({ key }) => key === "nb")?.givenUp ?? [];
  const [north, south] = DATABASE_KEYS.map((key) => part.find((decision) => decision.key === key));
  const startsSouth = south?.repair !== undefined && itemsOf({ ...south.repair, ghosts: [] }).length > 0;
  if (givenUp.length === 0 || !startsSouth || north?.givenUp?.length) return part;
  if (north?.proved === undefined || givenUp.some(({ state }) => state !== "stopped")) return undefined;
  return part.map((decision) => (decision === north ? { ...north, givenUp } : decision));
}

function partOf(all: readonly Decision[], pick: Picker): Decision[] {
  return all.map((decision): Decision => {
    if (decision.repair === undefined) return { ...decision, givenUp: [] };
    const voters = decision.repair.voters.filter(({ state }) => state === "answers");
    const repair = { first: [], later: [], ghosts: [], renewals: [], voters, ...pick(decision.repair, decision) };
    const proved = [...repair.voters, ...repair.renewals.map(({ server }) => server)].map(({ name }) => name);
    // The keeper stops only the server that it renews.
    const givenUp = (decision.givenUp ?? []).filter((server) => repair.renewals.some((one) => one.server === server));
    // A database without a leader is neither waited for nor proved, unless this action gives it one.
    if (decision.works || itemsOf(repair).length > 0) return { ...decision, repair, proved, givenUp };
    const { repair: _repair, proved: _proved, ...rest } = decision;
    return { ...rest, givenUp };
  });
}

function itemsOf({ first, later, ghosts, renewals }: ClusterRepair): string[] {
  const servers = [...first, ...later, ...renewals.map(({ server }) => server)];
  return [...servers.map(({ name }) => name), ...ghosts.map(({ id }) => id.slice(0, 8))];
}
