/** `ovnha sim run`: one seed of a scenario, or the same scenario under two settings. */
import type { Diff } from "@ovnha/simulator/internal";
import { mermaid, type Scenario, simulate, simulatorPage } from "@ovnha/simulator/core";
import { disappointments, outageCauses } from "@ovnha/simulator/internal/core";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { integer, time } from "../terminal/arguments.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { checkWritable, writeOutput } from "./output-file.ts";
import { printJson } from "../terminal/json.ts";
import { breathe, withProgress } from "../terminal/progress.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { count, duration, print, table } from "../terminal/text.ts";
import { exitOfVerdict, expectsSomething, printRun } from "./output.ts";
import { change, readScenario, SCENARIO_HELP } from "./scenario.ts";
import { printNext } from "./next-command.ts";

type Options = {
  readonly seed: number;
  readonly until?: number;
  readonly story?: boolean;
  readonly write?: readonly string[];
  readonly compare?: string;
  readonly seeds: number;
  readonly json?: boolean;
};

const HELP = `
Example: ovnha sim run s1 --compare 3.7.1,timer=5s`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("<scenario>", SCENARIO_HELP)
    .option("--seed <n>", "random seed", integer(0), 1)
    .option("--until <time>", "end the run at this simulated time", time)
    .option("--story", "print what happens, line by line")
    .option("--write <file...>", "write .html (the page), .mmd (Mermaid) or .ndjson (events)")
    .option("--compare <settings>", "compare with another OVS version, timer or size")
    .option("--seeds <n>", "with --compare: simulated runs per setting", integer(2, 1_000_000), 200)
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (name: string, options: Options) => {
      for (const file of options.write ?? []) {
        if (!/\.(html|mmd|ndjson)$/.test(file))
          throw new UsageError(`--write ${file}: the name must end in .html, .mmd or .ndjson`);
        await checkWritable("--write", file);
      }
      const scenario = await readScenario(name);
      end(
        options.compare === undefined
          ? await runOne(name, scenario, options, terminal)
          : await compare(name, scenario, options, terminal),
      );
    });
}

async function runOne(name: string, given: Scenario, options: Options, terminal: Terminal): Promise<number> {
  const { until, seed, write = [] } = options;
  const scenario = until === undefined ? given : { ...given, forMs: until };
  const run = simulate(scenario, { seed, trace: write.length > 0 ? "full" : "story" });
  const failures = until === undefined ? disappointments(scenario.expect, run) : [];
  const isChecked = until === undefined && expectsSomething(scenario);
  if (options.json === true) printJson(terminal, { ...run, trace: undefined, failures, causes: outageCauses(run) });
  else printRun(terminal, run, { story: options.story === true, failures, isChecked });
  const warn = (text: string): void => print({ ...terminal, out: terminal.err }, text);
  const firstMs = Math.min(...scenario.steps.map((step) => ("at" in step ? step.at.ms : 0)));
  if (until !== undefined && Number.isFinite(firstMs) && firstMs >= until)
    warn(
      `The run ended after ${duration(until)}, before the first step of ${scenario.name} at ${duration(firstMs)}. Increase --until to include that step.\n`,
    );
  for (const file of write) {
    if (file.endsWith(".mmd")) writeOutput(file, mermaid(run));
    else if (file.endsWith(".ndjson"))
      writeOutput(file, run.trace.map((event) => `${JSON.stringify(event)}\n`).join(""));
    else writeOutput(file, simulatorPage({ scenario, seed }));
    if (options.json !== true) terminal.out(`Written: ${file}\n`);
  }
  if (run.isTraceCut) warn("The run has too many events, so its trace is truncated. Shorten the run with --until.\n");
  if (options.json !== true && write.length === 0) {
    const again = ["run", name, "--seed", seed, ...(until === undefined ? [] : ["--until", `${until}ms`])];
    if (options.story === true)
      printNext(terminal, "To watch this run in a browser", [...again, "--write", "run.html"]);
    else printNext(terminal, "To list the events of this run", [...again, "--story"]);
  }
  return exitOfVerdict(run.verdict.word, failures.length === 0);
}

async function compare(name: string, left: Scenario, options: Options, terminal: Terminal): Promise<number> {
  const settings = options.compare ?? "";
  const right = await change(left, settings);
  const { compareRuns } = await import("@ovnha/simulator/internal/core");
  const { signal } = terminal;
  const found = await withProgress(terminal, (onProgress) =>
    compareRuns(left, right, { seeds: options.seeds, signal, onProgress, breathe }),
  );
  if (options.json === true) printJson(terminal, found);
  else if (found.seeds === 0) terminal.out("Interrupted before the first comparison finished.\n");
  else {
    printDiff(terminal, found, [left.name, settings]);
    printNext(terminal, "To inspect the worst run with the original settings", [
      "run",
      name,
      "--seed",
      found.a.worstSeed,
      "--story",
    ]);
  }
  return signal.aborted ? EXIT.interrupted : EXIT.good;
}

function printDiff(terminal: Terminal, found: Diff, names: readonly [string, string]): void {
  const words = ({ words: counts }: Diff["a"]): string =>
    Object.entries(counts)
      .filter(([, runs]) => runs > 0)
      .map(([word, runs]) => `${word} ${runs}`)
      .join(", ");
  const row = (what: string, of: (each: Diff["a"]) => string): string[] => [what, of(found.a), of(found.b)];
  const rows = [
    row("result", words),
    row("longest write outage, p50", ({ outageMs }) => duration(outageMs.p50)),
    row("  p90", ({ outageMs }) => duration(outageMs.p90)),
    row("  p99", ({ outageMs }) => duration(outageMs.p99)),
    row("  worst", ({ outageMs }) => duration(outageMs.max)),
    row("acknowledged writes lost", ({ ackedLost }) => String(ackedLost)),
    row("not as expected", ({ failedCount }) => `${failedCount} of ${found.seeds}`),
  ];
  const { mean, sigma } = found.outageMs;
  const isChance = Math.abs(mean) <= 3 * sigma;
  print(
    terminal,
    `With ${names[1]}, the longest write outage is ${(Math.abs(mean) / 1000).toFixed(2)} ± ${(sigma / 1000).toFixed(2)} s ${mean < 0 ? "shorter" : "longer"} on average${isChance ? " (not statistically significant)" : ""}. It was longer in ${found.longerInB} and shorter in ${found.shorterInB} of ${count(found.seeds, "run")}.\n`,
  );
  terminal.out(`\n${table(terminal, ["", ...names], rows)}`);
  const behaviours = Object.entries(found.behaviours).map(([name, isOn]) => `${name} ${isOn ? "on" : "off"}`);
  if (behaviours.length > 0) print(terminal, `\nSimulated OVS behaviours that differ: ${behaviours.join(", ")}\n`);
}
