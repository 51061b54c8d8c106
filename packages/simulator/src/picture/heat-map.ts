/** The heat map in words, and as an SVG picture for documents. */
import { plural } from "@ovnha/client/util/plural";
import { type HeatMap, type MapCell, timeText, waitText } from "../plan/heat-map.ts";
import type { PlanWord } from "../plan/word.ts";
import { escaped } from "./escaped.ts";
import { MAP_STYLE } from "./heat-map-style.ts";
import { ABOUT_JOINS, needsCondition } from "../plan/rule.ts";

const CELL = { width: 112, height: 54 } as const;
const LEFT = 132;
const TOP = 74;
const BOTTOM = 66;

export const MAP_WORDS: Readonly<Record<PlanWord, string>> = {
  safe: "writes never stop",
  brief: "writes stop for no longer than a failover",
  outage: "writes stop for longer than a failover, then the cluster recovers",
  fatal: "the quorum or acknowledged writes are lost",
  blocked: "the cluster never becomes ready for the next restart",
};

/** Two significant digits below 10 s, whole seconds above. */
export const shortSeconds = (ms: number): string =>
  ms < 10_000 ? `${Number((ms / 1000).toPrecision(2))} s` : `${(ms / 1000).toFixed(0)} s`;

/** Returns the question of a map in a sentence. */
export function mapTitle({ members, order, how, wipe, kick, ghosts, electionTimerMs, profile }: HeatMap): string {
  const disk = wipe ? (kick ? ", disks wiped, old server IDs removed" : ", disks wiped") : "";
  const extra = ghosts === 0 ? "" : `, ${plural(ghosts, "stale server ID")}`;
  return `Restart ${order.join(", ")} in a ${members}-member cluster (stop method: ${how})${disk}${extra}; election timer ${timeText(electionTimerMs)}, OVS ${profile}`;
}

/** The command that asks about one cell. */
export function cellCommand(map: HeatMap, { wait, downMs }: MapCell): string {
  const { members, order, how, wipe, kick, ghosts, electionTimerMs, profile } = map;
  const flags = [
    `${order.join(" ")} --members ${members} --timer ${timeText(electionTimerMs)} --how ${how}`,
    `--down ${timeText(downMs)} --wait ${waitText(wait)} --ovs ${profile}`,
    ...(wipe ? ["--wipe"] : []),
    ...(kick ? ["--kick"] : []),
    ...(ghosts > 0 ? [`--ghosts ${ghosts}`] : []),
  ];
  return `ovnha sim plan ${flags.join(" ")}`;
}

/** The lines of a cell: the result, and its duration or frequency. */
export function linesOf({ word, outageMs, fatalShare, seeds }: MapCell): readonly string[] {
  if (word === undefined) return ["not run"];
  if (word === "safe") return ["safe"];
  if (word === "blocked") return ["blocked"];
  if (word === "fatal")
    return ["FATAL", fatalShare === 1 ? "in every run" : `${Math.round(fatalShare * seeds)} of ${seeds}`];
  return [`${word} ${shortSeconds(outageMs.p50)}`, `worst ${shortSeconds(outageMs.max)}`];
}

const SHADES = [10_000, 60_000] as const;

/** Longer outages are darker: below 10 s, below a minute, longer. */
function shadeOf({ word, outageMs }: MapCell): string {
  if (word === undefined) return "none";
  return word === "outage" ? `outage${SHADES.filter((ms) => outageMs.p50 >= ms).length}` : word;
}

function drawCell(map: HeatMap, cell: MapCell, row: number, column: number): string {
  const [x, y] = [LEFT + column * CELL.width, TOP + row * CELL.height];
  const shade = shadeOf(cell);
  const [first = "", ...rest] = linesOf(cell);
  const middle = x + CELL.width / 2;
  const about = `wait ${waitText(cell.wait)}, down ${timeText(cell.downMs)}: ${[first, ...rest].join(", ")}; ${plural(cell.seeds, "run")}, worst seed ${cell.worstSeed}`;
  const hatch = cell.word === "fatal" || cell.word === "blocked" ? ` class="hatch-${cell.word}"` : undefined;
  const box = `x="${x + 1}" y="${y + 1}" width="${CELL.width - 2}" height="${CELL.height - 2}" rx="3"`;
  return [
    `<g class="cell ${shade}"><title>${escaped(`${about}\n${cellCommand(map, cell)}`)}</title><rect ${box} class="box"/>`,
    hatch === undefined ? "" : `<rect ${box}${hatch}/>`,
    `<text x="${middle}" y="${y + (rest.length === 0 ? 32 : 24)}" class="word">${escaped(first)}</text>`,
    ...rest.map((line) => `<text x="${middle}" y="${y + 41}" class="more">${escaped(line)}</text>`),
    "</g>",
  ].join("");
}

