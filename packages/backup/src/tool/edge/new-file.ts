/**
 * Lets a program write a new file with a temporary name, and renames the complete file. It never overwrites a file, and removes an
 * incomplete one. Without this, `ovsdb-tool compact` and `convert` overwrite their target, and a failed `cluster-to-standalone`
 * leaves a file that looks complete.
 */
import { randomBytes } from "node:crypto";
import { posix } from "node:path";
import { BackupError } from "../../error.ts";
import { partialName } from "../../store/names.ts";
import type { ToolRunner } from "./run-tool.ts";

/** `make` gets the temporary path. */
export async function makeFile<T>(tool: ToolRunner, target: string, make: (partial: string) => Promise<T>): Promise<T> {
  if (target === "" || target.endsWith("/"))
    throw new BackupError("ARGUMENT", `${JSON.stringify(target)} is not the path of a file`);
  await refuseExisting(tool, target);
  const folder = posix.dirname(target);
  const name = partialName(posix.basename(target), randomBytes(4).toString("hex"));
  const partial = posix.join(folder, name);
  try {
    const made = await make(partial);
    await give(tool, partial, target);
    return made;
  } finally {
    // ovsdb-tool leaves an empty lock file beside every file that it writes.
    await tool.other("rm", ["-f", "--", plain(partial), plain(posix.join(folder, `.${name}.~lock~`))]);
  }
}

async function refuseExisting(tool: ToolRunner, target: string): Promise<void> {
  const [exists, isLink] = [
    await tool.other("test", ["-e", plain(target)]),
    await tool.other("test", ["-L", plain(target)]),
  ];
  if (exists.exitCode !== 0 && isLink.exitCode !== 0) return;
  throw new BackupError("EXISTS", `${target} already exists and will not be overwritten`, {
    path: target,
    remedy: "use another name, or move the file",
  });
}

/** Returns the path in a form that no program takes for an option. */
export function plain(path: string): string {
  return path.startsWith("-") ? `./${path}` : path;
}

async function give(tool: ToolRunner, partial: string, target: string): Promise<void> {
  const linked = await tool.other("ln", ["-T", "--", partial, target]);
  if (linked.exitCode === 0) return;
  // The file system has no hard links, or another process has created the target.
  await refuseExisting(tool, target);
  const moved = await tool.other("mv", ["-n", "-T", "--", partial, target]);
  if (moved.exitCode !== 0)
    throw new BackupError("IO", `${target}: ${moved.stderr.trim() || linked.stderr.trim()}`, { path: target });
}
