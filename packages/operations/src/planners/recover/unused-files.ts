/** Reports the files that abandoned plans have made. They never outrank a cluster, but the operator may still want their data. */
import { advised, ovnha } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../../plan/plan.ts";
import { isAbandonedRestore, isPreparedBy } from "../../survey/commit-point.ts";
import type { SourceFacts } from "../../survey/facts.ts";
import type { Situation } from "../../survey/situation.ts";
import { chooseSource } from "./source.ts";

/** Returns the findings about such files. They are questions if Northbound has no data, and otherwise warnings. */
export function unusedFiles(situation: Situation): PlanFinding[] {
  return [...unusedRebuild(situation), ...unfinishedRestore(situation)];
}

/**
 * Returns a finding if an abandoned or undone rebuild has left a file whose data the site does not continue with.
 *
 * A rebuild makes its files from the site's own data, so they can be the last copy. For example, an operator undoes a rebuild, and
 * then the member with the only original file is wiped too.
 *
 * Clients may have written to the present cluster since. So the remedy has no `--accept` flag for `restore`, which then refuses to
 * replace a working cluster and says what that would lose.
 */
function unusedRebuild(situation: Situation): PlanFinding[] {
  const { key, clusterId = "", options, lineage, abandoned, prepared } = situation;
  if (options.accepted?.includes(clusterId) === true || lineage.wasChosen(clusterId)) return [];
  const rebuilds = abandoned.filter(({ kind }) => kind !== "restore");
  const file = prepared
    .filter((one) => one.database === key && isPreparedBy(rebuilds, one))
    .find((one) => options.rows?.[key]?.[one.cid ?? ""] !== 0 && !isContinued(situation, one));
  if (file === undefined) return [];
  const text = `${file.at} has a file from an unfinished or undone rebuild, which may have data that the site lacks`;
  const remedy = [
    {
      text: `if rows are missing, copy ${file.path} to this machine, and run {command} to see what a restore would lose.`,
      command: ovnha("restore", "FILE"),
    },
    { text: "If the present data is right, run {command}", command: ovnha("accept") },
  ];
  return [{ code: "NOT_HEALTHY", text, ...advised(remedy) }];
}

/** Returns whether the site's best file has all log entries from which a prepared file was made. */
function isContinued(situation: Situation, { cid = "" }: SourceFacts): boolean {
  const { lineage, clusterId = "" } = situation;
  const { clusterId: origin = "", index = 0 } = lineage.originOf(cid)?.source ?? {};
  return lineage.upTo(clusterId).includes(origin) && chooseSource(situation).lastIndex >= index;
}

/** Returns a finding if the last plan for this database was a restore that was interrupted before its commit point. */
function unfinishedRestore({ key, options, abandoned }: Situation): PlanFinding[] {
  const last = (options.hosts?.records ?? [])
    .filter((record) => record.kind === "restore" || !abandoned.includes(record))
    .find(({ successions }) => successions.some((one) => one.database === key));
  if (last === undefined || last.stage === "undone" || !isAbandonedRestore(last, abandoned)) return [];
  const name = last.successions.find(({ database }) => database === key)?.source?.name;
  const remedy = { text: "if you still want that data, repeat {command}", command: ovnha("restore", "FILE") };
  return [
    {
      code: "NOT_HEALTHY",
      text: `the restore of ${name} was interrupted before it replaced any data`,
      ...advised(remedy),
    },
  ];
}
