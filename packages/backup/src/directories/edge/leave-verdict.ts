/** Writes the disk guard's verdict beside a database file, where every observation of the disk reads it. */
import { readFile } from "node:fs/promises";
import { replaceFile } from "@ovnha/client/util/edge/files";
import type { GuardVerdict } from "@ovnha/cluster/core";
import { BOOT_ID_PATH, formatGuardVerdict, guardVerdictPath } from "@ovnha/cluster/internal";
import type { DatabaseKey } from "@ovnha/cluster/internal/core";

/** Never fails, because a full disk or a missing directory must not change whether the server starts. */
export async function leaveVerdict(databaseFile: string, key: DatabaseKey, verdict: GuardVerdict): Promise<void> {
  try {
    const bootId = (await readFile(BOOT_ID_PATH, "utf8")).trim();
    await replaceFile(guardVerdictPath(databaseFile, key), formatGuardVerdict(bootId, verdict), {
      mode: 0o644,
      ignoresUmask: true,
    });
  } catch {
    // Without a verdict, the keeper waits for its own evidence.
  }
}
