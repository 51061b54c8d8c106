import { rmSync } from "node:fs";
import { join } from "node:path";
import { realOvs } from "@ovnha/testkit";
import { startSite } from "@ovnha/testkit/site";
import { expect, test } from "vitest";
import { planRecovery, surveyRecovery } from "../../src/index.ts";

// A survey that has ended with its first sample has remembered no earlier one.
test.skipIf(realOvs() === "skip")(
  "a recovery waits for more samples, unless the disks prove that no majority can come back",
  async () => {
    await using lab = await startSite({ databases: ["nb"] });
    const { site } = lab;
    const leader = await lab.leader();
    const [survivor, follower] = site.members.map(({ name }) => name).filter((name) => name !== leader);
    const look = async () => {
      const survey = await surveyRecovery(site, { workFolder: join(lab.folder, "work") });
      const { rebuilt, blockers } = planRecovery(site, survey);
      return { hasWaited: Object.keys(survey.history.databases).length > 0, rebuilds: rebuilt.length > 0, blockers };
    };
    const wipe = (name) => rmSync(lab.member(name).databases.nb.file);
    await lab.kill(leader);
    await lab.kill(follower);
    wipe(leader);
    expect(await look()).toEqual({ hasWaited: true, rebuilds: false, blockers: [] });
    wipe(follower);
    expect(await look()).toEqual({ hasWaited: false, rebuilds: true, blockers: [] });
    await lab.kill(survivor);
    expect(await look()).toEqual({ hasWaited: true, rebuilds: true, blockers: [] });
  },
  120_000,
);
