/** Prints a plan, asks once, and carries it out. Every command that changes a cluster ends here. */
import type { Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { execute, type ExecuteOptions, type Plan, type Progress, renderPlan, type Result } from "@ovnha/operations";
import { asideName, isByHand, isHalfDone } from "@ovnha/operations/internal";
import type { Command } from "commander";
import { recommends } from "@ovnha/cluster/internal";
import { completeCommands } from "../report/advice.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { quoted, siteArguments } from "../site/site.ts";
import { addConfirmOptions, confirm, type ConfirmFlags, REFUSED_HEADLINE } from "../terminal/confirm.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { printNeutronSync } from "./neutron.ts";
import { printConversion } from "./old-schemas.ts";
import { rehearsed } from "./rehearsed.ts";

export type ChangeFlags = SiteFlags & ConfirmFlags & { readonly json?: boolean };

/** The refusals whose cause `doctor` can find. The others name their own next step. */
const NEEDS_DIAGNOSIS: readonly string[] = ["NO_LEADER", "NO_QUORUM", "NOT_HEALTHY", "CHANGE_UNDER_WAY"];

/** Adds the options that all changing commands have. */
export function addChangeOptions(command: Command): Command {
  return addConfirmOptions(addSiteOptions(command, "change")).option("--json", "print JSON");
}

/** Returns the exit code: 0 done, 1 refused or declined, 3 stopped before the end. */
export async function operate(
  planned: Plan,
  flags: ChangeFlags,
  terminal: Terminal,
  { observation, ...options }: ShownOptions & { readonly observation?: Observation },
): Promise<number> {
  const plan = await rehearsed(planned, options.site, terminal, { observation, history: options.history });
  const isJson = flags.json === true;
  const isRefused = plan.blockers.length > 0;
  const brief = isRefused || plan.workFolder !== undefined;
  const show = (to: Terminal): void => print(to, completeCommands(renderPlan(plan, { brief }), flags));
  if (!isJson && isRefused) print(terminal, `${REFUSED_HEADLINE}\n\n`);
  if (!isJson) show(terminal);
  if (isRefused || plan.isDone || plan.steps.length === 0) {
    if (isJson) printJson(terminal, { plan });
    else if (plan.blockers.some(needsDiagnosis) && plan.workFolder === undefined)
      terminal.out(`\nWhat to do:\n  ovnha doctor${siteArguments(flags)}\n`);
    return isRefused ? EXIT.warning : EXIT.good;
  }
  const declined = await confirm(terminal, flags, "Run this plan?", show);
  if (declined !== undefined) {
    if (isJson) printJson(terminal, { plan });
    return declined;
  }
  const code = await carryOut(plan, flags, terminal, options);
  // A restore ends with its own next steps.
  if (code === EXIT.good && !isJson && plan.kind !== "restore") printStatusCommand(terminal, flags);
  return code;
}

function needsDiagnosis({ code, remedy, advice }: Plan["blockers"][number]): boolean {
  return NEEDS_DIAGNOSIS.includes(code) && (remedy === undefined || recommends({ remedy, advice }, "doctor"));
}

export function printStatusCommand(terminal: Terminal, flags: SiteFlags): void {
  print(terminal, `To check the cluster:\n  ovnha status${siteArguments(flags)}\n`);
}

export type Stopped = Extract<Result, { readonly outcome: "stopped" }>;

type ShownOptions = Omit<ExecuteOptions, "signal" | "onProgress"> & {
  /** Returns the command that goes on after a failure, with a new plan. Default: the plan is resumed. */
  readonly goOn?: (result: Stopped) => string;
};

export async function carryOut(
  plan: Plan,
  flags: ChangeFlags,
  terminal: Terminal,
  options: ShownOptions,
): Promise<number> {
  const result = await executeShown(plan, terminal, options);
  if (flags.json === true) printJson(terminal, { plan, result: resultJson(plan, result) });
  else printResult(terminal, plan, result, flags, options);
  return exitOf(result, terminal);
}

/** How long a start may take before the reason for the wait is shown, in ms. */
const START_MS = 15_000;

/** Executes a plan, and prints its progress. */
export async function executeShown(plan: Plan, terminal: Terminal, options: ShownOptions): Promise<Result> {
  const { signal } = terminal;
  const outageMs = outageOf(terminal);
  const onAbort = (): void =>
    terminal.err("ovnha: waiting for the current action to finish. Press Ctrl-C again to stop immediately.\n");
  signal.addEventListener("abort", onAbort, { once: true });
  let sinceMs = 0;
  try {
    const onProgress = (progress: Progress): void => {
      // The end of every plan prints the proofs, and the journal of a recovery has the other details.
      const isDetail =
        progress.type === "done" &&
        (progress.isInResult === true ||
          (plan.kind === "recovery" && !["start", "restart"].includes(progress.step.phase)));
      if (progress.type === "step") terminal.progress.setWork?.(progress.step.title);
      if (progress.type === "undo") terminal.progress.setWork?.(`undo: ${progress.step.title}`);
      if (progress.type === "acted" || progress.type === "step") sinceMs = performance.now();
      // A server that has just been started does not answer yet, and that is no news.
      const isUsual =
        progress.type === "waiting" && progress.step.phase === "start" && performance.now() - sinceMs < START_MS;
      const text = isDetail || isUsual ? undefined : progressText(progress);
      if (text !== undefined) print({ ...terminal, out: terminal.err }, `${text}\n`);
    };
    return await execute(plan, { ...options, outageMs, signal, onProgress });
  } finally {
    signal.removeEventListener("abort", onAbort);
    terminal.progress.setWork?.("finishing");
  }
}

function outageOf({ environment }: Terminal): number | undefined {
  const text = environment["OVNHA_OUTAGE_SECONDS"] || undefined;
  if (text !== undefined && !/^\d{1,5}$/.test(text))
    throw new UsageError(`OVNHA_OUTAGE_SECONDS is ${JSON.stringify(text)}; set it to a whole number, such as 300`);
  return text === undefined ? undefined : Number(text) * 1_000;
}

export function exitOf(result: Result, { signal }: Terminal): number {
  if (result.outcome === "declined") return EXIT.warning;
  if (result.outcome !== "stopped") return result.shortfalls === undefined ? EXIT.good : EXIT.warning;
  return signal.aborted ? EXIT.interrupted : EXIT.unknown;
}

/** One line for each event that is new to the operator. */
function progressText(progress: Progress): string | undefined {
  switch (progress.type) {
    case "step": {
      const { step, number, of, attempt } = progress;
      const again = attempt > 1 ? ` (attempt ${attempt})` : "";
      return `[${number}/${of}] ${isByHand(step) ? "manual step: " : ""}${step.title}${again}`;
    }
    case "waiting":
      return `    waiting: ${progress.reason}`;
    case "done": {
      const notes = progress.how === "found" ? ["already done", ...progress.notes] : progress.notes;
      return notes.length === 0 ? undefined : notes.map((note) => `    ${note}`).join("\n");
    }
    case "undo": {
      const { undo } = progress.step;
      return undo.kind === "actions" ? `undo: ${undo.title}` : undefined;
    }
    case "note":
      return `note: ${progress.text}`;
    // The title of an undo names its hosts, the journal has each file, and the end has the other notes.
    case "undone":
    case "action":
    case "acted":
      return undefined;
    default:
      return progress satisfies never;
  }
}

export function resultJson(plan: Plan, { state, ...result }: Result): object {
  const steps = plan.steps.map(({ id }) => ({ id, state: state.steps.get(id), attempts: state.attempts.get(id) ?? 0 }));
  return { ...result, steps };
}

/** Prints what is wrong although the steps may all have run. */
export function printShortfalls(terminal: Terminal, { shortfalls = [] }: Result, flags: SiteFlags): void {
  for (const { text, remedy } of shortfalls)
    print(terminal, completeCommands(`Problem: ${text}\n  → ${remedy}\n`, flags));
}

function printResult(
  terminal: Terminal,
  plan: Plan,
  result: Result,
  flags: SiteFlags,
  { site, goOn }: ShownOptions,
): void {
  const say = (text: string): void => print(terminal, `${completeCommands(text, flags)}\n`);
  for (const note of result.notes) say(note);
  printShortfalls(terminal, result, flags);
  switch (result.outcome) {
    case "done":
      printDone(terminal, plan, result, site, flags);
      printNeutronSync(terminal, plan.warnings);
      return printConversion(terminal, result, flags);
    case "undone":
      return say("Undone: the previous database files are back in place.");
    case "declined":
      return say(`Stopped before step ${result.step}. The remaining steps were not run.`);
    case "stopped": {
      const next = goOn?.(result);
      say(`Stopped at step ${result.step}: ${result.reason}`);
      const remedy = next === undefined ? result.remedy : (result.repair ?? "fix the problem above");
      say(`The remaining steps were not run.\nWhat to do: ${remedy}`);
      const { workFolder } = plan;
      if (result.isTakenBack === true)
        return say(
          "The changes were undone. Unless a note says otherwise, the services that ovnha had stopped are running again.",
        );
      if (workFolder === undefined) return;
      // The two are equal if the remedy does not advise resuming.
      const isResumeAdvised = result.remedy !== result.repair;
      if (result.canResume && isResumeAdvised && next === undefined)
        print(terminal, `To resume:\n  ovnha restore --resume ${quoted(workFolder)}\n`);
      if (result.canUndo !== false)
        print(terminal, `To undo all changes:\n  ${undoCommand(workFolder, result.canUndo)}\n`);
      if (isHalfDone(plan, result.state) && plan.standalone === undefined)
        print(
          terminal,
          `To recover from the most recent database files (works from any machine):\n  ovnha recover${siteArguments(flags)}\n`,
        );
      if (next !== undefined) print(terminal, `After you have fixed the cause, run:\n  ${next}\n`);
    }
  }
}

type CanUndo = boolean | "lose writes";

function undoCommand(workFolder: string, canUndo: CanUndo): string {
  return `ovnha restore --undo ${quoted(workFolder)}${canUndo === "lose writes" ? " --accept lose-writes" : ""}`;
}

function printDone(
  terminal: Terminal,
  plan: Plan,
  { canUndo, shortfalls }: Result & { readonly canUndo: CanUndo },
  site: Site,
  flags: SiteFlags,
): void {
  const { clients = [], members = [], workFolder, id, kind } = plan;
  const say = (text: string): void => print(terminal, `${text}\n`);
  say(shortfalls === undefined ? "Done." : "All steps have run, but see the problem above.");
  if (kind === "leave")
    say(
      `If the member has now left all databases, disable its database services${site.path === undefined ? "" : ", and remove it from the site file"}.`,
    );
  const tasks = plan.warnings.filter(({ code }) => code === "AFTER_JOIN");
  if (tasks.length > 0) say("Next steps:");
  for (const { text, remedy } of tasks) say(completeCommands(`  - ${text}\n    → ${remedy}`, flags));
  if (clients.length > 0) {
    say("Run these commands so that clients of the old cluster accept the new one:");
    for (const { who, command, note } of clients)
      terminal.out(`  ${command.map(quoted).join(" ")}   # ${who}, ${note}\n`);
  }
  if (workFolder === undefined) return;
  const withOldFiles = members.flatMap(({ name, hadFiles }) => (hadFiles ? name : [])).join(", ");
  if (plan.standalone !== undefined)
    say(
      `Keep the directory ${asideName(site, id)} on the member for as long as you may need the writes that only the old files have.`,
    );
  else if (kind !== "replace")
    say(
      `Keep the directory ${asideName(site, id)} on each member until you have a verified backup of the new cluster. Keep it longer if you may need writes that only the old cluster had.`,
    );
  else if (withOldFiles !== "")
    say(`The old files of ${withOldFiles} are kept in ${asideName(site, id)}/old in the database directory.`);
  if (canUndo !== false)
    print(
      terminal,
      `If you need to return to the old files (this discards all new writes):\n  ${undoCommand(workFolder, canUndo)}\n`,
    );
  else if (kind === "restore") printStatusCommand(terminal, flags);
}
