/** Makes a leader hand its leadership to another member. */
import { DATABASE_NAMES, type Site, type SiteMember } from "@ovnha/cluster/internal/core";
import type { PlanFinding } from "../plan/plan.ts";
import { appctl, memberOf, pathsOf } from "../plan/site.ts";
import { observed, type Step, step } from "../plan/step.ts";
import { storesDatabase } from "../survey/relays.ts";

/**
 * The server chooses its successor, as it does before each snapshot, so writes pause for some milliseconds only. It has no other
 * command for this than a failure test, which releases since 2.17.2 know. The test writes no snapshot, and a follower
 * ignores it.
 *
 * The leader steps down in any case, and names the first member that it has a link to, however far behind that is. If that
 * member cannot win, writes wait for an election timeout. All other members must therefore have all entries.
 */
export function handOverStep(site: Site, database: string, member: string): Step {
  const others = site.members.filter((other) => other.name !== member && servedBy(other).includes(database));
  return step({
    id: `hand-over.${database}`,
    phase: "change",
    title: `Transfer ${database} leadership away from ${member}`,
    database,
    member,
    before: observed(
      { type: "one-leader", database },
      { type: "leads", database, member },
      { type: "no-change-under-way", database },
      { type: "spare", database, member },
      ...others.map(({ name }) => ({ type: "caught-up", database, member: name }) as const),
    ),
    do: [appctl(site, member, database, "cluster/failure-test", "transfer-leadership")],
    effects: [{ type: "hand over", database, member }],
    after: observed({ type: "follows", database, member }, { type: "one-leader", database }),
    ifDone: "skip",
  });
}

/** The failure test names no database. In a process with several clustered ones, it always hits the same one. */
export function handOverBlockers(site: Site, database: string, member: string): PlanFinding[] {
  const controlOf = (of: string): string => pathsOf(site, member, of).control;
  const shared = servedBy(memberOf(site, member)).find(
    (other) => other !== database && controlOf(other) === controlOf(database),
  );
  if (shared === undefined) return [];
  const text =
    `one ovsdb-server process on ${member} serves both ${database} and ${shared}, ` +
    "so it cannot transfer leadership for a specific database";
  return [{ code: "SHARED_PROCESS", text, remedy: "run one ovsdb-server for each database" }];
}

function servedBy(member: SiteMember | undefined): string[] {
  if (member === undefined) return [];
  const stored = member.serves.filter((key) => storesDatabase(member, key));
  return [...stored.map((key) => DATABASE_NAMES[key]), ...Object.keys(member.others)];
}
