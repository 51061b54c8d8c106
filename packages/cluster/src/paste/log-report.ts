/** Assembles the report about one pasted log. */
import type { DatabaseVerdict } from "../verdict/types.ts";
import type { AssignedLog } from "./authors.ts";
import { findingsOfLog } from "./capture.ts";
import { noticesAt, schemaNoticesIn } from "./clients.ts";
import { textOf, timeText } from "./log-line.ts";
import type { Capture } from "./observation.ts";
import { asInformation } from "./remedies.ts";
import type { PastedLog } from "./types.ts";
import { unexplainedIn } from "./unexplained.ts";

/** Returns the report without its notes. `verdict` is that of the whole capture. */
export function reportLog(log: AssignedLog, capture: Capture, verdict: DatabaseVerdict): PastedLog {
  const { source, line, name, writer, program, lines, endMs, database, member, continuesIn } = log;
  const findings = findingsOfLog(log, capture, verdict);
  const text = textOf(lines);
  const ofClient = writer === "client" ? noticesAt(program, { text, hostMs: endMs ?? 0 }, findings) : [];
  const notices = [...ofClient, ...schemaNoticesIn(program, text)];
  const report: PastedLog = {
    ...{ source, line, name, writer, database, member, findings, notices },
    lines: lines.length,
    from: timeText(lines.find(({ atMs }) => atMs !== undefined)?.atMs),
    to: timeText(endMs),
    ...unexplainedIn({ findings, notices }, log.allLines),
  };
  return continuesIn === undefined ? report : asRotated(report, continuesIn);
}

/** A rotated file ends at an arbitrary moment, so its problems are only information. */
function asRotated(log: PastedLog, continuesIn: string): PastedLog {
  const text = `This is an older log that continues in ${continuesIn}. Check whether the problem has recurred.`;
  return {
    ...log,
    findings: log.findings.map((finding) => asInformation(finding, text)),
    notices: log.notices.map((notice) => ({ ...notice, severity: "info", remedy: text, command: [] })),
  };
}
