/** Recognizes the lines of programs that are not part of Open vSwitch by their form: Go, Python, the journal and containers. */
import { limitLine } from "../observe/log-lines.ts";
import { NO_YEAR, timeIn } from "../input/clean.ts";
import type { LogLine } from "./log-line.ts";
import { ERROR } from "./unexplained.ts";
import { reportsMissingSchema } from "../notices/missing-schema.ts";
import { FAILED_REMOTE } from "./client-errors.ts";
import { hasNote } from "./notes.ts";

/** The header of klog: the level, month and day, the time, the thread, and the place in the source. */
const KLOG = /\b[IWEF](\d\d)(\d\d) (\d\d:\d\d:\d\d)\.\d{1,9} \d+ \S{1,100}:\d+\] /;
/** What follows or precedes a time in a log, and not in prose: a level, a program of the journal, or a stream of a container. */
const MARK =
  /\s\[?(?:DEBUG|INFO|WARN(?:ING)?)\]?\s|\blevel"?[=:]|:\d\d\S{0,16} \S{1,100} (?:\S{1,100}\[\d+\]|kernel): \S|\bstd(?:out|err) [FP] \S/;

/** Returns a line that is in a known form of logs, or that reports an error in any form. */
export function findOtherLogLine(line: string): LogLine | undefined {
  const text = limitLine(line).trim();
  const [klog, month, day, clock] = KLOG.exec(text) ?? [];
  const atMs = timeIn(klog === undefined ? text.slice(0, 200) : `${NO_YEAR}-${month}-${day}T${clock}`);
  const isLog =
    klog !== undefined ||
    (atMs !== undefined && MARK.test(text)) ||
    ERROR.test(text) ||
    reportsMissingSchema(text) ||
    (FAILED_REMOTE.test(text) && hasNote(text));
  return isLog ? { prefix: "", text, atMs } : undefined;
}
