/** `ovnha doctor FILE…`: explains pasted statuses and logs. It uses no site file, no cluster and no memory of earlier runs. */
import type { DatabaseObservation, DatabaseVerdict, PasteReport } from "@ovnha/cluster/core";
import { groupByCause } from "@ovnha/cluster/internal/core";
import { leadingFinding, NOTICES } from "@ovnha/cluster/internal";
import type { Command } from "commander";
import { quoted } from "../site/site.ts";
import { UsageError } from "../terminal/errors.ts";
import { exitOfHealth } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, print, table } from "../terminal/text.ts";
import { memberRows, STALE_ID } from "../report/member-rows.ts";
import { readPasted } from "./paste-input.ts";
import { factsOf, HEALTH_WORDS, renderCause } from "../report/render.ts";

/** Every other option is about a live cluster, also those that `doctor` gets later. */
const FOR_FILES: ReadonlySet<string> = new Set(["db", "json"]);
/** Of each kind of line under "Read". `--json` has all. */
const LISTED_MAX = 12;

export async function explainFiles(files: readonly string[], command: Command, terminal: Terminal): Promise<number> {
  for (const option of [...command.options, ...(command.parent?.options ?? [])]) {
    const name = option.attributeName();
    if (!FOR_FILES.has(name) && command.getOptionValueSourceWithGlobals(name) === "cli")
      throw new UsageError(
        `${option.long} needs a live cluster, so it cannot be combined with a file. Remove either ${option.long} or the file argument.`,
      );
  }
  const { db, json } = command.opts<{ readonly db?: readonly string[]; readonly json?: boolean }>();
  const { names, report } = await readPasted(files, terminal, db);
  if (json === true) printJson(terminal, report);
  else printReport(forTicket(terminal), report, names);
  return exitOfHealth(report.health);
}

/** The answer is often copied into a ticket, so its lines are also broken in a pipe. */
function forTicket(terminal: Terminal): Terminal {
  if (terminal.isTerminal) return terminal;
  return { ...terminal, isTerminal: true, columns: 80, environment: { ...terminal.environment, NO_COLOR: "1" } };
}

function printReport(terminal: Terminal, report: PasteReport, names: readonly string[]): void {
  const { bold } = colours(terminal);
  const { observation, verdict, errors, unknowns, next } = report;
  const parts = [
    `${conclusionOf(terminal, report)}\n`,
    names.map((name) => renderRead(terminal, report, name)).join(""),
    ...observation.databases.flatMap((seen) => {
      const judged = verdict.databases.find(({ database }) => database === seen.database);
      return judged === undefined ? [] : [renderDatabase(terminal, report, seen, judged)];
    }),
    ...withoutRepetition(report)
      .filter(isExplained)
      .map((log) => renderLog(terminal, log)),
    ...[...new Map(errors.map((error) => [error.text, error])).values()]
      .slice(0, LISTED_MAX)
      .map(({ text, meaning }) => `${bold("Error instead of cluster/status output")}: ${text}\n  → ${meaning}\n`),
    isEmpty(report)
      ? ""
      : `${bold("Cannot be determined from this input")}\n${unknowns.map((text) => `  - ${text}\n`).join("")}`,
    next.length === 0 ? "" : `${bold("Paste next")}: the output of these commands (as root, or in the database pod)\n`,
  ];
  print(terminal, parts.filter((part) => part !== "").join("\n"));
  let before: string | undefined;
  for (const { where, command } of next) {
    if (where !== before) print(terminal, `  from ${where}:\n`);
    terminal.out(`    ${command}\n`);
    before = where;
  }
}

/** Returns the logs without the findings and notes that are printed for a database or an earlier log. */
function withoutRepetition({ verdict, logs }: PasteReport): PasteReport["logs"] {
  const shown = new Set(verdict.databases.flatMap(({ findings }) => findings));
  const said = new Set<string>();
  return logs.map((log) => {
    const findings = log.findings.filter((finding) => !shown.has(finding));
    for (const finding of findings) shown.add(finding);
    const notes = (log.notes ?? []).filter(({ meaning }) => !said.has(meaning));
    for (const { meaning } of notes) said.add(meaning);
    return { ...log, findings, notes };
  });
}

function isExplained({ findings, notes = [], notices, unexplained }: PasteReport["logs"][number]): boolean {
  return findings.length + notes.length + notices.length > 0 || unexplained !== undefined;
}

function isEmpty({ statuses, logs, errors }: PasteReport): boolean {
  return statuses.length + logs.length + errors.length === 0;
}

