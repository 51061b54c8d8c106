import { expect, test, vi } from "vitest";
import { type Agent, scenario, simulate, sweep } from "../src/index.ts";

test("a sweep reads numeric strings as numbers", async () => {
  using _warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  const idle = scenario("idle").members(3).for("10s").build();
  const fromStrings = await sweep(idle, { seeds: "2", firstSeed: "3", workers: 1 } as never);
  expect(fromStrings).toEqual(await sweep(idle, { seeds: 2, firstSeed: 3, workers: 1 }));
});

test("a sweep runs its agents in every seed, even if it is large enough for worker processes", async () => {
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  const start = vi.fn<Agent["start"]>(() => () => [{ do: "stop", target: "all", how: "kill" }]);
  const agents = [{ name: "saboteur", everyMs: 2000, start }];
  const idle = scenario("idle").for("10s").build();
  const { words, outageMs, worstSeed } = await sweep(idle, { seeds: 40, workers: 2, agents });
  expect(start).toHaveBeenCalledTimes(40);
  expect(words.outage).toBe(40);
  expect(simulate(idle, { seed: worstSeed, agents }).longestOutageUs / 1000).toBe(outageMs.max);
  expect(warn).not.toHaveBeenCalled();
});
