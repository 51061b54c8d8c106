/** When the keeper checks the protection, and which changes it reports. */
import type { ProtectionPart } from "@ovnha/operations";
import { expect, test } from "vitest";
import { ProtectionWatch } from "../../src/keep/protection.ts";

type State = ProtectionPart["state"];

async function poll(watch: ProtectionWatch, seconds: number, state: State): Promise<string> {
  const parts = [{ name: "offsite", state, text: "" }] as const;
  return (await watch.poll(seconds * 1_000, async () => ({ parts, backups: "none" }))).map(({ event }) => event).join();
}

test.each<[State[], string[]]>([
  [["failing", "working", "failing", "unknown", "unknown"], []],
  [["failing", "failing", "unknown", "failing", "failing"], ["protection-lost"]],
  [["failing", "failing", "not-set-up", "working"], ["protection-lost"]],
  [
    ["failing", "failing", "working", "working", "failing", "failing"],
    ["protection-lost", "protection-restored", "protection-lost"],
  ],
])("%j is reported as %j", async (states, expected) => {
  const watch = new ProtectionWatch([], 0);
  const events: string[] = [];
  for (const [index, state] of states.entries()) events.push(await poll(watch, (index + 1) * 600, state));
  expect(events.filter(Boolean)).toEqual(expected);
});

test("only a notice about the backups brings a check forward", async () => {
  const watch = new ProtectionWatch([], 0);
  watch.notices([{ code: "chassis-stale" }]);
  await watch.poll(100_000, () => Promise.reject(new Error("not due")));
  watch.notices([{ code: "offsite-lagging" }]);
  expect(await poll(watch, 100, "failing")).toBe("");
  expect(await poll(watch, 129, "failing")).toBe("");
  expect(await poll(watch, 130, "failing")).toBe("protection-lost");
});

test("a restarted keeper reports the return, but not the same loss", async () => {
  const watch = new ProtectionWatch(["offsite"], 0);
  for (const seconds of [0, 120]) expect(await poll(watch, seconds, "failing")).toBe("");
  expect(await poll(watch, 240, "working")).toBe("protection-restored");
});
