/** Stories that are clicked on the simulator's page, saved as YAML, and played by `sim twin` on real servers. */
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { parseScenario, simulatorPage } from "@ovnha/simulator";
import { whyNot } from "@ovnha/simulator/twin";
import { realOvs, removeFolder, temporaryFolder, waitFor } from "@ovnha/testkit";
import { type Browser, hasBrowser, startBrowser } from "@ovnha/testkit/browser";
import { afterAll, expect, test } from "vitest";
import { parsed, run } from "../../support/terminal.ts";

/** `clicks`: for each second, the ids of what is pressed then. */
type Story = { readonly word: string; readonly timerMs: number; readonly clicks: Readonly<Record<number, string>> };

/** Every pause is seconds away from the limit between "brief" and "outage", so that a busy machine has the same verdict. */
const STORIES: Readonly<Record<string, Story>> = {
  kill: { word: "brief", timerMs: 10_000, clicks: { 2: "member-m1 kill", 20: "member-m1 start" } },
  stop: { word: "outage", timerMs: 1000, clicks: { 2: "member-m2 stop", 4: "member-m3 stop", 16: "member-m2 start" } },
  freeze: {
    word: "outage",
    timerMs: 1000,
    clicks: { 2: "member-m2 freeze", 3: "member-m1 freeze", 16: "member-m1 thaw" },
  },
  wipe: {
    word: "permanent",
    timerMs: 1000,
    clicks: { 1: "member-m3 wipe", 2: "member-m3 start", 14: "member-m2 wipe" },
  },
  cut: { word: "brief", timerMs: 10_000, clicks: { 2: "link-m1-m2", 3: "link-m1-m3", 6: "heal" } },
};

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));

async function settle(browser: Browser): Promise<void> {
  const isCalm = 'document.querySelector("#app[data-busy=false] #verdict") !== null';
  await waitFor(() => browser.evaluate(isCalm), { what: "the page to show its run" });
}

async function press(browser: Browser, id: string): Promise<void> {
  await browser.evaluate(`document.getElementById("${id}").dispatchEvent(new MouseEvent("click", { bubbles: true }))`);
  await settle(browser);
}

async function set(browser: Browser, id: string, value: number, event: string): Promise<void> {
  const field = `Object.assign(document.getElementById("${id}"), { value: "${value}" })`;
  await browser.evaluate(`${field}.dispatchEvent(new Event("${event}", { bubbles: true }))`);
  await settle(browser);
}

/** Returns the verdict that the page shows, and the file that its button has saved. */
async function click(
  browser: Browser,
  name: string,
  { timerMs, clicks }: Story,
): Promise<{ word: unknown; file: string }> {
  const [page, saved, file] = [join(folder, `${name}.html`), join(folder, "story.yaml"), join(folder, `${name}.yaml`)];
  writeFileSync(page, simulatorPage());
  await browser.open(pathToFileURL(page).href);
  await settle(browser);
  await set(browser, "choice-electionTimerMs", timerMs, "change");
  await press(browser, "calm");
  for (const [second, ids] of Object.entries(clicks)) {
    await set(browser, "slider", Number(second), "input");
    for (const id of ids.split(" ")) await press(browser, id);
  }
  await press(browser, "save");
  await waitFor(() => renameSync(saved, file) ?? true, { what: "the download" });
  return { word: await browser.evaluate('document.getElementById("verdict").dataset.word'), file };
}

test.skipIf(realOvs() === "skip" || !hasBrowser())("five clicked stories end as the page says", async () => {
  const told: { name: string; word: unknown; file: string }[] = [];
  {
    await using browser = await startBrowser();
    await browser.call("Emulation.setEmulatedMedia", {
      features: [{ name: "prefers-reduced-motion", value: "reduce" }],
    });
    await browser.call("Page.setDownloadBehavior", { behavior: "allow", downloadPath: folder });
    for (const [name, story] of Object.entries(STORIES)) told.push({ name, ...(await click(browser, name, story)) });
  }
  expect(told.map(({ word }) => word)).toEqual(Object.values(STORIES).map(({ word }) => word));
  // Links can be cut only with network namespaces.
  const playable = told.filter(({ file }) => whyNot(parseScenario(readFileSync(file, "utf8"))) === undefined);
  expect(playable.length).toBeGreaterThanOrEqual(4);
  const played = playable.map(async ({ name, word, file }) => {
    const { out } = await run("sim", "twin", file, "--seeds", "10", "--json");
    return { name, word, out };
  });
  for (const { name, word, out } of await Promise.all(played)) {
    expect(parsed(out), `${name}: ${out}`).toMatchObject({ results: [{ verdict: { real: word } }] });
    const [{ rows }] = parsed(out)["results"] as [{ readonly rows: readonly { agrees: boolean; isTime: boolean }[] }];
    expect(
      rows.filter(({ agrees, isTime }) => !agrees && !isTime),
      name,
    ).toEqual([]);
  }
});
