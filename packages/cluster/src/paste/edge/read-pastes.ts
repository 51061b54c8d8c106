/** Reads the texts for `explainPaste` from files, streams, folders and archives, in bounded memory. */
import { ClusterError } from "../../error.ts";
import { refuse } from "../read.ts";
import type { PastedText } from "../types.ts";
import { Excerpt } from "./excerpt.ts";
import { findTexts, opened, type Search, type Source } from "./text-files.ts";

const MIB = 2 ** 20;
const READ_BYTES_MAX = 512 * MIB;
/** Texts of this size together are kept whole. Of larger ones, at most this much is kept. */
const KEPT_BYTES_MAX = 4 * MIB;
const TEXTS_MAX = 200;

/**
 * Returns the texts of files and streams, which may be compressed. Folders and archives are searched for statuses and logs;
 * `unread` says why some of their files could not be read. Of more than 4 MiB together, the texts are excerpts.
 *
 *     const report = explainPaste((await readPastes(["sosreport.tar.gz"])).texts);
 *
 * @throws ClusterError `LIMIT` for more than 512 MiB or 200 texts, `INVALID_CONFIG` if a source cannot be read, `ABORTED`
 */
export async function readPastes(
  given: readonly (string | Source)[],
  { signal }: { readonly signal?: AbortSignal | undefined } = {},
): Promise<{ readonly texts: PastedText[]; readonly unread: string[] }> {
  const excerpts: Excerpt[] = [];
  const unread: string[] = [];
  try {
    const sources: Source[] = [];
    for (const one of given) sources.push(await opened(typeof one === "string" ? { name: one } : one, signal));
    // Counting is far quicker than sifting, so too much is refused before the work begins. A stream can be read only once.
    const counting = { take: counter(), skip: () => {}, signal };
    for (const source of sources) if (source.content === undefined) await findTexts(source, counting);
    const keeping = { take: keeper(excerpts), skip: (why: string) => void unread.push(why), signal };
    for (const source of sources) await findTexts(source, keeping);
  } catch (cause) {
    if (signal?.aborted === true) throw new ClusterError("ABORTED", "interrupted while reading the input");
    if (cause instanceof ClusterError) throw cause;
    const { code, message, path } = cause as NodeJS.ErrnoException;
    const why =
      code === "ENOENT" || code === "ENOTDIR"
        ? `${path} does not exist; pass a file that contains cluster/status output or a log`
        : message;
    throw new ClusterError(code === "LIMIT" ? "LIMIT" : "INVALID_CONFIG", why, { cause });
  }
  return { texts: excerpts.map((excerpt) => excerpt.toText()), unread };
}

type Count = (path: string, bytes: AsyncIterable<Uint8Array>, use?: (piece: Uint8Array) => void) => Promise<void>;

/** Returns a function that reads one text after the other, and refuses what exceeds the limits. */
function counter(): Count {
  let [texts, readBytes] = [0, 0];
  return async (_path, bytes, use) => {
    if (++texts > TEXTS_MAX) refuse("the input", `more than ${TEXTS_MAX} files with cluster/status output or logs`);
    for await (const piece of bytes) {
      readBytes += piece.length;
      if (readBytes > READ_BYTES_MAX) refuse("the input", `more than ${READ_BYTES_MAX / MIB} MiB of text`);
      use?.(piece);
    }
  };
}

/** Returns a function that adds each text to `excerpts`. The more it has read, the less it keeps of the end of each. */
function keeper(excerpts: Excerpt[]): Search["take"] {
  const count = counter();
  let endBytes = KEPT_BYTES_MAX;
  const keptBytes = (): number => excerpts.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  return async (path, bytes) => {
    const excerpt = new Excerpt(path);
    excerpts.push(excerpt);
    try {
      await count(path, bytes, (piece) => excerpt.add(piece, endBytes));
    } finally {
      // A file that is cut short still counts with what it had.
      excerpt.shorten(endBytes);
      while (keptBytes() > KEPT_BYTES_MAX) {
        endBytes = Math.min(MIB, endBytes / 2);
        for (const each of excerpts) each.shorten(endBytes);
      }
    }
  };
}
