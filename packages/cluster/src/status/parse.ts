/** Parses `cluster/status` text of any origin. A value that the text does not show completely is omitted. */
import { ClusterError } from "../error.ts";
import { cleanLines, splitLines } from "../input/clean.ts";
import { type Block, type BlockReader, following, isEmpty, isTelling, readBlock, takeStatus } from "./blocks.ts";
import { expectedIn, parseExactStatus, readRefusal, refuseLine } from "./exact.ts";
import { findStatusLines, whyListIsIncomplete } from "./find.ts";
import type { ClusterStatus, ServerLine, UnknownLine } from "./types.ts";

const UNKNOWN_CLUSTER =
  "the server has no clustered database with this name; check the name, and whether the server left the cluster or its storage failed";
const UNKNOWN_COMMAND =
  "the server does not support cluster/status, because it has not opened a clustered database since it started; check the control socket, and whether the database is standalone or a relay";

/** Signs of colours, markup, remarks or changed spacing. Text with one of them takes the slower way. */
const ALTERED = /[^\w \n.:,/()[\]<>=@%+-]|\[[\d;]*m|<\/|<[-=<][- ]| \/\/| \n|^ (?! {3}\S)/m;

/**
 * Parses the output of `ovs-appctl cluster/status DATABASE` of ovsdb-server 2.9 to 3.7. The text may be cut at both ends,
 * wrapped, quoted, coloured, or surrounded by other lines. A field is omitted if its line may be incomplete, and `servers`
 * is omitted if the list may be.
 *
 * @throws ClusterError `MALFORMED_STATUS` with `line` and `text`. `UNKNOWN_CLUSTER` and `UNKNOWN_COMMAND` for the two answers of a
 * server that has no such clustered database.
 */
export function parseClusterStatus(text: string): ClusterStatus {
  const refusal = readRefusal(text);
  if (refusal !== undefined) {
    const [code, message] =
      refusal.type === "unknown-cluster"
        ? (["UNKNOWN_CLUSTER", UNKNOWN_CLUSTER] as const)
        : (["UNKNOWN_COMMAND", UNKNOWN_COMMAND] as const);
    const line = text.slice(0, text.search(/\S|$/)).split("\n").length;
    throw new ClusterError(code, message, { line, text: text.trim().split("\n", 1)[0]?.slice(0, 200) });
  }
  const status = readIntact(text) ?? readDamaged(text);
  if (hasWholeList(status)) return status;
  const { servers: _servers, layout: _layout, ...rest } = status;
  return rest;
}

/** A leaving server may no longer list itself, but its list then looks like one that was cut. */
function hasWholeList(status: ClusterStatus): boolean {
  const hasSelf = status.servers?.some(({ isSelf }) => isSelf) === true;
  return (hasSelf || status.state === "joining cluster") && whyListIsIncomplete(status) === undefined;
}

/** A fast path for text that is exactly as a server prints it, from the nickname to the end of a line of the list. */
function readIntact(text: string): ClusterStatus | undefined {
  if (!text.endsWith("\n") || ALTERED.test(text)) return undefined;
  try {
    const status = parseExactStatus(text);
    const { nickname, servers, unknownLines } = status;
    const self = servers?.find(({ isSelf }) => isSelf);
    if (self === undefined) return undefined;
    const isIntact =
      unknownLines.length === 0 && nickname === self.nickname && servers?.every(({ rest }) => rest === undefined);
    return isIntact ? withoutCutEnds(status, false) : undefined;
  } catch (error) {
    if (error instanceof ClusterError) return undefined;
    throw error;
  }
}

function readDamaged(text: string): ClusterStatus {
  const lines = cleanLines(text);
  const reader: BlockReader = { lines, blocks: [], openBlocks: new Map(), used: new Set(), isLogLine: () => false };
  for (const [index, line] of lines.entries())
    if (!reader.used.has(index) && takeStatus(reader, index, line.text)) reader.used.add(index);
  const rawLines = splitLines(text);
  const block = reader.blocks.find(isTelling) ?? reader.blocks.find((one) => one.lines[0]?.name !== "server");
  if (block === undefined) refuseLine(1, rawLines[0] ?? "", "");
  refuseInvalidLines(reader, block, rawLines);
  const { status, firstIndex } = readBlock(reader, block);
  const { index = 0 } = block.lines[0] ?? {};
  const { lastIndex = 0 } = block.lines.at(-1) ?? {};
  const isUnfinished = lastIndex === lines.length - 1 || /^[> ]*\d/.test(following(reader, lastIndex)[0] ?? "");
  const { nickname, ...rest } = withoutCutEnds(status, isUnfinished);
  return {
    ...(nickname !== undefined && firstIndex < index && { nickname }),
    ...rest,
    unknownLines: otherLines(reader, block, firstIndex, rawLines),
  };
}

/** Between two lines of a status, a line with a known start and a wrong value is not the result of a cut. */
function refuseInvalidLines({ lines, used }: BlockReader, block: Block, rawLines: readonly string[]): void {
  const end = block.lines.at(-1)?.index ?? 0;
  const listIndex = block.lines.find(({ name }) => name === "servers")?.index ?? end;
  for (let index = block.lines[0]?.index ?? 0; index < end; index++) {
    const { text = "", number = 1 } = lines[index] ?? {};
    if (used.has(index) || isEmpty(text)) continue;
    const [line] = findStatusLines(text).lines;
    const expected = line === undefined && index < listIndex ? undefined : expectedIn(line?.text ?? text);
    if (expected !== undefined) refuseLine(number, rawLines[number - 1] ?? text, expected);
  }
}

/** The end of a server's line that a later version may add. Any other unknown end is a remark, or a field that was cut. */
const NEW_FIELD = /^ (?!next_index|match_index)\w+=/;

/** `isUnfinished`: the last line of the list has no line break, or digits follow it. */
function withoutCutEnds(status: ClusterStatus, isUnfinished: boolean): ClusterStatus {
  const { servers, disconnections } = status;
  if (servers === undefined) return status;
  // A narrow window cuts the end off every line.
  const mayBeNarrow = servers.every(({ lastMessageMs }) => lastMessageMs === undefined);
  // An editor adds a line break to cut text. Only before 2.15 did the line of another server usually end in a number.
  const mayGoOn = (server: ServerLine): boolean =>
    server.isSelf
      ? mayBeNarrow || server === servers.at(-1)
      : disconnections !== undefined || (isUnfinished && server === servers.at(-1));
  const isWhole = ({ nextIndex, rest, lastMessageMs }: ServerLine): boolean =>
    rest === undefined && (nextIndex === undefined || lastMessageMs !== undefined);
  return { ...status, servers: servers.map((one) => (isWhole(one) ? one : withoutCutEnd(one, status, mayGoOn(one)))) };
}

/** Omits what may be incomplete at the end of a server's line. `mayGoOn`: the line may have lost digits. */
function withoutCutEnd(server: ServerLine, { log }: ClusterStatus, mayGoOn: boolean): ServerLine {
  const { nextIndex, matchIndex, rest, ...others } = server;
  const hasNewField = rest !== undefined && NEW_FIELD.test(rest);
  const isFollowed = hasNewField || server.lastMessageMs !== undefined;
  // No server has acknowledged more than the log, so a number that cannot take another digit is complete.
  const isLongest = matchIndex === 0 || 10 * (matchIndex ?? 0) >= (log?.end ?? Number.POSITIVE_INFINITY);
  return {
    ...others,
    ...(nextIndex !== undefined && (isFollowed || matchIndex !== undefined) && { nextIndex }),
    ...(matchIndex !== undefined && (isFollowed || isLongest || (!mayGoOn && rest === undefined)) && { matchIndex }),
    ...(hasNewField && { rest }),
  };
}

/** Returns the lines of the text that are not part of a block. */
function otherLines(
  { lines }: BlockReader,
  block: Block,
  firstIndex: number,
  rawLines: readonly string[],
): UnknownLine[] {
  const own = new Set([lines[firstIndex]?.number]);
  for (const { index, lastIndex } of block.lines)
    for (const { number } of lines.slice(index, lastIndex + 1)) own.add(number);
  for (const { text, number } of lines.slice(firstIndex, block.lines.at(-1)?.index)) if (isEmpty(text)) own.add(number);
  const all = rawLines.at(-1) === "" ? rawLines.slice(0, -1) : rawLines;
  return all.flatMap((text, index) => (own.has(index + 1) ? [] : [{ line: index + 1, text }]));
}
