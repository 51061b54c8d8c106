/** The exporter's test writes must not fill the history that servers keep for clients. */
import { expect, onTestFinished, test, vi } from "vitest";
import { PacedProbes } from "../../src/examine/edge/paced-probes.ts";

test("an hour of scrapes writes 12 times, also while the write to another database fails and is repeated", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const target = { table: "T", column: "c", row: "" };
  const good = { type: "committed", remote: "", latencyMs: 3, indexBefore: 1, indexAfter: 2, target } as const;
  const bad = { type: "failed", remote: "", afterMs: 1, why: "", isSent: false } as const;
  const written: string[] = [];
  const probes = new PacedProbes(async (databases = ["good", "bad"]) => {
    written.push(...databases);
    return databases.map((database) => ({ ...(database === "good" ? good : bad), database }));
  });
  for (let scrape = 0; scrape < 360; scrape++) {
    expect(await probes.read()).toMatchObject([
      { database: "good", type: "committed", latencyMs: 3 },
      { database: "bad", type: "failed" },
    ]);
    vi.advanceTimersByTime(10_000);
  }
  expect(["good", "bad"].map((name) => written.filter((database) => database === name).length)).toEqual([12, 180]);
});
