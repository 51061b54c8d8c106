/** Compares each log with the statuses and the other logs of a paste. Statuses have no time, but terms only rise. */
import { withRemedyOf } from "../findings/definition.ts";
import { adviceOf } from "../advice/advice.ts";
import { groupBy } from "../findings/group.ts";
import { FINDINGS } from "../findings/index.ts";
import { DATABASE_OF } from "../site/targets.ts";
import type { Finding, Verdict } from "../verdict/types.ts";
import { inspect, judgeLog } from "./judge.ts";
import { aboutRefused, notesOf } from "./notes.ts";
import type { FoundLog } from "./read.ts";
import type { PastedLog, PastedStatus } from "./types.ts";
import { unexplainedIn } from "./unexplained.ts";

const ELECTION = /\bterm (\d{1,15}): \d+ ms timeout expired, starting election/;
/** Elections further apart than this are separate events. In ms. */
const ELECTIONS_WITHIN_MS = 3_600_000;

export function judgeLogs(
  found: readonly FoundLog[],
  statuses: readonly PastedStatus[],
  verdict: Verdict,
): PastedLog[] {
  const read = found.map((log) => {
    const database = databaseOf(log);
    return { log, judged: judgeLog(log, timerOf(statuses, database)), database };
  });
  const shared = new Map<FoundLog | undefined, Finding[]>();
  for (const [database, own] of groupBy(read, ({ database }) => database ?? "")) {
    const isSaid = own.some(({ judged }) => judged.findings.some(({ code }) => ABOUT_ELECTIONS.has(code)));
    if (database !== "" && !isSaid) shared.set(own[0]?.log, electionsOfAll(own.map(({ log }) => log)));
  }
  return read.map(({ log, judged, database }) => {
    const now = verdict.databases.find((one) => one.database === database);
    const lastTerm = electionsIn(log).reduce((most, { term }) => Math.max(most, term), 0);
    const findings = [...judged.findings, ...(shared.get(log) ?? [])].map((finding): Finding => {
      if (finding.code === "no-leader" && now?.health === "ok" && (now.term ?? 0) >= lastTerm) {
        const text = `The cluster/status output shows that ${now.database} has since elected a leader (term ${now.term}). No action is needed.`;
        return { ...finding, severity: "info", remedy: inspect(text) };
      }
      const more = aboutRefused(finding.evidence[0]?.text ?? "", statuses);
      return withRemedyOf(finding, [adviceOf(finding), more.trim()]);
    });
    const newer = found.find((other) => continues(other, log));
    const whole = newer === undefined ? { ...judged, findings } : asPast({ ...judged, findings }, newer);
    return { ...whole, notes: notesOf(whole, log.lines, statuses), ...unexplainedIn(whole, log.lines) };
  });
}

/** If the database of a log is unknown, the longest timer raises no false alarm. */
function timerOf(statuses: readonly PastedStatus[], database: string | undefined): number | undefined {
  const own = statuses.filter((one) => one.database === (database ?? one.database));
  return Math.max(0, ...own.map(({ status }) => status.electionTimer?.ms ?? 0)) || undefined;
}

/** Whether `rotated` is from a file such as `nb.log.2.gz` or `nb.log-20260301`, and `log` from a later one beside it. */
function continues(log: FoundLog, rotated: FoundLog): boolean {
  const stem = ({ source }: FoundLog): string => source.replace(/(?<=\.log)[.-]\d[^/]*$/, "");
  const endMs = ({ lines }: FoundLog): number => lines.findLast(({ atMs }) => atMs !== undefined)?.atMs ?? Number.NaN;
  const isRotated = stem(rotated) !== rotated.source && log.source !== rotated.source;
  return isRotated && stem(log) === stem(rotated) && log.writer === rotated.writer && endMs(log) > endMs(rotated);
}

/** A rotated file ends at an arbitrary moment, so its problems are only information. */
function asPast(log: PastedLog, newer: FoundLog): PastedLog {
  const text = `This is an older log that continues in ${newer.source}. Check whether the problem has recurred.`;
  return {
    ...log,
    findings: log.findings.map((finding) => ({ ...finding, severity: "info", remedy: inspect(text) })),
    notices: (log.notices ?? []).map((notice) => ({ ...notice, severity: "info", remedy: text, command: [] })),
  };
}

const ABOUT_ELECTIONS: ReadonlySet<string> = new Set(["no-leader", "frequent-elections"]);

/** The name of the file or pod shows the database, or else the port of the Raft links. */
function databaseOf({ name, lines }: FoundLog): string | undefined {
  const named = (short: string): boolean => new RegExp(`(?<!ic)[-_/]${short}\\b|\\b(?:ovn)?${short}_?db`).test(name);
  const linked = (port: string): boolean => lines.some(({ text }) => text.includes(`:${port}: connect`));
  for (const [isNb, isSb] of [
    [named("nb"), named("sb")],
    [linked("6643"), linked("6644")],
  ])
    if (isNb !== isSb) return isNb ? DATABASE_OF.nb : DATABASE_OF.sb;
  return undefined;
}

function electionsIn({ lines }: FoundLog): { readonly term: number; readonly atMs: number | undefined }[] {
  return lines.flatMap(({ text, atMs }) => {
    const term = ELECTION.exec(text)?.[1];
    return term === undefined ? [] : [{ term: Number(term), atMs }];
  });
}

/** Members take turns in starting elections, so each log alone can have too few. */
function electionsOfAll(logs: readonly FoundLog[]): Finding[] {
  const { severity, remedy, log: { least = 1 } = {} } = FINDINGS["frequent-elections"];
  const endMs = logs.reduce((most, { lines }) => Math.max(most, lines.at(-1)?.atMs ?? 0), 0);
  const recent = logs.map((log) =>
    electionsIn(log).filter(({ atMs }) => atMs !== undefined && endMs - atMs < ELECTIONS_WITHIN_MS),
  );
  const terms = [...new Set(recent.flat().map(({ term }) => term))].sort((one, other) => one - other);
  const starters = recent.filter(({ length }) => length > 0).length;
  if (starters < 2 || terms.length < least) return [];
  const text = `${terms.length} elections in ${starters} logs within an hour, from term ${terms[0]} to ${terms.at(-1)}`;
  return [
    {
      code: "frequent-elections",
      severity,
      title: "leader elections are too frequent",
      database: "",
      members: [],
      servers: [],
      witnesses: logs.filter((_, index) => recent[index]?.length).map(({ name }) => name),
      sinceMs: endMs,
      sightings: 1,
      sightingsNeeded: 1,
      isConfirmed: true,
      evidence: [{ source: "log", text }],
      remedy: inspect(`${remedy.text} If load is the cause, increase the election timer.`),
    },
  ];
}
