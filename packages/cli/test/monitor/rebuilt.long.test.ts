/** Southbound is rebuilt by hand from its own file. Its new log is shorter than the one that ovn-northd remembers. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { realOvs, runCommand, waitFor } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { OvnSite } from "./ovn-site.ts";

async function rebuild(site: OvnSite, key: "nb" | "sb", keepsRows: boolean): Promise<void> {
  for (let number = 0; number < 12; number++) await site.nbctl("--wait=sb", "ls-add", `sw${number}`);
  await Promise.all(site.names.map((name) => site.stop(`${name} ${key}`)));
  const source = join(site.folder, "standalone.db");
  await runCommand("ovsdb-tool", ["cluster-to-standalone", source, site.at("m1", `${key}.db`)]);
  for (const name of site.names) rmSync(site.at(name, `${key}.db`));
  await site.create(key, keepsRows ? source : undefined);
  const isRefused = (): boolean => readFileSync(site.at("m1", "ovn-northd.log"), "utf8").includes("stale data");
  await waitFor(isRefused, { what: "ovn-northd to refuse the cluster", deadlineMs: 40_000 });
}

describe.skipIf(realOvs() === "skip")("ovn-northd refuses a rebuilt cluster", { timeout: 240_000 }, () => {
  test("doctor and the exporter say so, and the advice repairs it", async () => {
    const site = await OvnSite.start(3);
    await rebuild(site, "sb", true);
    const { code, out } = await site.ovnha("doctor");
    expect(out.replaceAll(/\s+/g, " ")).toContain("northd-stale: ovn-northd on m1 is rejecting Southbound");
    expect(out).not.toMatch(/Nothing is wrong/);
    expect(out.match(/→/g)).toBeNull();
    expect(code).toBe(2);
    const metrics = (await site.ovnha("metrics")).out;
    expect(metrics).toContain("\novn_northd_up 0\n");
    expect(metrics).toContain('ovn_notice{code="northd-stale",severity="critical"} 1');
    await site.follow((await site.judge("status")).notices[0]);
    await site.works();
  });

  test("an empty Northbound is not a reason for a reset, which would erase Southbound", async () => {
    const site = await OvnSite.start(3);
    await rebuild(site, "nb", false);
    const { notices } = await site.judge("status");
    expect(notices).toMatchObject([{ code: "northd-stale", remedy: expect.stringContaining("Do not reset") }]);
    expect((await site.ovnha("recover", "--yes")).code).toBe(1);
    expect(await site.sbctl("list", "Datapath_Binding")).toContain("sw11");
  });
});
