/** Reads `cluster/status` outputs in text that may be cut, wrapped, quoted or mixed with other lines. */
import { type CleanLine, originIn, unwrap } from "../input/clean.ts";
import { parseExactStatus } from "./exact.ts";
import { findStatusLines, isClosed, isExact, readable, type StatusLine } from "./find.ts";
import { LABELS } from "./forms.ts";
import { isAfter } from "./layout.ts";
import type { ClusterStatus } from "./types.ts";

/** A status line, with the indexes of the first and the last line of the text that it was joined from. */
export type BlockLine = StatusLine & { readonly index: number; readonly lastIndex: number };

/** The lines of one status so far. */
export type Block = { readonly lines: BlockLine[] };

export type BlockReader = {
  readonly lines: readonly CleanLine[];
  readonly blocks: Block[];
  /** The status that the next line of each origin continues. */
  readonly openBlocks: Map<string, Block>;
  /** The indexes of the lines that were recognized. */
  readonly used: Set<number>;
  /** Returns whether a line begins a log message, and so does not continue the previous line. */
  readonly isLogLine: (text: string) => boolean;
};

/** Into how many more lines a mail program may have broken one. */
const WRAPPED_MAX = 6;

/** Returns the lines after one that may be its rest. */
export function following({ lines, isLogLine }: BlockReader, index: number): string[] {
  const rest: string[] = [];
  for (const [turn, { text, hasFence }] of lines.slice(index + 1, index + 1 + WRAPPED_MAX).entries()) {
    if (hasFence || isEmpty(text) || text.length > 200) break;
    if (isLogLine(text) || findStatusLines(text).lines.length > 0) break;
    // The nickname above the next status could be taken for more digits of a number.
    if (/^[> ]*\w{4} ?$/.test(text) && lines[index + turn + 2]?.text.includes("Name:") === true) break;
    rest.push(text);
  }
  return rest;
}

/** Returns whether a line has nothing but the marks of a quotation. */
export function isEmpty(text: string): boolean {
  return /^[> ]*$/.test(text);
}

/** Adds the status lines in one line of the text to their block. Returns whether there were any. */
export function takeStatus(reader: BlockReader, index: number, text: string): boolean {
  const { prefix, lines } = findStatusLines(text);
  const origin = lines.length === 0 ? "" : originIn(prefix);
  let isTaken = false;
  for (const line of lines) {
    const { name } = line;
    const read = complete(reader, index, line, line === lines.at(-1) ? restOf(reader, index, origin) : []);
    if (read === undefined) continue;
    let block = reader.openBlocks.get(origin);
    const last = block?.lines.at(-1)?.name;
    if (block === undefined || last === undefined || !continues(last, name)) {
      block = { lines: [] };
      reader.blocks.push(block);
      reader.openBlocks.set(origin, block);
    }
    block.lines.push({ name, text: read.text, index, lastIndex: index + read.added });
    for (let added = 1; added <= read.added; added++) reader.used.add(index + added);
    isTaken = true;
  }
  return isTaken;
}

/** A line that a later version may add. */
const NEW_LINE = /^[> ]*[A-Z][\w ]*: /;

/** Returns the following lines, up to one that starts with a label, or with the name of the same host or file. */
function restOf(reader: BlockReader, index: number, origin: string): string[] {
  const rest = following(reader, index);
  const end = rest.findIndex(
    (text, turn) =>
      NEW_LINE.test(text) ||
      startsLabel(reader, index + 1 + turn) ||
      (origin !== "" && originIn(text).startsWith(origin)),
  );
  return end === -1 ? rest : rest.slice(0, end);
}

/** Returns whether a label starts in a line. A narrow window also breaks the labels. */
function startsLabel({ lines }: BlockReader, index: number): boolean {
  const parts = lines.slice(index, index + WRAPPED_MAX).map(({ text }) => text.replace(/[> ]/g, ""));
  return LABELS.some((label) => parts.join("").startsWith(label.replaceAll(" ", "")));
}

/** Joins a line with its rest. Returns undefined if it cannot be read, or if its end is in doubt. */
function complete(
  reader: BlockReader,
  index: number,
  line: StatusLine,
  rest: readonly string[],
): ReturnType<typeof unwrap> {
  const { lines } = reader;
  const { name } = line;
  const text = readable(line);
  const alone = text === undefined ? undefined : { text, added: 0 };
  if (text !== undefined && name !== "server" && isClosed({ name, text })) return alone;
  const start = lines[index]?.text.endsWith(" ") === true ? `${line.text} ` : line.text;
  const joined = unwrap(start, rest, (all) => isExact({ name, text: all }));
  if (joined === undefined) return rest.length === 0 || name === "server" ? alone : undefined;
  if (isClosed({ name, text: joined.text })) return joined;
  // Only a further line of the status shows that the rest was neither cut nor a word of other text.
  const next = index + joined.added + 1;
  return findStatusLines(lines[next]?.text ?? "").lines.length > 0 || startsLabel(reader, next) ? joined : undefined;
}

function continues(last: StatusLine["name"], name: StatusLine["name"]): boolean {
  if (name === "server") return last === "servers" || last === "server";
  return isAfter(name, last) || (name === "adding" && last === "adding");
}

/** Other programs also print "Name:" or "Status:". Only `cluster/status` prints these. */
const TELLING: ReadonlySet<string> = new Set(["clusterId", "serverId", "role", "log", "uncommitted", "server"]);

/** Returns whether only `cluster/status` can have printed a block. */
export function isTelling({ lines }: Block): boolean {
  return lines.length >= 2 && lines[0]?.name !== "server" && lines.some(({ name }) => TELLING.has(name));
}

/**
 * Returns the status in a block, without a last line that may have been cut. Its list of servers may be incomplete.
 * `firstIndex` is that of the first line, including the nickname.
 *
 * @throws ClusterError `MALFORMED_STATUS` if no line is left.
 */
export function readBlock(
  reader: BlockReader,
  { lines }: Block,
): { readonly status: ClusterStatus; readonly firstIndex: number } {
  const kept = lines.filter((line) => line !== lines.at(-1) || isClosed(line));
  const printed = kept.map(({ name, text }) => (name === "server" ? `    ${text}\n` : `${text}\n`));
  const { layout: _layout, ...status } = withSelf(parseExactStatus(printed.join("")));
  const nickname = status.servers?.find(({ isSelf }) => isSelf)?.nickname ?? status.serverId?.short;
  const index = lines[0]?.index ?? 0;
  if (nickname === undefined) return { status, firstIndex: index };
  const hasNickname = reader.lines[index - 1]?.text.trimEnd().endsWith(nickname) === true;
  return { status: { ...status, nickname }, firstIndex: index - Number(hasNickname) };
}

/** People shorten the lines of the servers. The id and the address also show which one is the server itself. */
function withSelf(status: ClusterStatus): ClusterStatus {
  const { servers, serverId, address } = status;
  if (servers === undefined || servers.some(({ isSelf }) => isSelf)) return status;
  const marked = servers.map((one) => ({ ...one, isSelf: one.short === serverId?.short && one.address === address }));
  return { ...status, servers: marked };
}
