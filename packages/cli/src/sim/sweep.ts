/** `ovnha sim sweep`: many seeds of a scenario, random faults, or every state of a small cluster. */
import { sweep } from "@ovnha/simulator";
import { type Scenario, shrink, type Sweep } from "@ovnha/simulator/core";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { integer, option, time } from "../terminal/arguments.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { checkWritable } from "./output-file.ts";
import { printJson } from "../terminal/json.ts";
import { breathe, withProgress } from "../terminal/progress.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, duration, print, table } from "../terminal/text.ts";
import { expectsSomething, verdictInColour } from "./output.ts";
import { readScenario, SCENARIO_HELP } from "./scenario.ts";
import { printSmallest, saveScenario } from "./smallest.ts";
import type { SweepOptions } from "./sweep-options.ts";
import { printNext } from "./next-command.ts";

const HELP = `
Without a scenario, injects random faults until a Raft guarantee is violated.`;

/** Options that have no effect with a scenario, because it has its own schedule. */
const RANDOM_ONLY = { members: "--members", timer: "--timer", faults: "--faults", identityFaults: "--identity-faults" };

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("[scenario]", SCENARIO_HELP)
    .option("--seeds <n>", "number of runs (default: from the scenario, or 1000)", integer(1, 10_000_000))
    .option("--first-seed <n>", "first random seed", integer(0), 1)
    .option("--workers <n>", "worker processes (default: one per core)", integer(1, 64))
    .option("--members <n>", "random faults: cluster size", integer(1, 9), 3)
    .addOption(option("--timer <time>", "random faults: election timer", time, "1s"))
    .option("--faults <n>", "random faults: maximum per run", integer(1, 40), 8)
    .option("--identity-faults", "random faults: add reused server IDs and disk rollbacks")
    .option("--every-state [scope]", "search exhaustively, with limits such as wipes=1,depth=40")
    .option("--save <file>", "write the smallest failing schedule, for sim replay")
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (name: string | undefined, options: SweepOptions) => {
      await checkWritable("--save", options.save);
      if (options.everyState !== undefined) {
        if (name !== undefined) throw new UsageError(`--every-state does not take a scenario; omit ${name}`);
        return end(await (await import("./every-state.ts")).visitStates(terminal, options));
      }
      if (name === undefined) return end(await (await import("./random-faults.ts")).tryFaults(terminal, options));
      for (const [key, flag] of Object.entries(RANDOM_ONLY))
        if (command.getOptionValueSource(key) === "cli")
          throw new UsageError(
            `${flag} applies only to random faults, not to a scenario; omit either ${flag} or ${name}`,
          );
      end(await sweepScenario(terminal, name, await readScenario(name), options));
    });
}

async function sweepScenario(
  terminal: Terminal,
  name: string,
  scenario: Scenario,
  options: SweepOptions,
): Promise<number> {
  const { seeds, firstSeed, workers } = options;
  const { signal } = terminal;
  const result = await withProgress(terminal, (onProgress) =>
    sweep(scenario, { seeds, firstSeed, workers, signal, onProgress }),
  );
  if (options.json === true) printJson(terminal, result);
  else printSweep(terminal, result, expectsSomething(scenario));
  if (signal.aborted) return EXIT.interrupted;
  await shrinkFirst(terminal, scenario, result, options);
  if (options.json !== true && result.failed.length === 0)
    printNext(terminal, "To inspect the worst run", ["run", name, "--seed", result.worstSeed, "--story"]);
  if (result.failedCount === 0 && result.failures.length === 0) return EXIT.good;
  const { verdict = [] } = scenario.expect;
  const isCritical = (["violation", "permanent"] as const).some(
    (word) => result.words[word] > 0 && !verdict.includes(word),
  );
  return isCritical ? EXIT.critical : EXIT.warning;
}

const ATTEMPTS = 500;

/** Makes the first unexpected seed small. It is printed on standard error if standard output is JSON. */
async function shrinkFirst(
  terminal: Terminal,
  scenario: Scenario,
  result: Sweep,
  { save, json }: SweepOptions,
): Promise<void> {
  const [first] = result.failed;
  if (first === undefined) return;
  const { signal } = terminal;
  const small = await shrink(scenario, first.seed, { attempts: ATTEMPTS, signal, breathe });
  if (small === undefined) return;
  saveScenario(small.scenario, save);
  printSmallest(json === true ? { ...terminal, out: terminal.err } : terminal, small, scenario.steps.length, save);
}

function printSweep(terminal: Terminal, result: Sweep, isChecked: boolean): void {
  const { dim, red, green } = colours(terminal);
  const say = (text: string): void => print(terminal, `${text}\n`);
  if (result.seeds === 0) return say("Interrupted before the first run finished.");
  if (result.failedCount > 0 || result.failures.length > 0) say(red("Some results are unexpected."));
  else if (isChecked) say(green("All runs ended as expected."));
  const words = Object.entries(result.words).filter(([, number]) => number > 0);
  say(
    `${words.map(([word, number]) => `${verdictInColour(terminal, word as "safe")} ${number}`).join("   ")}   ${dim(`of ${count(result.seeds, "run")}, ${result.scenario}, OVS ${result.profile}`)}\n`,
  );
  const { p50, p90, p99, max } = result.outageMs;
  const times = [duration(p50), duration(p90), duration(p99), `${duration(max)} (seed ${result.worstSeed})`];
  terminal.out(`${table(terminal, ["longest write outage", "p50", "p90", "p99", "worst"], [["", ...times]])}\n`);
  say(
    `acknowledged writes lost: ${result.ackedLost}   applied twice: ${result.duplicates}   mean total outage: ${duration(result.unavailableMs.mean)}`,
  );
  for (const failure of result.failures) say(`${red("unexpected")} ${failure}`);
  for (const { seed, failures } of result.failed) say(`${red("unexpected")} seed ${seed}: ${failures.join("; ")}`);
  if (result.failedCount > result.failed.length)
    say(`${red("unexpected")} and ${count(result.failedCount - result.failed.length, "more seed")}`);
  if (terminal.signal.aborted) say(`Interrupted: these results cover ${count(result.seeds, "run")}.`);
}
