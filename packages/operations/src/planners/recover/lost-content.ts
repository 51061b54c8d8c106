/** A cluster that works, but has lost its rows. Only the operator knows whether that was intended. */
import { DATABASE_KEYS } from "@ovnha/cluster/internal/core";
import { advised, ovnha } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../../plan/plan.ts";
import type { Decision, Question } from "../../steps/decision.ts";
import type { Survey } from "../../survey/survey.ts";
import { backupWithLostEntries } from "../../survey/lost-entries.ts";
import { ask, type MemberRepair, manualRemedy, withRival } from "./repair.ts";
import { memberSide } from "../../survey/sides.ts";
import type { Situation } from "../../survey/situation.ts";
import { unusedFiles } from "./unused-files.ts";

/** Returns the losses that saved state or set-aside files show. The permission covers those that the backups show. */
export function lostContent(situation: Situation): Question[] {
  const { judged, options, key, clusterId = "" } = situation;
  // ovn-northd recreates these rows as soon as the lock holder reads the site's Northbound.
  if (key === "sb" && options.notices?.some(({ code }) => code === "southbound-erased")) return [];
  const finding = judged.verdict.findings.find(({ code }) => code === "content-lost");
  if (finding !== undefined) {
    const evidence = finding.evidence.map(({ member, text }) => (member === undefined ? text : `${member}: ${text}`));
    const backup = backupWithLostEntries(situation);
    const text = `${finding.title} (${evidence.join("; ")})`;
    return [{ code: "NOT_HEALTHY", text, ...advised(manualRemedy(finding)), rivals: backup && [backup.path] }];
  }
  const isEmpty = options.rows?.[key]?.[clusterId] === 0 && options.accepted?.includes(clusterId) !== true;
  return isEmpty && key === "nb" ? unusedFiles(situation) : [];
}

/** A recovery cannot repair a standalone database, but must not call it fine if it lacks data that a backup has. */
export function lostByStandalone({ key, options }: Situation): PlanFinding[] {
  const continuity = options.continuity?.[key];
  if (continuity?.answer !== "no") return [];
  const restore = ovnha("restore", continuity.backup.path, "--accept", "still-alive");
  const remedy = advised([
    { text: "to return to that backup and discard all later writes, run {command}.", command: restore },
    { text: "To keep the present data instead, run {command}", command: ovnha("accept") },
  ]);
  return [{ code: "NOT_HEALTHY", text: `the database ${continuity.reason}`, ...remedy }];
}

/** Returns a warning if only the off-site copy could show whether a working cluster has replaced the site's own, and it was not read. */
export function uncheckedLosses({ unread = [] }: Survey): PlanFinding[] {
  const missed = unread.find(({ reason }) => reason !== undefined);
  if (missed === undefined) return [];
  const { path, summary = `${path} could not be read`, reason = "" } = missed;
  return [
    {
      code: "SOURCE_UNVERIFIED",
      text: `ovnha cannot rule out that the present cluster was bootstrapped on wiped disks: ${summary}`,
      remedy: `if your switches and ports exist, no recovery is needed. Otherwise, fix this and try again: ${reason}`,
    },
  ];
}

/**
 * Returns the line for a Southbound that ovn-northd has erased, after it read the Northbound of an accidental cluster. All its
 * members still work, so no repair of a member names it.
 */
export function erasedSouth({ clusters, rows, hadNorthd }: Survey, decisions: readonly Decision[]): string[] {
  const [north = "", south = ""] = DATABASE_KEYS.map((key) => decisions.find((one) => one.key === key)?.clusterId);
  const [wanted = 0, found = wanted] = [clusters?.nb?.[north]?.datapaths, clusters?.sb?.[south]?.datapaths];
  const hasChassis = (rows?.sb?.[south] ?? 0) > 0;
  // The accidental Northbound can have a few switches of its own.
  if (hadNorthd === false || !hasChassis || found * 2 >= wanted) return [];
  return [
    `[sb] Southbound has lost data and has only ${found} of ${wanted} switches and routers. ` +
      "Workload traffic is affected until ovn-northd has recreated them",
  ];
}

/** A member that has missed the deletion has the last copy of the rows. Its server would apply the deletion, and compact. */
export function guardOldRows(situation: Situation, lost: readonly PlanFinding[], repair: MemberRepair): MemberRepair {
  const { options, database } = situation;
  const { server } = repair;
  if (lost.length === 0 || repair.kind !== "start" || server.state === "answers") return repair;
  // A file with entries of a later term has followed a log that was cut.
  const { cutTo, term = 0 } = options.history?.databases[database]?.committed ?? {};
  if (cutTo !== undefined && (server.log.term ?? 0) > term) return repair;
  const remedy = [
    "do not start this server.",
    {
      text: `Copy ${server.file?.path} to this machine, and check it with {command}`,
      command: ovnha("file inspect", "FILE"),
    },
  ];
  const question = ask(
    server,
    repair.problem,
    "NEWER_FILE",
    remedy,
    "the database file may still have the rows that the other members have lost",
  );
  return withRival(question, memberSide(situation, server));
}
