/** What a reader can do with the page, in Chromium. */
import { hasBrowser } from "@ovnha/testkit/browser";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { simulate } from "../../src/index.ts";
import { fragmentOf, placeOf } from "../../src/page/link.ts";
import { Player } from "../../src/page/player.ts";
import { calmStory, type Click, scenarioOf } from "../../src/page/story.ts";
import { TOUR } from "../../src/page/tour.ts";
import { clock } from "../../src/picture/story.ts";
import { Tab } from "./tab.ts";
import { expectedAt, randomMoments, randomStory } from "./trace-twin.ts";

const CALM = calmStory(placeOf("").story);
const STATES = "#members tbody td:nth-child(2)";

describe.skipIf(!hasBrowser())("the page in Chromium", () => {
  let tab: Tab;
  beforeAll(async () => {
    tab = await Tab.start();
  });
  afterEach(async () => expect(await tab.troubles()).toEqual([]));
  afterAll(() => tab?.[Symbol.asyncDispose]());

  const seconds = async (): Promise<number> => Number.parseFloat(await tab.text("#clock"));

  test.each([400, 1280])(
    "at %i px, it opens with the cluster in view, and plays unless motion is reduced",
    async (width) => {
      await tab.open("", {}, width);
      expect(await tab.text("#play")).toContain("Play");
      await tab.browser.open(await tab.read("location.href"), width);
      await tab.until('parseFloat(document.getElementById("clock")?.textContent) > 0');
      const first = await seconds();
      await tab.until(`parseFloat(document.getElementById("clock").textContent) > ${first}`);
      const inView = `[...document.querySelectorAll(".ring .member")].map((each) => each.getBoundingClientRect())
      .filter(({ top, bottom }) => top >= 0 && bottom <= innerHeight).length`;
      expect(await tab.read(inView)).toBe(3);
      expect(await tab.read("location.hash")).toBe("");
    },
  );

  test("the tour plays to each of its moments, and can be taken with one key", async () => {
    await tab.open();
    expect(await tab.text("h1")).toBe("Three members: what if I restart them like this?");
    await tab.key("Enter", "#tour-begin");
    const votes: string[] = [];
    for (const { text, atUs } of TOUR) {
      expect(await tab.text("#tour-text")).toContain(text);
      await tab.until(`document.getElementById("clock").textContent === "${clock(atUs)}"`);
      votes.push((await tab.texts("#votes > *")).join(" "));
      await tab.key("Enter");
    }
    expect(votes[1]).toBe("m1 down down a write needs 2 of 3");
    expect(votes[5]).toBe("m2 m3 stale stale stale a write needs 3 of 5");
    expect(await tab.texts("#tour")).toEqual([]);
    expect(await tab.read("document.activeElement.id")).toBe("play");
    expect(await tab.text("#verdict h2")).toContain("Writes pause briefly");
  });

  test.each(["click", "touch", "key"] as const)("every action works by %s", async (way) => {
    await tab.browser.call("Emulation.setTouchEmulationEnabled", { enabled: way === "touch" });
    await tab.open(fragmentOf({ story: CALM, atUs: 5e6 }), {}, way === "touch" ? 400 : 1280);
    const use = (id: string, key: string): Promise<void> =>
      way === "key" ? tab.key(key, key === "Enter" ? `#${id}` : undefined) : tab[way](`#${id}`);
    const clicks: Click[] = [];
    const act = async (what: Click["act"], key: string, state: string): Promise<void> => {
      await use(what, key);
      clicks.push({ atMs: 5000, act: what, member: "m2" });
      expect((await tab.texts(STATES))[1], what).toBe(state);
    };
    await use("member-m2", "2");
    await act("freeze", "f", "frozen");
    await act("thaw", "t", "follower");
    await act("kill", "k", "down");
    await act("start", "u", "follower");
    await act("stop", "s", "down");
    await act("wipe", "w", "wiped");
    expect(await tab.texts(".ring .ghost")).toEqual(["old m2"]);
    await act("kick", "g", "wiped");
    await act("start", "u", "joining");
    await act("isolate", "c", "joining");
    expect(await tab.texts(".ring .cut")).toHaveLength(2);
    await act("heal", "h", "joining");
    expect(await tab.texts(".ring .cut")).toHaveLength(0);
    // A thaw of a member that is not frozen does not become a part of the story.
    await use("thaw", "t");
    await use("link-m1-m3", "Enter");
    expect(await tab.texts("#link-m1-m3.cut")).toEqual(["cut"]);
    const hashOf = (all: Click[]): string => simulate(scenarioOf({ ...CALM, clicks: all })).traceHash;
    expect(await tab.text("#hash")).toBe(hashOf([...clicks, { atMs: 5000, act: "cut", member: "m1", other: "m3" }]));
    await use("undo", "z");
    expect(await tab.text("#hash")).toBe(hashOf(clicks));
  });

  test("time can be played, stepped and dragged, and an earlier action replaces a later one", async () => {
    await tab.open("at=0");
    await tab.key("n");
    expect([await seconds(), await tab.text("#now")]).toEqual([10, expect.stringContaining("m2 is down")]);
    await tab.click("#message");
    expect(await tab.text("#flights")).toMatch(/m\d → m\d/);
    expect(await tab.texts(".ring .message")).not.toEqual([]);
    await tab.click("#back");
    expect(await seconds()).toBe(10);

    await tab.press("p");
    await tab.until('parseFloat(document.getElementById("clock").textContent) > 11');
    await tab.click("#play");
    expect(await tab.text("#play")).toContain("Play");

    await tab.mouse("mousePressed", await tab.pointOf("#lane-voters", 0.1));
    const middle = await tab.pointOf("#lane-voters");
    await tab.mouse("mouseMoved", middle);
    await tab.mouse("mouseReleased", middle);
    await tab.idle();
    expect(Math.abs((await seconds()) - 80)).toBeLessThan(1);
    await tab.key("End", "#slider");
    expect(await seconds()).toBe(160);

    await tab.key("k");
    await tab.key("r");
    await tab.key("f");
    await tab.until('location.hash.includes("did=0-freeze-m1&")');
    await tab.click("#calm");
    expect(await tab.text("#verdict h2")).toContain("Writes never stop");

    await tab.click("#help");
    await tab.click("#keys");
    await tab.key("k");
    expect(await tab.texts(STATES)).toEqual(["leader", "follower", "follower"]);
  });

  test.each([390, 1280])("at %i px, actions survive another wait, and are removed singly or all", async (width) => {
    await tab.open("did=1000-freeze-m1_2000-thaw-m1_3000-kill-m3&at=5", {}, width);
    await tab.choose("#choice-wait", "30000");
    expect(await tab.text("#verdict")).toContain("your 3 actions");
    await tab.key("Enter", "#undo");
    expect(await tab.text("#verdict")).toContain("your 2 actions above. Remove all actions");
    await tab.key("Enter", "#forget");
    expect(await tab.texts("#forget")).toEqual([]);
    expect(await tab.read("document.activeElement.id")).toBe("question");
  });

  test.each([390, 1280])("at %i px, the focus follows the link to the result, which has one verdict", async (width) => {
    await tab.open("members=5&down=40s&wait=30s", {}, width);
    await tab.key("Enter", "#why");
    await tab.key("Tab");
    expect(await tab.read("document.activeElement.id")).toBe("choice-wait");
    expect(await tab.text("#verdict.bad h2")).toContain("but the restarts overlap");
    expect(await tab.text("#summary")).toContain("but the restarts overlap");
    expect(await tab.texts("#choice-downMs option")).toEqual(expect.arrayContaining(["30 s", "60 s", "120 s"]));
  });

  test("the verdict follows each choice", async () => {
    await tab.open();
    const chosen: Record<string, string> = {};
    for (const [id, value, key, text] of [
      ["wait", "30000", "wait", "30s"],
      ["downMs", "5000", "down", "5s"],
      ["how", "exit", "how", "exit"],
      ["members", "5", "members", "5"],
      ["electionTimerMs", "2000", "timer", "2s"],
      ["profile", "2.13.0", "ovs", "2.13.0"],
      ["wipe", "true", "wipe", "yes"],
      ["kick", "true", "kick", "yes"],
    ] as const) {
      await tab.choose(`#choice-${id}`, value);
      chosen[key] = text;
      const { traceHash, answer } = new Player(placeOf(`${new URLSearchParams(chosen)}`).story).overview;
      expect(await tab.texts("#hash, #verdict p"), id).toEqual([...answer.lines, traceHash]);
    }
    expect(await tab.text("h1")).toContain("Five members");
  });

  test.each([11, 12])("at any moment, what is drawn equals the trace: story %i", async (seed) => {
    const story = randomStory(seed);
    const player = new Player(story);
    await tab.open(fragmentOf({ story, atUs: 0 }));
    for (const atUs of new Set(randomMoments(player.run, 8))) {
      // The order of its keys makes the fragment differ from the one that the page has written.
      await tab.follow(fragmentOf({ story, atUs }).split("&").reverse().join("&"));
      const { members, flights, traffic, areWritesStopped, votesOf } = expectedAt(player.run, atUs);
      const moment = player.momentAt(atUs);
      const { reachable, needed, ghosts } = moment.cause.seenBy ? votesOf(moment.cause.seenBy) : moment.cause;
      const count = async (selector: string): Promise<number> => (await tab.texts(selector)).length;
      expect(await tab.text("#clock")).toBe(clock(atUs));
      expect(await tab.texts(".ring .member")).toEqual(members.map(({ name, state }) => `${name}${state}`));
      expect(await tab.texts("#members tbody :is(th, td)")).toEqual(
        moment.members.flatMap(({ name, term, commitIndex = "–", log }, place) =>
          [name, members[place]?.state, term, commitIndex, log.map((entry) => entry.term).join("")].map(String),
        ),
      );
      const cuts = new Set(members.flatMap(({ name, cutTo }) => cutTo.map((other) => [name, other].sort().join(" "))));
      expect(await count(".ring .cut")).toBe(cuts.size);
      expect(await count(".ring .busy")).toBe(Object.keys(traffic).filter((pair) => !cuts.has(pair)).length);
      expect(await count(".ring .message")).toBe(flights.length);
      expect([await count(".vote.reachable"), await count(".ring .ghost")]).toEqual([reachable, ghosts]);
      expect(await tab.text("#votes b")).toContain(`needs ${needed} of`);
      expect(await tab.text("#now")).toContain(moment.cause.text);
      const stopped = moment.cause.leader === undefined ? "Writes are stopped." : "A client is waiting.";
      expect((await tab.text("#now b")) === stopped).toBe(areWritesStopped);
    }
  });

  test.each([360, 400, 1280, 2560])("nothing is clipped or wider than a window of %i px", async (width) => {
    await tab.open("members=7&wipe=yes&down=2s&wait=5s&at=45", {}, width);
    await tab.read('for (const each of document.querySelectorAll("details")) each.open = true');
    expect(await tab.read("document.documentElement.scrollWidth")).toBeLessThanOrEqual(width);
    const clipped = `[...document.querySelectorAll("section, button, .log, .log div")]
      .filter((each) => each.scrollWidth > each.clientWidth + 1).map((each) => each.textContent.slice(0, 40))`;
    expect(await tab.read(clipped)).toEqual([]);
  });

  test("a screen reader gets a name for every control and picture", async () => {
    await tab.open("wipe=yes&at=60");
    type Node = { readonly role?: { readonly value: string }; readonly name?: { readonly value: string } };
    const { nodes } = (await tab.browser.call("Accessibility.getFullAXTree")) as { readonly nodes: Node[] };
    const controls = nodes.filter(({ role }) => /^(button|combobox|slider|spinbutton|image)$/.test(role?.value ?? ""));
    expect(controls.length).toBeGreaterThan(30);
    expect(controls.filter(({ name }) => !name?.value)).toEqual([]);
  });
});
