/** Public reports in which Southbound is healthy and a chassis does not follow it. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { observe } from "@ovnha/cluster";
import { reachOf, readContested } from "@ovnha/cluster/internal";
import { Examiner, SiteMemory, stateFolder } from "@ovnha/operations";
import { localRunner } from "@ovnha/runner";
import { realOvs, runCommand, waitFor } from "@ovnha/testkit";
import type { Loopback } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";
import { ctl, doctor, end, logs, startNorthd, startOvn, startSwitch } from "./support.ts";

async function registers(lab: Loopback, name: string): Promise<void> {
  await ctl(lab, "sb", "wait-until", "Chassis", name);
}

/** Only one release is installed, so this returns a copy of ovn-controller that reports another one. */
async function ofOtherRelease(folder: string): Promise<string> {
  const installed = (await runCommand("sh", ["-c", "command -v ovn-controller"])).trim();
  const version = /\d+\.\d+\.\d+/.exec(await runCommand(installed, ["--version"]))?.[0] ?? "";
  const other = version.replace(/\d$/, (digit) => String((Number(digit) + 1) % 10));
  const path = join(folder, "ovn-controller");
  writeFileSync(path, readFileSync(installed, "latin1").replaceAll(version, other), {
    encoding: "latin1",
    mode: 0o700,
  });
  return path;
}

describe.skipIf(realOvs() === "skip")("reports about chassis", { timeout: 240_000 }, () => {
  // https://github.com/canonical/hotsos/issues/719
  test("an upgraded ovn-controller waits for an ovn-northd of its own release", async () => {
    const lab = await startOvn();
    startNorthd(lab, "m1");
    const chassis = await startSwitch(lab, "m2", "hv2");
    await chassis.vsctl("set", "open", ".", "external_ids:ovn-match-northd-version=true");
    const old = chassis.startController();
    await registers(lab, "hv2");
    await ctl(lab, "nb", "--wait=hv", "sync");
    await end(old.child);
    await logs(chassis.startController(await ofOtherRelease(lab.folder)).log, /mismatch with northd version/);
    await ctl(lab, "nb", "--wait=sb", "ls-add", "waiting");

    const { code, said } = await doctor(lab);
    expect(code).not.toBe(0);
    expect(said).toContain("ovn-match-northd-version");

    await chassis.vsctl("set", "open", ".", "external_ids:ovn-match-northd-version=false");
    await ctl(lab, "nb", "--wait=hv", "sync");
    expect((await doctor(lab)).said).not.toContain("ovn-match-northd-version");
  });

  // https://github.com/vexxhost/atmosphere/issues/745
  test("a host returns with a new system-id, and its old Chassis row keeps it from registering", async () => {
    const lab = await startOvn();
    startNorthd(lab, "m1");
    const chassis = await startSwitch(lab, "m2", "before-reboot");
    const old = chassis.startController();
    await registers(lab, "before-reboot");
    await ctl(lab, "nb", "--wait=hv", "sync");
    await end(old.child);
    await chassis.vsctl("set", "open", ".", "external_ids:system-id=after-reboot");
    await logs(chassis.startController().log, /Encap.* to have identical values/);
    await ctl(lab, "nb", "--wait=sb", "ls-add", "waiting");

    const { code, said } = await doctor(lab);
    expect(code).not.toBe(0);
    expect(said).toMatch(/system-id.*chassis-del/);

    await ctl(lab, "sb", "chassis-del", "before-reboot");
    await registers(lab, "after-reboot");
    await ctl(lab, "nb", "--wait=hv", "sync");
    expect((await doctor(lab)).said).not.toContain("chassis-del");
  });

  // https://github.com/ovn-kubernetes/ovn-kubernetes/issues/635
  test("two chassis take one port from each other without end", async () => {
    const lab = await startOvn();
    startNorthd(lab, "m1");
    const [owner, intruder] = await Promise.all([startSwitch(lab, "m2", "hv2"), startSwitch(lab, "m3", "hv3")]);
    for (const { vsctl } of [owner, intruder])
      await vsctl("add-port", "br-int", "vm", "--", "set", "interface", "vm", "external_ids:iface-id=port0");
    intruder.startController();
    await logs(owner.startController().log, /Changing chassis for lport port0/, 2);

    const { code, said } = await doctor(lab);
    expect(code).not.toBe(0);
    expect(said).toMatch(/port-contested.*port0.*hv2.*hv3.*iface-id/);

    // Over ssh and in pods, ovsdb-client watches the claims.
    const near = reachOf(lab.site, new AbortController().signal);
    const far = [...near.targets].map(
      ([name, all]) =>
        [name, all.map((each) => ({ ...each, runner: localRunner(), inside: each.remotes[0], remotes: [] }))] as const,
    );
    const first = await observe(lab.site);
    using exporter = new Examiner(lab.site, {
      memory: new SiteMemory(lab.site, stateFolder(lab.site, lab.environment)),
    });
    const exported = async (): Promise<string[]> => (await exporter.sample(1_000)).notices.map((notice) => notice.code);
    await exported();
    for (let count = 0; count < 2; count++) await ctl(lab, "nb", "--wait=sb", "sync");
    expect(await readContested({ ...near, targets: new Map(far) }, first, await observe(lab.site))).toEqual([
      { port: "port0", chassis: ["hv2", "hv3"] },
    ]);

    await waitFor(async () => (await exported()).includes("port-contested"), {
      what: "the exporter's notice",
      pauseMs: () => 1_000,
    });

    await intruder.vsctl("remove", "interface", "vm", "external_ids", "iface-id");
    const id = (await ctl(lab, "sb", "get", "Chassis", "hv2", "_uuid")).trim();
    await ctl(lab, "sb", "wait-until", "Port_Binding", "port0", `chassis=${id}`);
    await ctl(lab, "nb", "--wait=hv", "sync");
    expect((await doctor(lab)).said).not.toContain("port-contested");
  });
});
