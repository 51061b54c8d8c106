/** Finds out whether a running ovsdb-server was started with certificates. It reads the command line, and no key. */
import type { Host } from "@ovnha/backup/internal";
import type { DatabaseLayout } from "@ovnha/cluster/internal/core";
import type { MemberDatabaseFacts } from "../facts.ts";
import { certificatesIn } from "../protocol.ts";

const SCRIPT = `[ -f "$1" ] && read -r pid < "$1" && [ "$pid" -gt 0 ] && tr '\\0' '\\n' < "/proc/$pid/cmdline"`;

/** Returns undefined if the server is not running, or if its command line cannot be read. */
export async function readCertificates(
  tools: Host,
  { toolPrefix, pidFile }: DatabaseLayout,
): Promise<MemberDatabaseFacts["certificates"]> {
  const { stdout } = await tools.run([...toolPrefix, "sh", "-c", SCRIPT, "ovnha", pidFile]);
  const [program = "", ...args] = stdout.split("\n");
  return program.endsWith("ovsdb-server") ? certificatesIn(args) : undefined;
}
