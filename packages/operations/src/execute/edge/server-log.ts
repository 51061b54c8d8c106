/** Reads the end of a database server's log, to explain why the server has exited or has no rows. */
import { DATABASE_NAMES, type LastError, lastErrorOf } from "@ovnha/cluster/internal/core";
import type { Target } from "../../steps/context.ts";
import type { Context } from "./context.ts";

const LOG_BYTES = 200_000;

/** The first line that a server logs, with its time. */
export const LOG_OPENED: RegExp = /^([\d:.T-]{19,30}Z)\|00001\|vlog\|INFO\|opened log file /gm;
/** Open vSwitch 3.1 logs rows that break a constraint only at the level INFO. */
const LOAD_ERROR =
  /^[^|]{0,40}\|\d{1,15}\|ovsdb_server\|(?:ERR\||INFO\|(?:referential integrity|constraint) violation)/;
const OPEN_ERROR = /^[^|]{0,40}\|\d{1,15}\|ovsdb_server\|WARN\|failed to open database .{1,2000}$/;
/** How much of each end of a long error is quoted. */
const QUOTED_CHARACTERS = 100;
/** Only an error that contains the rows is this long. */
const ROWS_CHARACTERS_MIN = 10_000;

/** Returns the end of the log, or an empty string if it cannot be read. */
export async function readServerLog({ member, key }: Target, context: Context): Promise<string> {
  const tail = ["tail", "-c", `${LOG_BYTES}`, "--", member.databases[key].logFile];
  const host = context.host(member.name);
  return (await host.run(tail).catch(() => undefined))?.stdout ?? "";
}

/** Returns why the last server in a log has exited. Open vSwitch 4.0 logs a file that it cannot open only as a warning. */
export function exitErrorIn(log: string): Pick<LastError, "text"> | undefined {
  const text = lastRun(log).find((line) => OPEN_ERROR.test(line));
  return text === undefined ? lastErrorOf(log) : { text };
}

function lastRun(log: string): string[] {
  return log.slice([...log.matchAll(LOG_OPENED)].at(-1)?.index ?? 0).split("\n");
}

export function quoteError({ member, key }: Target, { text }: Pick<LastError, "text">): string {
  return `the ${DATABASE_NAMES[key]} log on ${member.name} says "${text}"`;
}

/**
 * Returns the error with which the last server in a log has rejected its file. ovsdb-server puts the whole transaction before the
 * reason, so the middle is left out, and the part of the log that was read may begin inside that line.
 */
export function loadErrorIn(log: string): string | undefined {
  const [first = "", ...others] = lastRun(log);
  const line = [first, ...others].find((one) => LOAD_ERROR.test(one));
  if (line === undefined) return first.length < ROWS_CHARACTERS_MIN ? undefined : `…${first.slice(-QUOTED_CHARACTERS)}`;
  return line.length <= 2 * QUOTED_CHARACTERS
    ? line
    : `${line.slice(0, QUOTED_CHARACTERS)} … ${line.slice(-QUOTED_CHARACTERS)}`;
}

/** Returns whether the server with this ID has logged a load error while it started. Errors of other servers or times do not count. */
export function hasFailedAtStart(log: string, serverId: string): boolean {
  const lines = log.split("\n");
  const opened = lines.findLastIndex((line) => line.endsWith(`|raft|INFO|local server ID is ${serverId.slice(0, 4)}`));
  const ready = lines.findIndex((line, at) => at > opened && line.includes("|INFO|ovsdb-server (Open vSwitch) "));
  return opened >= 0 && lines.slice(opened, Math.max(opened, ready)).some((line) => LOAD_ERROR.test(line));
}
