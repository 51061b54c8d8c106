/** Decides from the members' files whether clients have written to the clusters that a plan has created. */
import type { Observation } from "@ovnha/cluster/core";
import { DATABASE_NAMES, diskOf } from "@ovnha/cluster/internal/core";
import type { Plan } from "../plan/plan.ts";

/**
 * Returns why an undo could lose a write, or undefined if the file of every new server shows that it cannot.
 *
 * A new file has one transaction, whose date the plan has chosen. Elections add entries without a date, so any other date shows a
 * write. Whatever cannot be read counts as a write, and so does a cluster that a start script has created.
 */
export function findNewWrites({ steps }: Pick<Plan, "steps">, { databases }: Observation): string | undefined {
  const files = steps.flatMap((step) => step.do).filter((action) => action.kind === "create-cluster");
  if (files.length === 0) return "clients may have written to the cluster that the start script has created";
  for (const { database: key, member, cid, finished } of files) {
    const database = DATABASE_NAMES[key];
    const seen = databases.find((one) => one.database === database)?.members.find((one) => one.member === member);
    const file = seen === undefined ? undefined : diskOf(seen)?.file;
    if (finished === undefined || file?.clusterId !== cid || file.lastIndex === undefined)
      return `the ${database} file on ${member} does not show whether clients have written to it`;
    if (file.lastWriteMs !== undefined && file.lastWriteMs !== Math.floor(finished.dateMs))
      return `clients have already written to the new ${database}`;
  }
  return undefined;
}
