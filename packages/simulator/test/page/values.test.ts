/** The values that the page shows, without a browser. */
import { describe, expect, test } from "vitest";
import { findScenario, ScenarioError, simulate } from "../../src/index.ts";
import { fragmentOf, LINK_MAX, placeOf } from "../../src/page/link.ts";
import { underRule } from "../../src/page/objection.ts";
import { explain } from "../../src/page/paste.ts";
import { Player } from "../../src/page/player.ts";
import { Service } from "../../src/page/service.ts";
import {
  calmStory,
  FIRST_CHOICES,
  IF_ONLY_DOWN,
  scenarioOf,
  type Story,
  withChoices,
  withClick,
} from "../../src/page/story.ts";
import { TOUR } from "../../src/page/tour.ts";
import { writeScenario } from "../../src/scenario/file.ts";
import { STATUS_ONE_DOWN, STATUS_WITH_GHOST } from "./samples.ts";
import { expectedAt, randomMoments, randomStory } from "./trace-twin.ts";

const FIRST: Story = { choices: FIRST_CHOICES, clicks: [], seed: 1 };
const playerOf = (fragment: string): Player => new Player(placeOf(fragment).story);

test.each([1, 2, 3, 4])("at any moment, every value equals the trace: story %i", (seed) => {
  const story = randomStory(seed);
  const player = new Player(story);
  const { run, overview } = player;
  for (const [i, atUs] of randomMoments(run, 12).entries()) {
    const { members, flights, traffic, areWritesStopped, cause } = player.momentAt(atUs);
    const { votesOf, ...expected } = expectedAt(run, atUs);
    expect({ members, flights, traffic, areWritesStopped }, `at ${atUs}`).toMatchObject(expected);
    expect(traffic).toEqual(expected.traffic);
    if (cause.seenBy !== undefined) expect(cause).toMatchObject(votesOf(cause.seenBy));
    if (cause.leader !== undefined)
      expect(members).toContainEqual(expect.objectContaining({ name: cause.leader, state: "leader" }));

    const inLane = <T extends { readonly fromUs: number }>(changes: readonly T[]): T | undefined =>
      changes.findLast(({ fromUs }) => fromUs <= atUs);
    expect(overview.lanes.map(({ changes }) => inLane(changes)?.state)).toEqual(members.map(({ state }) => state));
    expect(inLane(overview.voters)).toMatchObject({ reachable: cause.reachable, needed: cause.needed });

    // A trace has no logs. A run that ends at this moment has their ends.
    if (i % 3 !== 0) continue;
    const ends = simulate({ ...scenarioOf(story), forMs: (atUs + 0.25) / 1000 }, { seed, trace: "none" }).members;
    for (const [place, { term, commitIndex, log }] of members.entries()) {
      const end = ends[place];
      expect({ term, commitIndex }).toEqual({ term: end?.term, commitIndex: end?.up ? end.commitIndex : undefined });
      if (log.length > 0) expect(log.at(-1)?.index).toBe((end?.logEnd ?? 0) - 1);
      for (const entry of log) expect(entry.term).toBeLessThanOrEqual(term);
    }
  }
});

test("an action does not change what came before it, and replaces the actions after it", () => {
  const late = withClick(FIRST, { atMs: 60_000, act: "wipe", member: "m2" });
  const early = withClick(late, { atMs: 45_000, act: "freeze", member: "m3" });
  expect(early.clicks).toMatchObject([{ act: "freeze" }]);
  const before = (story: Story): unknown =>
    new Player(story).run.trace.filter(({ atUs }) => atUs < 45e6).map((event) => ({ ...event, line: 0 }));
  expect(before(early)).toEqual(before(FIRST));
});

test.each([
  ["cut-m1-m2 cut-m1-m3 heal-m2-m1", ["m3"]],
  ["cut-m1-m2 heal-m1-m2 cut-m1-m2 cut-m1-m3 heal-m1-m2", ["m3"]],
  ["cut-m1-m2 cut-m1-m3 heal-m1", []],
  ["cut-m1-m2 heal-m1 isolate-m1 heal-m1-m2", []],
])("a link that the reader has cut is healed alone, and any other with all: %s", (did, cutTo) => {
  const clicks = did.split(" ").map((click, i) => `${1000 + i}-${click}`);
  const { members } = playerOf(`down=2s&wait=2s&did=${clicks.join("_")}`).momentAt(2e6);
  expect(members[0]?.cutTo).toEqual(cutTo);
});

test("the needed votes never fall while wiped members join", () => {
  const needed = playerOf("wipe=yes&down=2s&wait=20s").overview.voters.map((each) => each.needed);
  expect(needed).toEqual(needed.toSorted());
  expect(new Set(needed)).toEqual(new Set([2, 3]));
});

test("a leader without a majority is named as such", () => {
  const { members, cause } = playerOf("wipe=yes&down=2s&wait=20s&did=44000-cut-m1-m2").momentAt(45e6);
  expect(members[0]?.state).toBe("leader");
  expect(cause.text).toContain("the leader m1 reaches only 2: m2 is cut off from m1");
});

