/** Reports the files that abandoned plans have made. They never outrank a cluster, but the operator may still want their data. */
import { advised, ovnha, REBUILT_INDEX_MIN } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../../plan/plan.ts";
import type { PlanRecord } from "../../plan/record.ts";
import { isSavedFile } from "../../steps/decision.ts";
import { clustersOf } from "../../survey/clusters.ts";
import { isPreparedBy, wasWrittenSince } from "../../survey/commit-point.ts";
import { lastDecisionMs } from "../../survey/copies.ts";
import { hostFacts, type SourceFacts } from "../../survey/facts.ts";
import { lastIndexOf } from "../../survey/server.ts";
import { abandonedRestores, mayBeNew, preparedAhead, type Situation } from "../../survey/situation.ts";
import { chooseSource } from "./source.ts";

/** Returns the findings about such files. They are questions if Northbound has no data, and otherwise warnings. */
export function unusedFiles(situation: Situation): PlanFinding[] {
  return [...unusedRebuild(situation), ...unfinishedRestore(situation)];
}

/**
 * Returns the files of abandoned plans that a recovery must not pass over silently, one for each cluster.
 *
 * - A rebuild makes its files from the site's own data, so they can be the last copy. For example, an operator undoes a rebuild, and
 *   then the member with the only original file is wiped too.
 * - A restore's files have the data that an operator has last asked for, and the site may have lost it. For example, an operator
 *   restores a dump after a wipe, and the command is killed. The empty cluster keeps running.
 */
export function contendingFiles(situation: Situation): SourceFacts[] {
  const { key, prepared, abandoned } = situation;
  const filesOf = (plans: readonly PlanRecord[]): SourceFacts[] =>
    prepared.filter((file) => file.database === key && isPreparedBy(plans, file));
  const restores = abandonedRestores(situation);
  const answers = abandoned.filter(({ successions }) => successions.some(({ isChosen }) => isChosen === true));
  const files = [
    ...filesOfRebuilds(situation),
    ...filesOf(restores).filter((file) => mayBeLost(situation, file) && !isContinued(situation, file)),
    ...filesOf([...restores, ...answers].filter((plan) => mayHaveCommitted(situation, plan))),
  ];
  return files.filter((file) => file === files.find(({ cid }) => cid === file.cid));
}

/** Only a disk that has been lost since could show whether the first rename has happened. */
function mayHaveCommitted({ key, servers, leader, options }: Situation, record: PlanRecord): boolean {
  const hasLostDisk = servers.some(
    ({ name }) => !hostFacts(options.hosts, name, key)?.aside?.some(({ plan }) => plan === record.plan),
  );
  return record.stage === "moved" && hasLostDisk && leader === undefined && !wasWrittenSince(record, servers);
}

/** A file is another site's if the members' cluster is on another line, and already existed at the file's last write. */
function mayBeLost(situation: Situation, { cid = "", takenMs }: SourceFacts): boolean {
  const { key, servers, clusterId = "", options } = situation;
  if (!clustersOf(servers).has(clusterId)) return true;
  const { [clusterId]: own, [cid]: saved } = options.clusters?.[key] ?? {};
  // A lock file can be older than its cluster.
  const isOlder = own?.began !== "unknown" && (own?.bornMs ?? Number.NaN) <= takenMs;
  // The log index of a rebuilt cluster says nothing about its age.
  const mayBeRecent = mayBeNew(situation) || servers.some(({ log }) => log.index >= REBUILT_INDEX_MIN);
  return mayBeRecent && (!isOlder || own?.globalRow === saved?.globalRow);
}

function filesOfRebuilds(situation: Situation): SourceFacts[] {
  const { key, clusterId = "", options, lineage, abandoned, prepared } = situation;
  const isChosen = options.accepted?.includes(clusterId) === true || lineage.wasChosen(clusterId);
  const chosenMs = isChosen ? (lastDecisionMs(situation, [clusterId]) ?? Number.POSITIVE_INFINITY) : 0;
  const rebuilds = abandoned.filter(({ kind, atMs }) => kind !== "restore" && atMs > chosenMs);
  return prepared
    .filter((one) => one.database === key && isPreparedBy(rebuilds, one))
    .filter((one) => options.rows?.[key]?.[one.cid ?? ""] !== 0 && !isContinued(situation, one));
}

/** Clients may have written to the present cluster since, so the remedy has no flag that would replace a working cluster. */
function unusedRebuild(situation: Situation): PlanFinding[] {
  const [file] = filesOfRebuilds(situation);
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

/** Returns whether the leader, or else the site's best file, has all log entries from which a prepared file was made. */
function isContinued(situation: Situation, { cid = "" }: SourceFacts): boolean {
  const { lineage, leader, clusterId = "" } = situation;
  const { clusterId: origin, index = 0 } = lineage.originOf(cid)?.source ?? {};
  const { source, lastIndex } =
    leader === undefined ? chooseSource(situation) : { source: leader, lastIndex: lastIndexOf(leader) };
  const isSourceInUse = source !== undefined && !isSavedFile(source);
  const isLonger = origin !== undefined && lineage.upTo(clusterId).includes(origin) && lastIndex >= index;
  return isLonger && !(isSourceInUse && preparedAhead(situation).includes(cid));
}

/** Returns a finding if the last plan for this database was a restore that was interrupted before its commit point. */
function unfinishedRestore(situation: Situation): PlanFinding[] {
  const [last] = abandonedRestores(situation);
  if (last === undefined) return [];
  const name = last.successions.find(({ database }) => database === situation.key)?.source?.name;
  const remedy = { text: "if you still want that data, repeat {command}", command: ovnha("restore", "FILE") };
  return [
    {
      code: "NOT_HEALTHY",
      text: `the restore of ${name} was interrupted before it replaced any data`,
      ...advised(remedy),
    },
  ];
}
