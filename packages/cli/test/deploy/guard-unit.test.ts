/** Runs the shell script of the guard units with a mock of the check, to see which failures block a start. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { describe, expect, onTestFinished, test } from "vitest";
import { text } from "./files.ts";

type Disk = "intact" | "wiped" | "new";

describe.each(["ovnha-check-dirs@.service", "ovnha-check-dirs.service"])("%s", (name) => {
  /** Runs the unit after an earlier start has left a verdict. */
  function start(check: string, disk: Disk, limitS = 60): { isAllowed: boolean; verdict: string | undefined } {
    const root = temporaryFolder();
    onTestFinished(() => removeFolder(root));
    const [file, program] = [join(root, "ovn/ovnnb_db.db"), join(root, "program")];
    for (const directory of ["ovn", "ovnha"]) mkdirSync(join(root, directory));
    writeFileSync(program, `#!/bin/sh\n${check}\n`, { mode: 0o755 });
    writeFileSync(file, "");
    const verdict = join(root, "ovn/.ovnha-guard-nb");
    writeFileSync(verdict, "verdict wiped\n");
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
    return {
      isAllowed: status === 0 || status === Number(setting("SuccessExitStatus")),
      verdict: existsSync(verdict) ? readFileSync(verdict, "utf8") : undefined,
    };
  }

  const allowsStart = (check: string, disk: Disk, limitS?: number): boolean => start(check, disk, limitS).isAllowed;

  test("leaves no verdict if a server starts unchecked, and never proves a wipe without the check", () => {
    expect(start("exit 1", "intact").verdict).toBeUndefined();
    expect(start("exit 1", "wiped").verdict).toMatch(/^boot [0-9a-f-]{36}\nverdict refused\nsays .* exit code 1, /);
  });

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
