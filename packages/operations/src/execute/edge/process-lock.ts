/** The mark of the process that works in a work folder. The mark of a process that has ended does not count. */
import { link, open, readFile, readlink, rename, unlink } from "node:fs/promises";
import { PlanError } from "../../plan/error.ts";
import { ioError } from "@ovnha/backup/internal";
import { readOwn } from "../../plan/edge/own-files.ts";

const MARK_BYTES_MAX = 4_096;

/** For files of the system, which every user may read. */
async function readText(path: string): Promise<string | undefined> {
  return readFile(path, "utf8").catch(() => undefined);
}

/** Identifies a process by its number and its start time (proc_pid_stat(5), field 22): numbers are used again. */
export async function processMark(pid: number): Promise<string | undefined> {
  const text = await readText(`/proc/${pid}/stat`);
  if (text === undefined) return undefined;
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  // A process that was killed stays in the table until its parent asks for its exit code.
  const began = fields[0] === "Z" ? "ended" : fields[19];
  const boot = (await readText("/proc/sys/kernel/random/boot_id"))?.trim();
  return `${pid} ${began ?? ""} ${boot ?? ""} ${await pidNamespace()}`;
}

/** Numbers of processes mean nothing from one container to another (pid_namespaces(7)). */
async function pidNamespace(): Promise<string> {
  return readlink("/proc/self/ns/pid").catch(() => "");
}

/** @throws PlanError `BUSY` if another process works in the folder. */
export async function takeLock(path: string): Promise<void> {
  const mine = (await processMark(process.pid)) ?? `${process.pid}`;
  const draft = `${path}.${process.pid}`;
  const file = await open(draft, "w", 0o600);
  try {
    await file.writeFile(mine);
    await file.sync();
  } finally {
    await file.close();
  }
  try {
    for (let tries = 0; tries < 3; tries++) {
      try {
        await link(draft, path);
        return;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw ioError(error, path);
      }
      const theirs = await readOwn(path, MARK_BYTES_MAX);
      if (theirs === undefined) continue;
      const pid = Number(theirs.split(" ")[0]);
      if (await isAlive(pid, theirs)) break;
      await clearStale(path, theirs);
    }
    const holder = (await readOwn(path, MARK_BYTES_MAX))?.split(" ")[0] ?? "(unknown)";
    throw new PlanError("BUSY", `process ${holder} is already running this operation (lock file ${path})`, {
      path,
      remedy: "wait for that process, or stop it. If it ran in a container that no longer exists, delete the lock file",
    });
  } finally {
    await unlink(draft).catch(() => {});
  }
}

/** Takes the mark of a dead process away. Another that did so first may have set its own by now; that one is put back. */
async function clearStale(path: string, theirs: string): Promise<void> {
  const aside = `${path}.${process.pid}.stale`;
  try {
    await rename(path, aside);
  } catch {
    return;
  }
  if ((await readOwn(aside, MARK_BYTES_MAX)) !== theirs) await link(aside, path).catch(() => {});
  await unlink(aside);
}

async function isAlive(pid: number, mark: string): Promise<boolean> {
  const [, , boot, namespace] = mark.split(" ");
  const [, , bootNow, namespaceNow] = (await processMark(process.pid))?.split(" ") ?? [];
  // A process of another container on this machine cannot be seen from here, so it may live.
  if (namespace !== undefined && boot === bootNow && namespace !== namespaceNow) return true;
  const now = await processMark(pid);
  if (now !== undefined) return now === mark;
  try {
    process.kill(pid, 0);
    // Without /proc there is nothing but the number.
    return !mark.includes(" ");
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM" && !mark.includes(" ");
  }
}
