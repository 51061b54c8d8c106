/** A table of restart plans: the wait between two stops against the time that each member is down. */
import { heatMap } from "@ovnha/simulator";
import { type HeatMap, type LiveCluster, type MapCell, type PlanWord, simulatorPage } from "@ovnha/simulator/core";
import {
  heatMapSvg,
  MAP_WORDS,
  mapTitle,
  shortSeconds,
  smallestWaits,
  timeText,
  toleratesRestart,
  waitText,
} from "@ovnha/simulator/internal/core";
import { EXIT } from "../terminal/exit.ts";
import { writeOutput } from "./output-file.ts";
import { printJson } from "../terminal/json.ts";
import { breathe, withProgress } from "../terminal/progress.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, print, table } from "../terminal/text.ts";
import type { PlanOptions, Question } from "./plan-options.ts";
import { KICK_ONLY_IF_GONE, nameIn } from "./plan-text.ts";
import { printNext } from "./next-command.ts";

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
  terminal.progress.show("searching for the shortest safe wait …");
  const found = await smallestWaits({ ...question, signal, breathe }, map.downsMs).finally(terminal.progress.clear);
  // The advice treats unresponsive servers as stale, but they may be only down.
  const answer = (live?.ghosts ?? 0) > 0 ? `${found.answer} ${KICK_ONLY_IF_GONE}` : found.answer;
  if (options.json === true) printJson(terminal, { ...map, ...found, answer });
  else {
    print(terminal, `${colours(terminal).bold(answer)}\n\n`);
    printTable(terminal, { ...map, order: map.order.map((member) => nameIn(live, member)) }, found.smallestWaitsMs);
    const hasProcedure = toleratesRestart({ ...map, kickGhosts: true });
    if (hasProcedure && live === undefined)
      printNext(terminal, "To print the restart procedure", procedureArguments(map, options.target));
    else if (hasProcedure)
      print(
        terminal,
        "\nTo print the restart procedure, run the command again with one --down value and --wait healthy.\n",
      );
  }
  if (options.write !== undefined)
    writeOutput(options.write, options.write.endsWith(".svg") ? heatMapSvg(map) : simulatorPage({ map }));
  if (signal.aborted) return EXIT.interrupted;
  return toleratesRestart({ ...map, kickGhosts: false }) ? EXIT.good : EXIT.warning;
}

/** Returns the arguments for a single plan with the table's settings and its longest downtime. */
function procedureArguments(map: HeatMap, targetMs: number | undefined): (string | number)[] {
  return [
    ...["plan", ...map.order, "--members", map.members, "--timer", timeText(map.electionTimerMs)],
    ...["--how", map.how, "--down", timeText(Math.max(...map.downsMs)), "--ovs", map.profile],
    ...(map.wipe ? ["--wipe", "--kick"] : []),
    ...(map.ghosts > 0 ? ["--ghosts", map.ghosts] : []),
    ...(targetMs === undefined ? [] : ["--target", timeText(targetMs)]),
  ];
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
  const smallest = [bold("minimum wait"), ...smallestMs.map((ms) => (ms === undefined ? "-" : bold(timeText(ms))))];
  print(terminal, `${dim(mapTitle(map))}\n\n`);
  terminal.out(`${table(terminal, ["wait \\ down", ...downsMs.map(timeText)], [...rows, smallest])}\n`);
  for (const word of Object.keys(MAP_WORDS) as PlanWord[])
    if (cells.some((cell) => cell.word === word))
      print(terminal, `${paint[word](word.padEnd(8))} ${MAP_WORDS[word]}\n`);
  print(terminal, `Each cell shows only how long writes stop (median–worst of ${count(seeds, "run")}).\n`);
  if (map.wipe ? !map.kick || map.ghosts > 0 : map.ghosts > 0)
    print(
      terminal,
      "Every plan in the table leaves stale server IDs, so none is recommended. The advice above the table assumes that you remove those IDs.\n",
    );
  if (map.wipe) print(terminal, "The table assumes that a joining member copies the database instantly.\n");
  const done = cells.reduce((sum, cell) => sum + cell.seeds, 0);
  if (terminal.signal.aborted)
    terminal.out(`Interrupted: these results cover ${done} of ${seeds * cells.length} runs.\n`);
}

function wordOf({ word = "safe", fatalShare, outageMs: { p50, max } }: MapCell): string {
  if (word === "safe" || word === "blocked") return word;
  if (word === "fatal") return fatalShare === 1 ? "FATAL" : `FATAL ${Math.round(fatalShare * 100)}%`;
  const [low, high] = [shortSeconds(p50), shortSeconds(max)];
  return `${word} ${low === high ? low : `${Number.parseFloat(low)}–${high}`}`;
}