test("a plan that leaves a ghost is not called good", () => {
  const { answer } = new Player({ ...FIRST, scenario: writeScenario(findScenario("s4")) }).overview;
  expect(answer.isGood).toBe(false);
  expect(playerOf("members=5&ghosts=1&how=exit&down=2s&wait=12s").overview.answer).toMatchObject({
    isGood: false,
    headline: expect.stringContaining("stale server ID remains"),
  });
});

test("a fixed wait between wiped members is not called good, and none is offered", async () => {
  const { story } = placeOf("wipe=yes&kick=yes&down=2s&wait=60s");
  expect(new Player(story).overview.answer).toMatchObject({ word: "brief", isGood: false });
  expect(playerOf("wipe=yes&kick=yes&down=2s&wait=healthy").overview.answer.isGood).toBe(true);
  const { text, waitMs } = await new Service().advise(story.choices);
  expect({ text, waitMs }).toEqual({ text: expect.stringMatching(/^Wait until \D+$/), waitMs: undefined });
});

test.each([
  ["members=5&down=40s&wait=30s", 41_000, "the restarts overlap"],
  ["members=5&down=2s&wait=10s", 12_000, "the wait is too short"],
  ["members=5&down=2s&wait=10s", undefined, "no fixed wait is known to be safe"],
  ["members=1&down=1s&wait=healthy", undefined, "the cluster tolerates no failure"],
  ["members=4&ghosts=1&silent=0996&down=2s&wait=20s", 3000, "a server is already unresponsive"],
])("a run that goes well is not called good if its plan breaks the rule: %s", (fragment, waitMs, objection) => {
  const { story } = placeOf(fragment);
  const { answer } = new Player(story).overview;
  expect(answer.isGood).toBe(true);
  expect(underRule(answer, story, { text: "", waitMs })).toMatchObject({
    isGood: false,
    headline: `${answer.headline}, but ${objection}`,
  });
});

test("a plan that keeps the rule stays good", () => {
  const { story } = placeOf("down=20s&wait=21s");
  expect(underRule(new Player(story).overview.answer, story, { text: "", waitMs: 21_000 }).isGood).toBe(true);
});

test("other choices keep the actions on members that still exist", () => {
  const { story } = placeOf("members=5&did=1000-kill-m2_2000-cut-m1-m5_3000-kill-m4");
  expect(withChoices(story, { wait: 60_000 }).clicks).toEqual(story.clicks);
  expect(withChoices(story, { members: 3 }).clicks).toEqual(story.clicks.slice(0, 1));
});

test("the failover after a wiped leader is not blamed on its stale ID", () => {
  const { lines } = playerOf("wipe=yes&kick=yes&down=20s&wait=healthy").overview.answer;
  expect(lines).toContainEqual(expect.stringMatching(/^Why: .*not replaced the leader yet: m1 was stopped/));
  expect(lines.join()).not.toContain("stale");
});

test("a scenario with two databases is shown, and its plan can be cleared", () => {
  const story = { ...FIRST, scenario: writeScenario(findScenario("s21")) };
  const player = new Player(story);
  const { votesOf: _, ...expected } = expectedAt(player.run, player.overview.decisiveUs);
  expect(player.momentAt(player.overview.decisiveUs)).toMatchObject(expected);
  expect(scenarioOf(calmStory(story))).toMatchObject({ steps: [], groups: { length: 2 } });
});

describe("the tour", () => {
  test("says what the simulation shows", () => {
    const players = new Map([...new Set(TOUR.map(({ story }) => story))].map((story) => [story, new Player(story)]));
    const facts = TOUR.map(({ story, atUs }) => {
      const player = players.get(story) as Player;
      const { cause, areWritesStopped } = player.momentAt(atUs);
      const { reachable, needed, voters, ghosts } = cause;
      const writes = areWritesStopped ? "stopped" : "written";
      return `${reachable} for ${needed} of ${voters.length}, ${ghosts} ghosts, ${writes}, ${player.overview.answer.word}`;
    });
    expect(facts).toEqual([
      "3 for 2 of 3, 0 ghosts, written, outage",
      "1 for 2 of 3, 0 ghosts, stopped, outage",
      "2 for 2 of 3, 0 ghosts, written, brief",
      "3 for 3 of 4, 1 ghosts, written, permanent",
      "3 for 3 of 5, 2 ghosts, written, permanent",
      "2 for 3 of 5, 3 ghosts, stopped, permanent",
      "3 for 2 of 3, 0 ghosts, written, brief",
    ]);
  });

  test("is read in under a minute at 200 words a minute", () => {
    expect(TOUR.flatMap(({ text }) => text.split(" ")).length).toBeLessThan(180);
  });
});

