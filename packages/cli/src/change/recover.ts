/** `ovnha recover`: one command from a broken cluster to one that works, for both databases. */
import { ClusterError, type Site } from "@ovnha/cluster";
import { operationsUnderWay, type PlanFinding, planRecovery, type RecoveryPlan, renderPlan } from "@ovnha/operations";
import { type Command, Option } from "commander";
import type { CommandContext } from "../command.ts";
import { resolveSite, siteArguments } from "../site/site.ts";
import { addConfirmOptions, confirm } from "../terminal/confirm.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { addRiskOption, type RiskFlags, riskName } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { type ChangeFlags, executeShown, exitOf, resultJson } from "./operate.ts";
import { addRecoveryOptions, type RecoveryFlags, recoveryFacts } from "./recover-facts.ts";
import {
  hasStaleClients,
  isFrozen,
  movedFiles,
  type LastRecovery,
  lastRecovery,
  mustResume,
  recordIds,
  stoppedInVain,
} from "./recover-journal.ts";
import { printEnd, printQuestions, printSummary } from "./recover-text.ts";
import { rehearsed } from "./rehearsed.ts";

type Flags = ChangeFlags & RecoveryFlags & RiskFlags & { readonly resume?: boolean; readonly undo?: boolean };

const LOSSES = ["SECOND_CLUSTER", "NEWER_FILE"] as const;

const HELP = `
Starts or restarts members, removes old ids, replaces members, rebuilds from the
best file, or restores a backup. "ovnha runbook" prints every step.`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  const risks = [...LOSSES.map(riskName), "lose-writes"];
  addRiskOption(addConfirmOptions(addRecoveryOptions(command)), "accept a loss that recover has named", risks)
    .addOption(new Option("--resume", "continue the last recovery").conflicts("undo"))
    .option("--undo", "take back the last recovery")
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (flags: Flags) => end(await recover(flags, terminal)));
}

async function recover(flags: Flags, terminal: Terminal): Promise<number> {
  const site = await resolveSite(flags, terminal);
  const last = await lastRecovery(site, terminal);
  if (flags.undo === true && last === undefined)
    throw new UsageError("this user has begun no recovery of this site on this machine, so there is nothing to undo");
  if (last !== undefined && (flags.undo === true || (await mustResume(last, site, flags.resume === true))))
    return goOn(last, site, flags, terminal);
  const [plan, [other]] = await Promise.all([makePlan(site, last, flags, terminal), operationsUnderWay(site)]);
  // What looks broken may be the work of that operation.
  if (other !== undefined && !plan.isDone) throw new ClusterError("LOCKED", `${other.text}; ${other.remedy}`);
  const show = (to: Terminal): void => printSummary(to, plan);
  if (flags.json !== true) show(terminal);
  const idle = plan.blockers.length > 0 ? EXIT.warning : plan.isDone ? EXIT.good : undefined;
  const code = idle ?? (await confirm(terminal, flags, "Do this?", show));
  if (code === undefined) return run(plan, site, false, flags, terminal);
  if (flags.json === true) printJson(terminal, { plan });
  else printQuestions(terminal, [...new Set([...plan.blockers, ...plan.questions])], commandOf(flags));
  return code;
}

async function makePlan(
  site: Site,
  last: LastRecovery | undefined,
  flags: Flags,
  terminal: Terminal,
): Promise<RecoveryPlan> {
  const facts = await recoveryFacts(site, flags, terminal);
  const { observation, history } = facts;
  const answers = { stopped: flags.stopped, accept: LOSSES.filter((code) => flags.accept?.includes(riskName(code))) };
  const plan = planRecovery(site, facts, {
    ...answers,
    resetClients: true,
    thaw: last !== undefined && isFrozen(last),
    hasStaleClients: last !== undefined && hasStaleClients(last),
  });
  const isLost = plan.rebuilt.length > 0 || plan.blockers.length > 0;
  const blockers = [...(isLost && last !== undefined ? movedFiles(last) : []), ...plan.blockers];
  return rehearsed({ ...plan, blockers }, site, terminal, { observation, history, ...answers });
}

async function goOn(
  { plan, site: stored, state }: LastRecovery,
  now: Site,
  flags: Flags,
  terminal: Terminal,
): Promise<number> {
  const isUndo = flags.undo === true;
  // The operator may have corrected the access to a host.
  const site = stored.members.every(({ name }) => now.members.some((member) => member.name === name)) ? now : stored;
  const show = (to: Terminal): void => {
    print(to, `Begun on ${new Date(plan.createdMs).toISOString()}: ${renderPlan(plan, { brief: true, state })}`);
  };
  if (flags.json !== true) show(terminal);
  const declined = await confirm(terminal, flags, isUndo ? "Take back the steps that were done?" : "Continue?", show);
  if (declined === undefined) return run(plan, site, isUndo, flags, terminal);
  if (flags.json === true) printJson(terminal, { plan });
  return declined;
}

async function run(plan: RecoveryPlan, site: Site, isUndo: boolean, flags: Flags, terminal: Terminal): Promise<number> {
  const result = await executeShown(plan, terminal, {
    site,
    undo: isUndo && (flags.accept?.includes("lose-writes") === true ? "lose writes" : true),
    // Before the new cluster runs, so that no interruption leaves this machine with the old id.
    confirm: async ({ id }) => {
      if (id === "place") await recordIds(plan, site, terminal, "new");
      return true;
    },
  });
  if (result.outcome === "undone") await recordIds(plan, site, terminal, "old");
  const isTakenBack =
    result.outcome === "stopped" &&
    !isUndo &&
    result.canUndo === true &&
    stoppedInVain(plan, result.state).length > 0 &&
    (await executeShown(plan, terminal, { site, undo: true })).outcome === "undone";
  const questions = result.outcome === "done" ? await stillOpen(plan, site, flags, terminal) : plan.questions;
  const ended = { ...plan, questions };
  if (flags.json === true) printJson(terminal, { plan: ended, result: resultJson(plan, result) });
  else printEnd(terminal, ended, site, result, { command: commandOf(flags), isTakenBack });
  return exitOf(result, terminal) || (isUndo || questions.length === 0 ? EXIT.good : EXIT.warning);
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
  return planRecovery(site, await recoveryFacts(site, flags, terminal)).isDone ? [] : questions;
}

function commandOf(flags: Flags): string {
  return `ovnha recover${siteArguments(flags)}`;
}
