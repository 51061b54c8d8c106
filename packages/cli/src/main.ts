/** What the process `ovnha` does. */
import { basename } from "node:path";
import { runOvnha } from "./program.ts";
import { processTerminal } from "./terminal/process.ts";

/** Links with these names run the commands that `ovnha` has replaced. */
const OLD_NAMES = ["ovn-ha", "ovn-backup", "quorum-sim", "ovsdb-types"] as const;

/** Runs the command line of this process, and sets its exit code. */
export async function main(): Promise<void> {
  // Without a listener, this signal opens Node.js's debugger, through which every local user could control the process.
  process.on("SIGUSR1", () => {});
  // The single file has no worker module beside it, so a sweep forks the file itself (see rolldown.config.ts).
  if (process.argv[2] === "sweep-worker" && process.send !== undefined) {
    const { serveSweep } = await import("@ovnha/simulator");
    return serveSweep();
  }
  const name = OLD_NAMES.find((each) => each === basename(process.argv[1] ?? ""));
  // The old commands run in cron jobs, which mail whatever is printed.
  const [args, terminal] = [process.argv.slice(2), processTerminal(name !== undefined)];
  const code =
    name === undefined
      ? await runOvnha(args, terminal)
      : await (await import("./deprecated/run.ts")).runDeprecated(name, args, terminal);
  // Output that could not be written has set a code already.
  process.exitCode ||= code;
}
