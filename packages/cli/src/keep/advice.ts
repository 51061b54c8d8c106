/** The next step that the keeper's events name. */
import { hostname } from "node:os";
import type { Site } from "@ovnha/cluster";
import type { KeeperDecision, KeeperEvent, PlanFinding } from "@ovnha/operations";
import { adviceOf, advised, ovnha, renderAdvice, withFullStop } from "@ovnha/cluster/internal";
import type { Advice } from "@ovnha/cluster/core";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import { completeCommands, renderCommand, renderRemedy } from "../report/advice.ts";
import type { SiteFlags } from "../site/options.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { ownCluster } from "./kubernetes-events.ts";

export interface AdviceContext {
  readonly site: Site;
  readonly flags: SiteFlags;
  readonly environment: Terminal["environment"];
}

/** With these codes, the backups may be another installation's, so the operator must not be sent to restore them. */
const OTHER_INSTALLATION: readonly (string | undefined)[] = ["not-reinstalled", "same-installation"];

/** Returns the text of an event, followed by what the operator should do, if anything. */
export function withAdvice({ event, text: reported, decision }: KeeperEvent, context: AdviceContext): string {
  const text = completeCommands(reported, operatorFlags(context));
  const sentence = text.endsWith(".") ? text : `${text}.`;
  if (event === "failed")
    return `${sentence} A database server may still be stopped. Run ${whereAndWhat("recover", context)}`;
  if (decision?.nextCommand !== undefined) return `${sentence} ${nextSteps(decision, decision.nextCommand, context)}`;
  if (decision?.state !== "proposing") return text;
  const command = decision.right === "remove-retired" ? "doctor" : "recover";
  const byOperator = decision.right === "hand-over" ? "" : `, or run ${whereAndWhat(command, context)}`;
  return `${sentence} The keeper is not allowed to do this. Add ${decision.right} to keeper.may in the site file${byOperator}`;
}

function nextSteps(decision: KeeperDecision, name: string, context: AdviceContext): string {
  if (OTHER_INSTALLATION.includes(decision.code)) return `For the details, run ${whereAndWhat("doctor", context)}`;
  const command = commandFor(name, context, decision.backups);
  // An alert has room for one task. The command lists the others.
  const [task] = decision.tasks ?? [];
  if (task === undefined) return `Run ${placeOf(context)}: ${command}`;
  const steps = taskText(task, decision.isTaskInText === true, context);
  // The last command of an alert is the one that gets copied, so it must not contradict the task's own commands.
  return adviceOf(task).some(settlesData)
    ? `\`${command}\` needs manual action first: ${steps} Run the commands ${placeOf(context)}.`
    : `A recovery needs manual action first: ${steps} Then run ${placeOf(context)}: ${command}`;
}

/** Returns whether advice replaces a plain recovery, because its command restores data or accepts a loss. */
function settlesData({ command, needs }: Advice): boolean {
  if (command === undefined || needs === "no-backup") return false;
  return ["recover", "restore", "accept"].includes(command.name) || command.args.includes("--accept");
}

/** Replaces the procedure for an operator without a backup, which is too long for an alert. */
const LAST_RESORT: Advice = { text: "If there is no backup, {command} explains what to do.", command: ovnha("doctor") };

function taskText(task: PlanFinding, isDescribed: boolean, context: AdviceContext): string {
  const parts = adviceOf(task);
  if (parts.length === 0) return renderAdvice(withFullStop(task.text));
  const usual = parts.filter(({ needs }) => needs !== "no-backup");
  const brief = advised([withFullStop(usual), usual.length < parts.length ? LAST_RESORT : []]);
  const remedy = renderRemedy(brief, operatorFlags(context));
  return isDescribed ? remedy : withRemedy({ text: task.text, remedy });
}

function whereAndWhat(name: string, context: AdviceContext): string {
  return `${placeOf(context)}: ${commandFor(name, context)}`;
}

/** Alerts are read on other machines, so the advice names the machine that has the site file and the backups. */
function placeOf({ site, environment }: AdviceContext): string {
  // The service account of the keeper's pod may lack the permissions for a repair.
  return ownCluster(site, environment) === undefined ? `on host ${hostname()}` : "on your own machine";
}

/** The operator's own machine does not have the backup directory of the keeper's pod. */
function commandFor(name: string, context: AdviceContext, backups?: string): string {
  const isOnHost = ownCluster(context.site, context.environment) === undefined;
  return renderCommand({ name, args: isOnHost && backups !== undefined ? [backups] : [] }, operatorFlags(context));
}

/** Returns the options with which an operator selects the keeper's site. */
function operatorFlags({ site, flags, environment }: AdviceContext): SiteFlags {
  const pod = ownCluster(site, environment);
  if (pod !== undefined) return { namespace: pod.namespace };
  return (flags.site ?? environment["OVNHA_SITE"]) && site.path ? { ...flags, site: site.path } : flags;
}
