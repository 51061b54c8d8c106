/** With a real ovs-vswitchd. For another release, put its programs first on the PATH, and set OVNHA_LAB_OVS. */
import { readFileSync } from "node:fs";
import { spawnSync } from "node:child_process";
import { isDeepStrictEqual } from "node:util";
import { describe, expect, test } from "vitest";
import { parseJsonExact, parseSchema } from "../../src/core.ts";
import { InterfaceError, VSwitch } from "../../src/vswitch/edge/index.ts";
import { addBridge, HAS_SWITCH, SCHEMA, startSwitch } from "./switch.ts";

describe.skipIf(!HAS_SWITCH)("Open vSwitch", () => {
  test("has the tables and columns of the generated types", ({ skip }) => {
    const installed = parseSchema(parseJsonExact(readFileSync(SCHEMA, "utf8")));
    if (!["8.3.1", "8.8.0"].includes(installed.version ?? "")) skip("this is not the schema of a known release");
    const differing = [...installed.tables.values()].flatMap(({ name, columns }) =>
      [...columns.values()]
        .filter((column) => !isDeepStrictEqual(column, VSwitch.parsed.tables.get(name)?.columns.get(column.name)))
        .map((column) => `${name}.${column.name}`),
    );
    // The newer release allows one prefix more.
    expect(differing).toEqual(installed.version === "8.3.1" ? ["Flow_Table.prefixes"] : []);
  });

  test("has a port after the wait, and counts its packets as bigint", async () => {
    await using ovs = await startSwitch();
    await addBridge(ovs.db, "br0", { p1: "dummy" });
    await ovs.db.waitForVswitchd({ interfaces: ["p1"] });
    await ovs.appctl("netdev-dummy/receive", "p1", "ff".repeat(64));
    await using replica = await ovs.db.replicate({ Interface: ["name", "ofport", "statistics"] });
    const row = await replica.Interface.until(({ statistics }) => statistics.get("rx_packets") === 1n);
    expect([row.ofport, row.statistics.get("rx_bytes")]).toEqual([1n, 64n]);
  });

  test("is waited for while it does not run, and across a restart of the database", async () => {
    await using ovs = await startSwitch();
    await ovs.db.waitForVswitchd();
    ovs.vswitchd.kill("SIGSTOP");
    await addBridge(ovs.db, "br0", { p1: "dummy" });
    await expect(ovs.db.waitForVswitchd({ timeoutMs: 200 })).rejects.toThrow(/200 ms.*ovs-vswitchd/);
    await using replica = await ovs.db.replicate({ Open_vSwitch: ["next_cfg"] });
    const before = [...replica.Open_vSwitch][0]?.next_cfg ?? 0n;
    const applied = ovs.db.waitForVswitchd({ interfaces: ["p1"] });
    await replica.Open_vSwitch.until(({ next_cfg }) => next_cfg > before);
    await replica.synced();
    await ovs.server.kill();
    await ovs.server.start();
    ovs.vswitchd.kill("SIGCONT");
    await applied;
    expect(await ovs.appctl("dpif/show")).toMatch(/p1 1\//);
  });

  test("reports a broken interface in the words of ovs-vsctl, and only if it is named", async () => {
    await using ovs = await startSwitch();
    await addBridge(ovs.db, "br0", { good: "dummy", bad: "nonsense" });
    await ovs.db.waitForVswitchd({ interfaces: ["good"] });
    const error = await ovs.db.waitForVswitchd({ interfaces: ["good", "bad", "absent"] }).catch((error) => error);
    expect(error).toBeInstanceOf(InterfaceError);
    expect([error.code, ...error.failures.keys()]).toEqual(["INTERFACE", "bad", "absent"]);
    expect(error.message).toMatch(/"bad": could not open network device bad .*"absent": .* no row/);

    const vsctl = (line: string): string =>
      spawnSync("ovs-vsctl", [`--db=${ovs.server.unix}`, "--timeout=30", ...line.split(" ")]).stderr.toString();
    vsctl("del-port bad");
    expect(vsctl("add-port br0 bad -- set Interface bad type=nonsense")).toContain(error.failures.get("bad"));
  });
});
