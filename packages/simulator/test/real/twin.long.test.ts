/** The shipped schedules on real ovsdb-servers: what must be equal is equal. `ovnha sim twin` compares times too. */
import { ServerProcess } from "@ovnha/server";
import { realOvs } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { canNetns } from "../../src/twin/edge/networks.ts";
import { ovsVersion } from "../../src/twin/edge/commands.ts";
import { compare, simulated } from "../../src/twin/edge/compare.ts";
import { runReal } from "../../src/twin/edge/run.ts";
import { findScenario, parseScenario } from "../../src/index.ts";

/**
 * Those that take about a minute; `ovnha sim twin` runs every one that processes can. The pauses of s7, s22 and s23 agree only on
 * an idle machine. s12 needs Open vSwitch 2.16, and s23 is unconfirmed on 3.4.6.
 */
const IN_CI = ["s1", "s2", "s3", "s4", "s5", "s6", "s7", "s8", "s12", "s14", "s15", "s17", "s22", "s23"];
/** Those that cut links or move addresses. */
const IN_NETWORKS = ["s9", "s10", "s11"];

/** s21 takes three minutes: the same in less, with a group that is slower than the other. */
const TWO_DATABASES = parseScenario(`version: 1
name: two-databases
cluster: { members: 3 }
groups: [{ name: nb, timer: 1s }, { name: sb, timer: 2s, rate: 5/s }]
schedule:
  - { at: 2s, restart: m1, how: kill, down: 12s }
  - { at: 4s, restart: m2, how: kill, down: 16s }
  - { at: 12s, expect: { leader: false } }
run: { for: 3m }
`);

describe.skipIf(realOvs() === "skip")("real servers do as the simulator says", () => {
  const scenarios = [...IN_CI, ...(canNetns() ? IN_NETWORKS : [])].map((name) => [name, findScenario(name)] as const);
  scenarios.push(["two databases on the same hosts", TWO_DATABASES]);

  test.concurrent.each(scenarios)("%s", { timeout: 400_000 }, async (_name, scenario) => {
    const real = await runReal(scenario, { launcher: ServerProcess, keep: false });
    const rows = compare(real, await simulated(scenario, ovsVersion() ?? "", 100));
    expect(rows.filter(({ agrees, isTime }) => !agrees && !isTime)).toEqual([]);
    expect(rows.length).toBeGreaterThan(3);
  });
});
