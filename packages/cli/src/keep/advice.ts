/** The next step that the keeper's events name. */
import { hostname } from "node:os";
import type { Site } from "@ovnha/cluster";
import type { KeeperEvent } from "@ovnha/operations/watch";
import type { PlanFinding } from "@ovnha/operations";
import { adviceOf, advised, ovnha, renderAdvice, withFullStop } from "@ovnha/cluster/internal";
import type { Advice } from "@ovnha/cluster/core";
import { renderCommand, renderRemedy } from "../report/advice.ts";
import type { SiteFlags } from "../site/options.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { withRemedy } from "@ovnha/ovsdb/internal";
import { ownCluster } from "./kubernetes-events.ts";

export interface AdviceContext {
  readonly site: Site;
  readonly flags: SiteFlags;
  readonly environment: Terminal["environment"];
}

/** Returns the text of an event, followed by what the operator should do, if anything. */
export function withAdvice({ event, text, decision }: KeeperEvent, context: AdviceContext): string {
  const sentence = text.endsWith(".") ? text : `${text}.`;
  if (event === "failed")
    return `${sentence} A database server may still be stopped. Run ${whereAndWhat("recover", context)}`;
  if (decision?.nextCommand !== undefined) {
    const command = whereAndWhat(decision.nextCommand, context, decision.backups);
    // An alert has room for one task. The command lists the others.
    const [task] = decision.tasks ?? [];
    if (task === undefined) return `${sentence} Run ${command}`;
    return `${sentence} A recovery needs manual action first: ${taskText(task, decision.isTaskInText === true, context)} Then run ${command}`;
  }
  if (decision?.state !== "proposing") return text;
  const command = decision.right === "remove-retired" ? "doctor" : "recover";
  const byOperator = decision.right === "hand-over" ? "" : `, or run ${whereAndWhat(command, context)}`;
  return `${sentence} The keeper is not allowed to do this. Add ${decision.right} to keeper.may in the site file${byOperator}`;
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

/** Alerts are read on other machines, so the advice names the machine that has the site file and the backups. */
function whereAndWhat(name: string, context: AdviceContext, backups?: string): string {
  const flags = operatorFlags(context);
  // The service account of the keeper's pod may lack the permissions for a repair.
  if (ownCluster(context.site, context.environment) !== undefined)
    return `on your own machine: ${renderCommand(ovnha(name), flags)}`;
  return `on host ${hostname()}: ${renderCommand({ name, args: backups === undefined ? [] : [backups] }, flags)}`;
}

/** Returns the options with which an operator selects the keeper's site. */
function operatorFlags({ site, flags, environment }: AdviceContext): SiteFlags {
  const pod = ownCluster(site, environment);
  if (pod !== undefined) return { namespace: pod.namespace };
  return (flags.site ?? environment["OVNHA_SITE"]) && site.path ? { ...flags, site: site.path } : flags;
}
