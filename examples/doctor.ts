/** What is wrong with a cluster, what is the evidence, and what should be done? */
import { setTimeout } from "node:timers/promises";
import { type History, observe, track } from "@ovnha/ovsdb/cluster";
import { inLab } from "@ovnha/ovsdb/examples";

/** Some findings need several observations, so that an ordinary election is not reported as a failure. */
const OBSERVATIONS = 3;

void inLab({ about: "Prints health, findings and remedies.", onSite: "only observes" }, async (lab) => {
  const { site } = lab;
  let history: History | undefined;
  const examine = async (): Promise<void> => {
    for (let count = 1; count <= OBSERVATIONS; count++) {
      if (count > 1) await setTimeout(1100);
      const tracked = track(history, await observe(site, { timeoutMs: 2000 }), {
        expected: { members: site.members.length },
      });
      history = tracked.history;
      if (count < OBSERVATIONS) continue;
      for (const { database, health, quorum, findings } of tracked.verdict.databases) {
        console.log(
          `${database}: ${health}; ${quorum.live} of ${quorum.configured} members up, quorum is ${quorum.needed}`,
        );
        for (const { code, severity, title, members, evidence, remedy, isConfirmed } of findings) {
          if (severity === "info" || !isConfirmed) continue;
          console.log(`  ${severity} ${code}: ${title}${members.length > 0 ? ` (${members.join(", ")})` : ""}`);
          for (const { member, text } of evidence) console.log(`    ${member ?? "all members"}: ${text}`);
          console.log(`    remedy: ${remedy.text}`);
        }
      }
    }
  };
  await examine();
  if (!lab.isOwn) return;
  for (const number of ["first", "second"]) {
    const leader = await lab.leader();
    console.log(`\nKilling the ${number} OVN_Northbound leader, ${leader}`);
    await lab.act("kill", leader);
    if (number === "first") await lab.leader();
    await examine();
  }
});
