/** `ovnha doctor`: takes several samples, reads the logs, and says what is wrong, why, and what to do. */
import type { Verdict } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { urgentRemedy, worstCauses } from "@ovnha/cluster/internal";
import { outlineRecovery, symptomsOf } from "@ovnha/operations/internal";
import {
  type AdvisedExamination,
  adviseNextStep,
  type Examination,
  type OutageSummary,
  summarizeOutage,
} from "@ovnha/operations";
import type { Command } from "commander";
import { printSummary } from "../report/summary.ts";
import { shortenForRecovery, shortenNotice } from "../report/outage.ts";
import { printCommandAfterTasks, printTasks } from "../change/recover-text.ts";
import type { CommandContext } from "../command.ts";
import { memoryOf } from "../site/memory.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { resolveSite, siteArguments } from "../site/site.ts";
import { integer } from "../terminal/arguments.ts";
import { EXIT, exitOfHealth } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { addRiskOption, type RiskFlags } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { count, duration, print, printNote } from "../terminal/text.ts";
import { completeRemedies, withSiteOptions } from "../report/advice.ts";
import { conclude, type NextStep, noticesBefore, printLastLines } from "../report/conclusion.ts";
import { EarlyProtection } from "./early-protection.ts";
import { keepHistory, readHistory } from "./history.ts";
import { type Notice, printNotices, typedNotices } from "../report/notices.ts";
import { printHeadline } from "../report/headline.ts";
import { printStatus } from "../report/render.ts";
import { examineShown } from "../report/examine.ts";
import { lostParts, printProtection, typedUnprotected } from "../report/unprotected.ts";
import { printUnchecked } from "../report/unchecked.ts";
import { printLogErrors } from "../report/log-errors.ts";

type Flags = SiteFlags &
  RiskFlags & {
    readonly history?: string;
    readonly samples: number;
    readonly probe?: boolean;
    readonly content?: boolean;
    readonly json?: boolean;
  };

const COMPARISONS = {
  equal: "equal",
  different: "DIFFERENT",
  moving: "no result, because the data kept changing. Try again when there are fewer writes",
  unknown: "no result, because too few members could be read",
} as const;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addSiteOptions(command).option("--history <file>", "load and save observations between runs in this file");
  addRiskOption(command, "content-lost: first accept the data, as ovnha accept does", ["content-lost"])
    .option("--samples <n>", "samples to take, one per second", integer(1, 1000), 3)
    .option("--probe", "also make a test write to the key ovnha-probe")
    .option("--content", "also check that all members have the same data")
    .option("--json", "print JSON")
    .argument("[files...]", "diagnose saved cluster/status output or logs (- is stdin)")
    .action(async (files: readonly string[], flags: Flags) => {
      if (files.length === 0) return end(await doctor(flags, terminal));
      // The operator may be pasting the text.
      terminal.progress.setWork?.(undefined);
      const { explainFiles } = await import("./paste.ts");
      end(await explainFiles(files, command, terminal));
    });
}

/** These warnings are about a future outage, so they do not hide the list of missing protections. */
const LACK_OF_PROTECTION: readonly string[] = [
  "backup-stale",
  "backup-failed",
  "backup-blocked",
  "storage-volatile",
  "restart-unsafe",
  "backup-lagging",
  "offsite-lagging",
  "leader-checker-unsafe",
];
const AFTER_REJECTION = "first follow the advice under pods-rejected at the top, and then run this command";

