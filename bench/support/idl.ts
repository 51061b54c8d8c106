/** The C IDL as a rival, and a server with 200,000 logical flows and 10,000 port bindings. */
import { spawnSync } from "node:child_process";
import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { atExit, type OvsdbServer, removeFolder, startStandalone, temporaryFolder } from "@ovnha/testkit";
import { makeSouthbound } from "@ovnha/testkit/southbound";

export const C_IDL = "C IDL (ovn-sbctl)";

/** For `ovn-sbctl`: it keeps a replica of the tables that `find` searches, with all their columns. */
export const FIND_FLOWS: readonly string[] = ["--", "find", "Logical_Flow", "priority=9"];
export const FIND_PORTS: readonly string[] = ["--", "find", "Port_Binding", "tunnel_key=32767"];

/** A client gets the same rows from a standalone server as from a cluster, which needs much longer to start. */
export async function startLargeServer(): Promise<OvsdbServer> {
  const folder = temporaryFolder();
  atExit(() => removeFolder(folder));
  const file = join(folder, "southbound.db");
  copyFileSync(await makeSouthbound(), file);
  return startStandalone({ databaseFiles: [file] });
}

export function isInstalled(command: string, args: readonly string[] = ["--version"]): boolean {
  return spawnSync(command, args).status === 0;
}

/** Returns the CPU time that the main thread of a process has used. */
export function cpuMsOf(pid: number | undefined): number {
  return Number(readFileSync(`/proc/${pid}/schedstat`, "utf8").split(" ")[0]) / 1e6;
}
