/** Runs one seed of a scenario. */
import { simulateGroups } from "./groups.ts";
import { finish, prepareWorld, type SimulateOptions } from "./run.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { Run } from "./trace.ts";

/**
 * Runs a scenario with one seed and returns everything that happened. The result depends only on the scenario, the release
 * and the seed: it is the same on every machine. Throws `ScenarioError` for a scenario that cannot be run.
 */
export function simulate(scenario: Scenario, options: SimulateOptions = {}): Run {
  const run = scenario.groups.length > 0 ? simulateGroups(scenario, options) : simulateOne(scenario, options);
  const isGuess = run.verdict.word !== "permanent" && guessesJoin(scenario);
  return isGuess ? { ...run, verdict: { ...run.verdict, guessesJoin: true } } : run;
}

function guessesJoin({ steps, models }: Scenario): boolean {
  const restarts = steps.flatMap((step) => ("at" in step && step.action.do === "restart" ? [step.action] : []));
  return !Number.isFinite(models.bandwidth) && restarts.slice(0, -1).some(({ wipe }) => wipe === "all");
}

function simulateOne(scenario: Scenario, options: SimulateOptions): Run {
  const world = prepareWorld(scenario, options);
  world.run(world.trace.zeroUs + scenario.forMs * 1000);
  return finish(world);
}
