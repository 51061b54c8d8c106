/** Reads the identity file of a member's disk guard. */
import { type Host, parseRemembered, type Remembered } from "@ovnha/backup/internal";

const READ = '[ ! -e "$1" ] || head -c 65536 -- "$1"';

/** Returns undefined if the host has no such file. @throws if the file is unreadable or invalid. */
export async function readGuard(host: Host, path: string): Promise<Remembered | undefined> {
  const { exitCode, stdout, stderr } = await host.run(["sh", "-c", READ, "ovnha", path]);
  if (exitCode !== 0) throw host.error("IO", path, `${path} cannot be read: ${stderr.trim()}`);
  return stdout === "" ? undefined : parseRemembered(stdout, path);
}
