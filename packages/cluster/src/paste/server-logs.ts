/** Finds the unrecognized errors in the logs of live servers, by the same rules as in a pasted log. */
import { linesOf, ofLastHour, ofLastProcess } from "../observe/log-lines.ts";
import { answered, type Observation } from "../observe/types.ts";
import type { Verdict } from "../verdict/types.ts";
import { isKnownToFindings } from "./log-line.ts";
import type { PastedLog } from "./types.ts";
import { ERROR, unexplainedIn } from "./unexplained.ts";

/** The errors in one server's log that no finding explains: their number, and the last line of up to ten kinds. */
export type LogErrors = { readonly database: string; readonly member: string } & NonNullable<PastedLog["unexplained"]>;

/** These lines only accompany a failed listen or connect, or a rate limit. */
const COMPANION =
  /\|(?:socket_util|stream_tcp|stream_ssl)\|ERR\|\S{1,300}: (?:bind: |connect: |bad IP address)|\|Dropped \d{1,15} log messages/;

/**
 * Returns the unrecognized errors of each server's last process: those of the last hour, or of any age if the server is down.
 * Any network peer can cause such lines, so they are kept out of the verdict.
 */
export function findLogErrors({ databases, endedMs }: Observation, verdict: Verdict): LogErrors[] {
  return databases.flatMap(({ database, members }) => {
    const all = verdict.databases.find((one) => one.database === database)?.findings ?? [];
    return members.flatMap((seen) => {
      const { member, logText = "" } = seen;
      const lines = ofLastProcess(linesOf(logText));
      const errors = (answered(seen) ? ofLastHour(lines, endedMs) : lines)
        .filter(({ text, isQuoted }) => isQuoted !== true && ERROR.test(text))
        .filter(({ text }) => !COMPANION.test(text) && !isKnownToFindings(text));
      const { unexplained } = unexplainedIn({ findings: all.filter((one) => one.members.includes(member)) }, errors);
      return unexplained === undefined ? [] : [{ database, member, ...unexplained }];
    });
  });
}
