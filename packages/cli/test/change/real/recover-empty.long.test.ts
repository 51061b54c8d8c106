/** With no file and no backup, following the printed commands ends in a site that works. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs } from "@ovnha/testkit";
import { fault, type Loopback, ovnha } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";
import { control, ctl } from "../../reports/support.ts";
import {
  expectRun,
  expectTranslation,
  expectWritesKept,
  keptFile,
  offeredRecovery,
  startInUse,
  startWriter,
} from "./under-load.ts";

function configure(lab: Loopback, settings: object): void {
  writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), ...settings }));
}

describe.skipIf(realOvs() === "skip")("a database without a file or a backup", { timeout: 300_000 }, () => {
  test("starts empty with consent, and Southbound keeps its rows until Northbound is refilled", async () => {
    const lab = await startInUse();
    const backups = join(lab.folder, "backups");
    mkdirSync(backups);
    configure(lab, { backups, identity: join(lab.folder, "guard/identity.json") });
    const passGuard = (member: string) => expectRun(lab, `backup check-dirs ${member} --remember`, 0);
    // The lab has a third port, "port0".
    for (const port of ["p1", "p2"]) await ctl(lab, "nb", "--wait=sb", "lsp-add", "first", port);
    await expectRun(lab, "status", 0);
    for (const member of lab.members) await passGuard(member);
    for (const member of lab.members) await fault(lab, "wiped", member, ["nb"]);
    writeFileSync(lab.server("m1").file, "unreadable");
    lab.acknowledged.nb.length = 0;
    const writers = ["m1", "m2"].map((member) => startWriter(lab.server(member), member));

    const command = await offeredRecovery(lab);
    expect(command).toBe("recover --accept empty-database --yes");
    const said = await expectRun(lab, command, 1);
    expect(said).toContain("--resynchronized");
    expect(said).not.toMatch(/source file|has not lost|--accept empty-database/);
    expect(await expectRun(lab, "status", 2)).toContain("plan-unfinished: ovn-northd is paused");
    const [, plan = ""] = /ovnha-restore-(\w+)/.exec(said) ?? [];
    expect(readFileSync(keptFile(lab.server("m1"), plan), "utf8")).toBe("unreadable");
    expect(await control(lab.server("m1"), "cluster/status", "OVN_Northbound")).toContain("Election timer: 2000");
    await ctl(lab, "nb", "ls-add", "refilled");
    // Another machine must not end the wait either.
    rmSync(join(lab.folder, "operator"), { recursive: true });
    await expectRun(lab, "recover --yes", 1);
    expect(await ctl(lab, "sb", "list", "Datapath_Binding")).toContain("first");

    await ctl(lab, "nb", "lsp-add", "refilled", "p1");
    expect(await expectRun(lab, "recover --resynchronized --yes", 1)).toContain("lacks 2 of the 3 ports");
    expect(await ctl(lab, "sb", "list", "Port_Binding")).toContain("port0");
    await ctl(lab, "nb", "lsp-add", "refilled", "p2");
    expect(await expectRun(lab, "recover --resynchronized --yes", 0)).toContain("Loses connectivity of 1 of 3 ports");
    await expectTranslation(lab, "later");
    await expectWritesKept(lab, writers);
    for (const member of lab.members) await passGuard(member);
    await expectRun(lab, "backup take", 0);
    expect((await ovnha(lab, ["doctor"])).output).not.toMatch(/critical|content-lost|data-replaced|MAY BE EMPTY/);
  });
});
