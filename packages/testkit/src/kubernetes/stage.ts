/** Plays trials one after another. A start is costly, so a lab that a trial has left healthy serves the next one too. */
import { RECOVER } from "../lab/interruptions.ts";
import { untimed } from "../lab/outage-goal.ts";
import { complaintsOf } from "../lab/trials/run-trial.ts";
import { type KubernetesLab, type KubernetesOptions, startKubernetes } from "./lab.ts";
import { type Oracle, startOracle } from "./oracle.ts";
import type { Trial } from "./trial.ts";
import type { Variant } from "./variants.ts";

/** Enough for a change to reach the agents. A site that a failed command has left broken does not heal by waiting. */
const AFTER_FAILURE_MS = 10_000;

export class Stage implements AsyncDisposable {
  readonly #options: KubernetesOptions;
  #lab: KubernetesLab | undefined;
  /** The variants of the lab, if another trial can use it. */
  #offers: string | undefined;

  constructor(options: KubernetesOptions = {}) {
    this.#options = options;
  }

  /** The lab of the last trial. */
  get lab(): KubernetesLab | undefined {
    return this.#lab;
  }

  /** Makes the situation of a trial. */
  async prepare(trial: Trial): Promise<{ readonly lab: KubernetesLab; readonly oracle: Oracle }> {
    const variants = this.#variantsOf(trial);
    if (this.#offers !== variants.join()) await this[Symbol.asyncDispose]();
    this.#offers = undefined;
    this.#lab ??= await startKubernetes({ ...this.#options, variants });
    const lab = this.#lab;
    for (const operator of [lab.operator, lab.colleague]) operator.forget();
    await lab.pods.holdRefill(trial.holdsRefill ?? false);
    await trial.install?.(lab);
    const oracle = await startOracle(lab);
    await trial.damage?.(lab);
    oracle.before();
    return { lab, oracle };
  }

  /** Makes the situation, lets the operator act, and returns all complaints. A trial that passes gives an empty list. */
  async play(trial: Trial): Promise<string[]> {
    const { lab, oracle } = await this.prepare(trial);
    const wrong = await complaintsOf(trial.act?.(lab, oracle) ?? lab.operator.must(...RECOVER));
    const complaints = [...wrong, ...(await oracle.judge(untimed(wrong).length > 0 ? AFTER_FAILURE_MS : undefined))];
    if (complaints.length === 0 && trial.install === undefined) this.#offers = this.#variantsOf(trial).join();
    return complaints;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const lab = this.#lab;
    this.#lab = undefined;
    await lab?.[Symbol.asyncDispose]();
  }

  #variantsOf(trial: Trial): Variant[] {
    return [...(this.#options.variants ?? []), ...(trial.variants ?? [])];
  }
}
