/** `ovnha sim page`: the simulator as one HTML file. */
import { pathToFileURL } from "node:url";
import { simulatorPage } from "@ovnha/simulator/core";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { checkWritable, writeOutput } from "./output-file.ts";
import { readScenario, SCENARIO_HELP } from "./scenario.ts";

const HELP = `
The page works offline and needs no server. Without a scenario, it opens the
rolling restart planner.

Example: ovnha sim page s5 --write wiped.html`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("[scenario]", SCENARIO_HELP)
    .option("--write <file>", "write this .html file (default: print the page to a pipe)")
    .addHelpText("after", HELP)
    .action(async (name: string | undefined, { write }: { readonly write?: string }) => {
      if (write === undefined && terminal.isTerminal)
        throw new UsageError("cannot print an HTML page to a terminal; write it to a file with --write simulator.html");
      // The file is overwritten, so it must not be the scenario or anything else that was named by mistake.
      if (write?.endsWith(".html") === false) throw new UsageError(`--write ${write}: the name must end in .html`);
      await checkWritable("--write", write);
      const page = simulatorPage({ scenario: name === undefined ? undefined : await readScenario(name) });
      if (write !== undefined) writeOutput(write, page);
      terminal.out(write === undefined ? page : `Open this in a browser: ${pathToFileURL(write)}\n`);
      end(EXIT.good);
    });
}
