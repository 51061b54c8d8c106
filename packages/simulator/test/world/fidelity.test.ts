/** Details of real servers and of TCP that decide how some schedules end. */
import { expect, test } from "vitest";
import { parseScenario, type Run, simulate } from "../../src/index.ts";

function run(
  schedule: readonly string[],
  { seed = 1, profile = "3.1.0", trace = "story" as "story" | "full", timer = "1s", forS = 40 } = {},
): Run {
  const steps = schedule.map((step) => `  - { ${step} }\n`).join("");
  const cluster = `{ members: 3, timer: ${timer}, profile: "${profile}" }`;
  const text = `version: 1\nname: f\ncluster: ${cluster}\nschedule:\n${steps}run: { for: ${forS}s }\n`;
  return simulate(parseScenario(text), { seed, trace });
}
const SEEDS = Array.from({ length: 16 }, (_, i) => i + 1);

test("ids decide who takes over from a leader that exits, and they differ from seed to seed", () => {
  const heirs = SEEDS.map((seed) => run(["at: 5s, stop: m1, how: exit"], { seed, forS: 10 }).leader);
  expect(new Set(heirs)).toEqual(new Set(["m2", "m3"]));
});

/** When messages of one member to another are sent, or sent again, in seconds. */
const sent = ({ trace }: Run, from: string, to: string, fromS: number): number[] =>
  trace.flatMap((event) =>
    event.type === "message" && event.from === from && event.to === to && event.atUs >= fromS * 1e6
      ? [event.atUs / 1e6]
      : [],
  );

test("after a cut, everything waits for the retransmission of what was lost first", () => {
  const r = run(["at: 10s, cut: [m1, m2], for: 1s"], { trace: "full", timer: "5s", forS: 14 });
  const [first = 0, ...rest] = sent(r, "m1", "m2", 10);
  // The first message is lost within 0.11 s; it is sent again 0.21, 0.42, 0.84 and 1.68 s after that.
  expect(first).toBeGreaterThan(11.67);
  expect(first).toBeLessThan(11.8);
  expect(rest.filter((at) => at === first).length).toBeGreaterThan(5);
});

test("a session whose data is still held up after the cut is ended for its silence", () => {
  const r = run(["at: 10s, cut: [m1, m2], for: 3500ms"], { trace: "full" });
  const ended = r.trace.find((event) => event.type === "session" && !event.up && event.atUs > 13.5e6);
  expect(ended?.atUs).toBeLessThan(16e6);
});

test("a server that was frozen reads the heartbeats in its sockets before it stands for election", () => {
  for (const seed of SEEDS) {
    // An fsync that ends while it is frozen wakes it first.
    const { trace } = run(["at: 4s, slow-disk: m2, fsync: 90ms", "at: 5050ms, pause: m2, for: 3s"], { seed, forS: 10 });
    expect(trace.filter((event) => event.type === "election")).toEqual([]);
  }
});

test("a server that was frozen reads what a peer sent before it died", () => {
  const r = run(["at: 5s, pause: m3, for: 2s", "at: 6500ms, stop: m1", "at: 6500ms, stop: m2"], { forS: 10 });
  const [m1, , m3] = r.members;
  expect(m3!.logEnd).toBeGreaterThan(m1!.logEnd - 3);
});

test("advice: members that are all leaving never elect a leader, and a restart heals that", () => {
  const { verdict } = run(["at: 5s, leave: all"]);
  expect(verdict).toMatchObject({
    word: "outage",
    recovery: expect.stringMatching(/^restart m1, m2, m3 .*cluster\/leave/),
  });
  expect(run(["at: 5s, leave: all", "at: 20s, restart: all, down: 1s"], { forS: 60 }).leader).toBeDefined();
});

test("advice: without any file there is nothing to count", () => {
  expect(run(["at: 5s, wipe: all"]).verdict).toEqual({
    word: "permanent",
    text: expect.stringContaining("no member has a database file"),
    recovery: "restore the database from a backup",
  });
});
