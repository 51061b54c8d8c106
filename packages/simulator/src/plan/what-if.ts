/** Turns a restart plan into a scenario. */
import { SETTLE_TIMERS } from "@ovnha/cluster/internal/core";
import { DEFAULT_VERSION } from "@ovnha/raft/internal";
import { ScenarioError } from "../scenario/error.ts";
import type { Scenario, Step } from "../scenario/scenario.ts";
import { DATABASE_BYTES, type StopHow } from "../scenario/types.ts";
import type { StepAction } from "../verbs/table.ts";
import { blockedAnswer, type Inactive, isBlocked } from "./live.ts";

/**
 * The time between two restarts: milliseconds from stop to stop, or a condition. `healthy` waits until the whole cluster is
 * healthy for two election timers, as the gate does. `joined` waits only until the last restarted member is connected again.
 */
export type Wait = number | "healthy" | "joined";

/** A rolling restart. m1 is the leader when it begins. */
export type RestartPlan = {
  /** Default: 3. */
  readonly members?: number | undefined;
  /** Default: 1000. */
  readonly electionTimerMs?: number | undefined;
  /** The members to restart, in order. Default: all, the leader last. */
  readonly order?: readonly string[] | undefined;
  /** Default: "terminate" (SIGTERM). */
  readonly how?: StopHow | undefined;
  /** How long each member is down. Default: 40 s. */
  readonly downMs?: number | undefined;
  /** Default: "healthy". */
  readonly wait?: Wait | undefined;
  /** Each member loses its database while it is down, and joins with a new server id. Default: false. */
  readonly wipe?: boolean | undefined;
  /** Removes the old server id after each wiped member has joined. Default: false. */
  readonly kick?: boolean | undefined;
  /** Release of Open vSwitch, such as "3.1.0". Default: "3.7.1". */
  readonly profile?: string | undefined;
  /** Number of configured server ids that no server has any more. Default: 0. */
  readonly ghosts?: number | undefined;
  /** Removes these ids before the first restart. Default: false. */
  readonly kickGhosts?: boolean | undefined;
  /** The longest acceptable time without writes. Default: no limit. */
  readonly outageMs?: number | undefined;
  /** From `liveCluster`: members that run and do not take part now. While there is one, every plan is blocked. */
  readonly inactive?: readonly Inactive[] | undefined;
  /** From `liveCluster`: other faults that block every plan. */
  readonly blockers?: readonly string[] | undefined;
};

type Complete<T> = { readonly [K in keyof T]-?: Exclude<T[K], undefined> };

/** A plan with its defaults filled in. */
export type CompletePlan = Complete<Omit<RestartPlan, "outageMs" | "inactive" | "blockers">> &
  Pick<RestartPlan, "outageMs">;

const FIRST_MS = 10_000;
const MEMBERS_MAX = 16;
const HOWS: readonly StopHow[] = ["kill", "terminate", "exit", "powerloss"];

/** Fills in the defaults. Throws `ScenarioError` for a plan that cannot be simulated. */
export function completePlan(given: RestartPlan): CompletePlan {
  const { members = 3, ghosts = 0, how = "terminate", wipe = false, kick = false } = given;
  const [leader = "m1", ...others] = Array.from({ length: members }, (_, i) => `m${i + 1}`);
  const { order = [...others, leader] } = given;
  if (order.length === 0) throw new ScenarioError("the restart order is empty; name at least one member");
  if (members + ghosts > MEMBERS_MAX)
    throw new ScenarioError(`${members + ghosts} servers are configured; at most ${MEMBERS_MAX} can be simulated`);
  if (!HOWS.includes(how)) throw new ScenarioError(`unknown stop method "${how}"; use ${HOWS.join(", ")}`);
  for (const name of order)
    if (!/^m[1-9]\d*$/.test(name) || Number(name.slice(1)) > members)
      throw new ScenarioError(`there is no member "${name}"; the cluster has m1 to m${members}`);
  const twice = order.find((name, i) => order.indexOf(name) !== i);
  if (twice !== undefined) throw new ScenarioError(`the plan restarts ${twice} twice; name each member once`);
  if (kick && !wipe)
    throw new ScenarioError(
      'the "kick" option removes the old server ID of a wiped member; add "wipe", or omit "kick"',
    );
  return {
    members,
    electionTimerMs: given.electionTimerMs ?? 1000,
    order,
    how,
    downMs: given.downMs ?? 40_000,
    wait: given.wait ?? "healthy",
    wipe,
    kick,
    profile: given.profile ?? DEFAULT_VERSION,
    ghosts,
    kickGhosts: given.kickGhosts ?? false,
    outageMs: given.outageMs,
  };
}

