/** What the operator still has to do after a join, which starts only the new member's database servers. */
import type { Site } from "@ovnha/cluster/internal/core";
import type { PlanFinding } from "../../plan/plan.ts";
import { connectedAfter, type Decision } from "../../steps/decision.ts";
import type { RestoreFacts } from "../../survey/facts.ts";

/** Returns one warning for each remaining task. */
export function tasksAfterJoin(
  site: Site,
  facts: RestoreFacts,
  name: string,
  decisions: readonly Decision[],
): PlanFinding[] {
  const tasks: PlanFinding[] = [];
  const add = (text: string, remedy: string): void => void tasks.push({ code: "AFTER_JOIN", text, remedy });
  const expected = site.expected?.members;
  const outgrown = decisions.find((decision) => {
    const count = typeof expected === "object" ? expected[decision.database] : expected;
    return count !== undefined && connectedAfter(decision).length > count;
  });
  if (outgrown !== undefined)
    add(
      "the cluster will have more members than the site file expects",
      `set expected.members to ${connectedAfter(outgrown).length} in the site file`,
    );
  // A pod starts its own ovn-northd, and `protect` works only on hosts.
  if (site.profile.pods !== undefined) return tasks;
  const northd = facts.northd?.[name];
  if (northd === "stopped" || northd === "unknown")
    add(
      `the join does not start ovn-northd on ${name}`,
      "start ovn-northd after the join, and enable the OVN services at boot",
    );
  add(`the join does not install the disk guard on ${name}`, "run `ovnha protect` afterwards");
  return tasks;
}
