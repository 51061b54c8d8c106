/** The shell commands in the keeper's pod, run on a temporary directory. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { containersOf, DEPLOY } from "./files.ts";

test("existing state keeps its path, and the keeper is ready only while it can write there", () => {
  const volume = temporaryFolder();
  const run = ([program = "", ...args]: readonly string[] = []): number | null => {
    const words = args.map((word) => word.replaceAll("/volume", volume));
    return spawnSync(program, words, { env: { ...process.env, XDG_STATE_HOME: join(volume, "keeper") } }).status;
  };
  const named = (name: string) => containersOf("watch.yaml").find((each) => each.name === name);
  const prepare = (): number | null => run(named("private-folder")?.command);
  const isReady = (): boolean => run(named("keeper")?.readinessProbe?.exec?.command) === 0;
  expect([isReady(), prepare(), isReady()]).toEqual([false, 0, true]);

  // Permissions would not stop root from writing the probe's file.
  mkdirSync(join(volume, "keeper/ovnha/site/.writable"), { recursive: true });
  writeFileSync(join(volume, "keeper/ovnha/site/keeper.json"), "saved");
  expect([prepare(), isReady()]).toEqual([0, false]);
  expect(readFileSync(join(volume, "ovnha/site/keeper.json"), "utf8")).toBe("saved");
});

test("a pod retries its first backup until one exists, and takes none after a reboot", () => {
  const cwd = temporaryFolder();
  const failOnce = "! grep -q take calls || touch a.manifest.json; echo take >>calls; exit 1";
  writeFileSync(join(cwd, "ovnha"), `#!/bin/sh\n${failOnce}\n`, { mode: 0o755 });
  writeFileSync(join(cwd, "sleep"), '#!/bin/sh\n[ "$1" = infinity ] || echo "$1" >>calls\n', { mode: 0o755 });
  const env = { PATH: `${cwd}:${process.env["PATH"]}` };
  for (const directory of [cwd, temporaryFolder()])
    spawnSync("sh", [join(DEPLOY, "chart/first-backup.sh"), directory, "marker"], { cwd, env, timeout: 20_000 });
  expect(readFileSync(join(cwd, "calls"), "utf8").replaceAll("\n", " ")).toBe("30 take 60 30 take 120 30 ");
});
