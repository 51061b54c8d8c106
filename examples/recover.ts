/** Two masters were restarted too fast, and their disks were wiped. How does the cluster come back? */
import { join } from "node:path";
import { execute, prepareRecovery } from "@ovnha/ovsdb/operations";
import { inLab } from "@ovnha/ovsdb/examples";

const SWITCHES = 100;
const about = "Wipes two of three members, and recovers the cluster.";

void inLab({ about, onSite: "only prints what a recovery would do" }, async (lab) => {
  const { site } = lab;
  if (lab.isOwn) {
    await lab.addSwitches(SWITCHES);
    const survivor = await lab.leader();
    for (const name of lab.members) if (name !== survivor) await lab.act("wipe", name);
  }

  const { plan } = await prepareRecovery(site, { stateFolder: join(lab.folder, "state") });
  console.log(plan.isDone ? "no recovery is needed" : [...plan.problems, ...plan.actions].join("\n"));
  if (!lab.isOwn) return;

  const result = await execute(plan, { site, takesBack: true });
  if (result.outcome === "stopped") throw new Error(`${result.reason}; ${result.remedy}`);
  const { size } = await lab.switches();
  console.log(`${size} of ${SWITCHES} switches were recovered`);
  if (size !== SWITCHES) process.exitCode = 1;
});
