/** Observes a cluster again and again, and remembers what it saw: some conditions need more than one observation. */
import { setTimeout as pause } from "node:timers/promises";
import { assess, type Expected, type History, type Observation } from "@ovnha/cluster/core";
import { elapsedBetween, emptyHistory, remember } from "@ovnha/cluster/internal/core";
import { checkCondition } from "../../survey/conditions.ts";
import { gate, isAccepted, OF_RESTARTS, type GateReason, PROGRESS, withOption } from "../gate/gate.ts";
import { settleTimeOf } from "../../survey/settle-time.ts";
import { type Check, isObserved, type Step } from "../../plan/step.ts";
import { nextMember } from "../../planners/restart.ts";

export interface WatcherOptions {
  readonly observe: (withDisks?: boolean) => Promise<Observation>;
  /** Asked when the observations open a gate. */
  readonly atHosts?: ((observation: Observation, member: string) => Promise<GateReason[]>) | undefined;
  readonly keepsMemory?: boolean | undefined;
  readonly expected?: Expected | undefined;
  readonly history?: History | undefined;
  /** How long everything must have been healthy before a member may go down, in ms. Default: two election timers. */
  readonly settleMs?: number | undefined;
  /** Between two observations, in ms. Default: 500. */
  readonly pollMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The step that can begin, or the reason why none can. */
export type Ready = { readonly step: Step; readonly why?: string; readonly isOutdated?: boolean | undefined };

type Judgement = {
  readonly why: string | undefined /** Of a gate: how long it has to wait at least. */;
  readonly settleMs?: number;
  readonly hasSettled?: boolean;
  readonly isOutdated?: boolean | undefined;
  /** Of a gate: something is wrong, so the settle time begins again. */
  readonly isUnhealthy?: boolean;
};

export class Watcher {
  readonly #options: WatcherOptions;
  #history: History;
  #previous: readonly Observation[] = [];

  constructor(options: WatcherOptions) {
    this.#options = options;
    this.#history = options.history ?? emptyHistory();
  }

  /** Votes that each database has configured, by a new observation. */
  async voters(): Promise<Readonly<Record<string, number>>> {
    const observation = await this.#options.observe();
    const { expected } = this.#options;
    const { databases } = assess(observation, { expected, history: this.#history });
    return Object.fromEntries(databases.map(({ database, quorum }) => [database, quorum.configured]));
  }

  /** Returns the reason why one of the checks does not hold in a new observation. Undefined: all hold. */
  async missing(checks: readonly Check[]): Promise<string | undefined> {
    const observation = await this.#options.observe(checks.some(needsDisks));
    const { why } = await this.#judge(checks, observation);
    if (why !== undefined) this.#remember(observation, 0);
    return why;
  }

  /**
   * Waits until one of the steps can begin. Of several, the one whose member leads fewest databases at that moment is next.
   * Gives up after `patienceMs`, and for a gate after the settle time and `patienceMs`.
   */
  async ready(
    steps: readonly [Step, ...Step[]],
    patienceMs: number,
    onWaiting: (step: Step, why: string) => void,
  ): Promise<Ready> {
    const { pollMs = 500, signal } = this.#options;
    const startedMs = performance.now();
    this.#previous = [];
    for (;;) {
      const observation = await this.#options.observe(steps[0].before.some(needsDisks));
      const step = this.#next(steps, observation);
      const {
        why,
        settleMs = 0,
        hasSettled,
        isUnhealthy = false,
        isOutdated,
      } = await this.#judge(step.before, observation);
      if (why === undefined) return { step };
      onWaiting(step, why);
      this.#remember(observation, settleMs);
      if (isUnhealthy) this.#previous = [];
      // A gate can judge only once there are two observations, no matter how slow they are.
      const limitMs = settleMs + (hasSettled === false ? 2 * patienceMs : patienceMs);
      if (performance.now() - startedMs >= limitMs) return { step, why, isOutdated };
      await pause(pollMs, undefined, signal === undefined ? {} : { signal });
    }
  }

  #next(steps: readonly [Step, ...Step[]], observation: Observation): Step {
    if (steps.length === 1) return steps[0];
    const members = steps.flatMap(({ member }) => (member === undefined ? [] : [member]));
    const next = nextMember(members, observation, { expected: this.#options.expected });
    return steps.find(({ member }) => member === next) ?? steps[0];
  }

  async #judge(checks: readonly Check[], observation: Observation): Promise<Judgement> {
    const { expected } = this.#options;
    for (const check of checks.filter(isObserved)) {
      if (check.kind === "gate") return await this.#judgeGate(check, observation);
      const { isHeld, why, isOutdated } = checkCondition(check.condition, observation, {
        expected,
        history: this.#history,
      });
      if (!isHeld) return { why, isOutdated };
    }
    return { why: undefined };
  }

  async #judgeGate(
    { member, accept, staysUp }: Extract<Check, { readonly kind: "gate" }>,
    observation: Observation,
  ): Promise<Judgement> {
    const { expected, keepsMemory, atHosts } = this.#options;
    const settleMs = this.#options.settleMs ?? settleTimeOf(observation);
    const previous = this.#previous.findLast((look) => elapsedBetween(look, observation) >= settleMs);
    const verdict = gate(observation, {
      member,
      accept,
      previous,
      settleMs,
      keepsMemory,
      expected,
      history: this.#history,
    });
    const counts = (reason: GateReason): boolean =>
      !isAccepted(reason, accept) && !(staysUp === true && OF_RESTARTS.includes(reason.code));
    const own = verdict.reasons.filter(counts);
    const reasons = own.length === 0 ? ((await atHosts?.(observation, member)) ?? []).filter(counts) : own;
    const texts = reasons.map((one) => (one.database === "" ? one.text : `${one.database}: ${withOption(one)}`));
    const summary =
      previous === undefined && reasons.every(({ code }) => code === "NOT_SETTLED")
        ? "routine safety check"
        : `it is not safe to ${staysUp === true ? "continue" : "take a member down"}`;
    const why = texts.length === 0 ? undefined : `${summary}: ${texts.join("; ")}`;
    const isUnhealthy = own.some(({ code }) => !PROGRESS.includes(code));
    return { why, settleMs, hasSettled: previous !== undefined, isUnhealthy };
  }

  #remember(observation: Observation, settleMs: number): void {
    const { expected } = this.#options;
    const history = this.#history;
    this.#history = remember(history, observation, assess(observation, { expected, history }));
    this.#previous = thinned([...this.#previous, observation], settleMs);
  }
}

/** Reading the disks costs far more than asking the servers. */
function needsDisks(check: Check): boolean {
  return check.kind === "observed" && ["has-file", "same-cluster", "no-newer-file"].includes(check.condition.type);
}

const OBSERVATIONS_MAX = 100;

/** The observations of one settle time, and one from before it. If there are more than 100, every second one is dropped. */
function thinned(observations: readonly Observation[], settleMs: number): readonly Observation[] {
  const newest = observations.at(-1);
  const old = observations.findLastIndex((one) => newest !== undefined && elapsedBetween(one, newest) >= settleMs);
  const kept = observations.slice(Math.max(0, old));
  return kept.length <= OBSERVATIONS_MAX
    ? kept
    : kept.filter((_one, index) => index % 2 === 0 || index === kept.length - 1);
}
