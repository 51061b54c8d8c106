/** The next step that the keeper's events name. */
import { hostname } from "node:os";
import type { Site } from "@ovnha/cluster";
import type { KeeperEvent } from "@ovnha/operations/watch";
import type { SiteFlags } from "../site/options.ts";
import { quoted, siteArguments } from "../site/site.ts";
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
    return `${sentence} A recovery needs manual action first: ${withRemedy(task).replace(/\.$/, "")}. Then run ${command}`;
  }
  if (decision?.state !== "proposing") return text;
  const command = decision.right === "remove-retired" ? "doctor" : "recover";
  const byOperator = decision.right === "hand-over" ? "" : `, or run ${whereAndWhat(command, context)}`;
  return `${sentence} The keeper is not allowed to do this. Add ${decision.right} to keeper.may in the site file${byOperator}`;
}

/** Alerts are read on other machines, so the advice names the machine that has the site file and the backups. */
function whereAndWhat(command: string, { site, flags, environment }: AdviceContext, backups?: string): string {
  const pod = ownCluster(site, environment);
  // The service account of the keeper's pod may lack the permissions for a repair.
  if (pod !== undefined) return `on your own machine: ovnha ${command}${siteArguments({ namespace: pod.namespace })}`;
  const siteFile = (flags.site ?? environment["OVNHA_SITE"]) && site.path ? { site: site.path } : {};
  const source = backups === undefined ? "" : ` ${quoted(backups)}`;
  return `on host ${hostname()}: ovnha ${command}${source}${siteArguments({ ...flags, ...siteFile })}`;
}
