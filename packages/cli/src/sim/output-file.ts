/** Files that a command writes because an option names them. */
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  openSync,
  readFileSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";
import { UsageError } from "../terminal/errors.ts";

/** How the simulator's pages, tables, diagrams and traces begin. */
const OWN_BEGINNINGS: readonly RegExp[] = [
  /^<!doctype html>\n<html lang="en"><head><meta charset="utf-8"><meta http-equiv="Content-Security-Policy"/,
  /^<svg [^>]*aria-labelledby="map-title map-about"/,
  /^sequenceDiagram\n {2}participant /,
  /^\{[^\n]*"atUs":\d/,
];
/** No file of the simulator is larger. */
const OWN_BYTES_MAX = 256 * 2 ** 20;

/** Fails before the work begins, so that a mistyped path loses neither the result nor another file. @throws UsageError */
export async function checkWritable(option: string, path: string | undefined): Promise<void> {
  if (path === undefined) return;
  const refuse = (why: string): never => {
    throw new UsageError(`${option} ${path}: ${why}`);
  };
  const folder = dirname(path);
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true)
    refuse(`directory ${folder} does not exist. Create it, or choose another path.`);
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true)
    refuse("this is a directory. Specify a file name.");
  if (await isForeign(path))
    refuse("this file was not written by `ovnha sim`, or has been edited. Remove it, or choose another path.");
  try {
    accessSync(existsSync(path) ? path : folder, constants.W_OK);
    if (existsSync(path)) return;
    // Some folders look writable and accept no file, such as those of /proc.
    closeSync(openSync(path, "wx"));
    unlinkSync(path);
  } catch (error) {
    refuse(
      `cannot write the file (${(error as NodeJS.ErrnoException).code ?? "unknown error"}). Check the permissions, or choose another path.`,
    );
  }
}

/** Whether the path is a file with other content than what the simulator writes. */
async function isForeign(path: string): Promise<boolean> {
  const about = statSync(path, { throwIfNoEntry: false });
  if (about?.isFile() !== true || about.size === 0) return false;
  if (about.size > OWN_BYTES_MAX) return true;
  const { parseScenario } = await import("@ovnha/simulator");
  const { formatScenario } = await import("@ovnha/simulator/internal/core");
  try {
    const text = readFileSync(path, "utf8");
    return !OWN_BEGINNINGS.some((beginning) => beginning.test(text)) && formatScenario(parseScenario(text)) !== text;
  } catch {
    return true;
  }
}

/** @throws UsageError if the file cannot be written */
export function writeOutput(path: string, text: string): void {
  try {
    writeFileSync(path, text);
  } catch (error) {
    throw new UsageError(`cannot write ${path}: ${(error as Error).message}`);
  }
}
