/** Runs one schedule, and finds out what became of the cluster. A second cluster that a start script made is no substitute for it. */
import type { Agent, StepAction } from "@ovnha/simulator/core";
import { prepareWorld } from "@ovnha/simulator/internal/core";
import { runContinuousBackup } from "./continuous.ts";
import { clusterOf, Hosts } from "./hosts.ts";
import type { Schedule } from "./schedules.ts";
import { type Deed, membersOf, numberOf, Witness } from "./witness.ts";

export type Contender = (schedule: Schedule, witness: () => Witness) => readonly Agent[];

export interface Write {
  readonly cluster: "own" | "second";
  /** In which second of the run it was acknowledged. */
  readonly second: number;
  /** The leader has it. Without a leader, and for a second cluster, any file counts. */
  readonly isKept: boolean;
}

export interface Fate {
  /** No leader can come, because too few of the listed servers have a file. */
  readonly isDestroyed: boolean;
  /** The acknowledged writes, in their order. */
  readonly writes: readonly Write[];
  /** See `Witness`. */
  readonly sharedWrites: number;
  /** Members that lost their file or their place in the list, although the schedule does not wipe, remove or retire them. */
  readonly lostMembers: readonly string[];
  /** The members that the schedule has removed. An operator's command does that only while there is a quorum. */
  readonly dismissed: readonly string[];
  readonly secondsWithoutLeader: number;
  /** It has a leader, and every listed server runs. */
  readonly isWhole: boolean;
  readonly deeds: ReadonlySet<Deed>;
}

/** How long a run goes on for a plan, and for the second try of a rebuild, in seconds. */
const OVERTIME = { plan: 600, evidence: 240 };

export function play(schedule: Schedule, contender: Contender): Fate {
  const { scenario, seed, mounts } = schedule;
  const world = prepareWorld(scenario, { seed, agents: contender(schedule, () => witness) });
  const hosts = new Hosts(world);
  const witness: Witness = new Witness(hosts);
  for (const { atMs, member, isMounted } of mounts) world.later(atMs, () => hosts.setMounted(member, isMounted));
  if (schedule.backup !== undefined) runContinuousBackup(hosts, schedule.backup);
  for (const step of scenario.steps)
    if ("at" in step) for (const name of wipedBy(step.action, "all")) world.later(step.at.ms, () => hosts.wipe(name));
  const running = () =>
    world.hosts.flatMap(({ server }) => (server && hosts.generations.has(server.node.cid) ? server : []));
  const hasLeader = (): boolean =>
    running().some(({ node, connectedSeen, isPaused }) => node.role === "leader" && connectedSeen && !isPaused);
  let secondsWithoutLeader = 0;
  const served = new Set<string>();
  const seconds: number[] = [];
  for (let ms = 1_000; ms <= scenario.forMs; ms += 1_000) {
    world.run(world.trace.zeroUs + ms * 1_000);
    if (!hasLeader()) secondsWithoutLeader++;
    while (seconds.length < world.clients.acknowledged.length) seconds.push(ms / 1_000);
    for (const { host, connectedSeen } of running()) if (connectedSeen) served.add(host.name);
  }
  const isWhole = (): boolean => {
    const { listed } = membersOf(hosts.ownFiles(), newestCluster(hosts));
    return hasLeader() && listed.every((id) => running().some(({ node }) => node.sid === id));
  };
  // The result of a plan counts, and not its middle.
  const isBusy = (more: number): boolean =>
    witness.acting !== undefined
      ? more < OVERTIME.plan
      : more < OVERTIME.evidence && hosts.generations.size > 1 && !isWhole();
  for (let more = 0; isBusy(more); more += 5) world.run(world.nowUs + 5_000_000);
  const cid = newestCluster(hosts);
  const { stored, hasMajority } = membersOf(hosts.ownFiles(), cid);
  const actions = scenario.steps.map(({ action }) => action);
  const meant = actions.flatMap((action) => (action.do === "kick" || action.do === "leave" ? action.target : []));
  const wiped = actions.flatMap((action) => wipedBy(action));
  const gone = [...served].filter(
    (name) => !wiped.includes(name) && !stored.includes(hosts.host(name).disk.header?.server_id ?? ""),
  );
  return {
    isDestroyed: !hasMajority,
    writes: writesOf(hosts, cid, seconds),
    sharedWrites: witness.sharedWrites ?? 0,
    lostMembers: gone.filter((name) => !meant.includes(name) && !schedule.retired.includes(name)),
    dismissed: gone.filter((name) => meant.includes(name)),
    secondsWithoutLeader,
    isWhole: isWhole(),
    deeds: witness.deeds,
  };
}

function newestCluster(hosts: Hosts): string {
  const present = hosts.ownFiles().map(clusterOf);
  return [...hosts.generations.keys()].findLast((id) => present.includes(id)) ?? "";
}

function wipedBy(action: StepAction, only?: "all"): string[] {
  if (action.do !== "wipe" && action.do !== "restart") return [];
  const what = action.do === "wipe" ? action.what : action.wipe;
  return what !== undefined && what === (only ?? what) ? [action.target] : [];
}

function writesOf(hosts: Hosts, cid: string, seconds: readonly number[]): Write[] {
  const leaders = hosts.world.hosts.flatMap(({ server, disk }) =>
    server?.node.cid === cid && server.node.role === "leader" ? (disk.image() ?? []) : [],
  );
  const anywhere = new Set(hosts.allFiles().flatMap((image) => hosts.writesIn(image)));
  const own = leaders.length === 0 ? anywhere : new Set(leaders.flatMap((image) => hosts.writesIn(image)));
  return hosts.world.clients.acknowledged.map((write, place) => {
    const cluster = hosts.generations.has(write.cid) ? "own" : "second";
    const isKept = (cluster === "own" ? own : anywhere).has(numberOf(write));
    return { cluster, second: seconds[place] ?? Number.POSITIVE_INFINITY, isKept };
  });
}
