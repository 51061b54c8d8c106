/** Finds the files with statuses and logs in folders, archives and streams. */
import { createReadStream } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { DbFileError } from "@ovnha/dbfile";
import { contentsOf } from "@ovnha/dbfile/internal";
import { ClusterError } from "../../error.ts";
import { LINE_CHARACTERS_MAX } from "../../observe/log-lines.ts";
import { refuse } from "../read.ts";
import { FAILURE } from "../unexplained.ts";
import { withoutEscapes } from "../../input/escapes.ts";

/** A path, or a stream with a name. */
export type Source = { readonly name: string; readonly content?: AsyncIterable<Uint8Array> | undefined };

export type Search = {
  /** Gets each file that was found, unpacked. */
  readonly take: (path: string, bytes: AsyncIterable<Uint8Array>) => Promise<void>;
  /** Gets the reason for each file of a folder or an archive that cannot be read. */
  readonly skip: (why: string) => void;
  readonly signal: AbortSignal | undefined;
};

/** Most of the report of a host is not about OVN, and is only unpacked to get past it. */
const UNPACKED_BYTES_MAX = 4 * 2 ** 30;
const ENTRIES_MAX = 100_000;
const HEAD_BYTES = 1 << 16;
const DATABASE = /^OVSDB (?:JSON|CLUSTER) \d/;

/** Returns the source with a stream if its path can be read only once, such as a pipe. */
export async function opened(source: Source, signal: AbortSignal | undefined): Promise<Source> {
  if (source.content !== undefined) return source;
  const facts = await stat(source.name);
  if (facts.isFile() || facts.isDirectory()) return source;
  return { name: source.name, content: createReadStream(source.name, { signal }) };
}

/** Takes a file whatever it holds. Of a folder or an archive, it takes only what is about OVN. Links are not followed. */
export async function findTexts(source: Source, search: Search): Promise<void> {
  const { name, content } = source;
  if (content !== undefined || !(await stat(name)).isDirectory()) return findInFile(source, search, true);
  // The list grows while it is walked.
  const paths = [{ path: name, isFolder: true }];
  for (const { path, isFolder } of paths) {
    try {
      if (!isFolder) await findInFile({ name: path }, search, false);
      for (const entry of isFolder ? await readdir(path, { withFileTypes: true }) : []) {
        if (!entry.isFile() && !entry.isDirectory()) continue;
        if (paths.push({ path: join(path, entry.name), isFolder: entry.isDirectory() }) > ENTRIES_MAX)
          refuse(name, `more than ${ENTRIES_MAX} files`);
      }
    } catch (error) {
      if (error instanceof ClusterError || path === name || search.signal?.aborted === true) throw error;
      search.skip((error as Error).message);
    }
  }
}

async function findInFile({ name, content }: Source, search: Search, isNamed: boolean): Promise<void> {
  const options = { signal: search.signal, bytesMax: UNPACKED_BYTES_MAX };
  const reasons = new Set<string>();
  let isArchive = false;
  // The other entries of an archive may be intact, as are those before the cut in a truncated archive.
  const skipDamaged = (error: unknown): void => {
    if (!isArchive || !(error instanceof DbFileError) || !["DAMAGED", "FORMAT"].includes(error.code)) throw error;
    if (!reasons.has(error.message)) search.skip(error.message);
    reasons.add(error.message);
  };
  try {
    for await (const entry of contentsOf(name, options, content)) {
      isArchive = entry.path !== name;
      await takeEntry(entry, search, isNamed && !isArchive).catch(skipDamaged);
    }
  } catch (error) {
    skipDamaged(error);
  }
}

type Entry = ReturnType<typeof contentsOf> extends AsyncIterable<infer T> ? T : never;

async function takeEntry({ path, bytes }: Entry, { take, skip }: Search, isWanted: boolean): Promise<void> {
  if (bytes instanceof DbFileError) throw bytes;
  const head = Buffer.from(await bytes.peekIntact(HEAD_BYTES)).toString("latin1");
  // The comments of its transactions look like the errors of ovn-nbctl.
  if (DATABASE.test(head)) {
    if (isWanted) skip(`${path} is a database file; use "ovnha file inspect" to read it`);
  } else if (isWanted || isAboutOvn(path, withoutEscapes(head))) await take(path, bytes);
  // Reports a file that is too damaged to be recognized.
  else await bytes.peek(HEAD_BYTES);
}

/** The beginning shows a status or a log of Open vSwitch. Logs in other forms are known by their names, or by a crash. */
function isAboutOvn(path: string, text: string): boolean {
  const name = basename(path);
  if (name.includes("vswitchd")) return false;
  if (/Server ID: \w|\|\d{5,15}\|[\w()-]{1,80}\|[A-Z]{3,4}\|/.test(text.replaceAll("\0", ""))) return true;
  const isLog = /^(?:journal|syslog|messages)/.test(name) || /ovn[^/]{0,200}(?:\/\d+)?\.log[^/]*$/.test(path);
  return !text.includes("\0") && (isLog || showsFailure(name, text));
}

/** Any crash in a log or a note counts. Scripts and settings have such words too, so there the line must name OVN. */
function showsFailure(name: string, text: string): boolean {
  const isOutput = /\.(?:log|txt|out|err)\b|^dmesg/.test(name);
  return text
    .split("\n")
    .some((line) => (isOutput || /ovn|ovsdb/.test(line)) && FAILURE.test(line.slice(0, LINE_CHARACTERS_MAX)));
}
