/** `ovnha sim sweep` without a scenario: random schedules of faults, until a rule of Raft breaks. */
import { storyOf, swarm } from "@ovnha/simulator/core";
import { failuresOf, findingOf, formatScenario } from "@ovnha/simulator/internal/core";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { breathe, withProgress } from "../terminal/progress.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, print, table } from "../terminal/text.ts";
import { saveScenario } from "./smallest.ts";
import type { SweepOptions } from "./sweep-options.ts";
import { printNext } from "./next-command.ts";

const RUNS = 1000;
const RELEASE = "3.7.1";

export async function tryFaults(terminal: Terminal, options: SweepOptions): Promise<number> {
  const { signal } = terminal;
  const { runs, seen, smallest } = await withProgress(terminal, (onProgress) =>
    swarm({
      members: options.members,
      electionTimerMs: options.timer,
      profile: RELEASE,
      runs: options.seeds ?? RUNS,
      seed: options.firstSeed,
      faultsMax: options.faults,
      identityFaults: options.identityFaults === true,
      signal,
      onProgress,
      breathe,
    }),
  );
  const { red, green, bold } = colours(terminal);
  if (smallest === undefined) {
    if (options.json === true) printJson(terminal, { runs, seen });
    else {
      const rows = Object.entries(seen).map(([name, number]) => [name, String(number)]);
      print(terminal, `${green(bold("No Raft violation"))} in ${count(runs, "random fault schedule")}\n`);
      terminal.out(table(terminal, ["event", "schedules"], rows));
      print(terminal, "\nTo try other schedules, run the command again with a different --first-seed.\n");
    }
    return signal.aborted ? EXIT.interrupted : EXIT.good;
  }
  const { run, failures, shrinks } = smallest;
  const scenario = { ...smallest.scenario, found: findingOf(run, failuresOf(run)) };
  saveScenario(scenario, options.save);
  if (options.json === true)
    printJson(terminal, { runs, seen, smallest: { ...smallest, run: { ...run, trace: undefined } } });
  else {
    print(
      terminal,
      `${red(bold("Raft violation"))} after ${count(runs, "random fault schedule")}: ${failures.join("; ")}\n`,
    );
    print(
      terminal,
      `${bold("Smallest failing schedule")} (${count(scenario.steps.length, "step")}, after ${count(shrinks, "reduction")}):\n\n`,
    );
    terminal.out(formatScenario(scenario));
    print(terminal, `\n${storyOf(run).join("\n")}\n`);
    if (options.save !== undefined) printNext(terminal, "To run it again", ["replay", options.save]);
    else print(terminal, "\nTo save this schedule for replay, run the command again with --save FILE.\n");
  }
  return signal.aborted ? EXIT.interrupted : EXIT.critical;
}
