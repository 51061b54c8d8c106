/** `ovnha sim replay`: runs a saved failure again, or makes a failing schedule as small as possible. */
import { quote } from "@ovnha/runner/internal";
import { type Scenario, shrink, simulate } from "@ovnha/simulator/core";
import { OUTCOMES, replayFinding } from "@ovnha/simulator/internal/core";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { integer } from "../terminal/arguments.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { checkWritable } from "./output-file.ts";
import { printJson } from "../terminal/json.ts";
import { breathe } from "../terminal/progress.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, print } from "../terminal/text.ts";
import { exitOfVerdict, expectsSomething, printRun } from "./output.ts";
import { readScenario, SCENARIO_HELP } from "./scenario.ts";
import { printSmallest, saveScenario } from "./smallest.ts";
import { printNext } from "./next-command.ts";

type Options = {
  readonly shrink?: boolean;
  readonly seed?: number;
  readonly towards?: string;
  readonly tries: number;
  readonly save?: string;
  readonly json?: boolean;
};

const OUTCOME_TEXTS = {
  same: "Reproduced the saved failure exactly",
  moved: "Reproduced the saved failure with the same seed, but the simulator has changed and the events differ",
  "other-seed": "Reproduced the saved failure with a different seed, because the simulator has changed",
  gone: "The saved failure no longer occurs",
} as const;

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("<scenario>", SCENARIO_HELP)
    .option("--shrink", "reduce the schedule to the steps that cause the failure")
    .option("--seed <n>", "with --shrink: the seed that fails (default: the saved one, or 1)", integer(0))
    .option("--towards <outcome>", "with --shrink: the outcome to preserve, such as outage or permanent")
    .option("--tries <n>", "maximum number of simulations", integer(1, 1_000_000), 2000)
    .option("--save <file>", "with --shrink: write the reduced schedule")
    .option("--json", "print JSON")
    .action(async (name: string, options: Options) => {
      await checkWritable("--save", options.save);
      const { towards } = options;
      if (towards !== undefined && !OUTCOMES.includes(towards))
        throw new UsageError(`--towards ${towards}: unknown outcome; use ${OUTCOMES.join(", ")}`);
      const scenario = await readScenario(name);
      if (options.shrink === true) return end(await makeSmall(terminal, name, scenario, options));
      if (scenario.found === undefined)
        throw new UsageError(
          `${name} contains no saved failure. Save one with \`ovnha sim replay ${quote(name)} --shrink --save FILE\`, or run the scenario with \`ovnha sim run ${quote(name)}\`.`,
        );
      end(await runAgain(terminal, name, scenario, options));
    });
}

async function runAgain(
  terminal: Terminal,
  name: string,
  scenario: Scenario,
  { tries, json }: Options,
): Promise<number> {
  const { run, ...found } = await replayFinding(scenario, { seeds: tries, signal: terminal.signal, breathe });
  if (json === true) printJson(terminal, { ...found, found: scenario.found, run: { ...run, trace: undefined } });
  else {
    const { bold } = colours(terminal);
    print(
      terminal,
      `${bold(OUTCOME_TEXTS[found.outcome])} (seed ${run.seed}, ${count(found.tried, "seed")} tried).\n\n`,
    );
    printRun(terminal, run, { story: true, failures: found.failures, isChecked: expectsSomething(scenario) });
    printNext(terminal, "To watch this run in a browser", ["run", name, "--seed", run.seed, "--write", "run.html"]);
  }
  if (terminal.signal.aborted) return EXIT.interrupted;
  return found.outcome === "gone" ? EXIT.warning : exitOfVerdict(run.verdict.word, found.failures.length === 0);
}

async function makeSmall(terminal: Terminal, name: string, scenario: Scenario, options: Options): Promise<number> {
  const seed = options.seed ?? scenario.found?.seed ?? 1;
  const { towards, tries, save, json } = options;
  const { signal } = terminal;
  const small = await shrink(scenario, seed, { attempts: tries, towards, signal, breathe });
  if (small === undefined) {
    print({ ...terminal, out: terminal.err }, whyNothing(name, scenario, seed, towards));
    return signal.aborted ? EXIT.interrupted : EXIT.warning;
  }
  saveScenario(small.scenario, save);
  if (json === true) printJson(terminal, { ...small, run: { ...small.run, trace: undefined } });
  else printSmallest(terminal, small, scenario.steps.length, save);
  return signal.aborted ? EXIT.interrupted : exitOfVerdict(small.run.verdict.word, false);
}

/** Why there is nothing to make smaller, and what to do instead. */
function whyNothing(name: string, scenario: Scenario, seed: number, towards: string | undefined): string {
  const { verdict } = simulate(scenario, { seed, trace: "none" });
  const result = `Nothing to shrink. Seed ${seed} of ${name} ends as "${verdict.word}" (${verdict.text})`;
  if (towards !== undefined) return `${result}, not as "${towards}". Try another --seed.\n`;
  const isExpected = scenario.expect.verdict?.includes(verdict.word) === true;
  const why = isExpected ? "as the scenario expects" : "which is not a failure";
  if (verdict.word === "safe") return `${result}, ${why}. Try another --seed.\n`;
  return `${result}, ${why}. To find the steps that lead to this outcome:\n  ovnha sim replay ${quote(name)} --shrink --seed ${seed} --towards ${verdict.word}\n`;
}
