/**
 * Restores that ovn-backup of abe56ec began are finished, or taken back, by the command of today. Each record is named after the
 * step that was under way. The backup has the switch "early", and the old files have "late" too. Only m1 ran before a restore,
 * and all but m3 before its replacement.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { runWith } from "../../../packages/cli/test/support/terminal.ts";
import { realOvs } from "../../../packages/testkit/src/index.ts";
import { emptyFolder } from "../folders.ts";
import { addSwitch, KEYS, MEMBERS, namesServed, SERVERS, service, signalServers } from "./lab.ts";
import { layOut, readSnapshot, snapshotPath } from "./snapshot.ts";

async function interrupted(name: string) {
  const snapshot = readSnapshot(snapshotPath("abe56ec", name));
  const folder = emptyFolder();
  onTestFinished(() => signalServers(folder, "SIGKILL"));
  await layOut(snapshot, folder);
  for (const server of snapshot.running) await service(folder, "start", server);
  // The members that kept their quorum in the record have just been started here, and must elect a leader first.
  for (const member of name.startsWith("member-") ? ["m1", "m2"] : [])
    for (const key of KEYS) await namesServed(folder, member, key);
  const ovnha = async (...args: readonly string[]): Promise<void> => {
    const { code, out, err } = await runWith(
      { environment: { XDG_STATE_HOME: join(folder, "state") } },
      ...args,
      "--yes",
    );
    if (code !== 0) throw new Error(`ovnha ${args.join(" ")} ended with ${code}:\n${err}\n${out.slice(-1_500)}`);
  };
  const work = join(folder, "work");
  return { folder, work, ovnha, site: ["--site", join(work, "cluster.json")] };
}

/** All members serve these rows, and commit another one. */
async function expectWorking(folder: string, names: readonly string[]): Promise<void> {
  for (const member of MEMBERS)
    for (const key of KEYS)
      await expect.poll(() => namesServed(folder, member, key), { timeout: 30_000 }).toEqual(names);
  await addSwitch(folder, "m3", "next", 3);
}

async function expectOldCluster(folder: string): Promise<void> {
  for (const server of SERVERS) await service(folder, "start", server);
  await expectWorking(folder, ["early", "late"]);
}

describe.skipIf(realOvs() === "skip")("a restore of abe56ec", { timeout: 180_000 }, () => {
  test("before the first move, it is taken back, and a new restore takes its place", async () => {
    const { folder, work, ovnha, site } = await interrupted("restore-keep.nb.m2");
    await expect(ovnha("restore", "--resume", work)).rejects.toThrow(/moved no files.*restore --undo/s);
    await ovnha("restore", "--undo", work);
    const { sources } = JSON.parse(readFileSync(join(work, "plan.json"), "utf8"));
    const paths = sources.map(({ path }: { path: string }) => path);
    // The record grows older with each day, and the members' files have the later switch.
    const risks = ["--accept", "source-old", "--accept", "source-behind"];
    await ovnha("restore", ...paths, ...site, "--work", join(folder, "again"), ...risks);
    await expectWorking(folder, ["early"]);
  });

  test.each(["restore-move.nb.m2", "restore-start.nb.m2"])("%s is resumed", async (name) => {
    const { folder, work, ovnha } = await interrupted(name);
    await ovnha("restore", "--resume", work);
    await expectWorking(folder, ["early"]);
    await ovnha("restore", "--status", work);
  });

  test("moved files are brought back", async () => {
    const { folder, work, ovnha } = await interrupted("restore-move.nb.m2");
    await ovnha("restore", "--undo", work);
    await expectOldCluster(folder);
  });

  test("once a new server has run, an undo needs the operator's consent to lose writes", async () => {
    const { folder, work, ovnha } = await interrupted("restore-start.nb.m2");
    await expect(ovnha("restore", "--undo", work)).rejects.toThrow(/--accept lose-writes/);
    await ovnha("restore", "--undo", work, "--accept", "lose-writes");
    await expectOldCluster(folder);
  });

  test("the replacement of a member is taken back while the cluster still knows the member", async () => {
    const { folder, work, ovnha } = await interrupted("member-keep.nb.m3");
    await ovnha("restore", "--undo", work);
    await expectOldCluster(folder);
  });

  test("after the removal of the member, a new plan finishes the replacement", async () => {
    const { folder, work, ovnha, site } = await interrupted("member-move.nb.m3");
    for (const flag of ["--undo", "--resume"])
      await expect(ovnha("restore", flag, work)).rejects.toThrow(/`ovnha replace m3/);
    await ovnha("replace", "m3", ...site, "--work", join(folder, "again"));
    await expectWorking(folder, ["early", "late"]);
  });
});
