/** Reads and uses up an operator's admission of a bootstrap. */
import { mkdir, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { replaceFile } from "@ovnha/client/util/edge/files";
import { admissionPath, isOpenAdmission, receiptPath } from "@ovnha/cluster/internal";
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import type { Inspector } from "./inspector.ts";

/** Returns the lines of the admission for a database file, unless there is none or it has expired. */
export async function readAdmission(
  inspector: Inspector,
  identity: string,
  file: string,
): Promise<string[] | undefined> {
  const lines = (await inspector.text(admissionPath(identity, file)).catch(() => undefined))?.split("\n");
  return lines !== undefined && isOpenAdmission(lines, Date.now()) ? lines : undefined;
}

/** Removes an admission, and leaves the receipt that makes the new cluster the site's. @throws if a disk cannot be written */
export async function useAdmission(
  identity: string,
  file: string,
  key: DatabaseKey,
  lines: readonly string[],
): Promise<void> {
  await rm(admissionPath(identity, file), { force: true });
  // The start script would create the directory too, but only after the guard has run.
  await mkdir(dirname(file), { recursive: true, mode: 0o755 });
  await replaceFile(receiptPath(file, key), lines.join("\n"), { mode: 0o644, ignoresUmask: true });
}
