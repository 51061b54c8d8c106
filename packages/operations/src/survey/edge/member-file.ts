/** Reads a database file of a member on this machine. */
import { writeSync } from "node:fs";
import { mkdtempDisposable, open, statfs } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Host } from "@ovnha/backup/internal";
import { folderOf } from "@ovnha/cluster/internal/core";

/** Starts the name of a temporary directory. The process ID follows, so that the copies of a killed process can be found. */
export const COPY_PREFIX = "ovn-restore-";

/** A member's disk may hang. Its file is copied within this time, or left out: 30 s, and 1 s for each 5 MB. */
const fetchMs = (sizeBytes: number): number => 30_000 + sizeBytes / 5_000;

/** Calls `read` with the file, or with a copy of it that is removed afterwards. Undefined if this machine has no room for one. */
export async function withMemberFile<T>(
  host: Host,
  path: string,
  sizeBytes: number,
  read: (file: string) => Promise<T>,
): Promise<T | undefined> {
  if (host.runner.name === "local") return read(path);
  const { bavail, bsize } = await statfs(tmpdir());
  if (bavail * bsize < sizeBytes * 2) return undefined;
  await using folder = await mkdtempDisposable(join(tmpdir(), `${COPY_PREFIX}${process.pid}-`));
  const copy = join(folder.path, "member.db");
  const file = await open(copy, "wx", 0o600);
  try {
    await host.files(folderOf(path), [["send", path]], {
      timeoutMs: fetchMs(sizeBytes),
      // Written at once, so that a slow disk slows the sender.
      onStdout: (chunk) => {
        for (let done = 0; done < chunk.length;) done += writeSync(file.fd, chunk, done);
      },
    });
  } finally {
    await file.close();
  }
  return await read(copy);
}
