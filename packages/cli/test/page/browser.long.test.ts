/** The pages in Chromium: on paper, in a narrow window, and live on a cluster that breaks. */
import { realOvs, runCommand, waitFor } from "@ovnha/testkit";
import { type Browser, hasBrowser, startBrowser } from "@ovnha/testkit/browser";
import { fault, foundingDisaster, startLoopback } from "@ovnha/testkit/loopback";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { serveHttp } from "../../src/terminal/http-server.ts";
import { STALE_MS } from "../../src/page/live-script.ts";
import { onePage } from "../../src/page/one-page.ts";
import { serveStatus } from "../../src/page/serve.ts";
import { type Snapshot, statusPage } from "../../src/page/status-page.ts";
import { runOvnha } from "../../src/program.ts";
import { type FakeTerminal, fakeTerminal, run } from "../support/terminal.ts";
import { commandsOf, hostileSnapshot, siteOf, snapshotOf } from "./samples.ts";

const PAPERS = { A4: { paperWidth: 8.27, paperHeight: 11.69 }, Letter: { paperWidth: 8.5, paperHeight: 11 } };

const urlOf = (page: string): string => `data:text/html;base64,${Buffer.from(page).toString("base64")}`;

function servedBy(terminal: FakeTerminal): Promise<string> {
  onTestFinished(() => terminal.abort());
  return waitFor(() => /http:[^\s,]+/.exec(terminal.errors())?.[0], { what: "the page to be served" });
}

describe.skipIf(!hasBrowser())("in a browser", { timeout: 120_000 }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startBrowser();
  });
  afterAll(() => browser?.[Symbol.asyncDispose]());

  const shows = (expression: string, pattern: RegExp): Promise<boolean> =>
    waitFor(async () => pattern.test(String(await browser.evaluate(expression))), { what: `${pattern} on the page` });
  const BANNER = 'banner.checkVisibility() ? banner.textContent : "no banner"';

  test.each([
    ["debian", 3],
    ["debian", 5],
    ["kube-ovn", 3],
    ["kube-ovn", 5],
  ])("the runbook of %s with %i members is one page", async (profile, size) => {
    await browser.open(urlOf(onePage(siteOf(profile, size), "/home/operator/.config/ovnha/site.yaml", 0)));
    for (const [name, paper] of Object.entries(PAPERS)) {
      const { data } = await browser.call("Page.printToPDF", paper);
      expect(atob(String(data)).match(/\/Type \/Page\b/g), name).toHaveLength(1);
    }
  });

  test("no page is wider than a window of 400 px, also with hostile text", async () => {
    const five = snapshotOf(new SampleCluster(5).kill(3).observation());
    for (const page of [statusPage(five), statusPage(hostileSnapshot()), onePage(siteOf("kube-ovn", 5), "/a", 0)]) {
      await browser.open(urlOf(page), 400);
      expect(await browser.evaluate("document.documentElement.scrollWidth")).toBeLessThanOrEqual(400);
      expect(await browser.evaluate("document.images.length + document.scripts.length")).toBe(0);
    }
  });

  test("the live page is marked while samples fail or do not arrive", async () => {
    const healthy = async (): Promise<Snapshot> => snapshotOf(new SampleCluster(3).observation());
    let sample = healthy;
    const terminal = fakeTerminal();
    const ended = serveStatus(() => sample(), ":0", terminal);
    await browser.open(await servedBy(terminal));
    await shows(BANNER, /no banner/);
    sample = () => Promise.reject(new Error("no ssh"));
    await shows(BANNER, /^Out of date: .* 2023-11-14 22:13:20 UTC.* failed: no ssh$/);
    sample = healthy;
    await shows(BANNER, /no banner/);
    terminal.abort();
    await ended;

    const text = statusPage(await healthy(), { ageMs: STALE_MS + 1 });
    const stuck = fakeTerminal();
    void serveHttp("a page", { "/": () => ({ text, headers: { "content-type": "text/html" } }) }, ":0", stuck);
    await browser.open(await servedBy(stuck));
    await shows(BANNER, /^Out of date.* No newer data/);
    await shows("document.title", /^OUT OF DATE/);
  });

  test("status --listen follows a cluster, keeps an open log, and shows that its server is gone", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const terminal = fakeTerminal({ environment: lab.environment });
    const ended = runOvnha(["status", "--site", lab.path, "--listen", ":0"], terminal);
    await browser.open(await servedBy(terminal));
    await shows("document.body.innerText", /3 of 3 members up/);
    await fault(lab, "dead", "m2");
    await shows("document.body.innerText", /WARNING[\s\S]*2 of 3 members up[\s\S]*ovnha doctor --site/);
    if (realOvs() === "present") {
      await shows('document.querySelector("details").open = true', /true/);
      const time = 'document.querySelector("time").textContent';
      await shows(`${time} !== "${await browser.evaluate(time)}"`, /true/);
      expect(await browser.evaluate('document.querySelector("details").open')).toBe(true);
    }
    const once = await run("status", "--site", lab.path, "--html");
    expect(once.out).toContain("a member is down");
    expect(once.code).not.toBe(0);
    terminal.abort();
    expect(await ended).toBe(0);
    await shows(BANNER, /web server is not responding/);
  });
});

test.skipIf(realOvs() === "skip")(
  "the steps without ovnha end a power cut, and show a second cluster",
  { timeout: 120_000 },
  async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const commands = commandsOf((await run("runbook", "--one-page", "--site", lab.path)).out);
    const onAll = (start: string, members = lab.members): Promise<string[]> => {
      const command = commands.find((text) => text.startsWith(start) && text.includes("MEMBER")) ?? "false";
      return Promise.all(members.map((name) => runCommand("sh", ["-c", command.replaceAll("MEMBER", name)], 60_000)));
    };
    await fault(lab, "power-cut");
    const [id, ...others] = await onAll("grep ");
    expect(id).toMatch(/^"cluster_id":"[\da-f-]{36}"\n$/);
    expect(others).toEqual([id, id]);
    await onAll("sh ");
    const works = async (): Promise<boolean> => (await onAll("ovs-appctl ")).join().includes("Role: leader");
    await waitFor(works, { what: "a leader" });
    await lab.writeToAll();

    await foundingDisaster(lab);
    await waitFor(async () => (await lab.server("m1").row())?.leader, { what: "m1 to create a cluster" });
    expect(await onAll("grep ", ["m1", "m3"])).toEqual([expect.not.stringContaining(id ?? ""), id]);
  },
);
