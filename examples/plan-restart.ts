/** May I restart the members of this cluster in this way, and how long must I wait between them? */
import { observe } from "@ovnha/ovsdb/cluster";
import { liveCluster, planWait } from "@ovnha/ovsdb/simulator";
import { inLab } from "@ovnha/ovsdb/examples";

const about = "Simulates restarts of a running cluster and prints a plan that works.";

void inLab({ about, onSite: "only observes" }, async ({ site }) => {
  const cluster = liveCluster(await observe(site));
  const advice = await planWait({ ...cluster, how: "kill", downMs: 6000, wait: 2000 });
  console.log(`2 s between two restarts: ${advice.asked.word}; ${advice.why}`);
  const { smallestWaitMs, steps } = advice;
  console.log(`shortest wait that works: ${smallestWaitMs === undefined ? "none" : `${smallestWaitMs / 1000} s`}`);
  for (const { number, gate, commands } of steps)
    console.log(`${number}. If ${gate.join(", ")}: ${commands.join("; ")}`);
});