/** The line between waits that are longer than the down time and waits that are not. */
function border({ waits, downsMs }: HeatMap): string {
  const times = waits.filter((wait) => typeof wait === "number");
  if (times.length === 0) return "";
  // From which row on the wait of a column is longer than the down time.
  const rows = downsMs.map((downMs) => times.filter((wait) => wait <= downMs).length);
  const points = rows.flatMap((row, column) =>
    [column, column + 1].map((edge) => `${LEFT + edge * CELL.width},${TOP + row * CELL.height}`),
  );
  return `<polyline points="${points.join(" ")}" class="halo"/><polyline points="${points.join(" ")}" class="border"><title>above this line, the next member stops before the previous one is back</title></polyline>`;
}

/** Returns a map as SVG. Each cell has its result as text, and the colours follow the light or dark theme. */
export function heatMapSvg(map: HeatMap): string {
  const { waits, downsMs, cells } = map;
  const width = Math.max(LEFT + downsMs.length * CELL.width + 8, 640);
  const bottom = TOP + waits.length * CELL.height;
  const height = bottom + BOTTOM + (needsCondition(map) ? 20 : 0);
  const middle = LEFT + (downsMs.length * CELL.width) / 2;
  const heads = downsMs.map(
    (downMs, column) =>
      `<text x="${LEFT + (column + 0.5) * CELL.width}" y="${TOP - 10}" class="head">${timeText(downMs)}</text>`,
  );
  const sides = waits.map(
    (wait, row) =>
      `<text x="${LEFT - 10}" y="${TOP + row * CELL.height + 32}" class="side">${typeof wait === "number" ? timeText(wait) : `until ${wait}`}</text>`,
  );
  const drawn = cells.map((cell, i) => drawCell(map, cell, Math.floor(i / downsMs.length), i % downsMs.length));
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-labelledby="map-title map-about">
<title id="map-title">${escaped(`Wait and downtime: ${mapTitle(map)}`)}</title>
<desc id="map-about">${escaped(sentences(map).join(" "))}</desc>
<style>${MAP_STYLE}</style>
<defs><pattern id="hatch-fatal" width="8" height="8" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><rect width="2" height="8" class="stripe-fatal"/></pattern><pattern id="hatch-blocked" width="8" height="8" patternUnits="userSpaceOnUse" patternTransform="rotate(-45)"><rect width="2" height="8" class="stripe-blocked"/></pattern></defs>
<rect width="${width}" height="${height}" class="paper"/>
<text x="${middle}" y="24" class="axis">downtime per member</text>
<text transform="translate(22 ${TOP + (waits.length * CELL.height) / 2}) rotate(-90)" class="axis">${waits.length < 4 ? "wait" : "wait between two stops"}</text>
${heads.join("")}${sides.join("")}
${drawn.join("\n")}
${border(map)}
${legend(map, bottom + 18)}
</svg>
`;
}

function legend(map: HeatMap, y: number): string {
  const shades = [
    ["safe", "safe"],
    ["brief", "brief"],
    ["outage0", "outage"],
    ["outage1", "10 s or more"],
    ["outage2", "a minute or more"],
    ["fatal", "fatal"],
    ["blocked", "blocked"],
  ].filter(([shade]) =>
    map.cells.some((cell) => shadeOf(cell) === shade || (shade === "outage0" && cell.word === "outage")),
  );
  let x = 12;
  const parts = shades.map(([shade = "", text = ""]) => {
    const box = `x="${x}" y="${y}" width="16" height="16" rx="3"`;
    const hatch = shade === "fatal" || shade === "blocked" ? `<rect ${box} class="hatch-${shade}"/>` : "";
    const part = `<g class="${shade}"><rect ${box} class="box"/>${hatch}<text x="${x + 22}" y="${y + 13}" class="key">${text}</text></g>`;
    x += 40 + text.length * 7;
    return part;
  });
  const line = `<line x1="12" x2="28" y1="${y + 34}" y2="${y + 34}" class="border"/><text x="34" y="${y + 38}" class="key">above this line, the next member stops before the previous one is back</text>`;
  if (needsCondition(map))
    parts.push(`<text x="12" y="${y + 58}" class="key">no fixed wait is safe: real joins are not instant</text>`);
  return parts.join("") + (map.waits.some((wait) => typeof wait === "number") ? line : "");
}

/** The results of the map as text: the sufficient wait for each down time, and the number of fatal cells. */
export function sentences(map: HeatMap): string[] {
  const { downsMs, cells } = map;
  // The page gets its map as JSON, in which undefined has become null.
  const enoughMs = map.enoughMs.map((ms) => ms ?? undefined);
  const none = needsCondition(map) ? ABOUT_JOINS : "No wait in the table is long enough.";
  const said = enoughMs.every((ms) => ms === undefined)
    ? [none]
    : downsMs.map((downMs, column) => {
        const ms = enoughMs[column];
        const down = `With ${timeText(downMs)} of downtime per member, `;
        return ms === undefined
          ? `${down}no wait in the table is long enough.`
          : `${down}a wait of ${timeText(ms)} or more causes at most a failover.`;
      });
  const fatal = cells.filter(({ word }) => word === "fatal").length;
  if (fatal > 0)
    said.push(
      `${fatal} of ${plural(cells.length, "cell")} ${fatal === 1 ? "is" : "are"} fatal: the cluster does not recover.`,
    );
  return said;
}
