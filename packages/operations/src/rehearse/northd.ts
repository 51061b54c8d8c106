/**
 * ovn-northd on all members. An instance keeps the rows of the Northbound that it reached last, also while it is disconnected,
 * and makes whichever Southbound it reaches match them. No observation shows what an instance holds, so every possibility is
 * followed, except those in which Southbound is erased without the plan.
 */
import { DATABASE_NAMES, type Site } from "@ovnha/cluster/core";
import type { StepEffect } from "../plan/effect.ts";
import type { Plan } from "../plan/plan.ts";
import type { Step } from "../plan/step.ts";
import type { Knowledge, KnownDatabase } from "./known.ts";
import type { Stage } from "./stage.ts";

/** One thing that may be true of an instance. */
interface Possibility {
  readonly isPaused: boolean;
  /** The Northbound whose rows it has, and whether it is still connected to that. */
  readonly holds: string | undefined;
  readonly isConnected: boolean;
  /** It refuses a Northbound with a lower log index. */
  readonly index: number;
  readonly southbound: string | undefined;
}

const FRESH: Possibility = { isPaused: false, holds: undefined, isConnected: false, index: 0, southbound: undefined };

/** Returns both databases if ovn-northd is known and there can be a second Northbound, and otherwise none. */
export function besideNorthd(all: readonly KnownDatabase[], { northd = {} }: Knowledge): KnownDatabase[] {
  const [nb, sb] = [DATABASE_NAMES.nb, DATABASE_NAMES.sb].map((name) => all.find(({ seen }) => seen.database === name));
  if (Object.keys(northd).length === 0 || nb === undefined || sb === undefined) return [];
  const ids = nb.members.flatMap(({ file, afterStop }) => [file?.clusterId, (afterStop ?? { file }).file?.clusterId]);
  const id = nb.clusterId ?? ids[0];
  return nb.givesUp.length === 0 && ids.every((each) => id !== undefined && each?.startsWith(id)) ? [] : [nb, sb];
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
  harm: string | undefined;
  readonly #nb: Stage | undefined;
  readonly #sb: Stage | undefined;
  readonly #plan: Plan;
  readonly #knowledge: Knowledge;
  /** The platform runs ovn-northd beside the servers, and ends it with them. */
  readonly #isInPod: boolean;
  /** By member. One that is missing is stopped, or not known. */
  readonly #instances = new Map<string, readonly Possibility[]>();
  /** Members of which nothing is known. No plan can pause these, so they count only once a step addresses them. */
  readonly #unknown = new Set<string>();
  readonly #servedAtFirst: readonly string[];
  /** Southbounds that an undo only leaves as open to ovn-northd as they were before the plan. */
  #excused: readonly string[] = [];

  constructor(site: Site, plan: Plan, stages: readonly Stage[], knowledge: Knowledge) {
    const known = besideNorthd(
      stages.map((stage) => stage.known),
      knowledge,
    );
    [this.#nb, this.#sb] = known.map((one) => stages.find((stage) => stage.known === one));
    this.#plan = plan;
    this.#knowledge = knowledge;
    this.#isInPod = site.profile.control === "together";
    this.#servedAtFirst = served(this.#sb);
    for (const { name } of this.#nb === undefined ? [] : site.members) {
      const state = knowledge.northd?.[name];
      if (state === "unknown") this.#unknown.add(name);
      else if (state !== "stopped") this.#instances.set(name, this.#atFirst(state === "paused"));
    }
  }

  #atFirst(isPaused: boolean): Possibility[] {
    const nb = this.#nb;
    const ids = [...(nb?.members.map(({ file }) => file?.clusterId) ?? []), ...(nb?.known.givesUp ?? []), realOf(nb)];
    return this.#reconnected(
      [...new Set(ids)].map((holds) => ({ ...FRESH, isPaused, holds, index: this.#indexOf(holds) })),
    ).filter((one) => !this.#erases(one));
  }

  apply({ type, member, database }: StepEffect): void {
    if (database !== this.#nb?.database) return;
    const wasUnknown = type === "reset northd" && this.#unknown.delete(member);
    const now = wasUnknown ? this.#atFirst(false) : this.#instances.get(member);
    const change = (how: (one: Possibility) => Partial<Possibility>): void => {
      if (now !== undefined)
        this.#instances.set(
          member,
          now.map((one) => ({ ...one, ...how(one) })),
        );
    };
    if (type === "pause northd") change(() => ({ isPaused: true }));
    // The action waits for a connection, and leaves the instance paused without one.
    else if (type === "resume northd") change((one) => ({ isPaused: one.isPaused && !one.isConnected }));
    else if (type === "reset northd") change(() => ({ index: 0, isConnected: false, southbound: undefined }));
    else if (type === "start northd" || (type === "start" && this.#isInPod))
      this.#instances.set(member, now ?? [FRESH]);
    else if ((type === "stop" || type === "restart") && this.#isInPod) this.#instances.delete(member);
  }

  /** `begun`: the steps that ran before this rehearsal. A Southbound that they have started for good was not open before. */
  beginUndo(begun: readonly Step[]): void {
    const sb = this.#sb;
    const starts = begun.filter(({ effects }) =>
      effects?.some(({ type, database }) => type === "start" && database === sb?.database),
    );
    const isLeftRunning = starts.some(({ undo }) => undo.kind !== "actions");
    const before = begun.length === 0 ? this.#servedAtFirst : isLeftRunning ? [] : [realOf(sb)];
    this.#excused = before.filter((id) => id !== undefined && id !== sb?.created) as string[];
  }

  /** Lets each instance connect to what is served now. Returns the harm, if there is one. */
  look(where: string): string | undefined {
    for (const [member, before] of this.#instances) {
      // Southbound may be there a moment before Northbound.
      const early = before.flatMap((one) => this.#withSouthbound(one));
      const after = this.#reconnected(early);
      this.#instances.set(member, after);
      const bad = [...early, ...after].find((one) => this.#erases(one));
      if (bad !== undefined)
        this.harm ??= `during ${where}, ovn-northd on ${member} could erase ${DATABASE_NAMES.sb} by syncing it from ${DATABASE_NAMES.nb} cluster ${bad.holds?.slice(0, 4)}, which has fewer rows`;
    }
    return this.harm;
  }

  #reconnected(possibilities: readonly Possibility[]): Possibility[] {
    const all = possibilities.flatMap((one) => this.#withNorthbound(one)).flatMap((one) => this.#withSouthbound(one));
    return [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
  }

  #withNorthbound(one: Possibility): Possibility[] {
    const ids = served(this.#nb);
    if (one.isConnected && ids.includes(one.holds ?? "")) return [one];
    const accepted = ids.filter((id) => this.#indexOf(id) >= one.index);
    if (accepted.length === 0) return [{ ...one, isConnected: false }];
    return accepted.map((holds) => ({ ...one, holds, isConnected: true, index: this.#indexOf(holds) }));
  }

  #withSouthbound(one: Possibility): Possibility[] {
    const ids = served(this.#sb);
    if (ids.includes(one.southbound ?? "")) return [one];
    return (ids.length === 0 ? [undefined] : ids).map((southbound) => ({ ...one, southbound }));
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

  #erases({ isPaused, holds, southbound }: Possibility): boolean {
    if (isPaused || holds === undefined || southbound === undefined || this.#excused.includes(southbound)) return false;
    const isReal = southbound === realOf(this.#sb) && this.#knowledge.rows?.sb?.[southbound] !== 0;
    return (isReal || southbound === this.#sb?.created) && this.#isEmptier(holds);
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

function served(stage: Stage | undefined): string[] {
  return stage?.world.withMajority() ?? [];
}

/** The id of the site's own cluster, also if no member has a file of it. */
function realOf(stage: Stage | undefined): string | undefined {
  const [expected, own] = [stage?.known.clusterId, stage?.clusters.own];
  return expected === undefined || own?.startsWith(expected) === true ? own : expected;
}
