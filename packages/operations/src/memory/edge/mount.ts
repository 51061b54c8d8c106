/** Checks that the file system of a directory responds, before this process touches it. */
import { localRunner, RunnerError } from "@ovnha/runner";

const MOUNT_MS = 10_000;

/** A thread that waits for a dead file server keeps this process from ending. A child process can be killed instead. */
export async function checkMount(folder: string, signal: AbortSignal | undefined): Promise<void> {
  try {
    await localRunner().run("df", ["-P", folder], { timeoutMs: MOUNT_MS, signal });
  } catch (cause) {
    if (cause instanceof RunnerError && cause.code === "NOT_FOUND") return;
    throw new Error(`the file system at ${folder} is not responding. Check the mount`, { cause });
  }
}