const kickMs = (ghost: number): number => 3000 + ghost * 2000;

/** The servers of ghost ids were members once. Their disks are gone before the first restart. */
function ghostSteps({ members, ghosts, kickGhosts }: CompletePlan): Step[] {
  const names = Array.from({ length: ghosts }, (_, i) => `m${members + i + 1}`);
  const at = (ms: number, action: StepAction): Step => ({ at: { ms }, action, line: undefined });
  return [
    ...names.map((target) => at(1, { do: "stop", target, how: "kill" })),
    ...names.map((target) => at(2, { do: "wipe", target, what: "all" })),
    // Raft changes the configuration by one server at a time.
    ...(kickGhosts ? names.map((_, i) => at(kickMs(i), { do: "kick", target: "ghosts" })) : []),
  ];
}

/** Returns the scenario of a restart plan, for `simulate` and `sweep`. Throws `ScenarioError` for an invalid plan. */
export function whatIf(given: RestartPlan): Scenario {
  if (isBlocked(given))
    throw new ScenarioError(`a simulation cannot start from this cluster's state. ${blockedAnswer(given.blockers)}`);
  const plan = completePlan(given);
  const { members, ghosts, electionTimerMs, order, how, downMs, wait, wipe, kick, profile, outageMs } = plan;
  const gateMs = 20 * electionTimerMs + 20_000;
  const steps = order.map((target, i): Step => {
    const action: StepAction = {
      do: "restart",
      target,
      how,
      downMs,
      wipe: wipe ? "all" : undefined,
      boot: wipe ? "join" : undefined,
      kick: wipe && kick,
    };
    if (typeof wait === "number") return { at: { ms: FIRST_MS + i * wait }, action, line: undefined };
    const last = order[i - 1];
    const condition =
      wait === "joined" && last !== undefined
        ? ({ is: "joined", target: last } as const)
        : ({ is: "healthy" } as const);
    // The cluster is healthy at first, before its ghosts are made and kicked.
    const afterMs = SETTLE_TIMERS * electionTimerMs + (i === 0 && ghosts > 0 ? kickMs(ghosts - 1) : 0);
    return { when: { condition, afterMs, withinMs: gateMs }, action, line: undefined };
  });
  const settleMs = 60_000 + 40 * electionTimerMs;
  const lastMs =
    typeof wait === "number"
      ? FIRST_MS + order.length * wait + downMs
      : order.length * (downMs + gateMs + SETTLE_TIMERS * electionTimerMs);
  const pace =
    typeof wait === "number"
      ? `${wait / 1000} s apart`
      : wait === "healthy"
        ? "waiting for a healthy cluster before each restart"
        : "waiting for each member to rejoin";
  return {
    version: 1,
    name: "what-if",
    title: `Restart ${order.join(", ")}, ${pace}`,
    reason: "",
    cluster: { members: members + ghosts, electionTimerMs, profile, flags: {}, profiles: {}, watchdog: "none" },
    models: {
      latency: { dist: "uniform", fromMs: 0.2, toMs: 0.7 },
      fsync: { dist: "lognormal", p50Ms: 1, p99Ms: 8 },
      bandwidth: Number.POSITIVE_INFINITY,
      databaseBytes: DATABASE_BYTES,
      snapshotMs: 0,
    },
    groups: [],
    clients: [{ kind: "writer", name: "writer1", perSecond: 2, to: "any" }],
    steps: [...ghostSteps(plan), ...steps],
    expect: outageMs === undefined ? {} : { outageMs: { atMost: outageMs, quantile: 1 } },
    forMs: lastMs + settleMs,
    seeds: 100,
  };
}