describe("a link", () => {
  test("gives back the story and the moment", () => {
    const prepared = { ...FIRST, scenario: writeScenario(findScenario("s5")), seed: 9 };
    const haunted = {
      ...FIRST,
      choices: { ...FIRST_CHOICES, ghosts: 1, silentIds: ["0996"], wait: "healthy" as const },
    };
    for (const story of [randomStory(1), randomStory(2), prepared, haunted])
      for (const atUs of [0, 1, 10e6, 100e6, 12_345_678])
        expect(placeOf(fragmentOf({ story, atUs }))).toEqual({ story, atUs });
  });

  test.each([
    ["x".repeat(LINK_MAX + 1), "limit is 32000"],
    ["colour=red", '"colour" is not one of'],
    ["members=17", "a whole number from 1 to 16"],
    ["members=16&ghosts=1", "at most 16"],
    ["silent=m3", "server IDs such as"],
    ["seed=-1", "a whole number"],
    ["at=1e99", "must be seconds"],
    ["wait=soon", "a time such as 20s"],
    ["wipe=maybe", "yes or no"],
    ["how=gently", 'stop method "gently"'],
    ["ovs=banana", "banana"],
    ["did=1-constructor-m1", "an action such as"],
    ["did=1-kill-m9", "m9"],
    ["did=1-cut-m1", "cut"],
    ['scenario={"version":1', "truncated"],
    ["scenario=7", /./],
  ])("is refused with a reason: %.30s", (fragment, reason) => {
    const read = (): unknown => scenarioOf(placeOf(fragment).story);
    expect(read).toThrow(ScenarioError);
    expect(read).toThrow(reason);
  });
});

test("a pasted status is explained, and becomes choices", () => {
  const { lines, starts } = explain(STATUS_WITH_GHOST);
  expect(lines[0]).toContain("quorum is 3 of 4");
  expect(starts).toMatchObject([{ story: { choices: { members: 3, ghosts: 1, electionTimerMs: 5000 } } }]);
  expect(explain("hello")).toMatchObject({ lines: [expect.stringContaining("No cluster/status")], starts: [] });
  expect(() => explain("x".repeat(9_000_000))).toThrow("more than 8388608 characters");
});

test("a silent server keeps its real id, and may be only down", () => {
  const { headline, tone, lines, starts } = explain(STATUS_ONE_DOWN);
  expect({ headline, tone }).toEqual({ headline: "Warning", tone: "bad" });
  expect(lines).toContainEqual(expect.stringMatching(/^Not responding: 0996\. If .* only down/));
  const story = starts[0]?.story as Story;
  expect(story.choices).toEqual({
    ...FIRST_CHOICES,
    members: 2,
    ghosts: 1,
    electionTimerMs: 2000,
    silentIds: ["0996"],
  });
  const player = new Player(story);
  expect(player.momentAt(5e6).members[2]).toMatchObject({ name: "m3", state: "down" });
  expect(player.overview.answer.lines[0]).toMatch(/0996 \(here m3\) as down.* bring it back/);
  expect(player.overview.answer.lines.at(-1)).toBe("To recover: start m3.");
  const kicked = new Player({ ...story, choices: { ...story.choices, kick: true } });
  expect(kicked.overview.answer.lines[0]).toContain("as permanently gone");
  expect(kicked.run.quorum.configured).toBe(2);
});

test("a log that decides the verdict of a paste is mentioned", () => {
  expect(explain(`${STATUS_WITH_GHOST}panic: no memory\n`).lines.at(-1)).toContain("also contains logs");
});

test("a status without its last line is called cut short, and is not simulated", () => {
  const { lines, starts, tone } = explain(STATUS_WITH_GHOST.replace(/.*\n$/, ""));
  expect({ starts, tone }).toEqual({ starts: [], tone: "neutral" });
  expect(lines[0]).toContain("truncated");
});

const wipedIn = (story: Story): string[] =>
  scenarioOf(story).steps.flatMap(({ action }) => (action.do === "wipe" ? [action.target] : []));

test("an ID at the address of a running member is stale, and its server is not to be started", () => {
  const story = explain(STATUS_WITH_GHOST).starts[0]?.story as Story;
  expect(story.choices.silentIds).toBeUndefined();
  expect(wipedIn(story)).toEqual(["m4"]);
  expect(new Player(story).overview.answer.lines.join("\n")).not.toContain("start m4");
});

test("of a stale ID and a server that is down, only the first is wiped, also through a link", () => {
  const down = "    eeee (eeee at tcp:10.0.0.4:6643) next_index=12 match_index=11 last msg 3600000 ms ago\n";
  const story = explain(STATUS_WITH_GHOST + down).starts[0]?.story as Story;
  expect(story.choices).toMatchObject({ members: 3, ghosts: 2, silentIds: ["eeee"] });
  expect(wipedIn(story)).toEqual(["m5"]);
  expect(wipedIn(placeOf(fragmentOf({ story, atUs: 0 })).story)).toEqual(["m5"]);
});

test("the advised wait ends with a warning if a server may be only down", async () => {
  const { text } = await new Service().advise({ ...FIRST_CHOICES, downMs: 2000, ghosts: 1, silentIds: ["0996"] });
  expect(text.slice(-IF_ONLY_DOWN.length)).toBe(IF_ONLY_DOWN);
});
