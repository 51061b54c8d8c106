/** The check with which the Helm chart's first backup fails an installation whose volumes are in RAM. */
import { entriesIn, findRamFileSystem } from "@ovnha/backup/internal";
import { UsageError } from "../terminal/errors.ts";
import type { Terminal } from "../terminal/terminal.ts";

/** The deadline of the chart's Job. A younger backup may belong to the same installation, whose pod takes one while the Job retries. */
const INSTALLATION_MS = 3_600_000;

/**
 * Throws if a directory in OVNHA_REQUIRE_DISK is in RAM, unless `into` has an earlier periodic backup: Argo CD repeats the first
 * backup at every sync, and an existing installation only gets warnings.
 */
export async function requireDisk(into: string, terminal: Terminal): Promise<void> {
  for (const path of terminal.environment["OVNHA_REQUIRE_DISK"]?.match(/[^:]+/g) ?? []) {
    const found = await findRamFileSystem(path);
    if (found === undefined || (await hasEarlierBackup(into))) continue;
    throw new UsageError(
      `${path} is in RAM (${found}), so a reboot erases it. Uninstall the chart, and install it with storage on a disk, such as hostPath.path=/opt/ovnha on Harvester, or with acceptInRam=true`,
    );
  }
}

async function hasEarlierBackup(into: string): Promise<boolean> {
  const entries = await entriesIn(into);
  return entries.some(({ kind, startMs }) => kind !== "continuous" && Date.now() - startMs > INSTALLATION_MS);
}
