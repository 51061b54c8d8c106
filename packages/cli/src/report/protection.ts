/** The result of a protection check, for the terminal. */
import type { ProtectionCheck, ProtectionPart } from "@ovnha/operations";
import { visibleLine } from "../terminal/output.ts";
import { duration } from "../terminal/text.ts";

export const PART_LABELS: Readonly<Record<ProtectionPart["name"], string>> = {
  keeper: "keeper",
  backups: "periodic backups",
  "continuous-backup": "continuous backup",
  offsite: "off-site copy",
  "disk-guards": "disk guards",
  exporter: "exporter",
  gate: "drain gate",
};

/** Returns the whole screen of `ovnha protect --check`. */
export function checkText(check: ProtectionCheck): string {
  const { parts, unprotected, warnings = [] } = check;
  const inState = (...states: readonly string[]): ProtectionPart[] =>
    parts.filter(({ state }) => states.includes(state));
  const working = inState("working").map(({ name, text }) => `  ${PART_LABELS[name].padEnd(19)}${visibleLine(text)}\n`);
  const absent = inState("not-set-up");
  const isEmpty = absent.length === parts.length;
  const install = unprotected.findLast(({ command }) => /^(helm|ovnha protect)/.test(command))?.command;
  return [
    `${isEmpty ? "NOT PROTECTED: nothing is set up" : headline(check)}.\n\n`,
    `If all members were wiped now:\n  ${lossText(check)}\n  ${repairText(check)}\n`,
    `History: ${historyText(check)}.\n\n`,
    section("Working", working),
    absent.length === 0 ? "" : `Not set up: ${labelsOf(absent)}.\n`,
    section(
      "Warnings",
      warnings.map(({ text }) => `  ${visibleLine(text)}\n`),
    ),
    problemsText(parts),
    absent.some(({ name }) => name === "keeper") && install !== undefined
      ? `To set up protection, run \`${install}\`.\n`
      : completionText(check),
  ].join("");
}

/** Says how to complete a protection that lacks the permission to restore, the continuous backup or the disk guards. */
function completionText({ state, parts, repair }: ProtectionCheck): string {
  const lacks = (name: string): boolean => parts.some((part) => part.name === name && part.state === "not-set-up");
  const lacksRestore = lacks("continuous-backup") || repair.reasons.some((reason) => reason.includes("keeper.may"));
  if (state !== "partial" || !(lacksRestore || lacks("disk-guards"))) return "";
  const start = "For a site that heals itself,";
  if (parts.some(({ name }) => name === "gate"))
    return `${start} the chart needs heal in keeper.may, backups.continuous and diskGuard.enabled.\n`;
  if (lacksRestore) return `${start} allow heal in keeper.may on the keeper's host, and run \`ovnha protect\` there.\n`;
  return `${start} run \`ovnha protect\` on the keeper's host. If that has no disk guard for your platform, add contain to keeper.may.\n`;
}

/** Lists the parts that do not work or could not be checked. Parts with a common cause share a line. */
export function problemsText(parts: readonly ProtectionPart[]): string {
  const failing = parts.filter(({ state }) => state === "failing");
  const unread = parts.filter(({ state }) => state === "unknown" || state === "not-found");
  const linesOf = (some: readonly ProtectionPart[]): string[] =>
    [...new Set(some.map(({ text }) => text))].map((text) => {
      const isExplained = some === unread && failing.some((part) => part.text === text);
      const reason = isExplained ? "see above." : text.split("\n").map(visibleLine).join("\n    ");
      return `  ${labelsOf(some.filter((part) => part.text === text))}: ${reason}\n`;
    });
  return section("Not working", linesOf(failing)) + section("Could not be checked", linesOf(unread));
}

function section(title: string, lines: readonly string[]): string {
  return lines.length === 0 ? "" : `${title}:\n${lines.join("")}`;
}

function labelsOf(parts: readonly ProtectionPart[]): string {
  return parts.map(({ name }) => PART_LABELS[name]).join(", ");
}

