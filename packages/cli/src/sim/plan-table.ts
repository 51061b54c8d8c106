/** A table of restart plans: the wait between two stops against the time that each member is down. */
import { heatMap } from "@ovnha/simulator";
import {
  type HeatMap,
  heatMapSvg,
  type LiveCluster,
  MAP_WORDS,
  type MapCell,
  mapTitle,
  type PlanWord,
  shortSeconds,
  simulatorPage,
  smallestWaits,
  timeText,
  waitText,
} from "@ovnha/simulator/core";
import { EXIT } from "../terminal/exit.ts";
import { writeOutput } from "../terminal/files.ts";
import { printJson } from "../terminal/json.ts";
import { breathe, withProgress } from "../terminal/progress.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { print, table } from "../terminal/text.ts";
import type { PlanOptions, Question } from "./plan-options.ts";
import { nameIn } from "./plan-text.ts";

export async function printMap(
  question: Question,
  live: LiveCluster | undefined,
  options: PlanOptions,
  terminal: Terminal,
): Promise<number> {
  const { signal } = terminal;
  const { members, ghosts, electionTimerMs, order, how, wipe, kick, profile } = question;
  const axes = { waits: options.wait, downsMs: options.down, seeds: options.seeds };
  const asked = { members, ghosts, electionTimerMs, order, how, wipe, kick, profile, ...axes };
  const map = await withProgress(terminal, (onProgress) => heatMap(asked, { signal, onProgress }));
  terminal.progress.show("looking for the smallest wait …");
  const found = await smallestWaits({ ...question, signal, breathe }, map.downsMs).finally(terminal.progress.clear);
  // A table of a cluster with an inactive member describes it as it would be after the repair.
  const repair = (live?.inactive ?? []).map(({ member }) => nameIn(live, member)).join(", ");
  const answer = repair === "" ? found.answer : `Restart no member before ${repair} takes part again. ${found.answer}`;
  if (options.json === true) printJson(terminal, { ...map, ...found, answer });
  else {
    print(terminal, `${colours(terminal).bold(answer)}\n\n`);
    printTable(terminal, { ...map, order: map.order.map((member) => nameIn(live, member)) }, found.smallestWaitsMs);
  }
  if (options.write !== undefined)
    writeOutput(options.write, options.write.endsWith(".svg") ? heatMapSvg(map) : simulatorPage({ map }));
  return signal.aborted ? EXIT.interrupted : EXIT.good;
}

function printTable(terminal: Terminal, map: HeatMap, smallestMs: readonly (number | undefined)[]): void {
  const { bold, dim, blue, cyan, yellow, red, inverse } = colours(terminal);
  const paint: Readonly<Record<PlanWord, (text: string) => string>> = {
    safe: blue,
    brief: cyan,
    outage: yellow,
    fatal: (text) => red(inverse(text)),
    blocked: red,
  };
  const { waits, downsMs, cells, seeds } = map;
  const cellText = (cell: MapCell): string => (cell.word === undefined ? dim("-") : paint[cell.word](wordOf(cell)));
  const rows = waits.map((wait, row) => [
    waitText(wait),
    ...cells.slice(row * downsMs.length, (row + 1) * downsMs.length).map(cellText),
  ]);
  const smallest = [bold("smallest wait"), ...smallestMs.map((ms) => (ms === undefined ? "-" : bold(timeText(ms))))];
  print(terminal, `${dim(mapTitle(map))}\n\n`);
  terminal.out(`${table(terminal, ["wait \\ down", ...downsMs.map(timeText)], [...rows, smallest])}\n`);
  for (const word of Object.keys(MAP_WORDS) as PlanWord[])
    if (cells.some((cell) => cell.word === word))
      print(terminal, `${paint[word](word.padEnd(8))} ${MAP_WORDS[word]}\n`);
  print(terminal, `The cells tell only how long writes stop: median–worst of ${seeds} seeds.\n`);
  if (map.wipe ? !map.kick || map.ghosts > 0 : map.ghosts > 0)
    print(terminal, "The cells leave ghosts, so none is a good plan. The answer is for a plan that kicks them.\n");
  if (map.wipe) print(terminal, "The cells assume that a join copies the database in no time.\n");
  const done = cells.reduce((sum, cell) => sum + cell.seeds, 0);
  if (terminal.signal.aborted)
    terminal.out(`interrupted: this is the result of ${done} of ${seeds * cells.length} runs\n`);
}

function wordOf({ word = "safe", fatalShare, outageMs: { p50, max } }: MapCell): string {
  if (word === "safe" || word === "blocked") return word;
  if (word === "fatal") return fatalShare === 1 ? "FATAL" : `FATAL ${Math.round(fatalShare * 100)}%`;
  const [low, high] = [shortSeconds(p50), shortSeconds(max)];
  return `${word} ${low === high ? low : `${Number.parseFloat(low)}–${high}`}`;
}
