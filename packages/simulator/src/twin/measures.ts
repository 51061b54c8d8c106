/**
 * Compares the simulator with measurements on real servers. A time agrees if it lies within the simulated distribution, and a
 * mean if it differs by at most 15 % and 0.15 s.
 */
import { quantile } from "../run/expectation.ts";
import { MEASURES, type Measure, type Reading } from "./measured.ts";
import { readScenario } from "../scenario/file.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { simulate } from "../run/simulate.ts";
import type { Run } from "../run/trace.ts";

export type MeasureRow = {
  readonly id: string;
  readonly what: string;
  readonly profile: string;
  readonly measured: string;
  readonly simulated: string;
  readonly agrees: boolean;
  /** False if the values differ, but too few runs were made to be certain. */
  readonly isSure: boolean;
};

/** Number of rows of `measure`. */
export const MEASURE_ROWS: number = MEASURES.reduce((sum, { measured }) => sum + Object.keys(measured).length, 0);

/** Returns one row for each measurement and release, over this number of seeds. */
export function measure(seeds: number): MeasureRow[] {
  return [...measureRows(seeds)];
}

/** Yields the rows of `measure` one by one, so that the caller can show them as they come. */
export function* measureRows(seeds: number): Generator<MeasureRow, void, void> {
  for (const each of MEASURES) {
    const scenario = readScenario(each.schedule);
    for (const [profile, reading] of Object.entries(each.measured))
      yield rowOf(each, scenario, profile, reading, seeds);
  }
}

/** With fewer seeds, the simulated distribution is too narrow to report a difference. */
export const SURE_SEEDS = 100;

function rowOf(each: Measure, scenario: Scenario, profile: string, reading: Reading, seeds: number): MeasureRow {
  const runs = Array.from({ length: seeds }, (_, i) => {
    // Faults come at any moment between two heartbeats.
    const ms = (i * 137) % 2000;
    return unshifted(simulate(shifted(scenario, ms), { seed: i + 1, profile }), ms * 1000);
  });
  const base = { id: each.id, what: each.what, profile };
  if (each.always !== undefined) {
    const count = runs.filter(each.always).length;
    return {
      ...base,
      measured: reading.words ?? "",
      simulated: `same in ${count} of ${seeds}`,
      agrees: count === seeds,
      isSure: true,
    };
  }
  const values = runs.map((run) => each.value?.(run)).filter((value) => value !== undefined);
  if (reading.never === true)
    return {
      ...base,
      measured: "never",
      simulated: `${values.length} of ${seeds}`,
      agrees: values.length === 0,
      isSure: true,
    };
  const [low, high] = [quantile(values, 0.002), quantile(values, 0.998)];
  const mean = values.reduce((a, b) => a + b, 0) / values.length;
  const inside = (reading.seconds ?? []).every((value) => value >= low - 0.1 && value <= high + 0.1);
  const isNear = reading.mean === undefined || Math.abs(mean - reading.mean) <= 0.15 + 0.15 * reading.mean;
  const told = [
    ...(reading.mean === undefined ? [] : [`mean ${reading.mean.toFixed(2)}`]),
    ...(reading.seconds ?? []).map((value) => value.toFixed(2)),
  ];
  return {
    ...base,
    measured: `${told.join(", ")} s`,
    simulated: `${low.toFixed(2)} … ${high.toFixed(2)}, mean ${mean.toFixed(2)} s`,
    agrees: inside && isNear,
    isSure: (inside && isNear) || seeds >= SURE_SEEDS,
  };
}

function shifted(scenario: Scenario, ms: number): Scenario {
  const steps = scenario.steps.map((step) => ("at" in step ? { ...step, at: { ms: step.at.ms + ms } } : step));
  return { ...scenario, steps, forMs: scenario.forMs + ms };
}

function unshifted(run: Run, us: number): Run {
  return { ...run, trace: run.trace.map((event) => ({ ...event, atUs: event.atUs - us })) };
}
