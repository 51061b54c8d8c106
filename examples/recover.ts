/** Two masters were restarted too fast, and their disks were wiped. How does the cluster come back? */
import { rm } from "node:fs/promises";
import { execute, planRecovery, rehearsePlan, surveyRecovery } from "@ovnha/operations";
import { openDatabase } from "@ovnha/ovsdb";
import { temporaryFolder } from "@ovnha/testkit";
import { inLab, writeSurely } from "./lab.ts";

await inLab({ about: "Wipes two of three members, and recovers the cluster.", databases: ["nb"] }, async (lab) => {
  const { site } = lab;
  {
    await using db = await openDatabase("OVN_Northbound", lab.connection());
    await writeSurely(() =>
      db.transact((tx) => {
        for (let number = 0; number < 100; number++) tx.insert("Logical_Switch", { name: `sw${number}` });
      }),
    );
  }
  const survivor = await lab.leader();
  for (const { name } of site.members.filter((member) => member.name !== survivor)) {
    await lab.kill(name);
    await rm(lab.file(name));
  }

  const facts = await surveyRecovery(site, { workFolder: temporaryFolder() });
  const plan = await rehearsePlan(planRecovery(site, facts), site, facts.observation);
  console.log([...plan.problems, ...plan.actions].join("\n"));
  const result = await execute(plan, { site });
  if (result.outcome === "stopped") throw new Error(`${result.reason}; ${result.remedy}`);

  await using db = await openDatabase("OVN_Northbound", lab.connection());
  console.log(`${(await db.select("Logical_Switch", { columns: ["name"] })).length} of 100 switches are back`);
});
