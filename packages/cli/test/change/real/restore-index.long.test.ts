/** Running clients refuse a cluster whose log index is lower than one that they have seen. */
import { mkdirSync, readdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { realOvs } from "@ovnha/testkit";
import { fault } from "@ovnha/testkit/loopback";
import { expect, test } from "vitest";
import { expectRun, expectTranslation, startInUse, startWriter } from "./under-load.ts";

test.skipIf(realOvs() === "skip")(
  "ovn-northd follows a restore of an early backup after two rebuilds, of which no machine knows any more",
  async () => {
    const lab = await startInUse();
    const backups = join(lab.folder, "backups");
    mkdirSync(backups);
    await expectRun(lab, `backup take --into ${backups}`, 0);
    startWriter(lab.server("m3"), "steady");
    for (const round of ["one", "two"]) {
      for (const member of ["m1", "m2"]) await fault(lab, "wiped", member);
      await expectRun(lab, "recover --yes", 0);
      await expectTranslation(lab, round);
    }
    const seen = Number((await (await lab.leader()).row())?.index);
    for (const member of lab.members) {
      await fault(lab, "dead", member);
      const folder = dirname(lab.server(member).file);
      for (const name of readdirSync(folder)) rmSync(join(folder, name), { recursive: true });
    }
    rmSync(lab.environment["XDG_STATE_HOME"] ?? "", { recursive: true });

    await expectRun(lab, `restore ${backups} --yes`, 0);
    expect(Number((await (await lab.leader()).row())?.index)).toBeGreaterThan(seen);
    await expectTranslation(lab, "restored");
  },
  300_000,
);
