/** What the file of the page holds, and that the functions which it replaced still show what they are given. */
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { removeFolder, temporaryFolder, waitFor } from "@ovnha/testkit";
import { hasBrowser, startBrowser } from "@ovnha/testkit/browser";
import { describe, expect, onTestFinished, test } from "vitest";
import {
  type Agent,
  findScenario,
  heatMap,
  heatMapHtml,
  report,
  type Run,
  ScenarioError,
  shippedScenarios,
  simulate,
  simulatorPage,
  whatIf,
} from "../src/index.ts";
import { summarizeMap } from "../src/plan/heat-map.ts";
import { readScenario } from "../src/scenario/file.ts";

const EVIL = '</script></title><!--"><img src=x onerror=alert(1)>';
const scenario = whatIf({ members: 3, downMs: 2000, wait: 5000 });

function openingOf(html: string): { readonly scenario: unknown; readonly seed: number; readonly map?: unknown } {
  return JSON.parse(/id="opening">(.*?)<\/script>/.exec(html)?.[1] ?? "");
}

/** Returns the run that a page plays when it opens. */
function played(html: string): Run {
  const { scenario: written, seed } = openingOf(html);
  return simulate(readScenario(written), { seed, trace: "none" });
}

test("the page allows no script but its own, and has the licence of Preact", () => {
  const html = simulatorPage();
  const script = /<script>(.*?)<\/script>/s.exec(html)?.[1] ?? "";
  const hash = createHash("sha256").update(script).digest("base64");
  expect(html.slice(0, 500)).toContain(`default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-${hash}'`);
  expect(script.slice(-5000)).toMatch(/preact\n\nThe MIT License.*Permission is hereby granted/s);
});

test("every shipped scenario fits into the page", () => {
  for (const each of shippedScenarios())
    expect(readScenario(openingOf(simulatorPage({ scenario: each })).scenario).name).toBe(each.name);
});

test("a scenario that the page could not read is refused when the page is written", () => {
  const cluster = { ...scenario.cluster, members: 99 };
  expect(() => simulatorPage({ scenario: { ...scenario, cluster } })).toThrow(ScenarioError);
});

test("heatMapHtml gives the page with the map and its worst run, and texts stay text", async () => {
  const map = await heatMap({ members: 5, waits: [1000, 9000], downsMs: [6000], seeds: 2 }, { workers: 1 });
  const worst = played(heatMapHtml(map));
  expect(worst.members).toHaveLength(5);
  expect(worst.longestOutageUs / 1000).toBeCloseTo(map.cells[0]?.outageMs.max ?? 0, 0);
  const renamed = { ...map, order: [EVIL] };
  const html = heatMapHtml(renamed);
  expect(openingOf(html).map).toEqual(JSON.parse(JSON.stringify(renamed)));
  expect(html.includes("<img src=x")).toBe(false);
});

describe("report", () => {
  const run = simulate(scenario, { seed: 7 });

  test.each([{ seed: 7 }, { seed: 3, profile: "2.13.0" }])("plays the run that it is given: %j", (options) => {
    const given = simulate(findScenario("s1"), options);
    expect(played(report(given))).toMatchObject({ traceHash: given.traceHash, profile: given.profile });
  });

  test("plays a run that ended before its last step", () => {
    const short = simulate({ ...findScenario("s1"), forMs: 12_500 });
    expect(played(report(short)).traceHash).toBe(short.traceHash);
  });

  test("plays a run from JSON if it gets the scenario, and never plays another run", () => {
    const stored = JSON.parse(JSON.stringify(run)) as Run;
    expect(played(report(stored, scenario)).traceHash).toBe(run.traceHash);
    expect(report(stored, findScenario("s1"))).toContain("This run cannot be played");
  });

  test("tells a run in which an agent acted as text", () => {
    const killer: Agent = {
      name: "killer",
      everyMs: 7000,
      start: () => () => [{ do: "stop", target: "m3", how: "kill" }],
    };
    const acted = simulate(scenario, { agents: [killer] });
    const html = report(acted);
    expect(html).not.toContain("<script");
    for (const text of [acted.traceHash, acted.verdict.word, "m3 is killed"]) expect(html).toContain(text);
  });

  test("keeps titles and names as text", () => {
    const html = report(run, { title: EVIL, reason: "<b>" });
    expect(openingOf(html).scenario).toMatchObject({ title: EVIL, reason: "<b>" });
    expect(html.includes("<img src=x")).toBe(false);
    const renamed = JSON.parse(JSON.stringify(run).replaceAll('"m2"', JSON.stringify(EVIL))) as Run;
    expect(report({ ...renamed, traceHash: EVIL }, { title: EVIL, reason: EVIL })).not.toContain("<img");
  });

  test("links to the other pages of a story, and to no script", () => {
    const links = ["1.html", "2.html", "javascript:alert(1)", " java\nscript:alert(1)", "data:text/html,x"].map(
      (href, i) => ({ text: `<${i}>`, href, isHere: i === 0 }),
    );
    const nav = /<nav.*?<\/nav>/s.exec(report(run, { links }))?.[0] ?? "";
    expect(nav).toContain('aria-current="page">&#60;0&#62;');
    expect(nav.match(/<a href="[^"]*"/g)).toEqual(['<a href="2.html"']);
  });
});

test.skipIf(!hasBrowser())("in a browser, report shows its run and heatMapHtml its map", async () => {
  const folder = temporaryFolder();
  onTestFinished(() => removeFolder(folder));
  await using browser = await startBrowser();
  const shows = async (html: string, text: string): Promise<string> => {
    const file = join(folder, `${html.length}.html`);
    writeFileSync(file, html);
    await browser.open(pathToFileURL(file).href);
    const read = async (): Promise<string> =>
      `${await browser.evaluate('document.getElementById("page").textContent')}`;
    await waitFor(async () => (await read()).includes(text), { what: `the page to show ${text}` });
    return read();
  };
  const run = simulate(scenario, { seed: 7 });
  expect(await shows(report(run, { title: EVIL }), run.traceHash)).toContain(EVIL);
  const interrupted = summarizeMap({ waits: [1000], downsMs: [0], seeds: 1 }, []);
  expect(await shows(heatMapHtml(interrupted), "not run")).toContain("interrupted");
});

test.each([-1, 1.5, Number.NaN, 2 ** 53])(
  "a page is not made with the seed %d, which its links could not hold",
  (seed) => {
    expect(() => simulatorPage({ seed })).toThrow(ScenarioError);
  },
);
