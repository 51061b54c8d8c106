/** Warns if a reboot of this machine would erase what a recovery needs. */
import { findRamFileSystem, ramWarnings } from "@ovnha/backup/internal";
import { checkMount } from "./mount.ts";

/** Returns a warning for each of the backup directory and the keeper's state directory that is in RAM. */
export async function storageWarnings(
  backups: string | undefined,
  stateFolder: string | undefined,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const warnings = backups === undefined ? [] : await backupWarnings(backups, signal);
  const found = stateFolder === undefined ? undefined : await findRamFileSystem(stateFolder);
  if (found === undefined) return warnings;
  return [
    ...warnings,
    `${stateFolder} is in RAM (${found}), so a reboot erases the keeper's saved state, which it needs to rebuild a cluster. Mount a disk there, or set XDG_STATE_HOME to a directory on a disk`,
  ];
}

/** A directory on a dead file server is not in RAM, and inspecting it would block the caller indefinitely. */
async function backupWarnings(backups: string, signal: AbortSignal | undefined): Promise<string[]> {
  try {
    await checkMount(backups, signal);
  } catch {
    return [];
  }
  return await ramWarnings(backups);
}
