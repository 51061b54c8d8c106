/** Starts the servers of a record, and runs today's command on them. */
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { runWith } from "../../../packages/cli/test/support/terminal.ts";
import { emptyFolder } from "../folders.ts";
import { service, signalServers } from "./lab.ts";
import { layOut, readSnapshot, snapshotPath } from "./snapshot.ts";

/** Recreates the lab of a record for the current test, and returns its directory. */
export async function interrupted(release: string, name: string): Promise<string> {
  const snapshot = readSnapshot(snapshotPath(release, name));
  const folder = emptyFolder();
  onTestFinished(() => signalServers(folder, "SIGKILL"));
  await layOut(snapshot, folder);
  for (const server of snapshot.running) await service(folder, "start", server);
  return folder;
}

/** Returns the command's output. Rejects unless it exits with 0. */
export async function ovnha(folder: string, ...args: readonly string[]): Promise<string> {
  const environment = { XDG_STATE_HOME: join(folder, "state"), OVNHA_SITE: join(folder, "site.yaml") };
  const { code, out, err } = await runWith({ environment }, ...args);
  if (code !== 0) throw new Error(`ovnha ${args.join(" ")} ended with ${code}:\n${out}${err}`);
  return out;
}

/** Once a new server has run, clients may have written to it, and the operator has to accept that loss. */
export async function undo(folder: string, moment: string, ...args: readonly string[]): Promise<void> {
  const isRisky = moment === "started";
  if (isRisky) await expect(ovnha(folder, ...args)).rejects.toThrow(/ended with 1:.*--accept lose-writes/s);
  await ovnha(folder, ...args, ...(isRisky ? ["--accept", "lose-writes"] : []));
}
