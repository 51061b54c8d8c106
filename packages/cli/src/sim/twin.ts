/** `ovnha sim twin`: runs scenarios on real servers and in the simulator, and compares. */
import { profileOf } from "@ovnha/raft";
import { ServerProcess } from "@ovnha/server";
import { shippedScenarios } from "@ovnha/simulator/internal";
import {
  type Comparison,
  compare,
  type Interruption,
  ovsVersion,
  type RealRun,
  runReal,
  simulated,
  tellInterruption,
  whyNot,
} from "@ovnha/simulator/twin";
import type { Scenario, VerdictWord } from "@ovnha/simulator/core";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { integer } from "../terminal/arguments.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { breathe } from "../terminal/progress.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, duration, print, table } from "../terminal/text.ts";
import { readScenario } from "./scenario.ts";

type Options = {
  readonly measures?: boolean;
  readonly seeds: number;
  readonly parallel: number;
  readonly keep?: boolean;
  readonly json?: boolean;
};

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("[scenarios...]", "default: all built-in scenarios that real servers can run")
    .option("--measures", "compare with recorded measurements; needs no servers")
    .option("--seeds <n>", "simulated runs per scenario", integer(2, 100_000), 200)
    .option("--parallel <n>", "real clusters to run at once", integer(1, 32), 5)
    .option("--keep", "keep the real servers' directories")
    .option("--json", "print JSON")
    .action(async (names: readonly string[], options: Options) => {
      if (options.measures === true) {
        const { compareMeasures } = await import("./measures.ts");
        return end(await compareMeasures(terminal, options.seeds, options.json === true));
      }
      const scenarios =
        names.length > 0
          ? await Promise.all(names.map(readScenario))
          : shippedScenarios().filter((scenario) => whyNot(scenario) === undefined);
      for (const scenario of scenarios) {
        const why = whyNot(scenario);
        if (why !== undefined)
          throw new UsageError(
            `${scenario.name} cannot run on real servers here: ${why}. To simulate the scenario instead, pass it to \`ovnha sim run\``,
          );
      }
      end(await compareAll(terminal, scenarios, installedVersion(), options));
    });
}

function installedVersion(): string {
  const version = ovsVersion();
  if (version !== undefined) return version;
  throw new UsageError(
    "ovsdb-server is not installed; install it (apt-get install openvswitch-switch), or compare with --measures",
  );
}

async function compareAll(
  terminal: Terminal,
  scenarios: readonly Scenario[],
  version: string,
  options: Options,
): Promise<number> {
  const { results, notStarted } = await runAll(terminal, scenarios, version, options);
  if (options.json === true)
    printJson(terminal, { ovs: version, results, ...(notStarted.length > 0 && { notStarted }) });
  else if (notStarted.length > 0) print(terminal, `not started: ${notStarted.join(", ")}\n`);
  if (terminal.signal.aborted) return EXIT.interrupted;
  if (options.json !== true && options.keep !== true && results.some(({ agrees }) => !agrees))
    print(terminal, "To keep the real servers' files and logs, run the command again with --keep.\n");
  return results.every(({ agrees }) => agrees) ? EXIT.good : EXIT.warning;
}

type Result = {
  readonly scenario: string;
  readonly agrees: boolean;
  readonly error?: string;
  /** Of an interrupted run: where it was interrupted, and what its writer had seen. */
  readonly interrupted?: Interruption & Pick<RealRun, "acked" | "unknown" | "longestOutageMs" | "refusals">;
  readonly rows: readonly Comparison[];
  /** It does not count for `agrees`: a busy machine can stretch a pause beyond the limit of a word. */
  readonly verdict?: { readonly real: VerdictWord; readonly simulated: Partial<Record<VerdictWord, number>> };
  /** With --keep: the folders with the files and logs of the servers. */
  readonly kept?: readonly string[];
};

