/** Whether the members have newer rows than the source. As in a rebuild, a later cluster ranks first, and then the log index. */
import { plural } from "@ovnha/client/util/plural";
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import { hostFacts, type RestoreFacts, type RowReference, type SourceFacts } from "../../survey/facts.ts";
import { Lineage } from "../../survey/lineage.ts";
import type { Findings } from "../findings.ts";
import { timeText } from "../recover/time-text.ts";
import { isCopyOfMemberFile, membersFile } from "./current.ts";
import type { Restore } from "./decide.ts";
import { ovnha, type Sentences } from "@ovnha/cluster/internal";

type File = Pick<RowReference, "what" | "cid" | "index" | "isSetAside">;

const REMEDY = {
  text: "run {command} instead, which finds the newest database file and may avoid any data loss",
  command: ovnha("recover"),
};

/**
 * Newer data on the members is a refusal, unless the operator has asked to go back: with `--at`, or with the flag that a restore
 * over a working database needs. For example, two members are lost, and the survivor has a day's writes that last night's backup
 * lacks. Restoring that backup is refused, and the remedy is a recovery.
 */
export function checkBehind(restore: Restore, findings: Findings, source: SourceFacts): void {
  const { current } = restore;
  const isRollback = source.gaps !== undefined || isFlagFor(restore, source.database);
  const isAsked = isRollback || current[source.database].quorum !== "lost";
  if (!isAsked) checkByTime(restore, findings, source);
  checkLogs(restore, findings, source, isAsked);
}

/** The flag that a working database needs says nothing about another one, which has lost its quorum. */
function isFlagFor({ current, databases, options }: Restore, key: DatabaseKey): boolean {
  const needsFlag = (each: DatabaseKey): boolean =>
    current[each].quorum !== "lost" || current[each].servers.some(({ model }) => model === "standalone");
  return options.accept?.includes("STILL_ALIVE") === true && (needsFlag(key) || !databases.some(needsFlag));
}

/** Where the source or the member's file is standalone, there are no log indexes to compare, so the file's time decides. */
function checkByTime({ facts, current }: Restore, findings: Findings, source: SourceFacts): void {
  const { database: key, path, takenMs } = source;
  const { member = "", cid, what } = membersFile(facts, key) ?? {};
  const { modifiedMs = 0 } = hostFacts(facts, member, key)?.file ?? {};
  // A running standalone server, and a cluster of wiped members, have checks of their own.
  const hasOtherCheck =
    cid === undefined ? current[key].servers.length > 0 : source.cid !== undefined || facts.accidental?.includes(cid);
  if (hasOtherCheck || modifiedMs <= takenMs || isCopyOfMemberFile(facts, key)) return;
  findings.refuse(
    "SOURCE_BEHIND",
    `${what} was last written at ${timeText(modifiedMs)}, but ${path} ends at ${timeText(takenMs)}. Any later writes will be lost`,
    cid === undefined
      ? "to keep them, start the server, or copy that file to this machine and restore the copy"
      : REMEDY,
  );
}

function checkLogs(
  { facts, current, options }: Restore,
  findings: Findings,
  given: SourceFacts,
  isAsked: boolean,
): void {
  // The entries that are not marked as committed have a check of their own.
  const source = { ...given, index: given.index === undefined ? undefined : given.index + given.uncommitted };
  const { database: key, path, cid, index } = source;
  if (cid === undefined) return;
  const report = (text: string, remedy: Sentences): void =>
    isAsked ? findings.warn("SOURCE_BEHIND", text, remedy) : findings.refuse("SOURCE_BEHIND", text, remedy);
  const servers = current[key].servers.filter((server) => server.cid === cid);
  // The member that is furthest ahead has all the entries that the others would lose.
  const applied = Math.max(0, ...servers.map((server) => server.index ?? 0));
  const ahead = servers.find((server) => server.index === applied);
  // A point-in-time restore of a working cluster is meant to discard its later entries.
  const isAtMoment = source.gaps !== undefined && current[key].quorum !== "lost";
  if (ahead !== undefined && index !== undefined && applied > index && !isAtMoment)
    report(
      `${ahead.name} is at log index ${applied}, but ${path} ends at ${index}, ` +
        `so ${plural(applied - index, "log entry", "log entries")} will be lost`,
      {
        text: "to keep the newer data, back up that member first, or restore from its database file (see {command})",
        command: ovnha("file rank"),
      },
    );
  const diverged = facts.diverged?.find(({ database }) => database === key);
  if (diverged !== undefined)
    report(
      `${diverged.member} may have been rolled back: its log is no longer than that of ${path}, but has later writes`,
      REMEDY,
    );
  const newer = newerFiles(facts, source);
  const [newest] = newer;
  if (newest === undefined) return;
  const text =
    newest.cid === cid
      ? `${newest.what} ends at log index ${newest.index}, but ${path} ends at ${index}, ` +
        `so ${plural((newest.index ?? 0) - (index ?? 0), "log entry", "log entries")} will be lost`
      : `${newest.what} belongs to cluster ${newest.cid}, which replaced the cluster that ${path} is from. ` +
        "All writes since that rebuild will be lost";
  // A restore over a cluster that works, or over one with a later id, needs a flag that already accepts this loss.
  const isReplaced = newer.some((file) => file.cid !== cid && file.isSetAside !== true);
  const isCovered = current[key].quorum !== "lost" || (isReplaced && options.accept?.includes("SOURCE_CLUSTER"));
  if (!isCovered && (isReplaced || newer.some(({ isSetAside }) => isSetAside)))
    findings.refuse("SOURCE_BEHIND", text, REMEDY);
  else if (newest.cid !== cid) findings.warn("SOURCE_BEHIND", text, REMEDY);
  else if (servers.length === 0 || (!isAsked && applied <= (index ?? 0))) report(text, REMEDY);
}

/** Returns the files on the members that are ahead of the source, the newest first. */
function newerFiles(facts: RestoreFacts, source: SourceFacts): File[] {
  const { database: key } = source;
  const lineage = new Lineage(facts.records, key);
  const own = withUsedRows(lineage, { ...source, what: source.path });
  const family = lineage.generations(own.cid ?? "");
  const order = (a: File, b: File): number =>
    family.indexOf(a.cid ?? "") - family.indexOf(b.cid ?? "") || (a.index ?? 0) - (b.index ?? Number.MAX_SAFE_INTEGER);
  const inUse = facts.members.map(({ name }): File => {
    const { fileCid, server } = hostFacts(facts, name, key) ?? {};
    return { what: `the database file on ${name}`, cid: fileCid ?? server?.cid };
  });
  const read = (facts.references ?? []).filter(({ database }) => database === key);
  return [...read.map((file) => withUsedRows(lineage, file)), ...inUse]
    .filter((file) => order(file, own) > 0)
    .sort((a, b) => order({ index: 0, ...b }, { index: 0, ...a }));
}

/** A file that was prepared and never used has the rows of its source, whatever its own index says. */
function withUsedRows(lineage: Lineage, file: File): File {
  const { cid = "" } = file;
  const { index, source } = lineage.originOf(cid) ?? {};
  const isUnused = index !== undefined && index === file.index && !lineage.wasChosen(cid);
  return isUnused ? { ...file, cid: source?.clusterId, index: source?.index } : file;
}
