/** The lock of a file on a system where locks can neither be taken nor looked up, such as macOS. */
import { promises, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit/processes";
import { expect, onTestFinished, test, vi } from "vitest";
import { lockFile } from "../src/file/edge/lock.ts";

test("the lock file of another program is refused, and our own does not stay", async () => {
  const folder = temporaryFolder();
  // Neither Perl nor /proc/locks.
  vi.stubEnv("PATH", folder);
  const readFile = vi.spyOn(promises, "readFile").mockRejectedValue(new Error("there is no /proc/locks"));
  syncBuiltinESMExports();
  onTestFinished(() => {
    vi.unstubAllEnvs();
    readFile.mockRestore();
    syncBuiltinESMExports();
  });

  const file = join(folder, "lab.db");
  for (let run = 0; run < 2; run++) (await lockFile(file))[Symbol.dispose]();
  writeFileSync(join(folder, ".lab.db.~lock~"), "");
  await expect(lockFile(file)).rejects.toThrow(/may be in use.*remove .*~lock~/);
});
