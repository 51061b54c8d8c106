/** The chart's keeper works below the top of a volume, which Kubernetes may leave writable for everyone. */
import { chmodSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { makeOwnFolder } from "../../src/plan/edge/own-files.ts";

test("only the directory that the chart names may be writable for everyone", async () => {
  const volume = temporaryFolder();
  const work = join(volume, "keeper/work");
  chmodSync(volume, 0o777);
  await expect(makeOwnFolder(work)).rejects.toMatchObject({ code: "REFUSED" });
  vi.stubEnv("OVNHA_PRIVATE_VOLUME", volume);
  onTestFinished(() => void vi.unstubAllEnvs());
  await makeOwnFolder(work);
  chmodSync(join(volume, "keeper"), 0o777);
  await expect(makeOwnFolder(work)).rejects.toMatchObject({ code: "REFUSED" });
});
