/** A short schedule on real ovsdb-servers and in the simulator; the long tests have the shipped ones. */
import { ServerProcess } from "@ovnha/server";
import { realOvs } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { ovsVersion } from "../../src/twin/edge/commands.ts";
import { compare, simulated } from "../../src/twin/edge/compare.ts";
import { canNetns } from "../../src/twin/edge/networks.ts";
import { whyNot } from "../../src/twin/edge/possible.ts";
import { runReal } from "../../src/twin/edge/run.ts";
import { shippedScenarios } from "../../src/edge/scenarios.ts";
import { findScenario, parseScenario } from "../../src/index.ts";

test.skipIf(realOvs() === "skip")("real servers do as the simulator says", { timeout: 200_000 }, async () => {
  const scenario = parseScenario(`version: 1
name: short
cluster: { members: 3 }
schedule:
  - { at: 1s, stop: leader, how: kill, as: old }
  - { at: 3s, if: old.connected, stop: all }
  - { at: 4s, expect: { leader: true, configured: 3 } }
  - { at: 4s, start: old }
  - { at: 5s, join: m4, via: [m2] }
run: { for: 8s }
`);
  const rows = compare(
    await runReal(scenario, { launcher: ServerProcess, keep: false }),
    await simulated(scenario, ovsVersion() ?? "", 50),
  );
  expect(rows.filter(({ agrees, isTime }) => !agrees && !isTime)).toEqual([]);
  expect(rows.length).toBeGreaterThan(3);
});

test.skipIf(realOvs() === "skip")("single writes, earlier ids and named pauses", { timeout: 200_000 }, async () => {
  const scenario = parseScenario(`version: 1
name: single-writes
cluster: { members: 3 }
schedule:
  - { at: 500ms, write: m2 }
  - { at: 1s, restart: m3, how: kill, down: 500ms, wipe: all, boot: join }
  - { at: 6s, kick: m3, id: earlier }
  - { at: 7s, burst: 20 }
  - { at: 8s, expect: { leader: true, configured: 3 } }
  - { at: 8s, pause: m2, as: frozen }
  - { at: 8500ms, heal: frozen }
  - { at: 9s, stop: m3 }
  - { at: 9500ms, write: m3 }
run: { for: 12s }
`);
  const real = await runReal(scenario, { launcher: ServerProcess, keep: false });
  expect(real.writes).toMatchObject([
    { member: "m2", outcome: "committed" },
    { member: "m3", outcome: "not running" },
  ]);
  const rows = compare(real, await simulated(scenario, ovsVersion() ?? "", 30));
  expect(rows.filter(({ agrees, isTime }) => !agrees && !isTime)).toEqual([]);
  expect(rows.map(({ what }) => what)).toContain("configured at 8 s");
});

test("scenarios that processes cannot run say why", () => {
  const reasons = shippedScenarios().map((scenario) => whyNot(scenario));
  expect(reasons.filter((why) => why === undefined).length).toBeGreaterThanOrEqual(12);
  expect(whyNot(findScenario("s18"))).toContain("power");
  expect(whyNot(findScenario("s21"))).toBeUndefined();
  const cut = parseScenario(
    "version: 1\nname: g\ncluster: { members: 3 }\ngroups: [{ name: nb }, { name: sb }]\nschedule: [{ at: 1s, cut: [m1, m2] }]\n",
  );
  if (canNetns()) expect(whyNot(cut)).toContain("database groups");
  const slow = parseScenario(
    "version: 1\nname: g\ncluster: { members: 3 }\ngroups: [{ name: nb }, { name: sb, snapshot: 4s }]\nschedule: [{ at: 1s, compact: m1 }]\n",
  );
  expect(whyNot(slow)).toContain("snapshots take longer");
  if (!canNetns()) expect(whyNot(findScenario("s10"))).toContain("network namespaces");
});
