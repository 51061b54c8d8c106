import { spawnSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { removeFolder, temporaryFolder } from "../../src/index.ts";

/** Above the largest process ID of Linux, so no process has it. */
const EXITED_PID = 2 ** 22 + 1;

test.runIf(process.platform === "linux")("the kubectl mock crashes a container whose process has just exited", () => {
  const root = temporaryFolder();
  onTestFinished(() => removeFolder(root));
  const listsOnce = `#!/bin/sh\nmkdir "$0.called" 2>/dev/null && echo /proc/${EXITED_PID}/environ\n`;
  writeFileSync(join(root, "grep"), listsOnce, { mode: 0o755 });

  const { status } = spawnSync("sh", [join(import.meta.dirname, "../../src/kubectl.sh"), root, "crash", "master1"], {
    env: { PATH: `${root}${delimiter}${process.env["PATH"]}` },
  });

  expect(existsSync(join(root, "grep.called"))).toBe(true);
  expect(status).toBe(0);
});