async function runAll(
  terminal: Terminal,
  scenarios: readonly Scenario[],
  version: string,
  options: Options,
): Promise<{ readonly results: readonly Result[]; readonly notStarted: readonly string[] }> {
  const results: Result[] = [];
  const queue = [...scenarios];
  const running = new Map<string, string>();
  const show = (): void => {
    const each = [...running].map(([name, step]) => `${name.split("-")[0]} ${step}`);
    terminal.progress.show(`${results.length}/${scenarios.length} done  ${each.join(" · ")}`);
  };
  const worker = async (): Promise<void> => {
    for (let scenario = queue.shift(); scenario !== undefined; scenario = queue.shift()) {
      const { name } = scenario;
      const result = await runOne(terminal, scenario, version, options, (step) => {
        running.set(name, step);
        show();
      });
      results.push(result);
      running.delete(name);
      terminal.progress.clear();
      if (options.json !== true) printResult(terminal, result, version);
      if (terminal.signal.aborted) return;
    }
  };
  await Promise.all(Array.from({ length: Math.min(options.parallel, scenarios.length) }, worker));
  return { results, notStarted: queue.map(({ name }) => name) };
}

/** The simulator's release for an installed version. A version that is newer than all releases counts as the newest. */
function releaseOf(version: string): string {
  try {
    return profileOf(version).version;
  } catch {
    return "main";
  }
}

async function runOne(
  terminal: Terminal,
  scenario: Scenario,
  version: string,
  { keep = false, seeds }: Options,
  onStep: (text: string) => void,
): Promise<Result> {
  const { name } = scenario;
  try {
    const real = await runReal(scenario, { launcher: ServerProcess, keep, signal: terminal.signal, onStep });
    const { interrupted, checkpoints, acked, unknown, longestOutageMs, refusals } = real;
    const isEmpty = interrupted !== undefined && checkpoints.length === 0;
    onStep("simulating");
    const runs = await simulated(scenario, releaseOf(version), isEmpty ? 0 : seeds, breathe);
    const rows = compare(real, runs);
    const words: Partial<Record<VerdictWord, number>> = {};
    for (const { verdict } of runs) words[verdict.word] = (words[verdict.word] ?? 0) + 1;
    const verdict = real.verdict === undefined ? {} : { verdict: { real: real.verdict, simulated: words } };
    const kept = keep ? { kept: real.dirs } : {};
    const result = { scenario: name, agrees: rows.every(({ agrees }) => agrees), rows, ...verdict, ...kept };
    if (interrupted === undefined) return result;
    return { ...result, interrupted: { ...interrupted, acked, unknown, longestOutageMs, refusals } };
  } catch (error) {
    return { scenario: name, agrees: false, error: error instanceof Error ? error.message : String(error), rows: [] };
  }
}

function printResult(terminal: Terminal, result: Result, version: string): void {
  const { scenario, agrees, error, interrupted, rows, verdict, kept = [] } = result;
  const { bold, green, red, yellow } = colours(terminal);
  const say = (text: string): void => print(terminal, `${text}\n`);
  const word = interrupted !== undefined ? yellow("interrupted") : agrees ? green("agrees") : red("DISAGREES");
  say(`${bold(scenario)}  ${word}`);
  if (error !== undefined) say(`  ${red(error)}`);
  if (interrupted !== undefined) {
    say(`  ${tellInterruption(interrupted)}`);
    const { during, acked, unknown, longestOutageMs, refusals } = interrupted;
    const pause = longestOutageMs === 0 ? "no write outage" : `longest write outage ${duration(longestOutageMs)}`;
    if (during !== "forming")
      say(
        `  before the interruption: ${count(acked, "write")} acknowledged, ${unknown} with an unknown outcome, ${pause}`,
      );
    for (const refusal of refusals) say(`  failed to start: ${refusal}`);
    if (rows.length === 0 && during !== "forming") say("  no checkpoint was reached, so there is nothing to compare");
  }
  if (verdict !== undefined) {
    const counts = Object.entries(verdict.simulated).map(([each, seeds]) => `${each} in ${count(seeds, "run")}`);
    say(`  real servers: ${verdict.real}; simulated: ${counts.join(", ")}`);
  }
  for (const folder of kept) say(`  kept: ${folder}`);
  const cells = rows.map((row) => [row.what, row.real, row.simulated, row.agrees ? green("agrees") : red("differs")]);
  const head = ["", `measured on ${version}`, "simulated", "result"];
  if (cells.length > 0) terminal.out(`${table(terminal, head, cells, { indent: "  " })}\n`);
}
