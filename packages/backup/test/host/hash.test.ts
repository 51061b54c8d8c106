import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test } from "vitest";
import { HOST_SCRIPT } from "../../src/host/host-script.ts";

test.each([
  ["the installed tools", ""],
  ["an openssl that fails after reading the file", "openssl() { cat > /dev/null; return 1; }"],
])("a host hashes a file with %s", (_name, mock) => {
  const directory = temporaryFolder();
  onTestFinished(() => removeFolder(directory));
  const path = join(directory, "file");
  writeFileSync(path, "rows");
  const output = execFileSync("sh", ["-c", `${mock}\n${HOST_SCRIPT}`, "ovnha", "hash", path], { encoding: "utf8" });
  expect(output.trim()).toBe(createHash("sha256").update("rows").digest("hex"));
});
