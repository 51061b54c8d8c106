/** The keeper as an agent of the simulator. It has the policy and the plans of `ovnha keep`, and stands in for `keeper/edge/`. */
import { type History, type Observation, track } from "@ovnha/cluster/core";
import { diskOf, EMPTY_DATABASE, majorityOf, serverRowOf, type Site, statusOf } from "@ovnha/cluster/internal/core";
import type { Agent } from "@ovnha/simulator/core";
import type { KeeperDecision } from "../../src/index.ts";
import type { KeeperEvidence } from "../../src/keeper/evidence.ts";
import { DANGER, decideKeeper } from "../../src/keeper/policy.ts";
import type { PastAction } from "../../src/keeper/types.ts";
import { ACTIONS } from "../../src/keeper/actions.ts";
import { limitsOf } from "../../src/keeper/limits.ts";
import { learnClusters, type ObservedClusters } from "../../src/keeper/observed-clusters.ts";
import { learnVolumes, type Volumes } from "../../src/keeper/volumes.ts";
import type { Step } from "../../src/plan/step.ts";
import { NB } from "../rehearse/states.ts";
import { Execution, type Work } from "./execution.ts";
import type { LedgerEntry } from "./hosts.ts";
import { followed, type Past, reachableIn, sight, survey } from "./survey.ts";
import type { Witness } from "./witness.ts";

/** The keeper is killed at a time, or in its nth step with effects, when that has reached `members` of its members. */
export type Kill = ({ readonly atMs: number } | { readonly step: number; readonly members: number }) & {
  readonly downMs: number;
  /** The next keeper runs on another machine, and so has an empty state folder. */
  readonly forgets: boolean;
};

export interface AgentOptions {
  /** The site file at a time of the run. */
  readonly siteAt: (nowMs: number) => Site;
  /** The hosts that work at that time, but do not answer the keeper. */
  readonly unreachableAt: (nowMs: number) => readonly string[];
  readonly past: Past;
  /** The member on whose host it runs. It shares the power and the disk of that host. */
  readonly on?: string | undefined;
  readonly kill?: Kill | undefined;
  readonly hasGuards?: boolean | undefined;
  /** Replaces the policy, to plant a bug. */
  readonly decide?: typeof decideKeeper | undefined;
}

/** The state folder. */
type Memory = {
  history?: History;
  volumes: Volumes;
  observed: ObservedClusters;
  rebuilt?: readonly (readonly [id: string, entry: LedgerEntry])[];
};
type Acting = Extract<KeeperDecision, { readonly plan: unknown }>;

const EVERY_MS = 5_000;
/** Rounds take most of the time of a run. A keeper that has nothing to do leaves them out for so long, unless a member changes. */
const CALM_MS = 50_000;

/** `witness` is asked for only once the run has begun. */
export function keeperAgent(options: AgentOptions, witness: () => Witness): Agent {
  let keeper: SimulatedKeeper | undefined;
  return {
    name: "keeper",
    everyMs: EVERY_MS,
    on: options.on,
    readsHosts: true,
    start: () => (seen) => {
      keeper ??= new SimulatedKeeper(options, witness());
      return keeper.next(seen);
    },
  };
}

class SimulatedKeeper {
  readonly #options: AgentOptions;
  readonly #witness: Witness;
  /** The IDs of the plans to which `restoreMaxLostEntries` applies. */
  readonly #restores = new Set<string>();
  #memory: Memory = { volumes: {}, observed: {} };
  #process: Work<never> | undefined;
  #kill: Kill | undefined;
  /** A plan keeps the site that it was made for. */
  #site: Site | undefined;
  #lastMs = 0;
  #downUntilMs = 0;
  #wipes = 0;
  #plans = 0;
  #steps = 0;

  constructor(options: AgentOptions, witness: Witness) {
    this.#options = options;
    this.#witness = witness;
    this.#kill = options.kill;
  }

