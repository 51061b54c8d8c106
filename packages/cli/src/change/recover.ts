/** `ovnha recover`: one command from a broken cluster to one that works, for both databases. */
import type { Site } from "@ovnha/cluster";
import {
  type AcceptOptions,
  acceptCluster,
  PlanError,
  type PlanFinding,
  type PreparedRecovery,
  prepareRecovery,
  type RecoveryPlan,
  renderPlan,
} from "@ovnha/operations";
import { type Command, Option } from "commander";
import { showingAddresses } from "../backup/bucket.ts";
import { memoryOf } from "../site/memory.ts";
import { examineShown } from "../report/examine.ts";
import type { CommandContext } from "../command.ts";
import { type Notice, printNotices, typedNotices } from "../report/notices.ts";
import { resolveSite } from "../site/site.ts";
import { collect } from "../terminal/arguments.ts";
import { addConfirmOptions, confirm } from "../terminal/confirm.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { addRiskOption, type RiskFlags, riskName } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print, printNote } from "../terminal/text.ts";
import { acceptShown } from "./accept-cluster.ts";
import { type ChangeFlags, executeShown, exitOf, resultJson } from "./operate.ts";
import { addRecoveryOptions, knownOf, type RecoveryFlags } from "./recover-facts.ts";
import { isAwaited, printEnd, printOpenQuestions, printSummary } from "./recover-text.ts";
import { addStageOptions, type StageFlags } from "./restore-parts.ts";
import { reachFiles } from "./workloads.ts";

type Flags = ChangeFlags &
  RecoveryFlags &
  RiskFlags &
  StageFlags & { readonly keep?: readonly string[]; readonly resume?: boolean; readonly undo?: boolean };

const LOSSES = ["SECOND_CLUSTER", "NEWER_FILE", "EMPTY_DATABASE", "SOUTHBOUND_ERASED"] as const;

const HELP = `
Depending on the fault, restarts or replaces members, removes stale server IDs,
rebuilds the cluster from a database file or backup, and repairs ovn-northd.
It also finishes an interrupted recovery. "ovnha runbook" shows every step.`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  const risks = [...LOSSES.map(riskName), "lose-writes"];
  addRiskOption(
    addStageOptions(addConfirmOptions(addRecoveryOptions(command))),
    "accept a data loss that an earlier run reported",
    risks,
  )
    .addOption(
      new Option("--keep <data>", "choose the data to keep, as an earlier run printed")
        .argParser(collect)
        .conflicts(["resume", "undo"]),
    )
    .addOption(new Option("--resume", "continue the last recovery").conflicts("undo"))
    .option("--undo", "undo the last recovery")
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (flags: Flags) => {
      terminal.limitHeapGrowth?.();
      const site = await reachFiles(await resolveSite(flags, terminal), terminal);
      const { folder } = memoryOf(site, terminal);
      end(
        await recover(
          site,
          flags,
          showingAddresses(terminal, () => folder),
        ),
      );
    });
}

async function recover(site: Site, flags: Flags, terminal: Terminal): Promise<number> {
  const prepared = await prepare(site, flags, terminal);
  const { plan, state, undo, examination } = prepared;
  // The operator has chosen the clusters that are in service, so only that answer has to be stored.
  if (plan.isDone && prepared.clustersToAccept.length > 0)
    return acceptShown(site, prepared.clustersToAccept, flags, terminal);
  const causes = examination.causes.filter(({ finding }) => plan.databases.includes(finding.database));
  const show = (to: Terminal): void =>
    state === undefined
      ? printSummary(to, plan, { causes, notices: examination.notices }, flags)
      : print(to, `Started at ${new Date(plan.createdMs).toISOString()}: ${renderPlan(plan, { brief: true, state })}`);
  const notices = typedNotices(examination.notices, flags);
  const beyondRepair = notices.filter(({ severity, isRecoverable }) => severity === "critical" && !isRecoverable);
  if (plan.isDone && state === undefined && beyondRepair.length > 0) {
    if (flags.json === true) printJson(terminal, { plan, causes, notices: beyondRepair });
    else {
      print(
        terminal,
        "The databases work, but changes are not reaching the network. `ovnha recover` cannot fix this. Follow the advice below.\n",
      );
      printNotices(terminal, beyondRepair);
    }
    return EXIT.warning;
  }
  if (flags.json !== true) show(terminal);
  const question = state === undefined ? "Run this plan?" : undo === false ? "Continue?" : "Undo the completed steps?";
  const idle = plan.blockers.length > 0 ? EXIT.warning : plan.isDone ? EXIT.good : undefined;
  const code = idle ?? (await confirm(terminal, flags, question, show));
  if (code === undefined) return run(prepared, flags, terminal);
  if (flags.json === true) printJson(terminal, { plan, causes, notices });
  else if (state === undefined)
    printOpenQuestions(terminal, plan, [...new Set([...plan.blockers, ...beforeWait(plan)])], flags);
  return code;
}

