/** Sorts the lines of a paste into statuses, logs, error messages and the rest. */
import { ClusterError } from "../error.ts";
import { limitLine } from "../observe/log-lines.ts";
import { MEMBERS_MAX } from "../site/targets.ts";
import { type CleanLine, cleanLines, originIn, unwrap } from "../input/clean.ts";
import {
  type Block,
  type BlockReader,
  following,
  isEmpty,
  isTelling,
  readBlock,
  takeStatus,
} from "../status/blocks.ts";
import { whyListIsCut } from "../status/find.ts";
import { type Program, programIn } from "./clients.ts";
import { meaningOf } from "./errors.ts";
import { findLogLine, isKnownToFindings, type LogLine, logNamedIn } from "./log-line.ts";
import { withReadableMasks } from "./masks.ts";
import { findOtherLogLine } from "./other-logs.ts";
import type { PastedError, PastedStatus, PastedText, PasteReport, Place } from "./types.ts";
import { FAILURE } from "./unexplained.ts";
import { FAILED_REMOTE } from "./client-errors.ts";
import { hasNote } from "./notes.ts";

export type FoundStatus = Omit<PastedStatus, "database" | "member" | "skipped">;
export type FoundLog = Place & {
  readonly name: string;
  readonly lines: LogLine[];
  readonly writer?: "other";
  program?: Program | undefined;
};

export type Found = {
  readonly statuses: FoundStatus[];
  readonly logs: FoundLog[];
  readonly errors: PastedError[];
  readonly ignored: PasteReport["ignored"][number][];
};

type Reader = BlockReader & {
  readonly source: string;
  readonly found: Found;
  /** The answer about its storage that follows a status. */
  readonly storages: Map<Block, string>;
  /** The logs of each origin, one for each program, the latest first. */
  readonly openLogs: Map<string, FoundLog[]>;
  /** The log that the last command or heading named. */
  logName: string | undefined;
};

const STATUSES_MAX = 2_000;
const LOGS_MAX = 200;
const ERRORS_MAX = 100;
const RANGES_MAX = 1_000;
/** The threads of one process write their lines slightly out of order. An older line begins another log. In ms. */
const DISORDER_MS = 5_000;

/** Adds what one text contains to `found`. */
export function readPaste({ name: source, text, excerpt }: PastedText, found: Found): void {
  const { earlierLines = [], wholeFrom = 1 } = excerpt ?? {};
  const lines = cleanLines(text, limitLine).map((line) => ({
    ...line,
    number: earlierLines[line.number - 1] ?? line.number - 1 - earlierLines.length + wholeFrom,
  }));
  const reader: Reader = {
    ...{ source, lines, found, blocks: [], logName: undefined },
    ...{ openBlocks: new Map(), openLogs: new Map(), used: new Set(), storages: new Map() },
    isLogLine: (line) => findLogLine(line)?.atMs !== undefined,
  };
  for (const [index, line] of lines.entries()) {
    if (reader.used.has(index) || takeLog(reader, index, line)) continue;
    if (!takeStatus(reader, index, withReadableMasks(line.text))) takeOther(reader, index, line);
  }
  for (const block of reader.blocks) finish(reader, block);
  takeOtherLogs(reader);
  noteIgnored(reader);
}

/** The journal and containers also carry statuses, so only the lines that are left count. They are one log for each text. */
function takeOtherLogs(reader: Reader): void {
  const { source, lines, used, found } = reader;
  let log: FoundLog | undefined;
  for (const [index, { text, number }] of lines.entries()) {
    if (used.has(index)) continue;
    const joined = unwrapClientError(reader, index, text);
    const line = findOtherLogLine(joined?.text ?? text);
    if (line === undefined) continue;
    log ??= { source, line: number, name: source, lines: [], writer: "other" };
    log.lines.push(line);
    use(reader, index, joined?.added);
  }
  if (log !== undefined && found.logs.push(log) > LOGS_MAX) refuse(source, `more than ${LOGS_MAX} logs`);
}

/** ovnha wraps its errors on a terminal, which separates the error code from the remote. */
function unwrapClientError(reader: Reader, index: number, text: string): ReturnType<typeof unwrap> {
  if (text.length > 200 || !FAILED_REMOTE.test(text) || hasNote(text)) return undefined;
  let joined = text.trimEnd();
  for (const [turn, rest] of following(reader, index).entries()) {
    if (findOtherLogLine(rest) !== undefined || FAILED_REMOTE.test(rest)) break;
    joined += ` ${rest.replace(/^[> ]+/, "").trimEnd()}`;
    if (hasNote(joined)) return { text: joined, added: turn + 1 };
  }
  return undefined;
}

function use({ used }: Reader, index: number, added = 0): void {
  for (let at = index; at <= index + added; at++) used.add(at);
}

