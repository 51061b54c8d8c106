/** Runs one schedule, and finds out what became of the cluster. A second cluster that a start script made is no substitute for it. */
import { majorityOf } from "@ovnha/cluster/core";
import { type Agent, prepareWorld, type Scenario, type StepAction } from "@ovnha/simulator/core";

type World = ReturnType<typeof prepareWorld>;

export interface Fate {
  /** No leader can come, because too few of the listed servers have a file. */
  readonly isDestroyed: boolean;
  /** The clusters with an acknowledged write that their leader lacks, or, without a leader, every disk. */
  readonly lostWrites: readonly string[];
  /** Members that lost their file or their place in the list, although the schedule neither wipes nor removes them. */
  readonly lostMembers: readonly string[];
  /** The members that the schedule has removed. An operator's command does that only while there is a quorum. */
  readonly dismissed: readonly string[];
  readonly secondsWithoutLeader: number;
  /** It has a leader, and every listed server runs. */
  readonly isWhole: boolean;
}

export function play(scenario: Scenario, seed: number, agents: readonly Agent[]): Fate {
  const world = prepareWorld(scenario, { seed, agents });
  const cid = world.hosts[0]?.server?.node.cid;
  const running = () => world.hosts.flatMap(({ server }) => (server?.node.cid === cid && server ? [server] : []));
  const hasLeader = (): boolean =>
    running().some(({ node, connectedSeen, isPaused }) => node.role === "leader" && connectedSeen && !isPaused);
  let secondsWithoutLeader = 0;
  const firstIds = new Map<string, string>();
  for (let ms = 1_000; ms <= scenario.forMs; ms += 1_000) {
    world.run(world.trace.zeroUs + ms * 1_000);
    if (!hasLeader()) secondsWithoutLeader++;
    for (const { host, node, connectedSeen } of running())
      if (connectedSeen && !firstIds.has(host.name)) firstIds.set(host.name, node.sid);
  }
  const { listed, stored } = membersOf(world, cid);
  const hitBy = (isHit: (action: StepAction) => boolean): unknown[] =>
    scenario.steps.flatMap(({ action }) => (isHit(action) && "target" in action ? [action.target] : []));
  const meant = hitBy((action) => action.do === "kick" || action.do === "leave");
  const wiped = hitBy((action) => action.do === "wipe" || (action.do === "restart" && action.wipe !== undefined));
  const gone = [...firstIds].filter(
    ([name, id]) => !wiped.includes(name) && !(listed.includes(id) && stored.includes(id)),
  );
  const lost = world.clients.acknowledged.filter((write) => !isKept(world, write));
  return {
    isDestroyed: listed.filter((id) => stored.includes(id)).length < majorityOf(Math.max(1, listed.length)),
    lostWrites: [...new Set(lost.map((write) => (write.cid === cid ? "own" : "second")))],
    lostMembers: gone.map(([name]) => name).filter((name) => !meant.includes(name)),
    dismissed: gone.map(([name]) => name).filter((name) => meant.includes(name)),
    secondsWithoutLeader,
    isWhole: hasLeader() && listed.every((id) => running().some(({ node }) => node.sid === id)),
  };
}

/** The ids in the newest list of members on any disk, and the ids that have a file. */
function membersOf({ hosts }: World, cid: string | undefined): { listed: string[]; stored: string[] } {
  const files = hosts.flatMap(({ disk }) => {
    const { header } = disk;
    if (header === undefined || header.cluster_id !== cid || header.remote_addresses !== undefined) return [];
    const first = { term: header.prev_term, index: header.prev_index, servers: header.prev_servers };
    return [{ id: header.server_id, lists: [first, ...disk.configurations()] }];
  });
  const [newest] = files.flatMap(({ lists }) => lists).sort((a, b) => b.term - a.term || b.index - a.index);
  return { listed: Object.keys(newest?.servers ?? {}), stored: files.map(({ id }) => id) };
}

function isKept(world: World, { cid, index, eid }: World["clients"]["acknowledged"][number]): boolean {
  const own = world.hosts.filter(
    ({ disk: { header } }) => header?.cluster_id === cid && header.remote_addresses === undefined,
  );
  const leaders = own.filter(({ server }) => server?.node.role === "leader");
  return (leaders.length > 0 ? leaders : own).some(({ server, lastChain }) => {
    const chain = server?.chain ?? lastChain;
    if (chain === undefined) return false;
    if (index > chain.base) return chain.eidAt(index) === eid;
    return chain.baseHash === world.check.clusterOf(cid).hashAt(chain.base);
  });
}
