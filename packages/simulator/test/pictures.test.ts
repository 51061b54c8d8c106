/** The pictures say what the run says. */
import { expect, test } from "vitest";
import { findScenario, mermaid, scenario as buildScenario, simulate, storyOf, timeline } from "../src/index.ts";
import { lanesOf } from "../src/picture/lanes.ts";

const scenario = findScenario("s1");
const run = simulate(scenario, { seed: 1, trace: "full" });

test("lanes cover the whole run, without holes, and say who led", () => {
  for (const { stretches } of lanesOf(run)) {
    expect(stretches[0]?.fromUs).toBe(0);
    expect(stretches.at(-1)?.toUs).toBe(run.endUs);
    for (let i = 1; i < stretches.length; i++) expect(stretches[i]?.fromUs).toBe(stretches[i - 1]?.toUs);
  }
  const atEnd = lanesOf(run).filter(({ stretches }) => stretches.at(-1)?.state === "leader");
  expect(atEnd.map(({ member }) => member)).toEqual([run.leader]);
});

test("the timeline has a line for each member, the writes and the scale", () => {
  const lines = timeline(run, 60);
  expect(lines.slice(0, 4).map((line) => line.split(" ")[0])).toEqual(["m1", "m2", "m3", "writes"]);
  expect(lines[3]).toMatch(/·/);
  for (const line of lines.slice(0, 4)) expect(line.length).toBe(67);
});

test("the story tells the faults and the leaders in order, and no more lines than asked for", () => {
  const story = storyOf(run);
  expect(story.join("\n")).toMatch(
    /m1 becomes leader in term 1[\s\S]*m1 is killed[\s\S]*m2 is killed[\s\S]*m3 is killed[\s\S]*becomes leader in term/,
  );
  const short = storyOf(run, { limit: 5 });
  expect(short).toHaveLength(6);
  expect(short[5]).toMatch(/… and \d+ more/);
});

test("attempts that lead to nothing are told once", () => {
  const lost = simulate(findScenario("s5"), { seed: 1 });
  expect(lost.elections).toBeGreaterThan(50);
  expect(storyOf(lost).length).toBeLessThan(60);
});

test("the sequence diagram is one that mermaid reads", () => {
  const [first, ...lines] = mermaid(run).trimEnd().split("\n");
  expect(first).toBe("sequenceDiagram");
  for (const line of lines)
    expect(line).toMatch(/^ {2}(participant m\d|m\d->>m\d: [a-z_]+( t\d+)?|Note over m\d: [^;#<>{}]+)$/);
});

test("the story tells a fault as a sentence, for one member, several members and a link", () => {
  const at10 = buildScenario("faults").for("15s").at("10s");
  const told = [at10.stop("m2"), at10.stop("followers"), at10.cut(["m1", "m2"]), at10.cut(["leader", "m3"])].map(
    (builder) => storyOf(simulate(builder.build()), { fromUs: 10_000_000 })[0]?.replace(/^.*? s {2}/, ""),
  );
  expect(told).toEqual([
    "m2 is killed (SIGKILL)",
    "each of m2 and m3 is killed (SIGKILL)",
    "the link between m1 and m2 is cut",
    "the link between leader and m3 is cut (m1 and m3)",
  ]);
});

test("the story says when writes stop and resume, in the order of time", () => {
  const stopped = simulate(findScenario("s5"), { seed: 1 });
  for (const one of [run, stopped]) {
    const story = storyOf(one, { limit: 10_000 });
    const timesOf = (pattern: RegExp) => story.filter((line) => pattern.test(line)).map(Number.parseFloat);
    const seconds = (us: number) => Number((us / 1e6).toFixed(3));
    expect(one.outages).not.toEqual([]);
    expect(timesOf(/writes stop/)).toEqual(one.outages.map(({ fromUs }) => seconds(fromUs)));
    expect(timesOf(/writes resume/)).toEqual(one.outages.flatMap(({ toUs, healed }) => (healed ? seconds(toUs) : [])));
    expect(timesOf(/./)).toEqual(timesOf(/./).sort((a, b) => a - b));
  }
});

test("the story names the member at which a writer waits after the election", () => {
  const steps = buildScenario("timer")
    .timer("10s")
    .for("70s")
    .at("15s")
    .restart("leader", { down: "35s", how: "powerloss" });
  const story = storyOf(simulate(steps.build(), { seed: 2 })).join("\n");
  expect(story).toMatch(/writes stop.*writer1 sends its writes to m2.*m3 becomes leader.*writes resume after 33/s);
});
