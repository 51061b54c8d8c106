/** What the file of the page holds. */
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { removeFolder, temporaryFolder, waitFor } from "@ovnha/testkit";
import { hasBrowser, startBrowser } from "@ovnha/testkit/browser";
import { expect, onTestFinished, test } from "vitest";
import { shippedScenarios } from "../src/edge/scenarios.ts";
import { findScenario, heatMap, type Run, ScenarioError, simulate, simulatorPage } from "../src/index.ts";
import { whatIf } from "../src/plan/what-if.ts";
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

test("the page shows a map and its worst run, and texts stay text", async () => {
  const map = await heatMap({ members: 5, waits: [1000, 9000], downsMs: [6000], seeds: 2 }, { workers: 1 });
  const worst = played(simulatorPage({ map }));
  expect(worst.members).toHaveLength(5);
  expect(worst.longestOutageUs / 1000).toBeCloseTo(map.cells[0]?.outageMs.max ?? 0, 0);
  const renamed = { ...map, order: [EVIL] };
  const html = simulatorPage({ map: renamed });
  expect(openingOf(html).map).toEqual(JSON.parse(JSON.stringify(renamed)));
  expect(html.includes("<img src=x")).toBe(false);
});

test("the page plays the run of its scenario and seed", () => {
  const given = findScenario("s1");
  expect(played(simulatorPage({ scenario: given, seed: 7 })).traceHash).toBe(simulate(given, { seed: 7 }).traceHash);
});

test("the page plays a run that ends before its last step", () => {
  const short = { ...findScenario("s1"), forMs: 12_500 };
  expect(played(simulatorPage({ scenario: short })).traceHash).toBe(simulate(short, { seed: 1 }).traceHash);
});

test("the page keeps a title and a reason as text", () => {
  const html = simulatorPage({ scenario: { ...scenario, title: EVIL, reason: "<b>" } });
  expect(openingOf(html).scenario).toMatchObject({ title: EVIL, reason: "<b>" });
  expect(html.includes("<img src=x")).toBe(false);
});

test.skipIf(!hasBrowser())("in a browser, the page shows its run or its map", async () => {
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
  expect(await shows(simulatorPage({ scenario: { ...scenario, title: EVIL }, seed: 7 }), run.traceHash)).toContain(
    EVIL,
  );
  const interrupted = summarizeMap({ waits: [1000], downsMs: [0], seeds: 1 }, []);
  expect(await shows(simulatorPage({ map: interrupted }), "not run")).toContain("interrupted");
});

test.each([-1, 1.5, Number.NaN, 2 ** 53])(
  "a page is not made with the seed %d, which its links could not hold",
  (seed) => {
    expect(() => simulatorPage({ seed })).toThrow(ScenarioError);
  },
);
