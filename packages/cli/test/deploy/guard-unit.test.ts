/** Runs the shell script of the guard units with a mock of the check, to see which failures block a start. */
import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { describe, expect, onTestFinished, test } from "vitest";
import { text } from "./files.ts";

type Disk = "intact" | "wiped" | "new";

describe.each(["ovnha-check-dirs@.service", "ovnha-check-dirs.service"])("%s", (name) => {
  function allowsStart(check: string, disk: Disk, limitS = 60): boolean {
    const root = temporaryFolder();
    onTestFinished(() => removeFolder(root));
    const [file, program] = [join(root, "ovn/ovnnb_db.db"), join(root, "program")];
    for (const directory of ["ovn", "ovnha"]) mkdirSync(join(root, directory));
    writeFileSync(program, `#!/bin/sh\n${check}\n`, { mode: 0o755 });
    writeFileSync(file, "");
    if (disk !== "new") writeFileSync(join(root, "ovnha/identity.json"), JSON.stringify({ files: [{ path: file }] }));
    if (disk !== "intact") rmSync(file);
    const unit = text(name)
      .replaceAll("\\\n", " ")
      .replaceAll("$$", "$")
      .replaceAll("%i", "nb")
      .replaceAll("/var/lib", root)
      .replaceAll("/usr/local/bin/ovnha", program)
      .replace("KILL 60", `KILL ${limitS}`);
    const setting = (key: string): string => new RegExp(`^${key}=(.*)`, "m").exec(unit)?.[1] ?? expect.fail(key);
    const { status } = spawnSync("sh", ["-c", setting("ExecStart")]);
    return status === 0 || status === Number(setting("SuccessExitStatus"));
  }

  test("follows the verdict of the check", () => {
    expect(allowsStart("exit 0", "wiped")).toBe(true);
    expect(allowsStart('while [ "$1" != --refusal-code ]; do shift; done; exit "$2"', "intact")).toBe(false);
  });

  test.each([
    ["has no Node.js", "exit 127", 60],
    ["crashes", "exit 1", 60],
    ["reports an error", "exit 3", 60],
    ["is killed", "kill -KILL $$", 60],
    ["hangs", "exec tail -f /dev/null", 0.1],
  ])("blocks only a wiped disk if the check %s", (_failure, check, limitS) => {
    const disks = ["intact", "new", "wiped"] as const;
    expect(disks.map((disk) => allowsStart(check, disk, limitS))).toEqual([true, true, false]);
  });
});
