/** The first line of `status` and `doctor`: the overall health, and the most serious problem. */
import { weightOf } from "@ovnha/cluster/internal/core";
import { leadingFinding, worstCauses } from "@ovnha/cluster/internal";
import { EXIT, exitOfHealth } from "../terminal/exit.ts";
import { visibleLine } from "../terminal/output.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { doubtsOf, protectionClause, type Report, shownNotices } from "./conclusion.ts";

const LABELS = { ok: "OK", "not-applicable": "OK", warning: "Warning", critical: "CRITICAL", unknown: "Unknown" };

/** Prints the first line. `gap` separates it from the details. */
export function printHeadline(terminal: Terminal, report: Report, gap = "\n"): void {
  const label = colours(terminal).bold(stoppedIn(report).length > 0 ? "DOWN" : LABELS[report.health]);
  const caution =
    report.operations.length === 0 ? "" : " An operation has not finished, so do not change the cluster now.";
  print(terminal, `${label}: ${visibleLine(summaryOf(report))}.${caution}\n${gap}`);
}

/** Their health is unknown, because no server can be asked, but their state is certain. */
function stoppedIn({ health, verdict }: Report): Report["verdict"]["databases"] {
  return health === "unknown" ? verdict.databases.filter(({ isStopped }) => isStopped) : [];
}

function summaryOf(report: Report): string {
  const { health, verdict } = report;
  if (exitOfHealth(health) === EXIT.good) {
    const deletion = shownNotices(report).find(({ code }) => code === "mass-deletion");
    const reservation = deletion?.text.split(". ")[0] ?? protectionClause(report) ?? doubtsOf(report)[0]?.title;
    return reservation === undefined
      ? `no faults found in ${databaseList(verdict.databases)}`
      : `the databases work, but ${reservation}`;
  }
  const stopped = stoppedIn(report);
  if (stopped.length > 0) return `all servers are stopped (${databaseList(stopped)})`;
  if (health === "unknown") return "the cluster's health could not be determined";
  const causes = worstCauses(verdict);
  const worst = causes
    .flatMap(({ finding, consequences }) => [finding, ...consequences])
    .filter((finding) => weightOf(finding) === health);
  const [first] = causes.flatMap((cause) => leadingFinding(cause, health) ?? []);
  // Of all faults, only this one is known to have stopped workload traffic.
  const erased = shownNotices(report).find(({ code }) => code === "southbound-erased");
  if (first !== undefined && erased === undefined)
    return `${first.title} (${databaseList(worst.filter(({ code }) => code === first.code))})`;
  const notice = erased ?? shownNotices(report).find(({ severity }) => severity === health);
  return notice?.text.split(/\.(?: |$)/)[0] ?? "see the details below";
}

function databaseList(items: readonly { readonly database: string }[]): string {
  return [...new Set(items.map(({ database }) => database))].join(" and ");
}
