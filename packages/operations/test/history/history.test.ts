/**
 * Whatever a site's past, every command keeps the right data or asks, and the commands agree. `OVNHA_HISTORIES` sets the number of
 * random histories, and `OVNHA_SEED` selects other ones.
 */
import { readFileSync } from "node:fs";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import type { History } from "./events.ts";
import { EXAMPLES } from "./examples.ts";
import { PROGRESS } from "./execution.ts";
import { histories } from "./generator.ts";
import { play, type Result } from "./play.ts";
import { describeFailure, shrink } from "./report.ts";

const COUNT = Number(process.env["OVNHA_HISTORIES"] ?? sampleSize(1_500, 40));
const SEED = fc.readConfigureGlobal().seed ?? 1;
const TIMEOUT_MS = 600_000 + 500 * COUNT;
/** A smaller sample can miss a rare event. */
const COMPLETE_COUNT = 1_000;

const EVENTS = [
  ...["install", "uninstall", "wait", "write", "refill", "compact", "wipe", "bootstrap", "start servers"],
  ...["snapshot disks", "return disks", "set clocks", "backup", "schedule backups", "dump", "doctor"],
  ...["accept clusters", "lose saved state", "manual restore", "undo", "put old files back"],
  ...PROGRESS.flatMap((progress) => [`restore until ${progress}`, `recover until ${progress}`]),
  ...["delete", "convert schemas", "renew lock files", "replace member", "host down", "hosts up"],
  ...["manual rebuild", "client restore", "answer until the end", "answer until the first rename"],
  ...["no fault", "one surviving disk", "total wipe", "refill", "interrupted plan"],
];
const OUTCOMES = [
  ...["asks", "has nothing to do", "repairs members", "offers 2 answers", "offers 3 answers"].map(
    (outcome) => `recover ${outcome}`,
  ),
  ...["in use", "backup", "prepared"].map((source) => `recover rebuilds from a file (${source})`),
  ...["does not act", "contain", "rebuild", "restore", "rejoin"].map((action) => `keeper ${action}`),
  ...["restore asks", "restore runs", "catalogue answers no for a discarded cluster"],
];

/** Random histories that have failed, after shrinking. */
const SHRUNK: Record<string, History> = JSON.parse(readFileSync(new URL("shrunk.json", import.meta.url), "utf8"));

test.each(Object.entries({ ...EXAMPLES, ...SHRUNK }))("%s", async (_name, history) => {
  const result = await play(history);
  if (result.violations.length > 0) expect.fail(`\n${describeFailure(result)}`);
  expect(result.log).toHaveLength(history.events.length);
});

describe(`${COUNT} random histories with the seed ${SEED}`, () => {
  const played: (Result & { readonly history: History })[] = [];

  beforeAll(async () => {
    for (const history of await fc.sample(histories, { seed: SEED, numRuns: COUNT }))
      played.push({ ...(await play(history)), history });
  }, TIMEOUT_MS);

  test("every command keeps the right data or asks", { timeout: TIMEOUT_MS }, async () => {
    const failed = played.filter(({ violations }) => violations.length > 0).sort((a, b) => a.log.length - b.log.length);
    const reports: string[] = [];
    for (const kind of new Set(failed.map(({ violations }) => violations[0]!.kind))) {
      const similar = failed.filter(({ violations }) => violations[0]!.kind === kind);
      const shortest = await play(await shrink(similar[0]!.history, kind));
      reports.push(`In ${similar.length} of the histories, ${kind}. For example:\n${describeFailure(shortest)}`);
    }
    if (reports.length > 0) expect.fail(`\n${reports.join("\n\n")}`);
  });

  test("they reach the kinds of events and outcomes, and many last for months", () => {
    const reached = new Set(played.flatMap((result) => [...result.reached]));
    const kinds = [...EVENTS, ...OUTCOMES];
    const missed = kinds.filter((kind) => !reached.has(kind));
    expect(missed.length, missed.join(", ")).toBeLessThanOrEqual(COUNT < COMPLETE_COUNT ? kinds.length / 2 : 0);
    expect(played.filter(({ days }) => days > 60).length).toBeGreaterThan(COUNT / 20);
  });
});
