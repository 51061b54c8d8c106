/** Deletes a backup from a local directory. */
import { rm } from "node:fs/promises";
import { COMPANION_SUFFIXES } from "../names.ts";

/** Deletes a backup of any kind, and its companions. They go last, so that the remains of an interrupted removal are recognized. */
export async function removeBackup(path: string): Promise<void> {
  for (const suffix of ["", ...COMPANION_SUFFIXES]) await rm(`${path}${suffix}`, { force: true });
}
