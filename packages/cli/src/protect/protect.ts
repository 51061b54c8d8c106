/** `ovnha protect`: installs the keeper, the backups and the exporter on this machine, and the disk guard on every member. */
import { readSite } from "@ovnha/cluster";
import {
  checkProtection,
  findUnprotected,
  planProtection,
  protect,
  type ProtectionPlan,
  type Unprotected,
} from "@ovnha/operations";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { completeCommands } from "../report/advice.ts";
import { checkText } from "../report/protection.ts";
import { printUnprotected, typedUnprotected } from "../report/unprotected.ts";
import { memoryOf } from "../site/memory.ts";
import type { SiteFlags } from "../site/options.ts";
import { resolveSite, siteArguments } from "../site/site.ts";
import { addConfirmOptions, confirm, type ConfirmFlags } from "../terminal/confirm.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { addRiskOption, type RiskFlags } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { shipped } from "./shipped.ts";

type Flags = SiteFlags &
  ConfirmFlags &
  RiskFlags & {
    readonly undo?: boolean;
    readonly keepGuards?: boolean;
    readonly continuous?: boolean;
    readonly check?: boolean;
    readonly ssh?: string;
  };

const HELP = `
Run this as root on a systemd host, and again after you upgrade ovnha or add a
member. That host gets the keeper (automatic recovery), backups and exporter,
and the members get the disk guard. No server is restarted. Unless the site file
sets keeper.may, the first run allows every repair that discards nothing.
--check also works on Kubernetes and from other machines. It exits with 0 if
everything that was set up works, 1 if not, and 3 if it could not tell.`;

/** A keeper on a host that is not a member cannot be detected. */
const STANDBY_HINT =
  "If a keeper on another host still protects this site, run `ovnha protect --undo --keep-guards` instead.\n\n";

const EXIT_OF_CHECK = { protected: EXIT.good, partial: EXIT.good, unprotected: EXIT.warning, unknown: EXIT.unknown };

export function define(command: Command, { terminal, end }: CommandContext): void {
  addConfirmOptions(command.option("--site <file>", "the site file, which describes the cluster"));
  addRiskOption(command, "in-ram: allow backups or keeper state in RAM", ["in-ram"])
    .option("--continuous", "add the continuous backup to an installation without it")
    .option("--no-continuous", "add neither the continuous backup nor the disk guards")
    .option("--undo", "remove what this command installed, but keep the backups")
    .option("--keep-guards", "with --undo: remove only this host's services")
    .option("--check", "check that the protection works, and change nothing")
    .option("--ssh <host>", "with --check: the services' host, if it is not a member")
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (flags: Flags) => end(await (flags.check === true ? check : run)(flags, terminal)));
}

async function check(flags: Flags, terminal: Terminal): Promise<number> {
  if (flags.undo || flags.keepGuards || flags.continuous !== undefined || flags.accept?.length)
    throw new UsageError("--check changes nothing. Omit --undo, --keep-guards, --continuous and --accept");
  const site = await resolveSite(flags, terminal);
  const found = await checkProtection(site, {
    memory: memoryOf(site, terminal),
    ssh: flags.ssh,
    signal: terminal.signal,
  });
  if (flags.json === true) printJson(terminal, { ...found, unprotected: typedUnprotected(found.unprotected, flags) });
  else print(terminal, completeCommands(checkText(found), flags));
  return EXIT_OF_CHECK[found.state];
}

