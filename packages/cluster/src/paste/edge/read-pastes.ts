/** Reads the texts for `explainPaste` from files, streams, folders and archives, in bounded memory. */
import { createReadStream } from "node:fs";
import { opendir, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { DbFileError } from "@ovnha/dbfile";
import { contentsOf } from "@ovnha/dbfile/stream";
import { ClusterError } from "../../error.ts";
import { Excerpt } from "../excerpt.ts";
import { refuse } from "../read.ts";
import type { PastedText } from "../types.ts";

type Source = { readonly name: string; readonly content?: AsyncIterable<Uint8Array> | undefined };

const MIB = 2 ** 20;
const READ_BYTES_MAX = 512 * MIB;
/** Texts of this size together are kept whole. Of larger ones, half as much is kept. */
const WHOLE_BYTES_MAX = 8 * MIB;
const TEXTS_MAX = 200;
const ENTRIES_MAX = 100_000;
const HEAD_BYTES = 1 << 17;

/**
 * Returns the texts of files and streams, which may be compressed. Folders and archives are searched for statuses and logs;
 * `unread` says why some of their files could not be opened. Of more than 8 MiB, the texts are excerpts.
 *
 *     const report = explainPaste((await readPastes(["sosreport.tar.gz"])).texts);
 *
 * @throws ClusterError `LIMIT` for more than 512 MiB or 200 texts, `INVALID_CONFIG` if a source cannot be read, `ABORTED`
 */
export async function readPastes(
  sources: readonly (string | Source)[],
  { signal }: { readonly signal?: AbortSignal | undefined } = {},
): Promise<{ readonly texts: PastedText[]; readonly unread: string[] }> {
  const reading: Reading = { excerpts: [], unread: [], readBytes: 0, endBytes: WHOLE_BYTES_MAX, signal };
  for (const one of sources) {
    const source = typeof one === "string" ? { name: one } : one;
    try {
      await readSource(reading, source);
    } catch (cause) {
      if (signal?.aborted === true) throw new ClusterError("ABORTED", `reading ${source.name} was interrupted`);
      if (cause instanceof ClusterError) throw cause;
      const { code, message } = cause as NodeJS.ErrnoException;
      const why = code === "ENOENT" ? `${source.name} does not exist; pass a file with a status or a log` : message;
      throw new ClusterError(code === "LIMIT" ? "LIMIT" : "INVALID_CONFIG", why, { cause });
    }
  }
  return { texts: reading.excerpts.map((excerpt) => excerpt.toText()), unread: reading.unread };
}

type Reading = {
  readonly excerpts: Excerpt[];
  readonly unread: string[];
  readonly signal: AbortSignal | undefined;
  readBytes: number;
  /** How much of the end of each text is kept. It shrinks as more is found. */
  endBytes: number;
};

async function readSource(reading: Reading, { name, content }: Source): Promise<void> {
  const facts = content === undefined ? await stat(name) : undefined;
  if (facts === undefined) return readFile(reading, { name, content }, true);
  if (facts.isFile() && facts.size > READ_BYTES_MAX) refuse(name, `more than ${READ_BYTES_MAX / MIB} MiB`);
  if (facts.isFile()) return readFile(reading, { name }, true);
  if (!facts.isDirectory())
    return readFile(reading, { name, content: createReadStream(name, { signal: reading.signal }) }, true);
  // Links are not followed, and the list grows while it is walked.
  const paths = [{ path: name, isFolder: true }];
  for (const { path, isFolder } of paths) {
    try {
      if (!isFolder) await readFile(reading, { name: path }, false);
      else
        for await (const entry of await opendir(path)) {
          if (entry.isFile() || entry.isDirectory())
            paths.push({ path: join(path, entry.name), isFolder: entry.isDirectory() });
          if (paths.length > ENTRIES_MAX) refuse(name, `more than ${ENTRIES_MAX} files`);
        }
    } catch (error) {
      if (error instanceof ClusterError || path === name || reading.signal?.aborted === true) throw error;
      reading.unread.push((error as Error).message);
    }
  }
}

async function readFile(reading: Reading, { name, content }: Source, isNamed: boolean): Promise<void> {
  const options = { signal: reading.signal, bytesMax: READ_BYTES_MAX };
  for await (const { path, bytes } of contentsOf(name, options, content)) {
    const isWanted = isNamed && path === name;
    if (bytes instanceof DbFileError) {
      if (isWanted) throw bytes;
      reading.unread.push(bytes.message);
    } else if (isWanted || isAboutOvn(path, await bytes.peek(HEAD_BYTES))) await keep(reading, path, bytes);
  }
}

/** The beginning shows a status or a log of Open vSwitch. Logs in other forms are known by their names. */
function isAboutOvn(path: string, head: Uint8Array): boolean {
  const [name, text] = [basename(path), Buffer.from(head).toString("latin1")];
  if (name.includes("vswitchd") || text.startsWith("OVSDB ")) return false;
  if (/Server ID: |\|\d{5,15}\|[\w()-]{1,80}\|[A-Z]{3,4}\|/.test(text.replaceAll("\0", ""))) return true;
  return (
    !text.includes("\0") && (/^(?:journal|syslog|messages)/.test(name) || /ovn[^/]*(?:\/\d+)?\.log[^/]*$/.test(path))
  );
}

async function keep(reading: Reading, path: string, bytes: AsyncIterable<Uint8Array>): Promise<void> {
  const { excerpts } = reading;
  const excerpt = new Excerpt(path);
  if (excerpts.push(excerpt) > TEXTS_MAX) refuse("the input", `more than ${TEXTS_MAX} files with statuses or logs`);
  for await (const piece of bytes) {
    reading.readBytes += piece.length;
    if (reading.readBytes > READ_BYTES_MAX) refuse("the input", `more than ${READ_BYTES_MAX / MIB} MiB`);
    if (reading.readBytes > WHOLE_BYTES_MAX) reading.endBytes = Math.min(reading.endBytes, MIB);
    excerpt.add(piece, reading.endBytes);
  }
  if (reading.readBytes <= WHOLE_BYTES_MAX) return;
  for (; ; reading.endBytes /= 2) {
    for (const each of excerpts) each.shorten(reading.endBytes);
    if (excerpts.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) <= WHOLE_BYTES_MAX / 2) return;
  }
}
