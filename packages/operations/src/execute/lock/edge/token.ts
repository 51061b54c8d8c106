/** The name of a claim identifies its process, so that even an empty file on a full disk shows whether that process has ended. */
import { createHash, randomBytes } from "node:crypto";
import { hostname, userInfo } from "node:os";
import { processMark } from "../../edge/process-lock.ts";

/** `machine` is the same for processes that can see each other: same boot, same container. Undefined without /proc. */
async function identify(pid: number): Promise<{ readonly machine: string; readonly began: string } | undefined> {
  const [, began, boot, namespace] = (await processMark(pid))?.split(" ") ?? [];
  if (!began || !boot) return undefined;
  return {
    machine: createHash("sha256").update(`${hostname()} ${boot} ${namespace}`).digest("hex").slice(0, 12),
    began,
  };
}

/** Returns a new token of this process. */
export async function newToken(): Promise<string> {
  const { machine = "0", began = "0" } = (await identify(process.pid)) ?? {};
  return [machine, process.pid, began, randomBytes(4).toString("hex")].join("-");
}

/** Whether the process of a token ran on this machine and has ended. */
export async function isDead(token: string): Promise<boolean> {
  const [machine, pid, began] = token.split("-");
  if (machine !== (await identify(process.pid))?.machine) return false;
  const found = await identify(Number(pid));
  if (found !== undefined) return found.began !== began;
  try {
    // /proc may hide the processes of other users.
    return !process.kill(Number(pid), 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ESRCH";
  }
}

/** Describes this process for other operators. */
export function whoAmI(): string {
  let user = `user ${process.getuid?.() ?? "?"}`;
  try {
    user = userInfo().username;
  } catch {
    // A container's user need not have a name.
  }
  return `${user}@${hostname()}, process ${process.pid}`;
}
