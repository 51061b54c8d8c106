/** `--history FILE`: what earlier runs observed. */
import type { History } from "@ovnha/cluster/core";
import { parseHistory, writeHistory } from "@ovnha/operations/internal";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { parseJson, readText } from "../terminal/read.ts";
import type { Terminal } from "../terminal/terminal.ts";

/** The largest histories have some hundred KiB. */
const BYTES_MAX = 16_777_216;
const REMEDY = "pass another file to --history, or rename this one to start a new history";

/** @throws UsageError if the file holds something else, or a history that is damaged or newer */
export async function readHistory(path: string | undefined): Promise<History | undefined> {
  if (path === undefined) return undefined;
  const text = await readText(path, { bytesMax: BYTES_MAX, remedy: REMEDY, isOptional: true });
  if (text === undefined) return undefined;
  const json = parseJson(text, path, REMEDY);
  try {
    return parseHistory(json, path);
  } catch (error) {
    throw new UsageError(`${(error as Error).message}; ${REMEDY}`);
  }
}

/**
 * Writes the history, if there is a file for it, and returns the exit code. A history that cannot be written does not hide
 * the verdict: it is reported, and turns "good" into a warning.
 */
export async function keepHistory(
  path: string | undefined,
  history: History,
  terminal: Terminal,
  code: number,
): Promise<number> {
  if (path === undefined) return code;
  try {
    await writeHistory(path, history);
    return code;
  } catch (error) {
    terminal.err(
      `ovnha: cannot write ${path}: ${(error as Error).message}. This run's result is still valid, but was not saved. Pass --history a file in a writable directory.\n`,
    );
    return Math.max(code, EXIT.warning);
  }
}
