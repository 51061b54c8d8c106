/** Which listeners a restore keeps, and which members an operation need not verify. */
import { expect, test } from "vitest";
import { isTakenOut } from "../../src/execute/client-addresses.ts";
import type { StepEffect } from "../../src/plan/effect.ts";
import type { Plan } from "../../src/plan/plan.ts";
import { initialState } from "../../src/plan/progress.ts";
import { settingsToKeep } from "../../src/plan/server-settings.ts";
import { step } from "../../src/plan/step.ts";

test.each([
  ["ptcp:6641:10.0.0.1", "ptcp:6641", true, false],
  ["ptcp:6641", "ptcp:6641:0.0.0.0", true, false],
  ["ptcp:6641", "ptcp:6641:10.0.0.1", true, true],
  ["ptcp:6641:[::]", "ptcp:6641", true, true],
  ["ptcp:16641", "ptcp:6641", false, true],
  ["pssl:6641", "ptcp:6641", false, true],
  ["ptcp:6641", "pssl:6641", true, true],
  ["ptcp:6641", "pssl:6641", false, false],
])("current %s, backup %s, used by the site: %s; kept: %s", (target, stored, servesSite, isKept) => {
  const current = { listeners: [{ target, columns: {}, servesSite }] };
  const backup = { connections: [{ uuid: "", columns: { target: stored } }], ssl: [] };
  expect(settingsToKeep(current, backup)).toEqual(isKept ? current : undefined);
});

const m1 = { database: "OVN_Northbound", member: "m1" };
const stop: StepEffect = { ...m1, type: "stop" };

test.each<[string, boolean, StepEffect[]]>([
  ["is stopped", true, [stop]],
  ["leaves", true, [{ ...m1, type: "leave" }]],
  ["is kicked", true, [{ ...m1, member: "m2", type: "kick", serverId: "aaaa" }]],
  ["kicks another server", false, [{ ...m1, type: "kick", serverId: "bbbb" }]],
  ["is started again", false, [stop, { ...m1, type: "start" }]],
  ["is not involved", false, [{ ...stop, member: "m2" }]],
])("a member that %s is exempt: %s", (title, isExempt, effects) => {
  const plan = { steps: [step({ id: "stop", phase: "stop", title, effects })] } as unknown as Plan;
  const state = { ...initialState(plan), steps: new Map([["stop", "done" as const]]) };
  expect(isTakenOut(plan, state, "m1", "aaaa1111")).toBe(isExempt);
});
