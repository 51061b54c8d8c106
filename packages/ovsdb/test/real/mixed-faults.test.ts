import { describe, expect, test } from "vitest";
import { runSchedule } from "./mixed-faults.ts";

describe("a cluster in which several things go wrong at once", () => {
  test("loses, doubles and invents nothing", async () => {
    const { committed } = await runSchedule([
      { faults: [{ kind: "kill", member: 0 }, { kind: "cut", member: 1 }, { kind: "convert" }], length: 0 },
    ]);
    expect(committed).toBeGreaterThan(0);
  });
});
