/** A start script has set mode 600 on the folder of a plan, so its owner cannot enter it. */
import { chmodSync, chownSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { localRunner } from "@ovnha/runner";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { Host } from "../../src/host/edge/host.ts";

test.skipIf(process.platform !== "linux")("its old file is still moved back", async ({ onTestFinished }) => {
  const folder = temporaryFolder();
  onTestFinished(() => removeFolder(folder));
  const aside = join(folder, "ovnha-restore-0a0b0c0d");
  const [from, to] = [join(aside, "old", "nb.db"), join(folder, "nb.db")];
  mkdirSync(join(aside, "old"), { recursive: true });
  writeFileSync(from, "rows");
  if (process.getuid?.() === 0)
    for (const path of [folder, aside, join(aside, "old"), from]) chownSync(path, 65_534, 65_534);
  chmodSync(aside, 0o600);
  expect(await new Host("m1", localRunner()).files(folder, [["move", from, to, ""]])).toEqual(["moved"]);
  expect(readFileSync(to, "utf8")).toBe("rows");
});
