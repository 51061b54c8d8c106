/** The operation `move` of the host script, through a real shell. */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { IN_THE_WAY, scriptArguments } from "../../src/host/host-script.ts";

test.each([
  ["nothing interferes", 'command mv "$@"', 0, "ours"],
  ["another member of this host moves the file first", 'command mv "$@"; command mv "$@"', 0, "ours"],
  ["another file takes the name first", "echo theirs > to; :", IN_THE_WAY, "theirs"],
  ["the disk refuses in the middle of a copy", "echo half > to; false", 1, "half"],
])("if %s", (_title, mv, exitCode, content) => {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, "from"), "ours\n");
  const [flag = "", script, ...args] = scriptArguments([["move", "from", "to", ""]]);
  const { status, stdout } = spawnSync("sh", [flag, `mv() { ${mv}; }${script}`, ...args], { cwd, encoding: "utf8" });
  const text = (name: string): string => readFileSync(join(cwd, name), "utf8").trim();
  expect([status, stdout, text("to")]).toEqual([exitCode, exitCode === 0 ? "moved\n" : "", content]);
  if (exitCode !== 0) expect(text("from")).toBe("ours");
});
