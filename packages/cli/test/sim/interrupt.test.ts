/** Ctrl-C: a command prints the results so far, and its exit code says that it was interrupted. */
import { expect, test } from "vitest";
import { parsed, type Ran, runWith } from "../support/terminal.ts";

/** Interrupts a command as soon as it shows progress. */
function interrupted(...args: readonly string[]): Promise<Ran> {
  return runWith({ onProgress: (abort) => abort() }, "sim", ...args);
}

test.each([
  [
    ["sweep", "s1", "--workers", "1", "--seeds", "1000000"],
    /outage \d+ {3}of \d+ runs?[\s\S]*Interrupted: .* \d+ runs?/,
  ],
  [["sweep", "--seeds", "1000000"], /No Raft violation in \d+ random/],
  [["run", "s1", "--compare", "3.1.0"], /shorter in \d+ of \d+ run/],
  [
    // So few runs start no workers; the long test interrupts those.
    ["plan", "--wait", "5s,9s", "--down", "2s", "--seeds", "15"],
    /\nminimum wait[\s\S]*Interrupted: .* \d of 30/,
  ],
  [["sweep", "--every-state", "states=20000000,depth=100"], /\d+ state.*interrupted/],
])("sim %s", async (args, text) => {
  const { code, out } = await interrupted(...args);
  expect(code).toBe(130);
  expect(out).toMatch(text);
});

test("JSON is whole", async () => {
  const { code, out } = await interrupted("sweep", "s1", "--seeds", "1000000", "--workers", "1", "--json");
  expect(code).toBe(130);
  expect(parsed(out)).toMatchObject({ version: 1, scenario: "s1-consecutive-restarts" });
});
