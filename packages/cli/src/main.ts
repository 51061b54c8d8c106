/** What the process `ovnha` does. */
import { runOvnha } from "./program.ts";
import { processTerminal } from "./terminal/process.ts";

/** Runs the command line of this process, and sets its exit code. */
export async function main(): Promise<void> {
  // Without a listener, this signal opens Node.js's debugger, through which every local user could control the process.
  process.on("SIGUSR1", () => {});
  // The single file has no worker module beside it, so a sweep forks the file itself (see rolldown.config.ts).
  if (process.argv[2] === "sweep-worker" && process.send !== undefined) {
    const { serveSweep } = await import("@ovnha/simulator/internal");
    return serveSweep();
  }
  const code = await runOvnha(process.argv.slice(2), processTerminal());
  // Output that could not be written has set a code already.
  process.exitCode ||= code;
}