/** What was recognized in one file, and what was ignored. */
function renderRead(terminal: Terminal, { statuses, logs, errors, ignored }: PasteReport, name: string): string {
  const own = <T extends { readonly source: string }>(all: readonly T[]): T[] =>
    all.filter(({ source }) => source === name);
  const found = [
    own(statuses).map(({ line, member, database, cut, skipped }) => {
      const notes = [cut && `; incomplete: ${cut}`, skipped && `; not used: ${skipped.text}`];
      return { line, text: `cluster/status of ${member}, ${database}${notes.join("")}` };
    }),
    own(logs).map((log) => {
      const result = isExplained(log) ? "" : "; no rule matched";
      const writer = log.member ?? (log.writer === "other" ? "other programs" : `a ${log.writer}`);
      return { line: log.line, text: `log of ${writer}, ${count(log.lines, "line")}${spanOf(log)}${result}` };
    }),
    own(errors).map(({ line }) => ({ line, text: "an error instead of cluster/status output" })),
  ];
  const listed = found.flatMap((kind) => kind.slice(0, LISTED_MAX)).sort((one, other) => one.line - other.line);
  const lines = listed.map(({ line, text }) => `line ${line}: ${text}`);
  const more = found.flat().length - listed.length;
  if (more > 0) lines.push(`and ${more} more; --json lists all`);
  if (listed.length === 0) lines.push("no cluster/status output or log lines found");
  const ranges = own(ignored).map(({ line, lastLine }) => (line === lastLine ? `${line}` : `${line}-${lastLine}`));
  if (ranges.length > 0) {
    const noun = /^\d+$/.test(ranges.join()) ? "line" : "lines";
    lines.push(`ignored: ${noun} ${ranges.slice(0, LISTED_MAX).join(", ")}${ranges.length > LISTED_MAX ? ", …" : ""}`);
  }
  return `${colours(terminal).bold("Read")} ${name}\n${lines.map((line) => `  ${line}\n`).join("")}`;
}

function spanOf({ from, to }: PasteReport["logs"][number]): string {
  if (to === undefined) return ", without timestamps";
  if (from === to) return `, at ${to}`;
  const day = to.slice(0, to.indexOf(":") - 2);
  return `, ${from} to ${from?.startsWith(day) === true ? to.slice(day.length) : to}`;
}

const HEAD = ["member", "role", "state", "id", "cluster", "term", "last msg", "behind", "links", "last entry"] as const;
const DISPENSABLE = ["last entry", "behind", "links", "last msg", "cluster", "term"] as const;

function renderDatabase(
  terminal: Terminal,
  { statuses }: PasteReport,
  seen: DatabaseObservation,
  judged: DatabaseVerdict,
): string {
  const { bold, dim } = colours(terminal);
  const own = statuses.filter(({ database, skipped }) => database === seen.database && skipped?.reason !== "repeated");
  const rows = memberRows(seen, judged).map(({ name, id, address, links, ...row }) => {
    const pasted = own.find(({ member, status }) =>
      name === undefined ? status.serverId?.short === id : member === name,
    );
    const { clusterId, term = "", state } = pasted?.status ?? {};
    const absent = row.state === STALE_ID ? STALE_ID : pasted === undefined ? "not pasted" : "not used";
    return [
      name ?? pasted?.member ?? shortAddress(address, judged),
      row.role,
      name === undefined ? absent : state === undefined ? "" : row.state,
      id,
      typeof clusterId === "object" ? clusterId.short : "",
      String(term),
      row.heard,
      row.behind,
      links === undefined ? "" : `${links.up} up${links.down === 0 ? "" : `, ${links.down} down`}`,
      String(row.index ?? ""),
    ];
  });
  // The line above the table names the cluster, so the column is needed only if there are several.
  const clusters = new Set(rows.map((row) => row[HEAD.indexOf("cluster")]).filter((id) => id !== ""));
  const isShown = (column: number): boolean =>
    HEAD[column] === "cluster" ? clusters.size > 1 : rows.some((row) => row[column] !== "");
  const shown = <Cell>(row: readonly Cell[]): Cell[] => row.filter((_, column) => isShown(column));
  const facts = factsOf(judged);
  return [
    `${bold(seen.database)}  ${bold(HEALTH_WORDS[judged.health])}  ${headlineOf(judged)}\n`,
    facts === "" ? "" : dim(`  ${facts}\n`),
    table(terminal, shown(HEAD), rows.map(shown), { indent: "  ", dispensable: DISPENSABLE }),
    ...groupByCause(judged.findings).map((cause) => renderCause(terminal, cause)),
  ].join("");
}

/** The full name of a pod is wider than the table, so the first part of a host is enough if no other member has it. */
function shortAddress(address: string, { quorum }: DatabaseVerdict): string {
  const short = (one: string): string =>
    one.replace(/^(?:tcp|ssl):\[?(.*?)\]?:\d+$/, "$1").replace(/^([a-z][\w-]*)\.[^:]*$/i, "$1");
  const isShared = quorum.voters.some((one) => one.address !== address && short(one.address) === short(address));
  return isShared ? address.replace(/^(?:tcp|ssl):/, "") : short(address);
}

