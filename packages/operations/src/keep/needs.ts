/** Which parts of a recovery a keeper can do alone. If any part needs a person, it does none of them. */
import {
  diskOf,
  hostOf,
  type KeeperRight,
  majorityOf,
  type Observation,
  type Site,
  statusOf,
} from "@ovnha/cluster/core";
import { namesOf, type Server } from "../recovery/server.ts";
import type { Renewal, Repair, Way } from "../recovery/way.ts";

/** One action that the cluster needs. */
export interface Wanted {
  readonly right: KeeperRight;
  /** The same in every observation that shows the same need. */
  readonly key: string;
  /** The part of the recovery that it consists of. */
  readonly ways: readonly Way[];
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

/** Returns why the keeper leaves this database to a person. Undefined: it can do all that is needed. */
export function reasonForPerson(way: Way): string | undefined {
  const { servers, repair, rebuild, questions } = way;
  const hidden = servers.filter(({ state, disk }) => state === "unknown" || disk === undefined);
  if (hidden.length > 0) return `the keeper cannot see the server and the disk of ${namesOf(hidden)}`;
  if (rebuild !== undefined) return "only a rebuild brings the quorum back";
  if (questions[0] !== undefined) return questions[0].text;
  if (repair === undefined) return undefined;
  // A server that seems to hang may be loading or writing a large file, and a restart makes it begin again.
  const running = [...repair.first, ...repair.later].filter(({ state }) => state !== "stopped");
  if (running.length > 0) return `${namesOf(running)} would have to be restarted`;
  // An operator may have removed that member on purpose, or its file may hold the only copy of some rows.
  const stored = repair.renewals.filter((renewal) => !isBare(way, renewal)).map(({ server }) => server);
  if (stored.length > 0) return `the file of ${namesOf(stored)} would have to be replaced`;
  const added = repair.renewals.filter((renewal) => raisesMajority(repair, renewal)).map(({ server }) => server);
  return added.length > 0 ? `${namesOf(added)} would make the cluster larger` : undefined;
}

function isBare({ empty = [] }: Way, { server, isVoting }: Renewal): boolean {
  return !isVoting && server.state !== "hung" && (server.isJoining || empty.includes(server));
}

/** A member that takes no other's place is added only if the cluster then needs no more votes than before. */
function raisesMajority({ voters, ghosts }: Repair, { ids }: Renewal): boolean {
  return voters.some(({ listed }) => {
    const takesPlace = ghosts.length > 0 || ids.some(({ id }) => listed.some((line) => id.startsWith(line.id)));
    return !takesPlace && majorityOf(listed.length + 1) > majorityOf(listed.length);
  });
}

/** Returns the repairs that the ways contain, the most urgent first. A rejoin is about one member. */
export function wantedRepairs(ways: readonly Way[]): Wanted[] {
  const renewals = ways.flatMap(({ repair, clusterId }) =>
    (repair?.renewals ?? []).map(({ server, ids }) => ({
      name: server.name,
      isRival: server.view.row?.connected === true && server.clusterId !== clusterId,
      // Its id and one that is still listed for another host would together raise the majority.
      mustWait: ids.length === 0 && (repair?.ghosts.length ?? 0) > 0,
    })),
  );
  const ready = renewals.filter(({ name }) => !renewals.some((other) => other.name === name && other.mustWait));
  const joining = ready.find(({ isRival }) => isRival) ?? ready[0];
  const start = part("start", ways, ({ first, later, voters }) => ({ first, later, voters }));
  const remove = part("remove-ids", ways, ({ ghosts }, { works }) => (works ? { ghosts } : {}));
  const rejoin = part("rejoin", ways, (repair, { works }) =>
    works ? { renewals: repair.renewals.filter(({ server }) => server.name === joining?.name) } : {},
  );
  // A client can move to an empty second cluster at any election, and then the two can no longer be made one.
  return joining?.isRival === true ? [...rejoin, ...start, ...remove] : [...start, ...remove, ...rejoin];
}

function part(right: KeeperRight, all: readonly Way[], pick: (repair: Repair, way: Way) => Partial<Repair>): Wanted[] {
  const ways = all.map((way): Way => {
    if (way.repair === undefined) return way;
    const voters = way.repair.voters.filter(({ state }) => state === "answers");
    const repair = { first: [], later: [], ghosts: [], renewals: [], voters, ...pick(way.repair, way) };
    const proved = [...repair.voters, ...repair.renewals.map(({ server }) => server)].map(({ name }) => name);
    // A database without a leader is neither waited for nor proved, unless this action gives it one.
    if (way.works || itemsOf(repair).length > 0) return { ...way, repair, proved };
    const { repair: _repair, proved: _proved, ...rest } = way;
    return rest;
  });
  const items = ways.flatMap(({ key, repair }) => (repair ? itemsOf(repair).map((item) => `${key} ${item}`) : []));
  return items.length === 0 ? [] : [{ right, key: `${right} ${items.sort().join(", ")}`, ways }];
}

function itemsOf({ first, later, ghosts, renewals }: Repair): string[] {
  const short = ({ id = "" }: Pick<Server, "id">): string => id.slice(0, 8);
  return [
    ...[...first, ...later].map((server) => `${server.name} ${short(server)}`),
    ...ghosts.map(short),
    ...renewals.map(({ server, ids }) => [server.name, ...ids.map(short)].join(" ")),
  ];
}
