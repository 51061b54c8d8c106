/** Clients go on writing to an accidental cluster while the operator reads the plan, and between two runs. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { execute, prepareRecovery } from "@ovnha/operations";
import { realOvs } from "@ovnha/testkit";
import { fault, type Loopback, writesOn } from "@ovnha/testkit/loopback";
import { describe, expect, it } from "vitest";
import { addSets, expectRun, expectTranslation, keptFile, startInUse, startWriter } from "./under-load.ts";

/** Only m3 has the real Northbound of about 1,000 rows. m1 and m2 have a new one with a few. */
async function founding(): Promise<Loopback> {
  const lab = await startInUse();
  await addSets(await lab.leader(), "real", 1_000);
  await lab.writeToAll();
  await fault(lab, "power-cut");
  for (const member of ["m1", "m2"]) await fault(lab, "wiped", member);
  for (const key of lab.keys) {
    for (const member of ["m1", "m2"]) await lab.server(member, key).join();
    await lab.server("m3", key).service("start");
  }
  await addSets(lab.server("m1"), "early", 2);
  return lab;
}

const prepare = (lab: Loopback) =>
  prepareRecovery(lab.site, { stateFolder: join(lab.folder, "another operator"), variationsMax: 1 });

async function expectRealRows(lab: Loopback): Promise<void> {
  await expectTranslation(lab, "after");
  const names = await writesOn(await lab.leader());
  expect([names.includes("real_999"), names.includes("stray_0")]).toEqual([true, false]);
}

describe.skipIf(realOvs() === "skip")("an accidental cluster that grows", { timeout: 300_000 }, () => {
  it("is given up as agreed, and its file has all that was written", async () => {
    const lab = await founding();
    const writer = startWriter(lab.server("m1"), "steady");
    const { plan, site } = await prepare(lab);
    expect(plan.losses[0]).toContain("any later writes (its database file is kept)");
    await addSets(lab.server("m1"), "stray", 2_000);
    expect(await execute(plan, { site, takesBack: true })).toMatchObject({ outcome: "done" });
    await expectRealRows(lab);
    await writer.stop();
    const kept = ["m1", "m2"].map((member) => readFileSync(keptFile(lab.server(member), plan.id), "utf8")).join();
    const present = await writesOn(await lab.leader());
    const written = ["stray_1999", ...writer.acknowledged];
    expect(written.filter((name) => !kept.includes(`"${name}"`) && !present.includes(name))).toEqual([]);
  });

  it("needs new consent if it has stayed in service after an abandoned plan", async () => {
    const lab = await founding();
    startWriter(lab.server("m1"), "steady");
    const { plan, site } = await prepare(lab);
    await addSets(lab.server("m1"), "stray", 2_000);
    // A plan that was only shown is no agreement.
    expect(await expectRun(lab, "recover --yes", 1)).toContain("1. Keep A.");
    expect(await execute(plan, { site, confirm: () => false })).toMatchObject({ outcome: "declined" });
    expect(await expectRun(lab, "recover --yes", 1)).toContain("1. Keep A.");
    await expectRun(lab, "recover --yes --accept second-cluster", 0);
    await expectRealRows(lab);
  });
});
