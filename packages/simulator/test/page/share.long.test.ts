/** What comes into the page and what leaves it, in Chromium: links, YAML, pasted text, and the answers of its workers. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { waitFor } from "@ovnha/testkit";
import { hasBrowser } from "@ovnha/testkit/browser";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { findScenario, planWait, simulate } from "../../src/index.ts";
import { whatIf } from "../../src/plan/what-if.ts";
import { LINK_MAX } from "../../src/page/link.ts";
import { FIRST_CHOICES, scenarioOf } from "../../src/page/story.ts";
import { TOUR } from "../../src/page/tour.ts";
import { mapScenarios, summarizeMap } from "../../src/plan/heat-map.ts";
import { writeScenario } from "../../src/scenario/file.ts";
import { runSeed } from "../../src/search/sweep.ts";
import { MARKUP, STATUS_WITH_GHOST } from "./samples.ts";
import { Tab } from "./tab.ts";

const OVNHA = join(import.meta.dirname, "../../../cli/src/ovnha.ts");

const linkTo = (scenario: unknown): string => `${new URLSearchParams({ scenario: JSON.stringify(scenario) })}`;

describe.skipIf(!hasBrowser())("the page in Chromium", () => {
  let tab: Tab;
  beforeAll(async () => {
    tab = await Tab.start();
  });
  afterEach(async () => {
    expect(await tab.troubles()).toEqual([]);
    expect(await tab.read('window.isHit ?? document.querySelector("img, #planted") !== null')).toBe(false);
  });
  afterAll(() => tab?.[Symbol.asyncDispose]());

  test("a new browser and ovnha sim run give the hash of a clicked story", async () => {
    await tab.open("ovs=3.1.0&at=44.5");
    await tab.choose("#seed", "42");
    await tab.click("#wipe");
    await tab.click("#link-m2-m3");
    await tab.click("#copy");
    await tab.until('document.getElementById("notice").textContent');
    const shown = await tab.texts("#verdict, #clock, #now, #members, #hash");

    await using other = await Tab.start();
    await other.visit(await tab.read("location.href"));
    expect(await other.texts("#verdict, #clock, #now, #members, #hash")).toEqual(shown);
    expect(await other.read('document.getElementById("seed").value')).toBe("42");

    await other.browser.call("Page.setDownloadBehavior", { behavior: "allow", downloadPath: other.folder });
    await other.click("#save");
    const file = join(other.folder, "story.yaml");
    await waitFor(() => existsSync(file), { what: "the YAML to be saved" });
    const args = ["--conditions=ovnha-source", OVNHA, "sim", "run", file, "--seed", "42"];
    const { stdout } = spawnSync(process.execPath, args, { encoding: "utf8", maxBuffer: 1 << 26 });
    expect(/trace hash (\w+)/.exec(stdout)?.[1]).toBe(shown.at(-1));
  });

  test.each([390, 1280])("at %i px, a link has the seed that was just typed", async (width) => {
    await tab.open("at=5", {}, width);
    await tab.read('document.getElementById("seed").select()');
    await tab.press("7");
    // One task leaves the field and copies, so the worker cannot answer in between.
    const copy = 'document.getElementById("copy").focus(); document.getElementById("copy").click(); location.hash';
    expect(await tab.read(copy)).toContain("seed=7&");
  });

  test.each([390, 1280])("at %i px, the address has an action while the page still plays", async (width) => {
    await tab.open("at=0", {}, width);
    await tab.choose("#speed", "0.001");
    await tab.press("p");
    await tab.press("k");
    await tab.until('location.hash.includes("-kill-m1")');
    expect(await tab.text("#play")).toContain("Pause");
  });

  test("the wait is that of sim plan and of the tour, and the band has 200 other seeds", async () => {
    await tab.open();
    const { answer, smallestWaitMs } = await planWait({ ...FIRST_CHOICES, wait: 60_000 });
    await tab.until('document.getElementById("wait-answer")');
    expect(await tab.text("#advice p")).toBe(`10 s is too short. ${answer}`);
    expect(TOUR[2]?.story.choices.wait).toBe(smallestWaitMs);
    await tab.click("#enough");
    expect(await tab.text("#advice p")).toBe(answer);
    expect(await tab.text("#verdict h2")).toContain("Writes pause briefly");

    const scenario = { ...whatIf({ order: ["m1"], how: "kill", downMs: 1000, wait: 1000 }), forMs: 16_000 };
    await tab.open("", { scenario, seed: 5 });
    const results = Array.from({ length: 200 }, (_, i) => runSeed(scenario, 6 + i));
    await tab.until('document.getElementById("others").ariaBusy === "false"');
    const words = await tab.read<string[]>('[...document.querySelectorAll(".band i")].map((each) => each.className)');
    expect(words.toSorted()).toEqual(results.map(({ word }) => word).toSorted());
    await tab.click("#worst");
    const worst = results.toSorted((a, b) => a.longestOutageMs - b.longestOutageMs).at(-1);
    expect(await tab.text("#hash")).toBe(worst?.traceHash);
  });

  test("a malformed or oversized link gets a message, and the page stays usable", async () => {
    await tab.open(`scenario=${"x".repeat(1_000_000)}`);
    expect(await tab.text("#problem")).toContain(`limit is ${LINK_MAX}`);
    const hash = await tab.text("#hash");
    for (const [fragment, message] of [
      ["members=99", "from 1 to 16"],
      ["%E0%A4%A=%", "is not one of"],
      ["ovs=banana", "banana"],
      ['scenario={"version":', "truncated"],
      [`scenario=${"[".repeat(15_000)}${"]".repeat(15_000)}`, "cannot be played"],
      [`how=${encodeURIComponent(MARKUP)}`, MARKUP],
    ] as const) {
      await tab.follow(fragment);
      expect(await tab.text("#problem")).toContain(message);
      expect(await tab.text("#hash")).toBe(hash);
    }
    await tab.choose("#choice-wait", "30000");
    expect(await tab.texts("#problem")).toEqual([]);
    expect(await tab.text("#verdict h2")).toContain("Writes pause briefly");
  });

  test("a link that takes very long to compute does not hold the page", async () => {
    await tab.open();
    await tab.read('location.hash = "members=16&timer=100ms&down=1h&wait=1h"');
    await tab.until('document.getElementById("app").dataset.busy === "true"');
    await tab.follow("wait=30s");
    expect(await tab.texts("#problem")).toEqual([]);
    expect(await tab.text("#verdict h2")).toContain("Writes pause briefly");
  });

  test("markup in a link stays text", async () => {
    const mark = { at: { ms: 0 }, action: { do: "mark", text: MARKUP }, line: undefined } as const;
    await tab.open(linkTo(writeScenario({ ...whatIf({ wait: 1000 }), title: MARKUP, reason: MARKUP, steps: [mark] })));
    for (const place of ["h1", "#about", "#events"]) expect(await tab.text(place)).toContain(MARKUP);
  });

  test("a pasted status is explained and played, and its markup stays text", async () => {
    await tab.open();
    await tab.click("#own");
    const paste = async (text: string, answer: string): Promise<void> => {
      await tab.read(`void (document.getElementById("pasted").value = ${text})`);
      await tab.click("#explain");
      await tab.until(`document.getElementById("explanation").textContent.includes(${JSON.stringify(answer)})`);
    };
    await paste(JSON.stringify(STATUS_WITH_GHOST.replaceAll("10.0.0.2", "<img/src=x>")), "<img/src=x>");
    await paste(JSON.stringify(STATUS_WITH_GHOST), "10.0.0.2");
    expect(await tab.texts("#explanation > .note.bad:first-child h2")).toHaveLength(1);
    await tab.choose("#choice-wipe", "true");
    await tab.click("#from-paste-0");
    // Another server has the address of cccc, so that ID is stale.
    expect(await tab.text("#verdict")).toContain("starts with 1 stale server ID");
    expect(await tab.texts(".ring .ghost")).toEqual(["old m4"]);
    const choices = { ...FIRST_CHOICES, ghosts: 1, electionTimerMs: 5000 };
    expect(await tab.text("#hash")).toBe(simulate(scenarioOf({ choices, clicks: [], seed: 1 })).traceHash);
  });

  test("a cell of a heat map plays its worst seed", async () => {
    const question = { waits: [2000, 10_000], downsMs: [5000, 20_000], seeds: 2 };
    const scenarios = mapScenarios(question);
    const map = summarizeMap(
      question,
      scenarios.map((each) => [runSeed(each, 1), runSeed(each, 2)]),
    );
    await tab.open("", { map });
    expect(await tab.texts("#map button")).toHaveLength(4);
    expect(await tab.text("#map")).not.toMatch(/null|undefined|wait of 0/);
    await tab.click("#cell-10000-5000");
    const played = simulate(whatIf({ wait: 10_000, downMs: 5000 }), { seed: map.cells[2]?.worstSeed });
    expect(await tab.text("#hash")).toBe(played.traceHash);
  });

  test.each(["s21", "s9"])("the file of %s opens with its scenario and seed", async (name) => {
    const scenario = findScenario(name);
    await tab.open("", { scenario, seed: 3 });
    const run = simulate(scenario, { seed: 3 });
    expect(await tab.texts("h1, #hash")).toEqual([scenario.title, run.traceHash]);
    expect(await tab.texts("#members tbody th")).toEqual(run.members.map((member) => member.name));
  });
});
