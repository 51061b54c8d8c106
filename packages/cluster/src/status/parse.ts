/**
 * Parses the text of `cluster/status`. Each line becomes a field, or is kept in `unknownLines`. A known line with wrong content
 * is an error, except the last one, which may have been cut.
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
  const begin = text.search(/\S|$/);
  if (/^unknown cluster[ \r]*(\n|$)/.test(text.slice(begin, begin + 100))) return { type: "unknown-cluster" };
  if (COMMAND_UNKNOWN.test(text.slice(begin, begin + 200))) return { type: "unknown-command" };
  return { type: "status", status: parseLines(withoutIndent(withPlainSpaces(text))) };
}

/** Web pages and mail programs replace spaces with no-break spaces. */
function withPlainSpaces(text: string): string {
  return text.includes("\u00a0") ? text.replaceAll("\u00a0", " ") : text;
}

/** Tickets indent all lines of a paste. The first line with one of these labels shows by how much. */
function withoutIndent(text: string): string {
  const [, indent = ""] = /^([ \t]{0,80})(?:Cluster ID|Server ID|Role|Servers):/m.exec(text) ?? [];
  if (indent === "") return text;
  return text
    .split("\n")
    .map((line) => (line.startsWith(indent) ? line.slice(indent.length) : line))
    .join("\n");
}

/**
 * Parses the output of `ovs-appctl cluster/status DATABASE` of ovsdb-server 2.9 to 3.7. The text may be cut at both ends, may
 * have other lines around it, and may have gained or lost its indent.
 *
 * @throws ClusterError `MALFORMED_STATUS` with `line` and `text`. `UNKNOWN_CLUSTER` and `UNKNOWN_COMMAND` for the two answers of a
 * server that has no such clustered database.
 */
export function parseClusterStatus(text: string): ClusterStatus {
  const answer = readStatusAnswer(text);
  if (answer.type === "status") return answer.status;
  const [code, message] =
    answer.type === "unknown-cluster"
      ? (["UNKNOWN_CLUSTER", UNKNOWN_CLUSTER] as const)
      : (["UNKNOWN_COMMAND", UNKNOWN_COMMAND] as const);
  const line = text.slice(0, text.search(/\S|$/)).split("\n").length;
  throw new ClusterError(code, message, { line, text: text.trim().split("\n", 1)[0]?.slice(0, 200) });
}

const UNKNOWN_CLUSTER =
  "the server has no clustered database with this name; check the name, and whether the server left the cluster or its storage failed";
const UNKNOWN_COMMAND =
  "the server does not support cluster/status, because it has not opened a clustered database since it started; check the control socket, and whether the database is standalone or a relay";

function parseLines(text: string): ClusterStatus {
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
    // The last line may have been cut.
    if (problem !== "" && begin < text.length) refuse(number, line, problem);
    draft.unknownLines.push({ line: number, text: line });
  }
  if (lines.length === 0) refuse(1, text.slice(0, 200).split("\n", 1)[0] ?? "", "");
  if (!isUsual(lines)) draft.layout = lines;
  return draft;
}

/** Returns undefined if the line was read, "" if it is not part of a status, or else what was expected. */
function takeLine(reader: Reader, line: string, number: number): string | undefined {
  const { draft, lines } = reader;
  if (reader.isForeign) return "";
  const first = line.charCodeAt(0);
  if (first === BLANK || first === TAB) return takeServer(reader, line);
  // Chats remove the indent of the servers.
  if (reader.isInServers && readServer(trimEnd(line), 0) !== undefined) return takeServer(reader, line);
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
  if (form.read(draft, trimEnd(line), form.label.length) === undefined)
    return `"${form.label.trimEnd()}" and ${form.expects}`;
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
  const server = readServer(trimEnd(line), start);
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

/** Copied text can have blanks at the ends of lines. */
function trimEnd(line: string): string {
  const last = line.charCodeAt(line.length - 1);
  return last === BLANK || last === TAB ? line.trimEnd() : line;
}

function refuse(line: number, text: string, expected: string): never {
  const shown = text.slice(0, 200);
  const what = expected === "" ? "the text is not cluster/status output" : `expected ${expected}`;
  throw new ClusterError(
    "MALFORMED_STATUS",
    `line ${line}, ${JSON.stringify(shown)}: ${what}; pass the unchanged output of "ovs-appctl cluster/status DATABASE"`,
    { line, text: shown },
  );
}
