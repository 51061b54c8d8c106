/** An ovn-northd for tests. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { startProcess } from "@ovnha/testkit";

/** OVN 26.03.1 aborts here if any client deletes a switch and creates another in one transaction. */
const KNOWN_ABORT = "failed in ods_assign_array_index()";

/** Starts the program. Like the monitor process of an installation, it starts it again, but only after the known abort. */
export function startNorthd(program: string, args: readonly string[], outputFile: string): AsyncDisposable {
  let child: ChildProcess;
  let isWanted = true;
  async function supervise(): Promise<void> {
    for (let run = 0; isWanted; run++) {
      const file = `${outputFile}.${run}`;
      child = startProcess(program, args, file);
      await once(child, "exit");
      if (!readFileSync(file, "utf8").includes(KNOWN_ABORT)) return;
    }
  }
  const ended = supervise();
  return {
    async [Symbol.asyncDispose]() {
      isWanted = false;
      child.kill("SIGKILL");
      await ended;
    },
  };
}
