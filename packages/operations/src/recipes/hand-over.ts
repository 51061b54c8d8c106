/** Makes a leader hand its leadership to another member. */
import type { Site } from "@ovnha/cluster/core";
import { appctl } from "../plan/site.ts";
import { observed, type Step, step } from "../plan/step.ts";

/**
 * The server chooses its successor, as it does before each snapshot, so writes pause for some milliseconds only. It has no other
 * command for this than a failure test, which releases since 2.17.2 know.
 */
export function handOverStep(site: Site, database: string, member: string): Step {
  return step({
    id: `hand-over.${database}`,
    phase: "change",
    title: `Make ${member} hand the leadership of ${database} over`,
    database,
    member,
    before: observed(
      { type: "one-leader", database },
      { type: "leads", database, member },
      { type: "no-change-under-way", database },
      { type: "spare", database, member },
    ),
    do: [appctl(site, member, database, "cluster/failure-test", "transfer-leadership")],
    effects: [{ type: "hand over", database, member }],
    after: observed({ type: "follows", database, member }, { type: "one-leader", database }),
    ifDone: "skip",
  });
}
