/** Runs the scripts that save and restore a host's files on a real directory. The trial `protect-failures` adds systemd. */
import { execFileSync, spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test } from "vitest";
import { PUT_UNIT, script } from "../../src/protect/host-scripts.ts";
import { withRollback } from "../../src/protect/rollback.ts";
import type { Command } from "../../src/protect/types.ts";

const NAMES = ["first", "second", "third"];

function runAll(commands: readonly Command[] = []): void {
  for (const [program = "", ...args] of commands)
    if (program !== "systemctl") execFileSync(program, args, { stdio: "pipe" });
}

function stepsIn(directory: string) {
  const paths = NAMES.map((name) => join(directory, name));
  for (const path of paths) writeFileSync(path, "old");
  return withRollback(
    paths.map((path) => ({ at: "m1", title: path, commands: [script(PUT_UNIT, path, "new")], replaces: [path] })),
  );
}

function newDirectory(): string {
  const directory = temporaryFolder();
  onTestFinished(() => removeFolder(directory));
  return directory;
}

const lastLines = (directory: string): (string | undefined)[] =>
  readdirSync(directory).map((name) => readFileSync(join(directory, name), "utf8").split("\n").at(-1));

test("a finished update leaves no saved files, even those of an interrupted run", () => {
  const directory = newDirectory();
  const steps = stepsIn(directory);
  runAll(steps[0]?.commands);
  for (const { commands } of steps) runAll(commands);
  expect(lastLines(directory)).toEqual(["new", "new", "new"]);
});

test("a failed step restores its own file and those of earlier steps", () => {
  const directory = newDirectory();
  const [first, second] = stepsIn(directory);
  runAll(first?.commands);
  runAll(second?.commands);
  runAll(second?.onFailure);
  expect(lastLines(directory)).toEqual(["old", "old", "old"]);
});

test("the files are restored on a disk that fills up during the update", ({ skip }) => {
  const directory = newDirectory();
  if (spawnSync("mount", ["-t", "tmpfs", "-o", "size=1M", "tmpfs", directory]).status !== 0) skip("cannot mount");
  try {
    const [first, second] = stepsIn(directory);
    runAll(first?.commands);
    expect(() => writeFileSync(join(directory, "filler"), "\n".repeat(2 ** 20))).toThrow("ENOSPC");
    expect(() => runAll(second?.commands)).toThrow();
    runAll(second?.onFailure);
    expect(lastLines(directory)).toEqual(["", "old", "old", "old"]);
  } finally {
    execFileSync("umount", [directory]);
  }
});