async function doctor(flags: Flags, terminal: Terminal): Promise<number> {
  const site = await resolveSite(flags, terminal);
  if (flags.accept?.includes("content-lost") === true) await accept(site, flags, terminal);
  const earlier = await readHistory(flags.history);
  const { samples, probe, content } = flags;
  const memory = memoryOf(site, terminal);
  using services = new EarlyProtection(site, samples, memory, terminal.signal);
  const onSample = services.onSample.bind(services);
  const found = await examineShown(site, flags, terminal, { samples, probe, content, history: earlier, onSample });
  const examined = await adviseShown(site, found, terminal);
  const { health, observation, verdict, causes, probes, contents, operations, nextStep, logErrors } = examined;
  const recovery = outlineRecovery(site, observation, { history: examined.before });
  const notices = typedNotices(examined.notices, flags);
  // During a fault or an operation, the last lines must be about that.
  const hasFault = notices.some(({ severity, code }) => severity !== "info" && !LACK_OF_PROTECTION.includes(code));
  const isServing = exitOfHealth(verdict.health) === EXIT.good && operations.length === 0;
  const isCalm = isServing && !hasFault && nextStep?.undelete === undefined;
  // A warning can last for months, and a broken service may be its cause, as for a silent keeper.
  const isUrgent = !isServing || notices.some(({ severity }) => severity === "critical");
  const protection = isUrgent ? undefined : await services.result(observation);
  const outage = await summarizeOutage(site, examined, { memory, signal: terminal.signal });
  const lostProtection = protection && lostParts(protection);
  const report = {
    health,
    verdict,
    notices,
    lostProtection,
    logErrors,
    isKeeperRepairing: outage?.keeper.state === "repairing",
    operations: completeRemedies(operations, flags),
  };
  const rejected = notices.find(({ code }) => code === "pods-rejected");
  const next = recoveryStep(examined, flags);
  const [undelete] = nextStep?.undelete === undefined ? [] : typedNotices([nextStep.undelete], flags);
  const repair = next && rejected ? { ...next, text: AFTER_REJECTION } : (replacementStep(notices) ?? next);
  const conclusion = conclude(report, undelete === undefined ? repair : stepOf(undelete));
  if (flags.json === true) {
    const result = { health, observation, verdict, causes, recovery, probes, contents, operations, notices };
    const unprotected = isCalm ? typedUnprotected(protection?.unprotected ?? [], flags) : undefined;
    printJson(terminal, {
      ...result,
      nextStep: nextStep && { ...nextStep, undelete },
      changes: examined.changes,
      logErrors,
      routineWarnings: examined.routineWarnings,
      unchecked: examined.unchecked,
      unprotected,
      lostProtection,
      protectionWarnings: protection?.warnings,
      outage,
    });
  } else {
    printHeadline(terminal, report, rejected === undefined ? "\n" : "");
    if (rejected !== undefined) {
      printNotices(terminal, [rejected]);
      terminal.out("\n");
    }
    // Restoring the rows, or the keeper's repair, changes what a recovery would ask and lose.
    const planned = undelete === undefined && !report.isKeeperRepairing ? nextStep : undefined;
    const tasks = planned?.state === "refused" ? planned.tasks : [];
    const endsWithRecovery = conclusion.headline === "What to do" && replacementStep(notices) === undefined;
    const { verdict: shown, risks } = endsWithRecovery ? shortenForRecovery(verdict, tasks) : { verdict, risks: [] };
    printStatus(terminal, observation, withSiteOptions(shown, flags));
    printLogErrors(terminal, examined);
    if (probes.length + contents.length > 0) terminal.out("\n");
    for (const each of probes) print(terminal, `${probeText(each)}\n`);
    for (const { database, type } of contents)
      print(terminal, `${database}: data comparison between members: ${COMPARISONS[type]}\n`);
    const others = notices.filter((notice) => notice !== rejected);
    const shownOthers = noticesBefore({ ...report, notices: others }, conclusion);
    const shorten = (notice: Notice): Notice => shortenNotice(notice, symptomsOf(report));
    printNotices(terminal, endsWithRecovery ? shownOthers.map(shorten) : shownOthers);
    if (!isCalm) printUnchecked(terminal, site, examined, flags);
    if (!isCalm && protection !== undefined)
      printProtection(terminal, { ...protection, unprotected: [] }, notices, flags);
    printTasks(terminal, tasks, { ...flags, accept: [] });
    if (outage !== undefined)
      printSummary(terminal, outage, {
        warnings: risks,
        losses: endsWithRecovery ? (planned?.losses ?? []) : [],
        remedy:
          conclusion.headline === "What to do" ? undefined : distantRemedy(withSiteOptions(verdict, flags), outage),
        hasTasks: tasks.length > 0,
      });
    const scope = examined.unchecked?.length ? "in what ovnha can see " : "";
    printLastLines(terminal, report, conclusion, `${scope}(checked ${count(samples, "time")}).`);
    if (isCalm) printUnchecked(terminal, site, examined, flags);
    printCommandAfterTasks(terminal, tasks, { ...flags, accept: [] });
    if (isCalm && protection !== undefined) printProtection(terminal, protection, notices, flags);
  }
  return keepHistory(flags.history, examined.history, terminal, conclusion.code);
}