/** The confirmation is offered only once the first stage is done. */
function beforeWait({ questions }: RecoveryPlan): PlanFinding[] {
  return questions.filter((question) => !isAwaited(question));
}

/** Returns why a proof has failed, as far as the notices know it. The failure is reported also if they cannot be read. */
async function causesOfFailure(site: Site, flags: Flags, terminal: Terminal): Promise<Notice[]> {
  const examined = await examineShown(site, flags, terminal, { depth: "glance" }).catch(() => undefined);
  // Another recovery would repeat the one that has just failed, and the remedy of the proof says more.
  const notices = examined?.notices.filter(({ severity, isRecoverable }) => severity !== "info" && !isRecoverable);
  return typedNotices(notices ?? [], flags);
}

async function prepare(site: Site, flags: Flags, terminal: Terminal): Promise<PreparedRecovery> {
  const { progress, variationsMax } = terminal;
  const known = await knownOf(site, flags, terminal);
  progress.show("querying the members and reading their files …");
  return prepareRecovery(site, {
    ...known,
    stateFolder: memoryOf(site, terminal).folder,
    env: terminal.environment,
    keep: flags.keep,
    stopped: flags.stopped,
    accept: LOSSES.filter((code) => flags.accept?.includes(riskName(code))),
    northboundFirst: flags.northboundFirst,
    resynchronized: flags.resynchronized,
    resume: flags.resume,
    undo: flags.undo === true && (flags.accept?.includes("lose-writes") === true ? "lose writes" : true),
    variationsMax,
    onNote: (text) => {
      progress.clear();
      print({ ...terminal, out: terminal.err }, `${text}\n`);
    },
  })
    .catch((error: unknown) => {
      const isMisnamed = error instanceof PlanError && error.code === "NOT_FOUND" && (flags.undo ?? flags.keep);
      throw isMisnamed ? new UsageError(error.message) : error;
    })
    .finally(progress.clear);
}

async function run(prepared: PreparedRecovery, flags: Flags, terminal: Terminal): Promise<number> {
  const { plan, site, undo, clustersToAccept: clusters, survey } = prepared;
  if (clusters.length > 0) await storeAnswer(site, { clusters }, terminal);
  const result = await executeShown(plan, terminal, { site, undo, takesBack: true });
  if (result.outcome === "done") await memoryOf(site, terminal).recordPlan(plan);
  // The backups must know that the new cluster lacks the earlier rows on purpose.
  const answered = Object.keys(survey.kept ?? {}).length > 0 ? plan.rebuilt : (plan.chosen ?? []);
  if (result.outcome === "done" && answered.length > 0) await storeAnswer(site, { databases: answered }, terminal);
  const questions = result.outcome === "done" ? await stillOpen(plan, site, flags, terminal) : beforeWait(plan);
  const ended = { ...plan, questions };
  const failed = result.outcome === "stopped" ? plan.steps.find(({ id }) => id === result.step) : undefined;
  const isUnproved = failed?.id.startsWith("prove.") === true && !terminal.signal.aborted;
  const notices = isUnproved ? await causesOfFailure(site, flags, terminal) : [];
  if (flags.json === true)
    printJson(terminal, { plan: ended, result: resultJson(plan, result), ...(notices.length > 0 ? { notices } : {}) });
  else printEnd(terminal, ended, site, result, flags, notices);
  return exitOf(result, terminal) || (undo !== false || questions.length === 0 ? EXIT.good : EXIT.warning);
}

/** The plan has shown the operator what is lost, so this acceptance does not ask again. */
async function storeAnswer(site: Site, chosen: AcceptOptions, terminal: Terminal): Promise<void> {
  const { signal } = terminal;
  const { plan, failures } = await acceptCluster(site, {
    ...chosen,
    stateFolder: memoryOf(site, terminal).folder,
    signal,
  });
  for (const text of [...plan.blockers.map((blocker) => blocker.text), ...failures])
    printNote(terminal, `your answer was not stored everywhere: ${text}`);
}

/** Servers use a repaired link again after up to 8 s, so a link that was down before the plan may work by its end. */
async function stillOpen(
  plan: RecoveryPlan,
  site: Site,
  flags: Flags,
  terminal: Terminal,
): Promise<readonly PlanFinding[]> {
  const { questions } = plan;
  if (questions.length === 0 || questions.some(({ code }) => code !== "CUT_OFF")) return questions;
  return (await prepare(site, { ...flags, resume: false }, terminal)).plan.isDone ? [] : questions;
}
