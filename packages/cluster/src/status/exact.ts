/**
 * Parses `cluster/status` exactly as a server prints it. Each line becomes a field, or is kept in `unknownLines`. A known line
 * with wrong content is an error. `blocks.ts` prepares text of other origins.
 */
import { ClusterError } from "../error.ts";
import { type Draft, formOf } from "./forms.ts";
import { isHead, isUsual } from "./layout.ts";
import { readServer } from "./scan.ts";
import type { ClusterStatus, LineName, StatusAnswer } from "./types.ts";

type Reader = {
  readonly draft: Draft;
  /** The known lines so far. */
  readonly lines: LineName[];
  hasBlank: boolean;
  /** The previous line was `Servers:` or a server. */
  isInServers: boolean;
  /** After a repeated line, which starts the status of another server. */
  isForeign: boolean;
};

const COMMAND_UNKNOWN = /^"[^"]{0,100}" is not a valid command/;
const SERVER_FORM = '"NICKNAME (ID at ADDRESS)" and the details of that server';
const BLANK = 32;
const TAB = 9;

/**
 * Parses the answer to `cluster/status`: a status, or one of the two answers of a server that has none.
 * @throws ClusterError `MALFORMED_STATUS` with the line.
 */
export function readStatusAnswer(text: string): StatusAnswer {
  return readRefusal(text) ?? { type: "status", status: parseExactStatus(text) };
}

/** Recognizes the two answers of a server that has no status. */
export function readRefusal(text: string): Exclude<StatusAnswer, { type: "status" }> | undefined {
  const begin = text.search(/\S|$/);
  if (/^unknown cluster[ \r]*(\n|$)/.test(text.slice(begin, begin + 100))) return { type: "unknown-cluster" };
  return COMMAND_UNKNOWN.test(text.slice(begin, begin + 200)) ? { type: "unknown-command" } : undefined;
}

/**
 * Parses a status.
 * @throws ClusterError `MALFORMED_STATUS` with the line.
 */
export function parseExactStatus(text: string): ClusterStatus {
  const reader: Reader = {
    draft: { adding: [], unknownLines: [] },
    lines: [],
    hasBlank: false,
    isInServers: false,
    isForeign: false,
  };
  const { draft, lines } = reader;
  let number = 0;
  for (let begin = 0; begin < text.length;) {
    const newline = text.indexOf("\n", begin);
    const end = newline === -1 ? text.length : newline;
    const line = text.slice(begin, text.charCodeAt(end - 1) === 13 && end > begin ? end - 1 : end);
    begin = end + 1;
    number++;
    const problem = takeLine(reader, line, number);
    if (problem === undefined) continue;
    if (problem !== "") refuseLine(number, line, problem);
    draft.unknownLines.push({ line: number, text: line });
  }
  if (lines.length === 0) refuseLine(1, text.slice(0, 200).split("\n", 1)[0] ?? "", "");
  if (!isUsual(lines)) draft.layout = lines;
  return draft;
}

/** Returns undefined if the line was read, "" if it is not part of a status, or else what was expected. */
function takeLine(reader: Reader, line: string, number: number): string | undefined {
  const { draft, lines } = reader;
  if (reader.isForeign) return "";
  const first = line.charCodeAt(0);
  if (first === BLANK || first === TAB) return takeServer(reader, line);
  reader.isInServers = false;
  if (line === "") {
    if (lines.length === 0 || reader.hasBlank || draft.servers !== undefined) return "";
    reader.hasBlank = true;
    lines.push("blank");
    return undefined;
  }
  const form = formOf(line);
  if (form === undefined) return "";
  const { name } = form;
  if (name !== "adding" && draft[name] !== undefined) {
    reader.isForeign = true;
    return "";
  }
  if (form.read(draft, line, form.label.length) === undefined) return expectedIn(line);
  if (lines.length === 0 && isHead(name)) takeNickname(reader, number);
  lines.push(name);
  reader.isInServers = name === "servers";
  return undefined;
}

function takeServer(reader: Reader, line: string): string | undefined {
  const { servers } = reader.draft;
  if (servers === undefined) return "";
  let start = 0;
  while (line.charCodeAt(start) === BLANK || line.charCodeAt(start) === TAB) start++;
  if (start === line.length) return "";
  const server = readServer(line, start);
  if (server === undefined) return reader.isInServers ? SERVER_FORM : "";
  servers.push(server);
  reader.lines.push("server");
  return undefined;
}

/** The line before the first known one is the nickname of the server. */
function takeNickname({ draft, lines }: Reader, number: number): void {
  const before = draft.unknownLines.at(-1);
  // It is 4 hex digits or the name of a file up to its first dot (raft_address_to_nickname), unlike the prompt of a shell.
  if (before?.line !== number - 1 || before.text.trim() === "" || /[./]/.test(before.text)) return;
  draft.unknownLines.pop();
  draft.nickname = before.text.trim();
  lines.push("nickname");
}

/** Returns what a line must look like, or undefined if it does. A line without a label is taken for a server. */
export function expectedIn(line: string): string | undefined {
  const form = formOf(line);
  if (form === undefined) return readServer(line, 0) === undefined ? SERVER_FORM : undefined;
  const isRead = form.read({ adding: [], unknownLines: [] }, line, form.label.length) !== undefined;
  return isRead ? undefined : `"${form.label.trimEnd()}" and ${form.expects}`;
}

/** @throws ClusterError `MALFORMED_STATUS` */
export function refuseLine(line: number, text: string, expected: string): never {
  const shown = text.slice(0, 200);
  const what = expected === "" ? "the text is not cluster/status output" : `expected ${expected}`;
  throw new ClusterError(
    "MALFORMED_STATUS",
    `line ${line}, ${JSON.stringify(shown)}: ${what}; pass the unchanged output of "ovs-appctl cluster/status DATABASE"`,
    { line, text: shown },
  );
}
