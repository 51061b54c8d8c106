/** The lock of a file on a system where locks can neither be taken nor looked up, such as macOS. */
import { join } from "node:path";
import { runCommand, temporaryFolder } from "@ovnha/testkit/processes";
import { expect, test } from "vitest";

test("the lock file of another program is refused, and our own does not stay", async () => {
  const script = join(import.meta.dirname, "support/blind-lock.ts");
  const args = ["--conditions=ovnha-source", script, temporaryFolder()];
  expect(await runCommand(process.execPath, args, 50_000)).toMatch(/may be in use.*remove .*~lock~/);
});
