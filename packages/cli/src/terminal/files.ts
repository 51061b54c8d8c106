/** Files that a command writes because an option names them. */
import { accessSync, closeSync, constants, existsSync, openSync, statSync, unlinkSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { UsageError } from "./errors.ts";

/** Fails before the work begins, so that no result is lost because of a mistyped path. @throws UsageError */
export function checkWritable(option: string, path: string | undefined): void {
  if (path === undefined) return;
  const refuse = (why: string): never => {
    throw new UsageError(`${option} ${path}: ${why}`);
  };
  const folder = dirname(path);
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true)
    refuse(`directory ${folder} does not exist. Create it, or choose another path.`);
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true)
    refuse("this is a directory. Specify a file name.");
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

/** @throws UsageError if the file cannot be written */
export function writeOutput(path: string, text: string): void {
  try {
    writeFileSync(path, text);
  } catch (error) {
    throw new UsageError(`cannot write ${path}: ${(error as Error).message}`);
  }
}
