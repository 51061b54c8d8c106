/** Reads a file that an option names, up to a limit. */
import { open } from "node:fs/promises";
import { describeStray, findUndecoded } from "@ovnha/client/util/stray-characters";
import { textOfBytes } from "@ovnha/client/util/text";
import { UsageError } from "./errors.ts";
import { size } from "./units.ts";

const CAUSES: Readonly<Record<string, string>> = {
  ENOENT: "does not exist",
  EACCES: "cannot be read by this user",
  EISDIR: "is a directory",
  ENOTDIR: "does not exist (part of the path is not a directory)",
};

export type ReadOptions = {
  readonly bytesMax: number;
  /** What the user can do if the file cannot be read. */
  readonly remedy: string;
  /** A missing file is not an error. */
  readonly isOptional?: boolean;
};

/**
 * Returns the text of a UTF-8 or UTF-16 file, or undefined if an optional file does not exist.
 * @throws UsageError with the path, the reason and the remedy
 */
export async function readText(
  path: string,
  { bytesMax, remedy, isOptional }: ReadOptions,
): Promise<string | undefined> {
  const refuse = (why: string): never => {
    throw new UsageError(`${path} ${why}; ${remedy}`);
  };
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  try {
    await using file = await open(path);
    // The stream ends one byte after the limit, which shows that there is more.
    for await (const chunk of file.createReadStream({ end: bytesMax }) as AsyncIterable<Uint8Array>) {
      chunks.push(chunk);
      bytes += chunk.length;
    }
  } catch (error) {
    const { code = "", message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" && isOptional === true) return undefined;
    return refuse(CAUSES[code] ?? `cannot be read: ${message}`);
  }
  if (bytes > bytesMax) return refuse(`exceeds the size limit of ${size(bytesMax)}`);
  const text = textOfBytes(Buffer.concat(chunks));
  const stray = findUndecoded(text);
  if (stray !== undefined) throw new UsageError(`${path}, ${describeStray(text, stray)}`);
  return text;
}

/** Parses JSON. @throws UsageError with the path and the remedy */
export function parseJson(text: string, path: string, remedy: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new UsageError(`${path} is not valid JSON: ${(error as Error).message}; ${remedy}`);
  }
}
