/** `ovnha sim list`: the shipped scenarios, one of them, or the JSON Schema of scenario files. */
import { readFileSync, statSync } from "node:fs";
import { textOfBytes, withUnixLines } from "@ovnha/client/util/text";
import { shippedFiles, shippedScenarios } from "@ovnha/simulator/internal";
import { scenarioSchema } from "@ovnha/simulator/internal/core";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { colours } from "../terminal/terminal.ts";
import { print, table } from "../terminal/text.ts";
import { widthOf } from "../terminal/wrap.ts";
import { readScenario, SCENARIO_HELP, splitSettings } from "./scenario.ts";
import { printNext } from "./next-command.ts";

type Options = { readonly schema?: boolean; readonly json?: boolean };

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("[scenario]", SCENARIO_HELP)
    .option("--schema", "print the JSON Schema of scenario files, for an editor")
    .option("--json", "print JSON")
    .action(async (name: string | undefined, { schema, json }: Options) => {
      end(EXIT.good);
      if (schema === true) return terminal.out(`${JSON.stringify(scenarioSchema(), undefined, 2)}\n`);
      if (name !== undefined) {
        const scenario = await readScenario(name);
        if (json === true) return printJson(terminal, { scenario });
        const { source } = splitSettings(name);
        const isFile = statSync(source, { throwIfNoEntry: false })?.isFile() === true;
        const builtIn = isFile ? undefined : shippedFiles().find((file) => file.name === scenario.name);
        const text = builtIn?.text ?? withUnixLines(textOfBytes(readFileSync(source)));
        print(terminal, `${colours(terminal).bold(scenario.title)}\n${scenario.reason}\n\n`);
        return terminal.out(text);
      }
      const scenarios = shippedScenarios().map(({ name: id, title, reason, expect }) => ({
        name: id,
        title,
        reason,
        expect,
      }));
      if (json === true) return printJson(terminal, { scenarios });
      const rows = scenarios.map(({ name: id, title, expect }) => [id, expect.verdict?.join(", ") ?? "", title]);
      const wide = table(terminal, ["scenario", "expected result", "what happens"], rows);
      const fits = !terminal.isTerminal || wide.split("\n").every((line) => widthOf(line) <= terminal.columns);
      if (fits) terminal.out(wide);
      else
        for (const [id = "", ends, title] of rows)
          print(terminal, `${colours(terminal).bold(id)}${ends === "" ? "" : ` (expected: ${ends})`}\n  ${title}\n`);
      printNext(terminal, "To run a scenario, pass its name or prefix", ["run", "s5"]);
    });
}
