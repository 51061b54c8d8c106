/** Every member is lost. How does a backup become a cluster again? */
import { join } from "node:path";
import { takeBackup } from "@ovnha/ovsdb/backup";
import { execute, planRestore, readSource, renderPlan, surveyRestore } from "@ovnha/ovsdb/operations";
import { inLab } from "@ovnha/ovsdb/examples";

const SWITCHES = 100;
const about = "Wipes every member's disk, and restores the cluster from a backup.";

void inLab({ about, onSite: "takes a temporary backup, and only prints the plan" }, async (lab) => {
  const { site, folder } = lab;
  if (lab.isOwn) await lab.addSwitches(SWITCHES);
  const { backups } = await takeBackup({ site, into: folder });
  if (lab.isOwn) {
    for (const name of lab.members) await lab.act("wipe", name);
    console.log("All three servers have lost their disks.");
  }

  const sources = await Promise.all(backups.map(({ path }) => readSource(path)));
  const facts = await surveyRestore(site, { sources, workFolder: join(folder, "work") });
  const plan = planRestore(site, facts);
  console.log(renderPlan(plan, { brief: true }));
  if (!lab.isOwn) return;

  const result = await execute(plan, {
    site,
    onProgress: (progress) => {
      if (progress.type === "step") console.log(`[${progress.number}/${progress.of}] ${progress.step.title}`);
    },
  });
  if (result.outcome === "stopped") throw new Error(`${result.reason}; ${result.remedy}`);
  const { size } = await lab.switches();
  console.log(`${size} of ${SWITCHES} switches were restored`);
  if (size !== SWITCHES) process.exitCode = 1;
});