  next(all: Observation) {
    const { on, siteAt, unreachableAt, hasGuards } = this.#options;
    const { hosts } = this.#witness;
    const nowMs = all.endedMs;
    const wipes = on === undefined ? 0 : hosts.timesWiped(on);
    // Without power, an agent is not called.
    if (nowMs - this.#lastMs > EVERY_MS || wipes > this.#wipes) this.#end(wipes > this.#wipes);
    [this.#lastMs, this.#wipes] = [nowMs, wipes];
    if (this.#kill !== undefined && "atMs" in this.#kill && nowMs >= this.#kill.atMs) {
      this.#end(this.#kill.forgets);
      [this.#downUntilMs, this.#kill] = [nowMs + this.#kill.downMs, undefined];
    }
    if (nowMs < this.#downUntilMs) return [];
    const seen = sight(
      all,
      this.#witness.acting === undefined ? siteAt(nowMs) : this.#site!,
      hosts,
      unreachableAt(nowMs),
      hasGuards,
    );
    this.#process ??= this.#keep(seen);
    return this.#process.next(seen).value;
  }

  #end(forgets: boolean): void {
    this.#witness.interrupted();
    this.#process = undefined;
    if (!forgets) return;
    this.#memory = { volumes: {}, observed: {} };
    this.#witness.forgets();
  }

  *#keep(first: Observation): Work<never> {
    const { siteAt, past, decide = decideKeeper } = this.#options;
    const { hosts } = this.#witness;
    const memory = this.#memory;
    let history = memory.history;
    let evidence: KeeperEvidence | undefined;
    let calm: { readonly shape: string; readonly untilMs: number } | undefined;
    for (let observation = first; ; observation = yield* nextRound()) {
      const site = siteAt(observation.endedMs);
      const shape = JSON.stringify([site.members.length, site.keeper, site.platform, shapeOf(observation)]);
      if (shape === calm?.shape && observation.endedMs < calm.untilMs) continue;
      const before = followed(history, observation, hosts);
      history = track(before, observation).history;
      const { clusterId, committed } = history.databases[NB] ?? {};
      memory.history = { version: 1, databases: { [NB]: { ...EMPTY_DATABASE, clusterId, committed } } };
      memory.volumes = learnVolumes(memory.volumes, observation, history);
      memory.observed = learnClusters(memory.observed, observation, history);
      this.#witness.sees(observation);
      const found = survey(site, { observation, history: before }, hosts, past, this.#plans);
      const next = decide(
        site,
        { ...found, actions: this.#ledger(observation), volumes: memory.volumes, observed: memory.observed },
        evidence,
      );
      evidence = next.evidence;
      const isSplit = [...evidence.seen.keys()].some((need) => need === DANGER || need.startsWith("contain "));
      const isCalm = !isSplit && ["idle", "needs-person", "stopped"].includes(next.decision.state);
      calm = isCalm ? { shape, untilMs: observation.endedMs + CALM_MS } : undefined;
      if (next.decision.state !== "acting") continue;
      if (ACTIONS[next.decision.action].changesOwnCluster) evidence = undefined;
      yield* this.#act(site, next.decision, history);
    }
  }

  #ledger(observation: Observation): PastAction[] {
    const { rebuilt = [] } = this.#memory;
    const copies = reachableIn(observation).flatMap((name) => [...this.#witness.hosts.folder(name).ledger]);
    const entries = new Map<string, LedgerEntry>();
    for (const [id, entry] of copies) if ((entries.get(id)?.outcome ?? "begun") === "begun") entries.set(id, entry);
    for (const [id, entry] of rebuilt) if (!entries.has(id)) entries.set(id, entry);
    return [...entries].map(([id, { key, outcome, atMs }]) => ({
      id,
      key,
      outcome,
      ageMs: observation.endedMs - atMs,
    }));
  }

  *#act(site: Site, { plan, key, action }: Acting, history: History): Work<void> {
    const witness = this.#witness;
    const { hosts } = witness;
    const record = (seen: Observation, outcome: LedgerEntry["outcome"]): LedgerEntry => {
      const entry = { key, outcome, atMs: seen.endedMs };
      for (const name of reachableIn(seen)) hosts.folder(name).ledger.set(plan.id, entry);
      return entry;
    };
    // The keeper finishes an interrupted restore as a rebuild from the files that the restore has prepared.
    const isRestore = action === "restore" || plan.supersedes?.some((id) => this.#restores.has(id)) === true;
    if (isRestore) this.#restores.add(plan.id);
    const onStep = ({ id }: Step): number => {
      if (id === "move") witness.judgeRebuild(plan, isRestore ? limitsOf(site).restoreMaxLostEntries : 0);
      return this.#membersBeforeKill();
    };
    this.#plans++;
    this.#site = site;
    const seen = yield [];
    if (reachableIn(seen).length < majorityOf(site.members.length)) return;
    witness.begins(key);
    record(seen, "begun");
    const { replacesCluster = false, waitsForHosts } = ACTIONS[action];
    const execution = new Execution(plan, { site, hosts, history, onStep }, seen);
    const outcome = yield* execution.run(replacesCluster, waitsForHosts);
    witness.acting = undefined;
    const entry = record(execution.seen, outcome);
    if (replacesCluster && outcome !== "refused")
      this.#memory.rebuilt = [...(this.#memory.rebuilt ?? []), [plan.id, entry]];
    if (outcome === "done" && action === "rebuild") witness.deeds.add("rebuilt");
    if (outcome === "done" && action === "restore") witness.deeds.add("restored");
    if (outcome === "done" && action === "contain") witness.deeds.add("contained");
    if (outcome === "done" && action === "remove-retired") witness.deeds.add("removed retired");
  }

  #membersBeforeKill(): number {
    const kill = this.#kill;
    if (kill === undefined || !("step" in kill) || ++this.#steps < kill.step) return Number.POSITIVE_INFINITY;
    this.#kill = { atMs: 0, downMs: kill.downMs, forgets: kill.forgets };
    return kill.members;
  }
}

/** What the members show, without the numbers that grow all the time. */
function shapeOf({ databases }: Observation): unknown[] {
  return (databases[0]?.members ?? []).map((seen) => {
    const { process, file, volume } = diskOf(seen) ?? {};
    const { state, role, servers } = statusOf(seen) ?? {};
    const server = [state, role === "leader", servers?.length, serverRowOf(seen)?.connected];
    return [process, file?.serverId, volume?.isRoot, Boolean(seen.logText), ...server];
  });
}

/** The keeper observes every 10 s, and more often while it acts. */
function* nextRound(): Work<Observation> {
  yield [];
  return yield [];
}
