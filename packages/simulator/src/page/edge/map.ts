/** A heat map as a table whose cells can be played. */
import type { VNode } from "preact";
import { plural } from "@ovnha/client/util/plural";
import { linesOf, MAP_WORDS, mapTitle, sentences } from "../../picture/heat-map.ts";
import { type HeatMap, type MapCell, timeText } from "../../plan/heat-map.ts";
import { whatIf } from "../../plan/what-if.ts";
import { writeScenario } from "../../scenario/file.ts";
import { h, toQuestion } from "./parts.ts";
import type { Session } from "./session.ts";

export function mapView(session: Session, map: HeatMap): VNode {
  const { waits, downsMs, cells, seeds } = map;
  const cellView = (cell: MapCell): VNode => {
    const { wait, downMs, word, worstSeed: seed } = cell;
    const onClick = (): void => {
      const scenario = writeScenario(whatIf({ ...map, wait, downMs }));
      session.show({ choices: session.story.choices, scenario, clicks: [], seed });
      toQuestion();
    };
    const [first, ...rest] = linesOf(cell);
    const about = { id: `cell-${wait}-${downMs}`, type: "button", class: word, disabled: word === undefined };
    return h(
      "td",
      null,
      h("button", { ...about, onClick }, h("b", null, first), " ", h("span", null, rest.join(", "))),
    );
  };
  const heads = downsMs.map((ms) => h("th", { scope: "col" }, `down ${timeText(ms)}`));
  const rows = waits.map((wait) => {
    const head = h("th", { scope: "row" }, typeof wait === "number" ? `wait ${timeText(wait)}` : `until ${wait}`);
    return h("tr", null, head, cells.filter((cell) => cell.wait === wait).map(cellView));
  });
  const fewest = Math.min(...cells.map((cell) => cell.seeds));
  const partly =
    fewest < seeds ? ` The simulation was interrupted, so some cells have only ${plural(fewest, "run")}.` : "";
  const used = Object.entries(MAP_WORDS).filter(([word]) => cells.some((cell) => cell.word === word));
  // JSON has turned the undefined members of this list into null.
  const enoughMs = map.enoughMs.map((ms) => ms ?? undefined);
  return h(
    "section",
    { id: "map" },
    h("h2", null, "How long to wait between restarts"),
    h(
      "p",
      null,
      `${mapTitle(map)}. Each cell shows the worst of ${plural(seeds, "run")}.${partly} Select a cell to play it.`,
    ),
    h(
      "div",
      { class: "wide" },
      h("table", null, h("thead", null, h("tr", null, h("td", null), heads)), h("tbody", null, rows)),
    ),
    h("p", { class: "faint" }, used.map(([word, text]) => `${word}: ${text}`).join(" · ")),
    sentences({ ...map, enoughMs }).map((line) => h("p", null, line)),
  );
}
