/**
 * Explains pasted text without any access to the cluster. Saved state is ignored, because the text may describe any cluster.
 * A truncated server list is ignored too, because it would give the wrong quorum size.
 */
import { DATABASE_OF, databaseName } from "../site/targets.ts";
import { assess } from "../verdict/assess.ts";
import { type AssignedLog, assignLogs } from "./authors.ts";
import { capturesOf, judgeCapture } from "./capture.ts";
import { gapsOf } from "./gaps.ts";
import { healthOf, limitClaims, worstOf } from "./judge.ts";
import { reportLog } from "./log-report.ts";
import { withAddressesOfIds } from "./masks.ts";
import { assignStatuses } from "./members.ts";
import { withNotes } from "./notes.ts";
import { observationOf } from "./observation.ts";
import { type Found, type FoundLog, readPaste, refuse } from "./read.ts";
import type { PastedLog, PastedStatus, PastedText, PasteReport } from "./types.ts";

const CHARACTERS_MAX = 8 * 1024 * 1024;
const LINES_MAX = 200_000;

/**
 * Finds the output of `cluster/status` and the lines of logs in text, and judges them with the findings of `assess`. The
 * text may be a whole ticket: indented, quoted, with prompts, prefixes and prose, wrapped or cut short.
 *
 * `paste` is one text, or several with names. `databases` selects the statuses to judge: "nb", "sb" or names of schemas.
 *
 *     const { health, verdict, next } = explainPaste(text);
 *
 * @throws ClusterError `LIMIT` for more than 8 Mi characters, 200,000 lines, 2,000 statuses or 200 logs.
 */
export function explainPaste(
  paste: string | readonly PastedText[],
  { databases }: { readonly databases?: readonly string[] | undefined } = {},
): PasteReport {
  const texts: readonly PastedText[] = typeof paste === "string" ? [{ name: "the text", text: paste }] : paste;
  checkSize(texts.map(({ text }) => text));
  const found: Found = { statuses: [], logs: [], errors: [], ignored: [] };
  for (const text of texts) readPaste(text, found);
  const wanted = databases?.map((name) => databaseName(name));
  const statuses = assignStatuses(withAddressesOfIds(found.statuses)).filter(
    ({ database }) => wanted?.includes(database) !== false,
  );
  const { observation, verdict, logs, assumptions } = judge(statuses, found.logs);
  const { errors, ignored } = found;
  const health = worstOf([
    verdict.health,
    // A log without a finding shows neither a fault nor its absence.
    ...logs.map(({ findings }) => healthOf(findings)).filter((one) => one !== "unknown"),
    ...logs.flatMap(({ notices }) => notices.flatMap(({ severity }) => (severity === "info" ? [] : severity))),
    ...logs.flatMap(({ failure }) => (failure === undefined ? [] : ("unknown" as const))),
    ...errors.map(() => "unknown" as const),
  ]);
  const gaps = gapsOf({ statuses, logs, verdict }, wanted ?? Object.values(DATABASE_OF));
  gaps.unknowns.push(...assumptions);
  for (const { name, excerpt } of texts)
    if (excerpt !== undefined)
      gaps.unknowns.push(
        `The full content of ${name} before line ${excerpt.wholeFrom}. Only the latest cluster/status output, errors and warnings in that part were evaluated.`,
      );
  return { health, statuses, logs, errors, ignored, observation, verdict, ...gaps };
}

function judge(
  statuses: readonly PastedStatus[],
  found: readonly FoundLog[],
): Pick<PasteReport, "observation" | "verdict" | "logs"> & { readonly assumptions: readonly string[] } {
  const observation = observationOf(statuses);
  const ofStatuses = assess(observation).databases.map((verdict) => limitClaims(verdict, statuses));
  const logs = assignLogs(found, statuses, ofStatuses);
  const verdicts = new Map(ofStatuses.map((verdict) => [verdict.database, verdict]));
  const reports = new Map<AssignedLog, PastedLog>();
  for (const capture of capturesOf(logs, statuses)) {
    const verdict = judgeCapture(capture);
    if (capture.statuses.length > 0) verdicts.set(capture.database, verdict);
    for (const log of capture.logs) reports.set(log, reportLog(log, capture, verdict));
  }
  const databases = [...verdicts.values()];
  const noted = withNotes(reports, statuses);
  return {
    observation,
    verdict: { atMs: 0, health: worstOf(databases.map(({ health }) => health)), databases },
    logs: logs.flatMap((log) => noted.get(log) ?? []),
    assumptions: logs
      .filter(({ isAssumed }) => isAssumed)
      .map(
        ({ source, line, database }) =>
          `The database of the log at line ${line} of ${source}. It was assumed to be ${database}.`,
      ),
  };
}

function checkSize(texts: readonly string[]): void {
  if (texts.reduce((sum, { length }) => sum + length, 0) > CHARACTERS_MAX)
    refuse("the text", `more than ${CHARACTERS_MAX} characters`);
  let lines = 0;
  for (const text of texts)
    for (const _ of text.matchAll(/\r{0,2}\n|[\r\u2028]|\\n|<br|[│┃║](?=\s{0,200}[^\s│┃║])/g))
      if (++lines > LINES_MAX) refuse("the text", `more than ${LINES_MAX} lines`);
}
