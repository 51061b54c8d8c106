/** Programs that watch a simulated cluster and act on it: a watchdog, a keeper, or an operator. */
import type { Observation } from "@ovnha/cluster/core";
import { clusterKick } from "@ovnha/raft";
import { ScenarioError } from "../scenario/error.ts";
import { perform } from "../verbs/perform.ts";
import type { StepAction } from "../verbs/table.ts";
import { hostsOf } from "../world/conditions.ts";
import type { World } from "../world/world.ts";
import { observeWorld } from "./observe.ts";

/** A step of a schedule, or `cluster/kick` of one server id at the control socket of a member. */
export type AgentAction =
  StepAction | { readonly do: "remove-id"; readonly through: string; readonly serverId: string };

export type Agent = {
  /** For the story of the run. */
  readonly name: string;
  /** Time between two observations. Default: 5 s. */
  readonly everyMs?: number | undefined;
  /** The member on whose host the agent runs: it cannot reach members that are cut off from there. Default: it reaches all. */
  readonly on?: string | undefined;
  /** It also reads the file and the log on each host, and sees hosts whose server has left. Default: it only asks servers. */
  readonly readsHosts?: boolean | undefined;
  /**
   * Called at the start of each run, so that runs share no state. Returns the function that decides: it gets an observation,
   * with times in milliseconds since the schedule began, and returns what to do now.
   */
  readonly start: () => (seen: Observation) => readonly AgentAction[];
};

const EVERY_MS = 5000;

/** Starts agents at the beginning of a schedule. Throws `ScenarioError` for a host that does not exist. */
export function startAgents(world: World, agents: readonly Agent[]): void {
  for (const { name, everyMs = EVERY_MS, on, readsHosts = false, start } of agents) {
    const from = on === undefined ? undefined : world.hosts.find((host) => host.name === on);
    if (on !== undefined && from === undefined)
      throw new ScenarioError(`the agent "${name}" runs on ${on}, which is not a member`);
    if (!(everyMs >= 1)) throw new ScenarioError(`the agent "${name}" observes every ${everyMs} ms; use 1 ms or more`);
    const decide = start();
    const look = (): void => {
      // A program on a host without power does not run.
      const actions = from?.hasPower === false ? [] : decide(observeWorld(world, from, readsHosts));
      for (const action of actions) {
        world.trace.add({
          type: "mark",
          text: `${name}: ${action.do}${"target" in action ? ` ${action.target}` : ""}`,
        });
        act(world, action);
      }
      world.later(everyMs, look);
    };
    world.later(everyMs, look);
  }
}

function act(world: World, action: AgentAction): void {
  if (action.do !== "remove-id") return perform(world, { action, line: undefined });
  for (const host of hostsOf(world, action.through))
    if (host.server?.isPaused === false)
      world.command(host, (server) => [clusterKick(server.node, server.nowMs, action.serverId, server)]);
}
