/** The variable with which the Helm chart's first backup refuses volumes in RAM. */
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { writeMember } from "@ovnha/testkit/member-files";
import { expect, test, vi } from "vitest";
import { type Ran, runWith } from "../support/terminal.ts";

test.skipIf(process.platform !== "linux")("a directory in RAM fails until a backup is an hour old", async () => {
  const [folder, into] = [temporaryFolder(), temporaryFolder()];
  const args = ["backup", "take", "--into", into, "--file", writeMember(folder, 0, 5).path];
  const take = (state: string): Promise<Ran> =>
    runWith({ environment: { OVNHA_REQUIRE_DISK: `${into}:${state}` } }, ...args);
  expect(await take("/dev/shm")).toMatchObject({ code: 64, err: expect.stringContaining("/dev/shm is in RAM") });
  expect(await take(join(folder, "state"))).toMatchObject({ code: 0 });
  expect(await take("/dev/shm")).toMatchObject({ code: 64 });
  const now = Date.now;
  using _ = vi.spyOn(Date, "now").mockImplementation(() => now() + 3_601_000);
  expect(await take("/dev/shm")).toMatchObject({ code: 0 });
});
