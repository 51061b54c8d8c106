/** The simulator as one HTML file. */
import { pageScript } from "../edge/page-script.ts";
import type { Opening } from "../page/story.ts";
import { STYLE } from "../page/style.ts";
import type { HeatMap } from "../plan/heat-map.ts";
import { whatIf } from "../plan/what-if.ts";
import { ScenarioError } from "../scenario/error.ts";
import { readScenario, writeScenario } from "../scenario/file.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { htmlPage } from "./page.ts";

export type PageOptions = {
  /** What the page plays when it opens. Default: a rolling restart that the reader can change. */
  readonly scenario?: Scenario | undefined;
  /** Default: 1. */
  readonly seed?: number | undefined;
  /** A result of `heatMap`. The page shows it as a table, and plays its worst cell or the one that the reader chooses. */
  readonly map?: HeatMap | undefined;
};

/**
 * Returns an HTML page that runs the simulator in a browser. It needs no network and no server.
 * Throws `ScenarioError` for a scenario that a scenario file could not hold, and for a seed that a link could not hold.
 */
export function simulatorPage(options: PageOptions = {}): string {
  const { scenario, seed = 1, map } = options;
  if (!Number.isSafeInteger(seed) || seed < 0)
    throw new ScenarioError(`seed must be an integer of 0 or more, not ${seed}`);
  return pageOf(scenario === undefined && map !== undefined ? { ...options, ...worstOf(map) } : options);
}

/** Below a map, the page plays the cell with the longest outage, and not a cluster that the map is not about. */
function worstOf(map: HeatMap): PageOptions {
  const [cell] = map.cells.filter(({ seeds }) => seeds > 0).sort((a, b) => b.outageMs.max - a.outageMs.max);
  try {
    return cell ? { scenario: whatIf({ ...map, wait: cell.wait, downMs: cell.downMs }), seed: cell.worstSeed } : {};
  } catch (error) {
    // A program may have given the members of the map its own names. The table can still be shown.
    if (error instanceof ScenarioError) return {};
    throw error;
  }
}

/** A run may be cut short, as by `--until`. A file may not have steps that the run never reaches, nor a run of 0 s. */
function writtenForPage(scenario: Scenario): unknown {
  const steps = scenario.steps.filter((step) => !("at" in step) || step.at.ms <= scenario.forMs);
  return writeScenario({ ...scenario, steps, forMs: Math.max(1, scenario.forMs) });
}

function pageOf({ scenario, seed = 1, map }: PageOptions): string {
  const opening: Opening = { scenario: scenario && writtenForPage(scenario), seed, map };
  // The author must learn of a mistake, and not the reader of the page.
  if (opening.scenario !== undefined) readScenario(opening.scenario);
  return htmlPage({
    title: map ? "How long to wait between restarts" : scenario?.title || "What if I restart them like this?",
    style: STYLE,
    body: `<main id="page"><noscript>This page runs a simulator, so it needs JavaScript.</noscript></main>
<script type="application/json" id="opening">${JSON.stringify(opening).replaceAll("<", "\\u003c")}</script>`,
    script: { ...pageScript(), startsWorkers: true },
  });
}
