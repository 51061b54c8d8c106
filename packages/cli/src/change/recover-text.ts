/** What `ovnha recover` prints before its question and at its end. */
import { existsSync } from "node:fs";
import type { Site } from "@ovnha/cluster";
import type { DataAnswer, Examination, PlanFinding, RecoveryPlan, Result } from "@ovnha/operations";
import { asideName, isHalfDone, rehearsalText } from "@ovnha/operations/internal";
import { completeCommands, renderRemedy } from "../report/advice.ts";
import { type Notice, printNotices } from "../report/notices.ts";
import type { SiteFlags } from "../site/options.ts";
import { visibleLine } from "../terminal/output.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { quoted, siteArguments } from "../site/site.ts";
import type { ConfirmFlags } from "../terminal/confirm.ts";
import type { RiskFlags } from "../terminal/risk.ts";
import { printShortfalls, printStatusCommand, type Stopped } from "./operate.ts";
import { printChoice } from "./recover-choice.ts";
import type { RecoveryFlags } from "./recover-facts.ts";
import type { StageFlags } from "./restore-parts.ts";
import { count, duration, print } from "../terminal/text.ts";
import { printNeutronSync } from "./neutron.ts";
import { printConversion } from "./old-schemas.ts";

type Examined = Pick<Examination, "causes" | "notices">;

/** The warnings that say how a plan could still let ovn-northd cut off traffic. */
const RISKS: readonly PlanFinding["code"][] = ["NEEDS_FENCE", "NORTHBOUND_UNVERIFIED", "NORTHD_ELSEWHERE"];

const REJECTED_CAUSE = "pods-rejected: the API server rejects the helper pods needed for the repair (details below)";

/** The notices that can explain a fault of a database. The others are about backups, clients or ovn-northd. */
const DATABASE_CAUSES: readonly Examined["notices"][number]["code"][] = [
  "plan-unfinished",
  "data-replaced",
  "data-missing",
  "pods-rejected",
  "master-replacement",
  "southbound-erased",
];

/**
 * Returns one line for each finding and notice, as `doctor` names it. `causes` have made the recovery necessary, and `others` are
 * consequences or unrelated. A fault that hits both databases has one line, and a fault of this machine has none.
 */
