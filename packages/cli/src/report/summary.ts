/** The lines before the next command in an outage. Together with that command, they fit a screen of 80 by 24. */
import type { KeeperForecast, OutageCause, OutageRisk, OutageSummary } from "@ovnha/operations";
import { visibleLine } from "../terminal/output.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { duration, print } from "../terminal/text.ts";

export type SummaryExtras = {
  /** The warnings about workload traffic. */
  readonly warnings: readonly string[];
  /** What the recovery would lose. */
  readonly losses: readonly string[];
  /** The remedy of the worst cause, if the report has no recovery to end with. */
  readonly remedy?: string | undefined;
  /** The keeper's reason would repeat the manual tasks. */
  readonly hasTasks: boolean;
};

const CAUSES_MAX = 2;
/** In characters. */
const LONGEST = { losses: 340, reason: 150 };

export function printSummary(terminal: Terminal, outage: OutageSummary, extras: SummaryExtras): void {
  const { warnings, losses, remedy = "", hasTasks } = extras;
  const lost = losses.join("; ");
  const rows = {
    Cause: causesText(outage.causes),
    Risk: [...outage.risks.map(riskText), ...warnings].join(" "),
    Loses: lost.length > LONGEST.losses ? "The repair loses data. The command below lists it before it asks." : lost,
    Keeper: keeperText(outage.keeper, hasTasks),
    Remedy: remedy,
  };
  terminal.out("\n");
  for (const [label, text] of Object.entries(rows))
    if (text !== "") print(terminal, `${colours(terminal).bold(label.padEnd(8))}${visibleLine(text)}\n`);
}

function causesText(causes: readonly OutageCause[]): string {
  const shown = causes.slice(0, CAUSES_MAX).map(({ title, members, databases, effect }) => {
    const where = [members.join(", "), databases.join(" and ")].filter((part) => part !== "").join(" in ");
    return `${title}${where === "" ? "" : ` (${where})`}${effect === undefined ? "" : `, so ${effect}`}`;
  });
  const more = causes.length - shown.length;
  const text = [...shown, ...(more > 0 ? [`${more} more above`] : [])].join("; ");
  return text && `${text}.`.replace(/^(?!ov[ns]).?/, (first) => first.toUpperCase());
}

function riskText({ code, databases }: OutageRisk): string {
  const names = databases.join(" and ");
  return {
    "split-brain": `Clients can write to different copies of ${names}, and a repair keeps only one.`,
    "no-writes": `${names} cannot commit writes.`,
    "no-tolerance": `One more failure stops all writes to ${names}.`,
    "relay-clients": `Clients of the ${names} relays receive no changes.`,
  }[code];
}

/** Returns the whole sentences or clauses at the start of a text that fit the summary, and at least the first. */
function firstClauses(text: string): string {
  const [first = "", ...others] = text.split(/(?=[.;] )/);
  let kept = first;
  for (const clause of others) {
    if (kept.length + clause.length > LONGEST.reason) break;
    kept += clause;
  }
  return kept;
}

function keeperText({ state, host, dueMs = 0, dueInMs = 0, ageMs, text }: KeeperForecast, hasTasks: boolean): string {
  const keeper = host === undefined ? "A keeper" : `The keeper on ${host}`;
  const reason = text?.replaceAll("\n", " ").replace(/\.$/, "");
  const brief = reason && firstClauses(reason);
  const because = brief === undefined ? "." : `: ${brief}.`;
  const checked = ageMs === undefined ? "" : ` Its last check was ${duration(ageMs)} ago.`;
  switch (state) {
    case "none":
      return "No keeper was found, so do not wait for an automatic repair.";
    case "repairing":
      return `${keeper} is repairing the site now${because}`;
    case "will-repair": {
      const when =
        dueInMs < 1_000 ? "now" : `at ${new Date(dueMs).toJSON()?.slice(11, 19)} UTC, in ${duration(dueInMs)}`;
      return `${keeper} will start a repair ${when}, if the fault persists. You need not wait for it.`;
    }
    case "undecided":
      return brief === undefined
        ? `${keeper} has found nothing to repair so far.${checked}`
        : `${keeper} has not decided yet${because}`;
    case "will-not":
      return `${keeper} will not repair this as things stand${hasTasks ? "." : because}`;
    case "not-running":
      return `${keeper} is not running or is hung, so it will not repair this.`;
    case "unknown":
      return `It is not known whether ${host === undefined ? "a keeper" : `the keeper on ${host}`} will act${because}${checked}`;
  }
}