/** Only the leader hears all members, so without its status the members that are alive are not counted. */
function headlineOf({ quorum, leader, term }: DatabaseVerdict): string {
  const { configured, needed, live, voters } = quorum;
  if (configured === 0) return "the input has no server list";
  const size = count(configured, "member");
  if (leader === undefined) return `no leader seen, ${size}, quorum is ${needed}`;
  const isCounted = leader.term === term && voters.every(({ liveness }) => liveness !== "unknown");
  return `leader ${leader.member ?? leader.short}, ${isCounted ? `${live} of ${size} up` : size}, quorum is ${needed}`;
}

function renderLog(terminal: Terminal, log: PasteReport["logs"][number]): string {
  const time = log.to === undefined ? "" : `, as of ${log.to}`;
  const head = `${colours(terminal).bold(`Log ${log.name}`)} (line ${log.line})${time}\n`;
  // The heading names the log, so only a finding from several logs names them.
  const causes = groupByCause(
    log.findings.map((finding) =>
      finding.members.length > 1
        ? finding
        : { ...finding, members: [], evidence: finding.evidence.map(({ source, text }) => ({ source, text })) },
    ),
  );
  const { notes = [], notices, unexplained, failure } = log;
  const listed = unexplained?.kinds.reduce((sum, kind) => sum + kind.count, 0);
  const isDisplaced = failure !== undefined && listed !== unexplained?.count;
  const quote = (one: { readonly text: string; readonly count: number }): string =>
    `${one.count === 1 ? "" : `${one.count} times, last: `}${one.text}\n`;
  return [
    head,
    ...causes.map((cause) => renderCause(terminal, cause)),
    ...notices.map(({ severity, code, text, remedy, command }) => {
      const typed = command.length === 0 ? "" : ` \`${command.map(quoted).join(" ")}\``;
      return `  ${severity} ${colours(terminal).bold(code)}: ${text}\n      → ${remedy}${typed}\n`;
    }),
    ...notes.map((note) => `  ${quote(note)}      → ${note.meaning}\n`),
    unexplained === undefined ? "" : `  ${count(unexplained.count, "unexplained log message")}:\n`,
    ...(unexplained?.kinds ?? []).map((kind) => `    - ${quote(kind)}`),
    isDisplaced ? `  Last crash or failed start: ${failure}\n` : "",
  ].join("");
}

/** The first line. It has the word for the exit code. */
function conclusionOf(terminal: Terminal, report: PasteReport): string {
  const { health, verdict, logs } = report;
  const { bold } = colours(terminal);
  if (isEmpty(report)) return `${bold("Unknown")}: the input contains no cluster/status output and no log lines.`;
  const well = verdict.databases.filter((one) => one.health === "ok").map(({ database }) => database);
  const but = reservationOf(report);
  if (health === "ok") return `${bold("No fault")} found in the cluster/status output of ${well.join(" and ")}.${but}`;
  const failure = logs.findLast((log) => log.failure !== undefined)?.failure;
  if (health === "unknown" && failure !== undefined)
    return `${bold("Unknown")}: a log shows a crash or a failed start: ${failure}`;
  if (health !== "warning" && health !== "critical")
    return `${bold("Unknown")}: the input is not enough to determine the cluster's health.${but}`;
  const places = [
    ...verdict.databases.map(({ database, findings }) => ({ place: database, findings })),
    ...logs.map(({ findings }) => ({ place: "in a log", findings })),
  ];
  const worst = places.flatMap(({ place, findings }) => {
    const [finding] = groupByCause(findings).flatMap((cause) => leadingFinding(cause, health) ?? []);
    return finding === undefined ? [] : [`${finding.title} (${place})`];
  });
  const word = bold(health === "critical" ? "CRITICAL" : "Warning");
  const notice = logs.flatMap(({ notices }) => notices).find(({ severity }) => severity === health);
  const title = NOTICES.find(({ code }) => code === notice?.code)?.title;
  return `${word} at the time of capture: ${worst[0] ?? `${title} (in a log)`}.`;
}

/** Returns a blank and a sentence about the evidence that does not affect the health but may show a problem, or nothing. */
function reservationOf({ verdict, logs }: PasteReport): string {
  const codes = new Set([
    ...[...verdict.databases, ...logs].flatMap(({ findings }) => findings.map(({ code }) => code)),
    ...logs.flatMap(({ notices }) => notices.map(({ code }) => code)),
  ]);
  const unexplained = logs.reduce((sum, log) => sum + (log.unexplained?.count ?? 0), 0);
  const parts: string[] = [...codes];
  if (logs.some(({ notes = [] }) => notes.some(({ isFrequent }) => isFrequent)))
    parts.push("the frequent log messages");
  if (unexplained > 0) parts.push(`the ${count(unexplained, "unexplained log message")}`);
  return parts.length === 0 ? "" : ` Review ${new Intl.ListFormat("en").format(parts)} below.`;
}