/** Returns the remedy of the worst cause, if the report on a later database has pushed it off the screen. */
function distantRemedy(verdict: Verdict, { causes }: OutageSummary): string | undefined {
  const [worst] = worstCauses(verdict);
  if (worst === undefined || worst.finding.code !== causes[0]?.code || worst.finding.remedy.kind === "none")
    return undefined;
  if (worst.finding.database === verdict.databases.at(-1)?.database) return undefined;
  return [worst.finding.remedy.text, urgentRemedy(worst) ?? []].flat().join(" ");
}

async function accept(site: Site, { db, json }: Flags, terminal: Terminal): Promise<void> {
  const failures = await memoryOf(site, terminal).acceptClusters(db, terminal.signal);
  for (const failure of failures)
    print({ ...terminal, out: terminal.err }, `ovnha: --accept content-lost failed for ${failure}\n`);
  if (failures.length === 0 && json !== true)
    printNote(
      terminal,
      "accepted the members' databases as the site's own. Earlier backups can still be restored by name.",
    );
}

function adviseShown(site: Site, examination: Examination, terminal: Terminal): Promise<AdvisedExamination> {
  const { environment: env, variationsMax, signal, progress } = terminal;
  const options = { stateFolder: memoryOf(site, terminal).folder, env, variationsMax, signal, mayStartPods: true };
  const onNote = (text: string): void => printNote(terminal, text);
  return adviseNextStep(site, examination, { ...options, onNote, onProgress: progress.show }).finally(progress.clear);
}

function probeText(probe: Examination["probes"][number]): string {
  switch (probe.type) {
    case "committed":
      return `${probe.database}: test write committed in ${probe.latencyMs.toFixed(1)} ms, log index ${probe.indexAfter}`;
    case "impossible":
      return `${probe.database}: test write skipped: ${probe.why}`;
    case "failed":
      return `${probe.database}: test write FAILED after ${duration(probe.afterMs)}: ${probe.why}`;
  }
}

/** A recovery would try to bring back a master that is being replaced, so that notice has the last word. */
function replacementStep(notices: readonly Notice[]): NextStep | undefined {
  const notice = notices.find(({ code, severity }) => code === "master-replacement" && severity !== "info");
  return notice && stepOf(notice);
}

function stepOf({ remedy, command }: Notice): NextStep {
  return { text: remedy, commands: command === "" ? [] : [command] };
}

function recoveryStep({ nextStep, causes }: AdvisedExamination, flags: Flags): NextStep | undefined {
  if (nextStep === undefined || nextStep.state === "nothing") return undefined;
  const { state, prerequisites, chores = [], actions } = nextStep;
  if (state === "refused")
    return {
      text: [...prerequisites, 'resolve the problems under "Needs manual action", which prevent a recovery.'].join(
        "; ",
      ),
      commands: [],
    };
  const repair =
    actions.length === 0
      ? "run this command to plan a repair. It will tell you if it needs more information."
      : `run the command below for this repair: ${actions.join("; ")}`;
  const text = [...prerequisites, repair].join("; ");
  // A recovery does not start relays.
  const lacksRelays = causes.some(({ finding, weight }) => finding.code === "no-working-relay" && weight !== "info");
  const more = [
    ...chores.map((chore) => `Before you run it, ${chore}.`),
    ...(lacksRelays ? ["Afterwards, follow the advice under no-working-relay."] : []),
  ];
  return {
    text: more.length === 0 ? text : [text.replace(/\.?$/, "."), ...more].join(" "),
    commands: [`ovnha recover${siteArguments(flags)}`],
  };
}
