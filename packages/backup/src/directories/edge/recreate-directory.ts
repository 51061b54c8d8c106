/** Recreates a database directory that a wipe has removed. Nothing else would, because the guard blocks the start script. */
import { constants, mkdir, open } from "node:fs/promises";
import type { Access } from "../identity.ts";

/** Leaves an existing directory alone. Never fails, because the server is blocked either way. */
export async function recreateDirectory(path: string, { uid, gid, mode }: Access): Promise<void> {
  try {
    if ((await mkdir(path, { recursive: true, mode: 0o755 })) === undefined) return;
    // The server's user may own the parent, and could replace the directory with a link.
    await using directory = await open(path, constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);
    await directory.chown(uid, gid);
    await directory.chmod(mode);
  } catch {
    // A recovery reports the missing directory.
  }
}
