/** How do I restart every member and lose no write? */
import { observe } from "@ovnha/ovsdb/cluster";
import { execute, planRestart, renderPlan } from "@ovnha/ovsdb/operations";
import { openNorthbound } from "@ovnha/ovsdb/ovn";
import { inLab, Writer } from "@ovnha/ovsdb/examples";

const about = "Restarts all members one after another while a client writes.";

void inLab({ about, onSite: "only prints the plan" }, async (lab) => {
  const { site } = lab;
  const plan = planRestart(site, await observe(site));
  console.log(renderPlan(plan, { brief: true }));
  if (!lab.isOwn) return;

  await using db = await openNorthbound(lab.connection());
  await using writer = new Writer(db);
  // Before each restart it waits until all members are back, have caught up, and agree on one leader.
  const result = await execute(plan, {
    site,
    onProgress: (progress) => {
      if (progress.type === "done") console.log(`done: ${progress.step.title}`);
    },
  });
  if (result.outcome === "stopped") throw new Error(`${result.reason}; ${result.remedy}`);

  const seconds = ((await writer.goesOn()) / 1000).toFixed(2);
  const acknowledged = [...writer.acknowledged];
  const there = await lab.switches();
  const lost = acknowledged.filter((name) => !there.has(name)).length;
  console.log(`${acknowledged.length} writes acknowledged, ${lost} lost; the longest pause was ${seconds} s`);
  if (lost > 0) process.exitCode = 1;
});
