import { join } from "node:path";
import { takeBackup } from "@ovnha/backup";
import { realOvs, runCommand } from "@ovnha/testkit";
import { startSite } from "@ovnha/testkit/site";
import { expect, test } from "vitest";
import { execute, planRestore, readSource, surveyRestore } from "../../src/index.ts";

// The timer is far longer than the limit of the test, so a plan that waits for it fails.
test.skipIf(realOvs() === "skip")(
  "a new cluster elects its first leader before its election timer is over, and keeps that timer",
  async () => {
    await using lab = await startSite();
    const { site } = lab;
    const { backups } = await takeBackup({ site, into: lab.folder });
    const sources = [await readSource(backups[0]?.path ?? "")];
    const facts = await surveyRestore(site, { sources, workFolder: join(lab.folder, "work") });
    const plan = planRestore(site, facts, { accept: ["STILL_ALIVE", "SOURCE_SMALLER"], electionTimerMs: 600_000 });
    expect(plan.blockers).toEqual([]);
    // A member that is slower than the election hears the leader only with the next write, so the plan ends with the start.
    const steps = plan.steps.slice(0, plan.steps.findIndex(({ id }) => id === "start") + 1);
    expect(await execute({ ...plan, steps }, { site })).toMatchObject({ outcome: "done" });
    const control = lab.member(await lab.leader()).databases.nb.controlSocket;
    const status = await runCommand("ovs-appctl", ["-t", control, "cluster/status", "OVN_Northbound"]);
    expect(status).toContain("Election timer: 600000");
  },
  180_000,
);
