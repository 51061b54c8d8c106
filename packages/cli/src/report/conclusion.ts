/** The end of `status` and `doctor`: the exit code, and the last lines. */
import type { Finding, Health, Verdict } from "@ovnha/cluster/core";
import { weightOf } from "@ovnha/cluster/internal/core";
import { worstCauses } from "@ovnha/cluster/internal";
import type { Examination, ProtectionPart, UnderWay } from "@ovnha/operations";
import { hasLostData } from "@ovnha/operations/internal";
import { type Notice, printNotices } from "./notices.ts";
import { EXIT, exitOfHealth } from "../terminal/exit.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";

/** All that a command has found. Failed test writes and different content are among the notices. */
export type Report = {
  readonly health: Health;
  readonly verdict: Verdict;
  readonly notices: readonly Notice[];
  readonly operations: readonly UnderWay[];
  /** Protection that was set up, but is not known to work. It does not change the exit code, on which monitoring relies. */
  readonly lostProtection?: readonly ProtectionPart[] | undefined;
  /** Errors in the server logs that no finding explains. */
  readonly logErrors?: Examination["logErrors"];
  /** A keeper has begun a repair, although its plan may not be among the `operations` yet. */
  readonly isKeeperRepairing?: boolean | undefined;
};

/** What to do about the findings of the databases. */
export type NextStep = { readonly text?: string | undefined; readonly commands: readonly string[] };

const AWAIT_KEEPER: NextStep = {
  text: "wait until the keeper has finished its repair, and then run doctor again.",
  commands: [],
};

export type Conclusion = NextStep & {
  readonly code: number;
  readonly headline:
    | "Nothing is wrong"
    | "The databases work"
    | "What to do"
    | "Something is wrong"
    | "The state is not known";
};

/** Returns a clause about the protection that is not known to work, if there is any. */
export function protectionClause({ lostProtection = [], notices }: Report): string | undefined {
  if (lostProtection.some(({ state }) => state === "failing")) return "some protection is not working";
  if (notices.some(({ code }) => code === "backup-blocked")) return "backups cannot be written on this machine";
  return lostProtection.length === 0 ? undefined : "some protection could not be checked";
}

/** Returns the findings that ask for anything, even if only to wait. With one of them, a healthy site is not called faultless. */
export function doubtsOf({ verdict }: Report): Finding[] {
  return verdict.databases.flatMap(({ findings }) => findings).filter(({ remedy }) => remedy.kind !== "none");
}

/** Returns the exit code, and the words for the health. `next` counts only if a database is not well, or lacks data. */
export function conclude(report: Report, next?: NextStep): Conclusion {
  const conclusion = concludeHealth(report, next);
  // A mass deletion does not affect the health. The repair of a broken database must come before the rows are restored.
  if (conclusion.headline === "What to do" || !report.notices.some(({ code }) => code === "mass-deletion"))
    return conclusion;
  return { ...conclusion, text: `${conclusion.text} Many Northbound rows were deleted: see mass-deletion above.` };
}

function concludeHealth(report: Report, next: NextStep | undefined): Conclusion {
  const { health, verdict, notices, logErrors = [] } = report;
  const end = { code: exitOfHealth(health), commands: [] };
  const findings = verdict.databases.flatMap((database) => database.findings);
  if (end.code === EXIT.good) {
    const lost = protectionClause(report);
    if (lost !== undefined) return { ...end, headline: "The databases work", text: `${lost}.` };
    if (findings.some(({ code }) => code === "not-judged"))
      return { ...end, headline: "The databases work", text: "some checks could not be run, as explained above." };
    if (notices.length > 0 || doubtsOf(report).length > 0)
      return { ...end, headline: "The databases work", text: "see the advice above." };
    return logErrors.some(({ kinds }) => kinds.some(({ isMinor }) => isMinor !== true))
      ? { ...end, headline: "The databases work", text: "review the log messages above." }
      : { ...end, headline: "Nothing is wrong" };
  }
  if (next !== undefined && (exitOfHealth(verdict.health) !== EXIT.good || lacksData(report)))
    return { ...end, headline: "What to do", ...(report.isKeeperRepairing === true ? AWAIT_KEEPER : next) };
  const codes = [
    ...worstCauses(verdict)
      .flatMap(({ finding, consequences }) => [finding, ...consequences])
      .filter((finding) => weightOf(finding) !== "info"),
    ...notices.filter(({ severity }) => severity !== "info"),
  ].map(({ code }) => code);
  const text = codes.length === 0 ? "see above." : `follow the advice above for ${[...new Set(codes)].join(", ")}.`;
  return { ...end, headline: health === "unknown" ? "The state is not known" : "Something is wrong", text };
}

function lacksData(report: Report): boolean {
  return hasLostData(report) || report.notices.some(({ code, leadsTo }) => code === "mass-deletion" && leadsTo);
}

/** Other advice could work against an operation that has a claim. */
export function shownNotices({ notices, operations }: Pick<Report, "notices" | "operations">): readonly Notice[] {
  return notices.filter(({ code }) => operations.length === 0 || code === "plan-unfinished");
}

/** Prints the notices and the last lines. `allIsWell` follows the words "Nothing is wrong"; without it, they are left out. */
export function printConclusion(terminal: Terminal, report: Report, conclusion: Conclusion, allIsWell?: string): void {
  printNotices(terminal, noticesBefore(report, conclusion));
  printLastLines(terminal, report, conclusion, allIsWell);
}

/** Returns the notices as they are shown before a conclusion. */
export function noticesBefore(report: Report, conclusion: Conclusion): Notice[] {
  const isUnderWay = report.operations.length > 0;
  return shownNotices(report).map((notice) => (isUnderWay ? notice : withoutRepetition(notice, conclusion)));
}

/** Like {@link printConclusion}, without the notices. */
export function printLastLines(terminal: Terminal, report: Report, conclusion: Conclusion, allIsWell?: string): void {
  const { headline, text, commands } = conclusion;
  if (report.operations.length > 0) return printUnderWay(terminal, report.operations);
  if (headline === "Nothing is wrong" && allIsWell === undefined) return;
  const mark = headline === "What to do" ? ":" : ";";
  const rest = headline === "Nothing is wrong" ? ` ${allIsWell}` : `${mark}${text === undefined ? "" : ` ${text}`}`;
  print(terminal, `\n${colours(terminal).bold(headline)}${rest}\n`);
  for (const command of commands) terminal.out(`  ${command}\n`);
}

/** Leaves out a notice's remedy and command if the conclusion has the same. */
function withoutRepetition(notice: Notice, { text, commands }: NextStep): Notice {
  const { remedy, command } = notice;
  return { ...notice, remedy: remedy === text ? "" : remedy, command: commands.includes(command) ? "" : command };
}

function printUnderWay(terminal: Terminal, operations: readonly UnderWay[]): void {
  const { bold } = colours(terminal);
  for (const { text, remedy } of operations)
    print(terminal, `\n${bold("Do not change the cluster now")}: ${text}\n${bold("What to do")}: ${remedy}\n`);
}
