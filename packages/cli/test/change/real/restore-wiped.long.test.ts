/** The only member has lost its disk, and serves a new cluster. The site file does not name the folder of the backups. */
import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { planRestore, readSource, stateFolder, surveyRestore } from "@ovnha/operations";
import { realOvs } from "@ovnha/testkit";
import { fault, type Loopback, startLoopback, writesOn } from "@ovnha/testkit/loopback";
import { describe, expect, it, onTestFinished } from "vitest";
import { startNorthd } from "../../reports/support.ts";
import { addSets, expectRun, expectTranslation, startWriter } from "./under-load.ts";

async function wiped(strayRows: number): Promise<{ lab: Loopback; backups: string }> {
  const lab = await startLoopback({ members: 1 });
  onTestFinished(() => lab[Symbol.asyncDispose]());
  startNorthd(lab, "m1");
  await addSets(lab.server("m1"), "real", 1_500);
  await expectTranslation(lab, "first");
  const backups = join(lab.folder, "backups");
  mkdirSync(backups);
  await expectRun(lab, `backup take --into ${backups}`, 0);
  await expectRun(lab, "recover --yes", 0);
  await fault(lab, "second-bootstrap");
  await addSets(lab.server("m1"), "stray", strayRows);
  startWriter(lab.server("m1"), "steady");
  return { lab, backups };
}

/** Returns the restore that `recover` advises, for these backups. */
async function advisedRestore(lab: Loopback, backups: string): Promise<string> {
  const said = await expectRun(lab, "recover --yes", 1);
  const [, advised = ""] = /`ovnha (restore [^`]*)`/.exec(said) ?? [];
  expect(advised, said).toMatch(/^restore BACKUP --site \S+$/);
  return `restore ${backups} --yes`;
}

async function expectRealRows(lab: Loopback): Promise<void> {
  const names = await writesOn(lab.server("m1"));
  expect([names.includes("real_0"), names.includes("stray_0")]).toEqual([true, false]);
  await expectTranslation(lab, "restored");
}

describe.skipIf(realOvs() === "skip")("a restore over a wiped member", { timeout: 400_000 }, () => {
  it("needs no flag while the new cluster is small", async () => {
    const { lab, backups } = await wiped(1);
    expect(await expectRun(lab, await advisedRestore(lab, backups), 0)).toContain("wiped members have bootstrapped");
    await expectRealRows(lab);
  });

  it("asks for one flag if the new cluster is large, also in a program", async () => {
    const { lab, backups } = await wiped(1_500);
    const paths = readdirSync(backups).filter((name) => /^OVN_Northbound.*\.db(\.gz|\.zst)?$/.test(name));
    const sources = await Promise.all(paths.map((name) => readSource(join(backups, name))));
    const facts = await surveyRestore(lab.site, { sources, stateFolder: stateFolder(lab.site, lab.environment) });
    expect(planRestore(lab.site, facts).blockers.map(({ code }) => code)).toEqual(["SECOND_CLUSTER"]);
    // The flags that earlier releases asked for still do.
    expect(planRestore(lab.site, facts, { accept: ["SOURCE_CLUSTER", "STILL_ALIVE"] }).blockers).toEqual([]);

    const advised = await advisedRestore(lab, backups);
    expect(await expectRun(lab, advised, 1)).toContain("--accept second-cluster");
    await expectRun(lab, `${advised} --accept second-cluster`, 0);
    await expectRealRows(lab);
  });
});
