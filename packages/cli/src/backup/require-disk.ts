/** The check with which the Helm chart's first backup fails an installation whose volumes are in RAM. */
import { entriesIn, findRamFileSystem } from "@ovnha/backup/internal";
import { UsageError } from "../terminal/errors.ts";
import type { Terminal } from "../terminal/terminal.ts";

/**
 * Throws if a directory in OVNHA_REQUIRE_DISK is in RAM, unless `into` already has a periodic backup: Argo CD repeats the first
 * backup at every sync, and an existing installation only gets warnings. Unlike a flag, the variable is harmless to an older image.
 */
export async function requireDisk(into: string, terminal: Terminal): Promise<void> {
  for (const path of terminal.environment["OVNHA_REQUIRE_DISK"]?.match(/[^:]+/g) ?? []) {
    const found = await findRamFileSystem(path);
    if (found === undefined || (await entriesIn(into)).some(({ kind }) => kind !== "continuous")) continue;
    throw new UsageError(
      `${path} is in RAM (${found}), so a reboot erases it. Uninstall the chart, and install it with storage on a disk, such as hostPath.path=/opt/ovnha on Harvester, or with acceptInRam=true`,
    );
  }
}