function takeLog(reader: Reader, index: number, { text, number }: CleanLine): boolean {
  const line = findLogLine(text);
  if (line === undefined || STORAGE.test(text)) return false;
  // ovs-appctl logs its own failure before it prints the error message.
  if (/\|unixctl\|WARN\|failed to connect/.test(line.text)) {
    use(reader, index);
    return true;
  }
  const rest = following(reader, index);
  const joined = rest.length === 0 || isKnownToFindings(line.text) ? undefined : shortestKnown(line.text, rest);
  use(reader, index, joined?.added);
  // The program that quotes this line has failed, which the log of other programs must show.
  if (FAILURE.test(text) && !FAILURE.test(line.text)) reader.used.delete(index);
  const { found, openLogs, source } = reader;
  const [origin, program] = [originIn(line.prefix), programIn(line.text)];
  const open = openLogs.get(origin) ?? [];
  const fitting = open.filter((one) => program === undefined || (one.program ?? program) === program);
  // Each program numbers its lines, which assigns those that any program could have written.
  let log = fitting.find(({ lines }) => numberOf(lines.at(-1)) + 1 === numberOf(line)) ?? fitting[0];
  const isEarlier = (line.atMs ?? Number.POSITIVE_INFINITY) < (log?.lines.at(-1)?.atMs ?? 0) - DISORDER_MS;
  if (log === undefined || isEarlier) {
    log = { source, line: number, name: origin || (reader.logName ?? source), lines: [] };
    if (found.logs.push(log) > LOGS_MAX)
      refuse(source, `more than ${LOGS_MAX} logs, or a log that is not sorted by time`);
  }
  log.program ??= program;
  log.lines.push({ ...line, text: (joined?.text ?? line.text).trimEnd() });
  openLogs.set(origin, [...new Set([log, ...(isEarlier ? [] : open)])]);
  return true;
}

const numberOf = (line: LogLine | undefined): number => Number(line?.text.split("|", 2)[1]);

function shortestKnown(text: string, rest: readonly string[]): ReturnType<typeof unwrap> {
  if (unwrap(text, [rest.join("")], isKnownToFindings) === undefined) {
    const words = rest.map((part) => part.replace(/^[> ]+/, ""));
    if (unwrap(text, [words.join(" ")], isKnownToFindings) === undefined) return undefined;
  }
  for (let count = 1; count <= rest.length; count++) {
    const joined = unwrap(text, rest.slice(0, count), isKnownToFindings);
    if (joined !== undefined) return joined;
  }
  return undefined;
}

/** The answer to `ovsdb-server/get-db-storage-status`. */
const STORAGE = /(?:^|[ >:-])(status: (?:ok ?$|(?:ovsdb|I\/O|syntax) error.*))/;

function takeOther(reader: Reader, index: number, { text, number, hasFence }: CleanLine): void {
  const { found, openBlocks, source } = reader;
  const storage = STORAGE.exec(text);
  const block = storage === null ? undefined : openBlocks.get(originIn(text.slice(0, text.indexOf("status: "))));
  const isError = (all: string): boolean => meaningOf(all) !== undefined;
  const isBroken = text.includes("-appctl: cannot") && !isError(text);
  const joined = isBroken ? unwrap(text, following(reader, index).slice(0, 2), isError) : undefined;
  const meaning = meaningOf(joined?.text ?? text);
  if (block !== undefined && storage?.[1] !== undefined) {
    reader.storages.set(block, storage[1]);
    use(reader, index);
  } else if (meaning !== undefined) {
    if (found.errors.length < ERRORS_MAX) found.errors.push({ source, line: number, ...meaning });
    use(reader, index, Math.min(1, joined?.added ?? 0));
  } else if (text.includes(": server returned an error")) use(reader, index);
  // After the end of a block of code or another command, a status that lacks its start must not continue the last one.
  else if (hasFence || text.includes("cluster/status")) openBlocks.delete("");
  const logName = logNamedIn(text);
  if (logName === undefined) return;
  reader.logName = logName;
  reader.openLogs.delete("");
}

function finish(reader: Reader, block: Block): void {
  const { source, found } = reader;
  const { lines } = block;
  if (!isTelling(block)) return;
  if (lines.length > MEMBERS_MAX + 30) refuse(source, `cluster/status output with more than ${MEMBERS_MAX} servers`);
  const { status: read, firstIndex } = readBlock(reader, block);
  const cut = whyListIsCut(read, lines.at(-1)?.lastIndex === reader.lines.length - 1);
  const { servers: _servers, ...rest } = read;
  const status = cut === undefined ? read : rest;
  for (const { index } of lines) use(reader, index);
  use(reader, firstIndex);
  const line = reader.lines[firstIndex]?.number ?? 1;
  if (found.statuses.push({ source, line, status, cut, storage: reader.storages.get(block) }) > STATUSES_MAX)
    refuse(source, `more than ${STATUSES_MAX} cluster/status outputs`);
}

function noteIgnored({ source, lines, used, found: { ignored } }: Reader): void {
  let isInRange = false;
  for (const [index, { text, number }] of lines.entries()) {
    if (used.has(index)) isInRange = false;
    // The empty line of a status has only its prefix.
    const isInStatus = used.has(index - 1) && used.has(index + 1) && lines[index - 1]?.text.includes("Vote:") === true;
    if (used.has(index) || isEmpty(text) || isInStatus) continue;
    const range = isInRange ? ignored.pop() : undefined;
    if (ignored.length >= RANGES_MAX) return;
    ignored.push({ source, line: range?.line ?? number, lastLine: number });
    isInRange = true;
  }
}

/** @throws ClusterError `LIMIT` */
export function refuse(source: string, what: string): never {
  throw new ClusterError("LIMIT", `${source} has ${what}; pass only the part from the time of the problem`);
}