async function run(flags: Flags, terminal: Terminal): Promise<number> {
  const { continuous, keepGuards } = flags;
  if (keepGuards === true && flags.undo !== true) throw new UsageError("--keep-guards needs --undo");
  if (flags.ssh !== undefined)
    throw new UsageError("--ssh needs --check. To install or remove the services, run this command on their host");
  if (flags.undo === true && continuous !== undefined)
    throw new UsageError(
      "--undo removes all ovnha units, not only the continuous backup. To remove them all, omit --continuous",
    );
  const site = await resolveSite(flags, terminal);
  const options = { memory: memoryOf(site, terminal), signal: terminal.signal };
  const isUndo = flags.undo === true;
  const acceptInRam = flags.accept?.includes("in-ram");
  const plan = await planProtection(site, {
    ...options,
    continuous,
    keepGuards,
    acceptInRam,
    install: isUndo ? "undo" : shipped(),
  });
  const hosts = new Set(plan.steps.map(({ at }) => at));
  const hint = isUndo && hosts.size > 1 ? STANDBY_HINT : "";
  const show = (to: Terminal): void => print(to, completeCommands(planText(plan) + hint, flags));
  if (flags.json !== true) show(terminal);
  const hasSteps = plan.steps.length > 0;
  const question = (): Promise<number | undefined> => confirm(terminal, flags, "Run this plan?", show);
  const declined = plan.blockers.length > 0 ? EXIT.warning : hasSteps ? await question() : undefined;
  if (declined !== undefined) {
    if (flags.json === true) printJson(terminal, { plan });
    return declined;
  }
  const onStep = ({ at, title }: ProtectionPlan["steps"][number], number: number): void => {
    terminal.progress.setWork?.(title);
    print({ ...terminal, out: terminal.err }, `[${number}/${plan.steps.length}] ${at}: ${title}\n`);
  };
  if (hasSteps) await protect(site, plan, { ...options, onStep });
  // The plan may have added a line to the site file.
  const left = isUndo || site.path === undefined ? [] : await findUnprotected(await readSite(site.path), options);
  const unprotected = typedUnprotected(left, flags);
  if (flags.json === true)
    printJson(terminal, { plan, result: { outcome: plan.isPartial ? "partial" : "done" }, unprotected });
  else printResult(terminal, flags, plan, unprotected);
  return plan.isPartial ? EXIT.unknown : EXIT.good;
}

/** Prints the outcome, what is still unprotected, and the next command. */
function printResult(terminal: Terminal, flags: Flags, plan: ProtectionPlan, left: readonly Unprotected[]): void {
  const site = siteArguments(flags);
  const isUndo = flags.undo === true;
  if (plan.isPartial) print(terminal, "Not finished: at least one host was skipped.\n");
  else if (plan.steps.length > 0)
    print(terminal, isUndo ? "Done.\n" : `Done. To uninstall, run: ovnha protect --undo${site}\n`);
  printUnprotected(terminal, left);
  if (left.some(({ command }) => command !== "")) return;
  const undo = flags.keepGuards === true ? " --undo --keep-guards" : " --undo";
  const continuous = flags.continuous ? " --continuous" : " --no-continuous";
  const option = isUndo ? undo : flags.continuous === undefined ? "" : continuous;
  if (plan.isPartial) print(terminal, `Fix the warnings above, then run: ovnha protect${option}${site}\n`);
  else if (!isUndo) print(terminal, `To check the protection, run: ovnha protect --check${site}\n`);
}

function planText({ blockers, warnings, steps, isPartial, may }: ProtectionPlan): string {
  if (blockers.length > 0) return `Refused. Nothing was changed.\n${blockers.map((text) => `  ${text}\n`).join("")}`;
  const lines = steps.map(({ at, title }, index) => `${String(index + 1).padStart(3)}. ${at}: ${title}\n`);
  const notes = warnings.map((text) => `warning: ${text}\n`).join("");
  if (steps.length > 0)
    return `${notes}Plan:\n${lines.join("")}\n${may === undefined ? "" : `${permissionText(may)}\n\n`}`;
  return isPartial ? notes : `${notes}Nothing to do.\n`;
}

function permissionText(may: readonly string[]): string {
  if (may.length === 0) return "The keeper will only propose repairs, because keeper.may allows none.";
  const allowed = `The keeper will be allowed these actions without asking: ${may.join(", ")}.`;
  if (!may.includes("heal")) return allowed;
  return `${allowed} "heal" is every repair that discards nothing: it starts stopped servers, rejoins wiped members, and rebuilds or restores a lost cluster. To allow none, set keeper.may to [] in the site file.`;
}
