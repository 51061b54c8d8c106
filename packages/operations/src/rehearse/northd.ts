/** Applies a plan to the models of ovn-northd, and reports whether one of them erases Southbound. */
import { DATABASE_NAMES, majorityOf, type Site } from "@ovnha/cluster/internal/core";
import type { StepEffect } from "../plan/effect.ts";
import type { Plan } from "../plan/plan.ts";
import type { Action } from "../plan/step.ts";
import type { Harm } from "./harm.ts";
import type { Knowledge, KnownDatabase } from "./known.ts";
import { type ModelInstance, NEW_PROCESS, type Northbound, type NorthdModel, type Served } from "./northd-model.ts";
import { HIDDEN, initialModels, UNSEEN } from "./northd-suspects.ts";
import type { Stage } from "./stage.ts";

const FENCE = "ovnha's fence";
const LEADER_CHECKER = "Kube-OVN's leader checker";
const ENDS_LEADERSHIP: readonly StepEffect["type"][] = ["stop", "restart", "leave", "hand over"];

/** Returns both databases if ovn-northd was surveyed and there can be a second Northbound, and otherwise none. */
export function besideNorthd(all: readonly KnownDatabase[], knowledge: Knowledge): KnownDatabase[] {
  const [nb, sb] = [DATABASE_NAMES.nb, DATABASE_NAMES.sb].map((name) => all.find(({ seen }) => seen.database === name));
  if (knowledge.northd === undefined || knowledge.isSouthboundErased || nb === undefined || sb === undefined) return [];
  const ids = nb.members.flatMap(({ file, afterStop }) => [file?.clusterId, (afterStop ?? { file }).file?.clusterId]);
  const id = nb.clusterId ?? ids[0];
  const isOneCluster = nb.givesUp.length === 0 && ids.every((each) => id !== undefined && each?.startsWith(id));
  const isMisled = Object.values(knowledge.northdCaches ?? {}).includes("other");
  return isOneCluster && !isMisled && hiddenNorthbound(nb, knowledge) === "none" ? [] : [nb, sb];
}

/** Returns whether a member that ovnha cannot reach serves another Northbound to the instances. */
function hiddenNorthbound({ members }: KnownDatabase, { northboundProbes }: Knowledge): "served" | "possible" | "none" {
  if (northboundProbes === undefined) return "none";
  if (Object.values(northboundProbes).includes("other")) return "served";
  const isUnverified = members.some(
    ({ name, mayRun, isOutside }) => mayRun && !isOutside && !(name in northboundProbes),
  );
  return isUnverified ? "possible" : "none";
}

/** Returns what a plan shows about ovn-northd, by the first thing that it does to each instance. Undefined if it touches none. */
export function northdIn({ steps }: Plan, { members }: Site): Knowledge["northd"] {
  const effects = steps.flatMap(({ effects = [] }) => effects).filter(({ type }) => STATE_BEFORE[type] !== undefined);
  if (effects.length === 0) return undefined;
  return Object.fromEntries(
    members.map(({ name }) => {
      const first = effects.find(({ member }) => member === name);
      return [name, (first && STATE_BEFORE[first.type]) ?? "unknown"];
    }),
  );
}

const STATE_BEFORE: Partial<Record<StepEffect["type"], "active" | "paused" | "stopped">> = {
  "pause northd": "active",
  "resume northd": "paused",
  "start northd": "stopped",
};

export class Northd {
  /** The first harm. */
  #harm: Harm | undefined;
  readonly #nb: Stage | undefined;
  readonly #sb: Stage | undefined;
  readonly #plan: Plan;
  readonly #knowledge: Knowledge;
  /** The platform runs ovn-northd beside the servers, and ends it with them. */
  readonly #isInPod: boolean;
  /** Whether the plan must also be safe if ovnha dies, and the fence with it. */
  readonly #mayDie: boolean;
  readonly #hidden: ReturnType<typeof hiddenNorthbound>;
  readonly #models: readonly NorthdModel[];
  /** The models in which the plan has started, resumed or reset the suspect. Only these meet a Northbound that is merely possible. */
  readonly #activated = new Set<NorthdModel>();
  /** How many leaders each Southbound cluster has lost. */
  readonly #elections = new Map<string, number>();
  #fenced: readonly string[] = [];
  #actions: readonly Action[] = [];

