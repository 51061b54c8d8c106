/**
 * An earlier version was killed on a site with ovn-northd. Today's command must leave no instance paused, and must not erase Southbound.
 * In each record, the backup has the port "early", and the cluster had "late" too.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { realOvs, waitFor } from "../../../packages/testkit/src/index.ts";
import { MEMBERS } from "./lab.ts";
import { addPort, pausedMembers, portBindings, startNorthd } from "./northd.ts";
import { interrupted, ovnha, undo } from "./replay.ts";

type Bindings = Readonly<Record<string, string | undefined>>;

type Lab = { readonly folder: string; readonly bindings: Bindings };

/** Returns a lab with its instances, and the Port_Binding UUIDs from before the operation. */
async function northdLab(release: string, name: string, { isPaused = true } = {}): Promise<Lab> {
  const folder = await interrupted(release, `northd-${name}`);
  await startNorthd(folder, { isPaused, isSplit: name === "recover-paused" });
  return { folder, bindings: JSON.parse(readFileSync(join(folder, "port-bindings.json"), "utf8")) };
}

/** Checks that no instance is paused, and that the bindings have kept their UUIDs after ovn-northd has processed a new port. */
async function expectResumed(folder: string, bindings: Bindings): Promise<void> {
  expect(await pausedMembers(folder)).toEqual([]);
  await addPort(folder, "next");
  for (const member of MEMBERS) {
    await waitFor(async () => "next" in (await portBindings(folder, member)), { what: `the new port on ${member}` });
    expect(await portBindings(folder, member)).toEqual({ ...bindings, next: expect.any(String) });
  }
}

describe.skipIf(realOvs() === "skip").each(["0abdb71"])("%s", { timeout: 240_000 }, (release) => {
  describe("was killed in a split brain when it had paused", () => {
    test.each(["recover", "recover --resume"])("%s", async (line) => {
      const { folder, bindings } = await northdLab(release, "recover-paused");
      await ovnha(folder, ...line.split(" "), "--yes");
      await expectResumed(folder, bindings);
    });

    test("recover --undo leaves only the instance paused that reads the empty Northbound", async () => {
      const { folder, bindings } = await northdLab(release, "recover-paused");
      await expect(ovnha(folder, "recover", "--undo", "--yes")).rejects.toThrow(/ended with 1:.*Undone/s);
      expect(await pausedMembers(folder)).toEqual(["m1"]);
      await ovnha(folder, "recover", "--yes");
      await expectResumed(folder, bindings);
    });
  });

  describe.each(["paused", "moved", "started"])("was killed in a restore when it had %s", (moment) => {
    test("restore --resume", async () => {
      const { folder, bindings } = await northdLab(release, `restore-${moment}`);
      await ovnha(folder, "restore", "--resume", join(folder, "work"), "--yes");
      await expectResumed(folder, { early: bindings["early"] });
    });

    test("restore --undo", async () => {
      const { folder, bindings } = await northdLab(release, `restore-${moment}`);
      await undo(folder, moment, "restore", "--undo", join(folder, "work"), "--yes");
      await expectResumed(folder, bindings);
    });
  });
});

// These versions pause ovn-northd only for a restore in two stages.
describe.skipIf(realOvs() === "skip").each(["3bcfa19", "87d4015"])("%s", { timeout: 240_000 }, (release) => {
  test("recover --resume, after it had stopped the empty clusters of a split brain", async () => {
    const { folder, bindings } = await northdLab(release, "recover-stopped", { isPaused: false });
    await ovnha(folder, "recover", "--resume", "--yes");
    await expectResumed(folder, bindings);
  });

  test.each(["moved", "started"])("restore --resume, after it had %s", async (moment) => {
    const { folder, bindings } = await northdLab(release, `restore-${moment}`, { isPaused: false });
    await ovnha(folder, "restore", "--resume", join(folder, "work"), "--yes");
    await expectResumed(folder, { early: bindings["early"] });
  });

  test("restore --undo, after it had started", async () => {
    const { folder, bindings } = await northdLab(release, "restore-started", { isPaused: false });
    await undo(folder, "started", "restore", "--undo", join(folder, "work"), "--yes");
    await expectResumed(folder, bindings);
  });

  test("restore --resume keeps the pause of --northbound-first until Northbound is resynchronized", async () => {
    const { folder, bindings } = await northdLab(release, "staged-moved");
    await ovnha(folder, "restore", "--resume", join(folder, "work"), "--yes");
    expect(await pausedMembers(folder)).toEqual(MEMBERS);
    await ovnha(folder, "recover", "--resynchronized", "--yes");
    await expectResumed(folder, { early: bindings["early"] });
  });
});
