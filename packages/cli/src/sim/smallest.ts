/** The smallest schedule that fails: how it is saved and printed. */
import { type Scenario, type Shrunk, storyOf } from "@ovnha/simulator/core";
import { formatScenario } from "@ovnha/simulator/internal/core";
import { writeOutput } from "./output-file.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, print } from "../terminal/text.ts";
import { printNext } from "./next-command.ts";

export function saveScenario(scenario: Scenario, file: string | undefined): void {
  if (file !== undefined) writeOutput(file, formatScenario(scenario));
}

/** `steps`: of the schedule that it was made from. */
export function printSmallest(terminal: Terminal, small: Shrunk, steps: number, file: string | undefined): void {
  const { scenario, run, failures, attempts } = small;
  const { bold, red } = colours(terminal);
  print(terminal, `${red(bold("Failure"))}: ${failures.length > 0 ? failures.join(", ") : run.verdict.text}\n`);
  print(
    terminal,
    `${bold("Smallest failing schedule")} (${scenario.steps.length} of ${count(steps, "step")}, found in ${count(attempts, "simulation")}):\n\n`,
  );
  terminal.out(formatScenario(scenario));
  print(terminal, `\n${storyOf(run).join("\n")}\n`);
  if (file !== undefined) printNext(terminal, "To run it again", ["replay", file]);
  else print(terminal, "\nTo save this schedule for replay, run the command again with --save FILE.\n");
}
