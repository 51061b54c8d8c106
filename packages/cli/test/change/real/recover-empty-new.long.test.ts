/** Sites that have never had a database get an empty one from `ovnha recover`. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { realOvs, runCommand } from "@ovnha/testkit";
import { emptyLoopback } from "@ovnha/testkit/loopback";
import { describe, expect, onTestFinished, test } from "vitest";
import { ctl, startNorthd } from "../../reports/support.ts";
import { expectRun, expectTranslation, offeredRecovery } from "./under-load.ts";

describe.skipIf(realOvs() === "skip")("an empty database", { timeout: 300_000 }, () => {
  test("of a new site is created after an undo too, with both databases at once", async () => {
    const lab = await emptyLoopback();
    onTestFinished(() => lab[Symbol.asyncDispose]());
    for (const key of lab.keys) writeFileSync(lab.server("m1", key).file, "");
    for (const key of lab.keys) for (const member of ["m2", "m3"]) await lab.server(member, key).service("start");
    startNorthd(lab, "m3");
    const command = "recover --accept empty-database --accept southbound-erased --yes";
    await expectRun(lab, command, 0);

    await expectRun(lab, "recover --undo --accept lose-writes --yes", 0);
    expect(readFileSync(lab.server("m1").file, "utf8")).toBe("");
    expect(await offeredRecovery(lab)).toContain("--accept empty-database");
    await expectRun(lab, command, 0);
    await expectTranslation(lab, "first");
  });

  test("stays standalone beside a standalone one", async () => {
    const lab = await emptyLoopback({ members: 1 });
    onTestFinished(() => lab[Symbol.asyncDispose]());
    const [north, south] = [lab.server("m1", "nb"), lab.server("m1", "sb")];
    await runCommand("ovsdb-tool", ["create", north.file, north.schema]);
    await north.join();
    await ctl(lab, "nb", "ls-add", "kept");
    startNorthd(lab, "m1");
    expect(existsSync(south.file)).toBe(false);

    await expectRun(lab, await offeredRecovery(lab), 0);
    expect(await south.row()).toMatchObject({ model: "standalone" });
    await expectTranslation(lab, "later");
    expect(await ctl(lab, "sb", "list", "Datapath_Binding")).toContain("kept");
  });
});