  /** `isBegun`: the plan is resumed or undone, so it is too late to ask for a safer one. */
  constructor(site: Site, plan: Plan, stages: readonly Stage[], knowledge: Knowledge, isBegun: boolean) {
    const known = besideNorthd(
      stages.map((stage) => stage.known),
      knowledge,
    );
    const [nb, sb] = known.map((one) => stages.find((stage) => stage.known === one));
    this.#nb = nb;
    this.#sb = sb;
    this.#plan = plan;
    this.#knowledge = knowledge;
    this.#isInPod = site.profile.control === "together";
    this.#mayDie = !isBegun && !plan.warnings.some(({ code }) => code === "NEEDS_FENCE");
    this.#hidden = nb === undefined ? "none" : hiddenNorthbound(nb.known, knowledge);
    this.#models = nb === undefined ? [] : initialModels(site, knowledge, this.#served(), this.#everServed(nb));
  }

  #everServed(nb: Stage): Northbound[] {
    const ids = new Set([...nb.members.map(({ file }) => file?.clusterId), ...nb.known.givesUp, realOf(nb)]);
    const seen = [...ids].filter((id) => id !== undefined).map((id) => this.#northbound(id));
    if (seen.every(({ isWrong }) => isWrong)) seen.push({ id: "lost", index: LONG_LOG, isWrong: false });
    return this.#hidden === "none" ? seen : [...seen, HIDDEN];
  }

  /** Begins a step or its undo. `fenced`: the members whose Southbound servers are fenced meanwhile. */
  begin(actions: readonly Action[], fenced: readonly string[]): void {
    this.#actions = actions;
    this.#fenced = fenced;
  }