function faultLines(plan: RecoveryPlan, { causes, notices }: Examined): { causes: string[]; others: string[] } {
  const hasDatabaseFault = [...plan.problems, ...plan.questions.map(({ text }) => text)].some((line) =>
    /^\[[ns]b\b/.test(line),
  );
  const findings = causes
    .filter(({ finding }) => finding.severity !== "info" && finding.code !== "local-tls-unusable")
    .map(({ finding: { code, title, members, database, severity }, weight }) => ({
      line: `${code}: ${title}${members.length === 0 ? "" : ` (${members.join(", ")})`}`,
      // A mere warning never needs a rebuild. After a wipe, it describes the empty cluster.
      isCause: [severity, weight].includes("critical") || !plan.rebuilt.includes(database),
    }));
  const around = notices
    .filter(({ severity }) => severity !== "info")
    .map(({ code, text, isRecoverable = code.startsWith("northd-") }) => ({
      line: `${code}: ${text}`,
      isCause: DATABASE_CAUSES.includes(code) || (isRecoverable && !hasDatabaseFault),
    }));
  const all = [...findings, ...around].map(({ line, isCause }) => ({ line: visibleLine(line), isCause }));
  const named = new Set(all.filter(({ isCause }) => isCause && !plan.isDone).map(({ line }) => line));
  return { causes: [...named], others: [...new Set(all.map(({ line }) => line))].filter((line) => !named.has(line)) };
}

function conclusionOf({ isDone, databases, blockers, questions, warnings, choice }: RecoveryPlan): string {
  if (isDone && warnings.some(({ code }) => code === "SOURCE_UNVERIFIED"))
    return "The databases work, but ovnha could not check them for lost data.";
  if (isDone) return `Nothing to recover in ${databases.join(" and ")}.`;
  if (blockers.length > 0 && choice !== undefined) return "ovnha cannot tell which data is right. Nothing was changed.";
  if (blockers.length > 0) return "Recovery needs manual action first. Nothing was changed.";
  return questions.length > 0
    ? "Recovery is needed. Part of it needs manual action."
    : "Recovery is needed. Review the plan below.";
}

export function printSummary(terminal: Terminal, plan: RecoveryPlan, examined: Examined, flags: SiteFlags): void {
  const { problems, comparison = [], actions, losses, questions, blockers } = plan;
  const { bold } = colours(terminal);
  const say = (label: string, lines: readonly string[]): void => {
    for (const [index, line] of lines.entries())
      print(terminal, `${bold((index === 0 ? label : "").padEnd(7))}${line}\n`);
  };
  const isRejected = [...blockers, ...questions].some(({ code }) => code === "PODS_REJECTED");
  print(terminal, `${bold(conclusionOf(plan))}\n`);
  if (blockers.length > 0 && plan.choice !== undefined) return;
  const { causes, others } = faultLines(plan, examined);
  say("Cause", [...(isRejected ? [REJECTED_CAUSE] : []), ...causes]);
  if (plan.isDone) {
    const notes = plan.warnings
      .slice(0, 8)
      .flatMap(({ text, remedy, advice }) =>
        remedy === undefined ? text : [text, `→ ${renderRemedy({ remedy, advice }, flags)}`],
      );
    return say("Note", [...others, ...notes]);
  }
  say("State", problems);
  say("Also", others);
  const local = examined.causes.find(({ finding }) => finding.code === "local-tls-unusable")?.finding;
  if (local !== undefined) say("Note", [visibleLine(`${local.title}: ${local.evidence[0]?.text}`)]);
  for (const [index, line] of comparison.entries())
    terminal.out(`${bold((index === 0 ? "Found" : "").padEnd(7))}${line}\n`);
  if (blockers.length > 0) return;
  say("Plan", actions);
  say("Loses", losses.length > 0 ? losses : ["nothing"]);
  say(
    "Risk",
    plan.warnings.flatMap(({ code, text }) => (RISKS.includes(code) ? text : [])),
  );
  if (questions.length > 0) say("Leaves", [`${count(questions.length, "problem")} for you to fix, listed at the end`]);
  say("Takes", [`about ${duration(Math.ceil(plan.estimatedMs / 10_000 || 1) * 10_000)}; ${rehearsalText(plan)}`]);
}

type Flags = RecoveryFlags & RiskFlags & StageFlags & ConfirmFlags & { readonly keep?: readonly string[] };

export const isAwaited = ({ code }: PlanFinding): boolean => code === "NOT_RESYNCHRONIZED";

/** The flag of a stage is what was refused, so the same command would be refused again. */
function isWrongStage(flags: Flags, questions: readonly PlanFinding[]): boolean {
  const code = flags.resynchronized === true ? "NOT_FOUND" : flags.northboundFirst === true && "SOURCE_MISMATCH";
  return questions.length === 1 && questions[0]?.code === code;
}

/** Returns whether no answer can make the command work with `--db`, because the problem may involve the other database. */
function isRefusedForOneDatabase({ db }: Flags, questions: readonly PlanFinding[]): boolean {
  const codes: readonly PlanFinding["code"][] = ["SECOND_CLUSTER", "ALSO_DOWN"];
  return db !== undefined && questions.some(({ code, flags }) => codes.includes(code) && flags === undefined);
}

/** Drops `--db` together with the answers, which were about that database only. */
function forWholeSite({ db: _db, ...flags }: Flags): Flags {
  return { ...flags, stopped: [], accept: [], keep: [] };
}

/** The command again, with the answers that were given before and those that the questions offer. */
function commandOf(flags: Flags, questions: readonly PlanFinding[]): string {
  const isRefused = (code: PlanFinding["code"]): boolean => questions.some((question) => question.code === code);
  // Each stage risks other data, so consent to the first does not carry over to the second.
  const spent = ["lose-writes", ...(questions.some(isAwaited) ? ["empty-database", "southbound-erased"] : [])];
  const given = [
    ...(flags.keep ?? []).map((name) => ["--keep", name]),
    ...(flags.stopped ?? []).map((name) => ["--stopped", name]),
    ...(flags.accept ?? []).filter((risk) => !spent.includes(risk)).map((risk) => ["--accept", risk]),
    ...(flags.resynchronized === true && !isRefused("NOT_FOUND") ? [["--resynchronized"]] : []),
    ...(flags.northboundFirst === true && !isRefused("NOT_RESYNCHRONIZED") && !isRefused("NO_COMMANDS")
      ? [["--northbound-first"]]
      : []),
  ];
  const answers = [...given, ...questions.flatMap((question) => (question.flags ? [question.flags] : []))];
  // An answer must not reach the other database. Without one, the whole site is the better choice.
  const needsBoth = questions.some(isAwaited) || isWrongStage(flags, questions);
  if (answers.length > 0 && flags.db !== undefined && !needsBoth) answers.push(["--db", ...flags.db]);
  // Client addresses are not enough for a repair, so the next run uses the access that the operator has set up.
  const { nb: _nb, sb: _sb, ...withHostAccess } = flags;
  return [
    `ovnha recover${siteArguments(isRefused("NO_COMMANDS") ? withHostAccess : flags)}`,
    ...new Set(answers.map((words) => words.map(quoted).join(" "))),
  ].join(" ");
}

const OTHER_PROBLEMS_MAX = 2;

/** Returns whether a question is about the site's data, and has a complete command for each answer. */
function hasAnswers({ remedy }: PlanFinding): boolean {
  return remedy?.includes("ovnha recover --keep") === true;
}

/** Prints what a plan leaves to the operator. The choice of the site's data comes before everything else, so it stands alone. */
export function printOpenQuestions(
  terminal: Terminal,
  { choice }: RecoveryPlan,
  questions: readonly PlanFinding[],
  flags: Flags,
): void {
  if (choice === undefined) return printQuestions(terminal, questions, flags);
  const others = questions.filter((question) => !hasAnswers(question) && !question.text.startsWith("[sb] "));
  for (const { text } of others.slice(0, OTHER_PROBLEMS_MAX)) print(terminal, `Also: ${visibleLine(text)}\n`);
  // An answer is about both databases.
  const { db: _db, ...wholeSite } = flags;
  const confirmed = flags.yes === true ? " --yes" : "";
  const commandFor = ({ keep }: DataAnswer): string => commandOf({ ...wholeSite, keep }, []) + confirmed;
  printChoice(terminal, choice, commandFor, `ovnha doctor${siteArguments(flags)}`);
}

export function printQuestions(terminal: Terminal, questions: readonly PlanFinding[], flags: Flags): void {
  printTasks(terminal, questions, flags);
  printCommandAfterTasks(terminal, questions, flags);
}

export function printTasks(terminal: Terminal, questions: readonly PlanFinding[], flags: Flags): void {
  if (questions.length === 0) return;
  terminal.out("\nNeeds manual action:\n");
  for (const { text, remedy, advice } of questions)
    print(
      terminal,
      `  ${completeCommands(text, flags)}\n${remedy === undefined ? "" : `    → ${renderRemedy({ remedy, advice }, flags)}\n`}`,
    );
}

export function printCommandAfterTasks(terminal: Terminal, questions: readonly PlanFinding[], flags: Flags): void {
  if (questions.length === 0 || questions.some(hasAnswers)) return;
  // The next recovery is for a host that is back, so it must no longer be called stopped.
  const next = questions.every(({ code }) => code === "LEFT_OUT") ? { ...flags, stopped: [] } : flags;
  const [again, agreeing] = [commandOf(next, []), commandOf(next, questions)];
  const needsHostAccess = (flags.nb ?? flags.sb) !== undefined && questions.some(({ code }) => code === "NO_COMMANDS");
  if (isWrongStage(flags, questions)) terminal.out(`Run instead:\n  ${agreeing}\n`);
  else if (isRefusedForOneDatabase(flags, questions))
    terminal.out(`When that is done, run:\n  ${commandOf(forWholeSite(flags), [])}\n`);
  else if (again === agreeing || needsHostAccess || questions.every(isAwaited))
    terminal.out(`When that is done, run:\n  ${agreeing}\n`);
  else
    print(
      terminal,
      `When that is done, run:\n  ${again}\nOr, only if you accept the conditions and risks described above:\n  ${agreeing}\n`,
    );
}

/** `causes`: what the notices know about a proof that has failed. */
export function printEnd(
  terminal: Terminal,
  plan: RecoveryPlan,
  site: Site,
  result: Result,
  flags: Flags,
  causes: readonly Notice[] = [],
): void {
  const say = (text: string): void => print(terminal, `${completeCommands(text, flags)}\n`);
  for (const note of result.notes) say(note);
  printShortfalls(terminal, result, flags);
  if (result.outcome === "undone" || (result.outcome === "done" && plan.undoes !== undefined)) {
    say("Undone. Servers that the recovery started with their existing database files were left running.");
    if (plan.undoes !== undefined && plan.questions.length > 0) return printQuestions(terminal, plan.questions, flags);
    return printStatusCommand(terminal, flags);
  }
  if (result.outcome === "stopped") return printStopped(terminal, plan, result, flags, causes);
  if (plan.steps.some(({ phase }) => phase === "move away"))
    say(`Old files are kept in ${asideName(site, plan.id)}/old in the database directory.`);
  if (plan.rebuilt.some((database) => site.expected?.clusterIds?.[database] !== undefined))
    say(
      "A rebuilt cluster has a new cluster ID. Update expected.clusterIds in the site file with the IDs from `ovnha status`.",
    );
  if (plan.questions.length === 0 && result.shortfalls === undefined)
    say(result.oldSchemas === undefined ? "Recovered." : "The data is back, but with an older schema.");
  printNeutronSync(terminal, plan.warnings);
  if (plan.rebuilt.length > 0 && plan.questions.every(({ code }) => code === "LEFT_OUT"))
    terminal.out(backupAdvice(site, flags));
  else if (plan.questions.length === 0) printStatusCommand(terminal, flags);
  printConversion(terminal, result, flags);
  printOpenQuestions(terminal, plan, plan.questions, flags);
}

/** On Kube-OVN, the site's backups are normally on the chart's volume, which a backup on this machine would not reach. */
function backupAdvice(site: Site, flags: Flags): string {
  const take = `ovnha backup take${siteArguments(flags)}`;
  const mayHaveChart = site.profile.name === "kube-ovn" && site.members.some(({ tools }) => tools.kind === "pod");
  if (!mayHaveChart || site.backups !== undefined)
    return `Take a backup of the new cluster now:\n  ${take}${intoOption(site)}\n`;
  return [
    "The keeper of ovnha's chart will back up the new cluster. To check on it, run:\n",
    `  ovnha protect --check${siteArguments(flags)}\n`,
    "If the chart is not installed, take a backup yourself:\n",
    `  ${take} --into ovn-backups\n`,
  ].join("");
}

/** A new machine lacks the site's backup directory, which `backup take` creates only with `--into`. */
function intoOption({ backups }: Site): string {
  if (backups === undefined) return " --into .";
  return existsSync(backups) ? "" : ` --into ${quoted(backups)}`;
}

/** An undo is not offered: it cannot bring the service back, and the next plan begins with what it finds. */
function printStopped(
  terminal: Terminal,
  plan: RecoveryPlan,
  result: Stopped,
  flags: Flags,
  causes: readonly Notice[],
): void {
  const say = (text: string): void => print(terminal, `${text}\n`);
  const step = plan.steps.find(({ id }) => id === result.step);
  say(`Stopped${step === undefined ? "" : ` at "${step.title}"`}: ${result.detail ?? result.reason}`);
  if (result.isTakenBack === true)
    say(
      "The changes were undone. Unless a note says otherwise, the services that ovnha had stopped are running again.",
    );
  if (isHalfDone(plan, result.state))
    say(
      "The rebuild is unfinished, but no files were lost. Running the recovery again, from any machine, will finish it.",
    );
  // The data is already restored, so the next recovery will not mention Neutron.
  if (step?.phase === "prove" || result.step === "prove.clients") printNeutronSync(terminal, plan.warnings);
  printNotices(terminal, causes);
  if (plan.questions.length === 0 && result.isOutdated === true) {
    print(
      terminal,
      `A member's state changed after the recovery was planned. Run the recovery again:\n  ${commandOf(flags, [])}\n`,
    );
    return;
  }
  const own =
    causes.length > 0 ? `fix the cause reported above: ${causes.map(({ code }) => code).join(", ")}` : result.repair;
  const remedy = own ?? `find the cause with \`ovnha doctor${siteArguments(flags)}\`, and fix it`;
  printQuestions(terminal, [...plan.questions, { code: "NOT_HEALTHY", text: remedy }], flags);
}