function headline({ state, parts, backups, repair, warnings = [] }: ProtectionCheck): string {
  const hasWarning = (wanted: string): boolean => warnings.some(({ code }) => code === wanted);
  if (state === "protected" && hasWarning("backups-on-member"))
    return "Protected: a wipe would heal, but the only backups are on a member";
  if (state === "protected") return "Protected: the site would heal a wipe of all data directories by itself";
  if (state === "partial") return "Backed up only: everything works, but a wipe may need manual recovery";
  if (state === "unknown") return "Unknown: some of the protection could not be checked";
  if (backups === "none") return "NOT PROTECTED: found no backup of the running databases";
  if (parts.some((part) => part.state === "failing")) return "NOT PROTECTED: something that was set up is not working";
  if (hasWarning("alerts-undelivered")) return "NOT PROTECTED: the keeper's alerts are not being delivered";
  if (
    repair.blockedForMs !== undefined &&
    parts.every((part) => part.state === "working" || part.state === "not-set-up")
  )
    return `NOT PROTECTED: everything works, but automatic restores resume in ${duration(repair.blockedForMs)}`;
  return "NOT PROTECTED: the keeper could not use its allowed actions now";
}

function usesOffsite(parts: readonly ProtectionPart[]): boolean {
  return parts.some(({ name, state }) => name === "offsite" && state !== "not-set-up");
}

function lossText({ backups, parts }: ProtectionCheck): string {
  if (backups === "unknown") return "It is not known how much would be lost.";
  const hasOffsite = usesOffsite(parts);
  if (backups === "none")
    return hasOffsite ? "Everything that the off-site copy lacks would be lost." : "Everything would be lost.";
  const loss = `The writes of the last ${duration(backups.lossMs)} would be lost.`;
  if (!backups.isOnMember) return loss;
  const otherwise = hasOffsite ? "Otherwise only the off-site copy is left" : "There is no off-site copy";
  return `${loss}\n  That requires the backups on ${backups.host}, a member, to survive. ${otherwise}.`;
}

function repairText({ repair: { wouldRestore, isUnguarded, reasons, blockedForMs }, parts }: ProtectionCheck): string {
  if (wouldRestore === true && isUnguarded === true)
    return "The keeper would restore the site by itself, unless a controller refills an empty cluster first.";
  // The chart's guard also works on a reinstalled node.
  const hasChart = parts.some(({ name }) => name === "gate");
  const limits = `${hasChart ? "" : "A reinstalled host needs contain in keeper.may. "}An outage longer than keeper.restoreMaxAgeSeconds (default: an hour) needs an operator.`;
  if (wouldRestore === true) return `The keeper would restore the site by itself.\n  ${limits}`;
  const outlook = `The keeper ${wouldRestore === false ? "would" : "might"} not restore the site: ${reasons.join("; ")}.`;
  if (blockedForMs === undefined) return outlook;
  return `${outlook}\n  That limit ends in ${duration(blockedForMs)}. In an outage before then, run \`ovnha recover\`.`;
}

/** Describes the backups that are left when they cannot be attributed to every running database. */
function storedHistoryText({ backups, storedBackups = [], parts }: ProtectionCheck): string {
  const lines = storedBackups.map(
    ({ database, host, historyMs, ageMs }) =>
      `\n  ${database} on ${visibleLine(host)}: from ${duration(historyMs)} to ${duration(ageMs)} ago`,
  );
  if (lines.length > 0) return `verified backups exist, but may not be of the running clusters:${lines.join("")}`;
  if (backups !== "none") return "unknown";
  return usesOffsite(parts) ? "no local backups. The off-site copy may have some" : "none";
}

function historyText(check: ProtectionCheck): string {
  const { backups, parts } = check;
  if (typeof backups === "string") return storedHistoryText(check);
  const { historyMs, pointInTimeMs } = backups;
  const moments = pointInTimeMs === undefined ? "" : `, and cover every moment of the last ${duration(pointInTimeMs)}`;
  const reach = `go back ${duration(historyMs)}${moments}`;
  // The check needs no keys for the bucket, so it does not know what earlier hosts have uploaded.
  return usesOffsite(parts)
    ? `the local backups ${reach}. The off-site copy may have older ones`
    : `the backups ${reach}`;
}
