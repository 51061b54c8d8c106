/** Detects directories that a reboot erases, because their file system is in RAM. */
import { tmpdir } from "node:os";
import { dirname, join, relative, resolve } from "node:path";
import type { Runner } from "@ovnha/runner";
import { describeRamMount, type Mount, mountOf, parseMounts } from "../mounts.ts";
import { type Inspector, localInspector, remoteInspector } from "./inspector.ts";

/**
 * Describes the file system of a path if it is in RAM, such as "tmpfs mounted on /var". The path need not exist yet. It is on the
 * runner's host, or else on this machine. Returns undefined for a disk, a scratch directory, or a host that cannot be inspected.
 */
export async function findRamFileSystem(path: string, runner?: Runner): Promise<string | undefined> {
  const inspector = runner === undefined || runner.name === "local" ? localInspector() : remoteInspector(runner, []);
  return await inspectRam(inspector, path);
}

/** Like {@link findRamFileSystem}, on the host that `inspector` reads. */
export async function inspectRam(inspector: Inspector, path: string): Promise<string | undefined> {
  try {
    const mounts = parseMounts((await inspector.text("/proc/self/mountinfo")) ?? "");
    const realPath = await inspector.real(await nearestExisting(inspector, resolve(path)));
    const found = describeRamMount(realPath, mounts);
    return found === undefined || (await isScratch(inspector, realPath, mounts)) ? undefined : found;
  } catch {
    return undefined;
  }
}

/** Returns a warning if a local backup directory is in RAM, and otherwise an empty list. */
export async function ramWarnings(directory: string): Promise<string[]> {
  const found = await findRamFileSystem(directory);
  if (found === undefined) return [];
  return [`${directory} is in RAM (${found}), so a reboot erases the backups. Use a directory on a disk`];
}

/** Returns whether a directory of this machine is inside a private temporary one, as those of a sandbox are. */
export async function isScratchDirectory(path: string): Promise<boolean> {
  const inspector = localInspector();
  // The path may be another host's, or be on a dead file server, so only one below the temporary directory is inspected.
  if (relative(tmpdir(), path).startsWith("..")) return false;
  try {
    const mounts = parseMounts((await inspector.text("/proc/self/mountinfo")) ?? "");
    return await isScratch(inspector, await inspector.real(await nearestExisting(inspector, resolve(path))), mounts);
  } catch {
    return false;
  }
}

async function nearestExisting(inspector: Inspector, path: string): Promise<string> {
  const exists = path === dirname(path) || (await inspector.stat(path)) !== undefined;
  return exists ? path : nearestExisting(inspector, dirname(path));
}

/**
 * Returns whether a path is inside a private directory such as mkdtemp(3) creates. Nobody expects a sandbox to survive a reboot.
 * An ordinary directory such as /tmp/backups is not exempt.
 */
async function isScratch(inspector: Inspector, realPath: string, mounts: readonly Mount[]): Promise<boolean> {
  const temporary = await inspector.real(tmpdir()).catch(() => tmpdir());
  const [name = ""] = relative(temporary, realPath).split("/");
  if (name === "" || name === ".." || mountOf(realPath, mounts) !== mountOf(temporary, mounts)) return false;
  return (await inspector.stat(join(temporary, name)))?.mode === 0o700;
}
