/** Runs `doctor`'s check of the protection during the pauses between its samples, so that it adds little time. */
import type { Site } from "@ovnha/cluster";
import type { Observation, Verdict } from "@ovnha/cluster/core";
import type { ProtectionCheck, SiteMemory } from "@ovnha/operations";
import { checkServices } from "@ovnha/operations/internal";

/** The check begins this many samples before the end, so that its result is still current after a long examination. */
const LAST_SAMPLES = 3;

export class EarlyProtection implements Disposable {
  readonly #stop = new AbortController();
  readonly #check: (observation: Observation) => Promise<ProtectionCheck>;
  #samplesLeft: number;
  #begun: Promise<ProtectionCheck> | undefined;

  constructor(site: Site, samples: number, memory: SiteMemory, interrupted: AbortSignal) {
    const signal = AbortSignal.any([interrupted, this.#stop.signal]);
    this.#check = (observation) => checkServices(site, { memory, observation, signal });
    this.#samplesLeft = samples;
  }

  /** Begins the check if it is due. A site with a fault is spared the extra commands. */
  onSample(observation: Observation, { health }: Verdict): void {
    if (this.#samplesLeft-- > LAST_SAMPLES || health !== "ok") return;
    this.#begun ??= this.#check(observation);
    // Nobody asks for the result if a later sample shows a fault.
    this.#begun.catch(() => {});
  }

  /** Returns the result. If the check has not begun, it uses this observation. */
  result(observation: Observation): Promise<ProtectionCheck> {
    return this.#begun ?? this.#check(observation);
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }
}
