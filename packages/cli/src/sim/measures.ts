/** `ovnha sim twin --measures`: what was measured on real servers of 3.1.0 and 3.7.1, beside the simulator. */
import { MEASURE_ROWS, measureRows, SURE_SEEDS } from "@ovnha/simulator/internal/core";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { breathe, withProgress } from "../terminal/progress.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, print, table } from "../terminal/text.ts";
import { printNext } from "./next-command.ts";

export async function compareMeasures(terminal: Terminal, seeds: number, isJson: boolean): Promise<number> {
  const rows = await withProgress(terminal, async (onProgress) => {
    const found = [];
    for (const row of measureRows(seeds)) {
      found.push(row);
      onProgress(found.length, MEASURE_ROWS);
      await breathe();
      if (terminal.signal.aborted) break;
    }
    return found;
  });
  if (isJson) printJson(terminal, { rows });
  else {
    const { green, red, yellow } = colours(terminal);
    const cells = rows.map(({ id, what, profile, measured, simulated, agrees, isSure }) => [
      id,
      profile,
      what,
      measured,
      simulated,
      agrees ? green("agrees") : isSure ? red("differs") : yellow("too few seeds"),
    ]);
    const agreeing = rows.filter(({ agrees }) => agrees).length;
    print(
      terminal,
      `The simulator agrees with ${agreeing} of ${count(rows.length, "recorded measurement")}. T is the election timer.\n\n`,
    );
    terminal.out(table(terminal, ["", "OVS", "experiment", "measured", "simulated", ""], cells));
    const unsure = rows.filter(({ isSure }) => !isSure).length;
    if (unsure > 0)
      printNext(terminal, `${seeds} seeds are too few to evaluate ${count(unsure, "row")}. To use more`, [
        "twin",
        "--measures",
        "--seeds",
        SURE_SEEDS,
      ]);
  }
  if (terminal.signal.aborted) return EXIT.interrupted;
  return rows.every(({ agrees }) => agrees) ? EXIT.good : EXIT.warning;
}
