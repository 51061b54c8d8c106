/** The table of all notices, and their evaluation. */
import { adviceOf, advised } from "../advice/advice.ts";
import { compareSeverity } from "../findings/types.ts";
import { CHANGE_NOTICES } from "./changes.ts";
import { CHASSIS_NOTICES } from "./chassis.ts";
import { lockSafeRemedy } from "./erased.ts";
import { GROWTH_NOTICES } from "./growth.ts";
import { IDENTITY_NOTICES } from "./identity.ts";
import { KUBERNETES_NOTICES } from "./kubernetes.ts";
import { planUnfinished } from "./leftovers.ts";
import { LIMIT_NOTICES } from "./limits.ts";
import { withLossCause } from "./losses.ts";
import { MASTER_NOTICES } from "./masters.ts";
import { NORTHD_NOTICES } from "./northd.ts";
import { NORTHD_RISKS } from "./northd-risks.ts";
import { RESTART_NOTICES } from "./restarts.ts";
import type { FoundNotice, NoticeDefinition, NoticeFacts } from "./types.ts";
import { UPKEEP_NOTICES } from "./upkeep.ts";

/** All notices, in the order of the reference. */
export const NOTICES: readonly NoticeDefinition[] = [
  planUnfinished,
  ...IDENTITY_NOTICES,
  ...KUBERNETES_NOTICES,
  ...MASTER_NOTICES,
  ...NORTHD_NOTICES,
  ...CHASSIS_NOTICES,
  ...LIMIT_NOTICES,
  ...RESTART_NOTICES,
  ...GROWTH_NOTICES,
  ...CHANGE_NOTICES,
  ...UPKEEP_NOTICES,
];

const HEALTHY: readonly string[] = ["ok", "not-applicable"];

function worstFirst(notices: readonly FoundNotice[]): FoundNotice[] {
  return notices.toSorted((first, second) => compareSeverity(first.severity, second.severity));
}

/** An info that names `doctor` is a state that may end soon, so asking again is its remedy. */
function leadsBack({ command: [program, name], severity }: FoundNotice): boolean {
  return program === "ovnha" && name === "doctor" && severity !== "info";
}

function found(definitions: readonly NoticeDefinition[], facts: NoticeFacts): FoundNotice[] {
  return definitions.flatMap(
    ({ code, severity, remedy, advice, command, isRecoverable, explains, excludes, check }) => {
      const occurrence = check(facts);
      if (occurrence === undefined) return [];
      const relations = {
        isRecoverable: occurrence.command === undefined ? isRecoverable : undefined,
        explains,
        excludes,
      };
      const parts = adviceOf(occurrence.remedy === undefined ? { remedy, advice } : occurrence);
      const notice = { code, severity, command, ...relations, ...occurrence, ...advised(parts) };
      return [facts.isForDoctor === true && leadsBack(notice) ? { ...notice, command: [] } : notice];
    },
  );
}

/** Returns the first of the worst faults of ovn-northd, which causes the others. If that is only a risk, returns all risks. */
function northdNoticesOf(facts: NoticeFacts): FoundNotice[] {
  const all = worstFirst(found(NORTHD_NOTICES, facts));
  const risks = all.filter(({ code }) => NORTHD_RISKS.some((risk) => risk.code === code));
  return (risks[0] === all[0] ? risks : all.slice(0, 1)).map((notice) =>
    notice.severity === "info" ? notice : { ...notice, ...advised(lockSafeRemedy(notice, facts)) },
  );
}

/** Returns what is wrong around the databases, the worst first. Of the faults of ovn-northd, it returns only the cause. */
export function noticesOf(facts: NoticeFacts): FoundNotice[] {
  const all = found(CHASSIS_NOTICES, facts);
  // A chassis that is blocked does not confirm changes, and waiting does not help it.
  const chassis = all[0]?.code === "controller-blocked" ? all.filter(({ severity }) => severity !== "info") : all;
  const hasNoListener = chassis[0]?.code === "no-listener";
  const doubts = found(IDENTITY_NOTICES, facts);
  // Another backup of a database that has lost its data would not help.
  const backups = doubts[0]?.severity === "critical" ? undefined : facts.backups;
  const others = found([...LIMIT_NOTICES, ...GROWTH_NOTICES, ...UPKEEP_NOTICES], { ...facts, backups });
  const obstacles = found([...KUBERNETES_NOTICES, planUnfinished, ...MASTER_NOTICES], facts);
  const current = [
    ...obstacles,
    ...doubts,
    ...northdNoticesOf(facts),
    ...(hasNoListener ? chassis.slice(0, 1) : chassis),
    ...others,
    ...found(CHANGE_NOTICES, facts),
  ];
  // During a fault, mere information about a future restart would only come between the reader and the remedy. A warning such as
  // a missing backup can last for months, so it must not hide why the gate is shut.
  const isCalm = HEALTHY.includes(facts.verdict.health) && current.every(({ severity }) => severity !== "critical");
  const ofRestarts = found(RESTART_NOTICES, facts).filter(({ severity }) => isCalm || severity !== "info");
  return worstFirst(withLossCause([...current, ...ofRestarts], facts, isCalm));
}