  /**
   * Applies effects before the servers get them. The commands of one step run side by side, so this takes the worst order: instances
   * end, the discarded Southbound stops, and the real one holds an election, all while every Northbound is still served.
   */
  apply(effects: readonly StepEffect[], where: string): void {
    if (this.#models.length === 0) return;
    const ended = effects.flatMap(({ type, database, member }) => {
      const node = database === this.#sb?.database ? this.#sb.machine(member)?.active?.node : undefined;
      return node?.role === "leader" && ENDS_LEADERSHIP.includes(type) ? node.cid : [];
    });
    for (const id of ended) this.#elections.set(id, (this.#elections.get(id) ?? 0) + 1);
    for (const effect of effects.filter(({ database }) => database === DATABASE_NAMES.nb))
      for (const model of this.#models) this.#change(model, effect);
    this.look(where);
  }

  #change(model: NorthdModel, { type, member }: StepEffect): void {
    const instance = model.instances.find(({ name }) => name === member);
    if (instance === undefined) return;
    const isStopped = instance.mode === "stopped";
    const usesService = this.#actions.some((action) => action.kind === "run" && action.at === member);
    if (instance.isUnlucky && ["start northd", "resume northd", "reset northd"].includes(type))
      this.#activated.add(model);
    if (type === "pause northd") instance.mode = usesService || isStopped ? "stopped" : "paused";
    else if (type === "reset northd") instance.minIndex = 0;
    else if (type === "resume northd" && !usesService) this.#resume(model, instance);
    else if (type === "start northd" || type === "resume northd" || (type === "start" && this.#isInPod)) {
      if (isStopped) Object.assign(instance, NEW_PROCESS);
    } else if ((type === "stop" || type === "restart") && this.#isInPod) instance.mode = "stopped";
  }

  /** The action `northd` resumes behind a fence of its own, and skips an instance that is still connected to the wrong rows. */
  #resume(model: NorthdModel, instance: ModelInstance): void {
    const isGuarded = this.#actions.some(({ kind }) => kind === "northd");
    const isMisled = instance.cache?.isWrong === true && instance.connection !== "closed";
    if (instance.mode !== "paused" || (isGuarded && isMisled)) return;
    instance.mode = "running";
    if (!isGuarded) return;
    const served = this.#served();
    for (const { server } of served.leaders) model.steal(server, FENCE);
    model.run(served);
  }

  /** Lets each instance react to what is served now. Returns the harm, if there is one. */
  look(where: string): Harm | undefined {
    if (this.#models.length === 0) return undefined;
    const certain = this.#served();
    const possible =
      this.#hidden === "possible" ? { ...certain, northbounds: [...certain.northbounds, HIDDEN] } : certain;
    const fenced = served(this.#sb)
      .filter((id) => this.#isFenced(id))
      .map((id) => this.#leaderOf(id));
    for (const model of this.#models) {
      const now = this.#activated.has(model) ? possible : certain;
      model.unlock(FENCE);
      const abandoned = this.#mayDie && fenced.length > 0 ? model.copy() : undefined;
      // The checker steals the lock because no instance is active, and the fence steals it back before the checker leaves.
      for (const server of fenced) for (const thief of [FENCE, LEADER_CHECKER, FENCE]) model.steal(server, thief);
      model.unlock(LEADER_CHECKER);
      model.run(now);
      abandoned?.run(now);
      this.#harm ??= harmIn(model, `during ${where}`) ?? harmIn(abandoned, `if ovnha is killed during ${where}`);
    }
    return this.#harm;
  }

  /** The fence has a hole if a server that it does not cover is leading. */
  #isFenced(id: string): boolean {
    const sb = this.#sb;
    if (sb === undefined || this.#fenced.length === 0) return false;
    const leaders = sb.world.machines.filter(({ active }) => active?.node.cid === id && active.node.role === "leader");
    return leaders.every(({ member }) => this.#fenced.includes(member.name));
  }

  #served(): Served {
    const sb = this.#sb;
    const visible = served(this.#nb).map((id) => this.#northbound(id));
    const isReal = (id: string): boolean =>
      id === sb?.created || (id === realOf(sb) && !this.#isAccidental(id) && this.#knowledge.rows?.sb?.[id] !== 0);
    return {
      northbounds: this.#hidden === "served" ? [...visible, HIDDEN] : visible,
      leaders: served(sb).map((id) => ({ server: this.#leaderOf(id), isReal: isReal(id) })),
    };
  }

  #leaderOf(id: string): string {
    return `${id} ${this.#elections.get(id) ?? 0}`;
  }

  #northbound(id: string): Northbound {
    return { id, index: this.#indexOf(id), isWrong: this.#isAccidental(id) || this.#isEmptier(id) };
  }

  /** A restore calls the members' only cluster their own, even if it was bootstrapped on wiped disks. */
  #isAccidental(id: string): boolean {
    return this.#plan.accidental?.includes(id) === true;
  }

  /** The real log index: simulated logs are short. */
  #indexOf(id: string | undefined): number {
    const nb = this.#nb;
    if (nb === undefined || id === undefined) return 0;
    if (id === nb.created && nb.isFinished) return Number.MAX_SAFE_INTEGER;
    const indexes = nb.members.flatMap(({ file }) => (file?.clusterId === id ? [file.log?.lastIndex ?? 1] : []));
    // The site's cluster had a long log, also if no file of it is left.
    return indexes.length === 0 && id === realOf(nb) ? LONG_LOG : Math.max(1, ...indexes);
  }

  #isEmptier(id: string): boolean {
    const nb = this.#nb;
    const real = realOf(nb);
    if (nb === undefined || id === real || id === nb.created) return false;
    if (nb.known.givesUp.includes(id)) return true;
    if (nb.accept.includes("SECOND_CLUSTER") && id === this.#plan.clusterIds?.[nb.database]) return false;
    const counted = this.#knowledge.rows?.nb ?? {};
    // A cluster that no observation has shown was made by a start script, without rows.
    const rows = nb.wasObserved(id) ? counted[id] : 0;
    const realRows = Object.entries(counted).find(([each]) => real !== undefined && each.startsWith(real))?.[1];
    if (rows === undefined || real === undefined) return false;
    if (realRows === undefined) return rows === 0;
    // A cluster that has replaced the expected one on purpose may have a few rows less by now.
    return rows < (nb.wasObserved(real) ? realRows : realRows / 2);
  }
}

/** Above the index of a cluster that was born by accident, and below that of finished files. */
const LONG_LOG = 2 ** 32;

/** Returns the clusters that the instances can use. A majority that is only assumed to run behind a partition is out of their reach too. */
function served(stage: Stage | undefined): string[] {
  const isPartitioned = (id: string): boolean => {
    const hidden =
      stage?.members.filter((one) => one.mayRun && one.process === "running" && one.file?.clusterId === id) ?? [];
    return hidden.some(({ file }) => hidden.length >= majorityOf(Object.keys(file?.log?.servers ?? {}).length));
  };
  return stage?.world.withMajority().filter((id) => !isPartitioned(id)) ?? [];
}

/** The id of the site's own cluster, also if no member has a file of it. */
function realOf(stage: Stage | undefined): string | undefined {
  const [expected, own] = [stage?.known.clusterId, stage?.clusters.own];
  return expected === undefined || own?.startsWith(expected) === true ? own : expected;
}

function harmIn(model: NorthdModel | undefined, when: string): Harm | undefined {
  if (model?.erasedBy === undefined) return undefined;
  const { name, northbound } = model.erasedBy;
  const source =
    northbound === HIDDEN.id
      ? `an empty ${DATABASE_NAMES.nb} on an unreachable member`
      : `${DATABASE_NAMES.nb} cluster ${northbound.slice(0, 4)}, which has fewer rows`;
  const text = `${when}, ovn-northd on ${name} could erase ${DATABASE_NAMES.sb} by syncing it from ${source}`;
  return { code: "SOUTHBOUND_ERASED", database: DATABASE_NAMES.sb, ...(name !== UNSEEN && { member: name }), text };
}
