/** CI runs every long test or says why not, and a test that hangs makes it fail. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const top = join(import.meta.dirname, "../..");
const SAMPLE = join(top, ".ci/long-sample.mjs");
const read = (path: string): string => readFileSync(join(top, path), "utf8");
const linesOf = (command: string, args: readonly string[], cwd: string = top): string[] =>
  execFileSync(command, args, { cwd, encoding: "utf8" }).trim().split("\n");

const LONG_TESTS = linesOf("git", ["ls-files", "*.long.test.ts"]);
const ON_THE_LAB: string[] = read(".ci/lab").match(/\S+\.long\.test\.ts/g) ?? [];

test("the page on CI gives a reason for exactly those long tests that CI never runs", () => {
  const run = [...ON_THE_LAB, ...linesOf(process.execPath, [SAMPLE, "--list"])];
  const explained = read("packages/testkit/CI.md").match(/(?<=^\| `)\S+\.long\.test\.ts(?=` \| \w)/gm) ?? [];
  expect(explained.toSorted()).toEqual(LONG_TESTS.filter((path) => !run.includes(path)).sort());
});

test("the long tests that CI names exist", () => {
  const named = [...ON_THE_LAB, ...(read(".ci/long-sample.mjs").match(/packages\/\S+\.long\.test\.ts/g) ?? [])];
  expect(ON_THE_LAB).not.toEqual([]);
  expect(named.filter((path) => !LONG_TESTS.includes(path))).toEqual([]);
});

const lacksTimeout = spawnSync("timeout", ["--version"]).status !== 0;

/** Creates a repository with these test files, in which `script` replaces the test runner. */
function repositoryWith(script: string, files: readonly string[]): string {
  const cwd = mkdtempSync(join(tmpdir(), "ovnha-ci-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, "scripts"));
  writeFileSync(join(cwd, "scripts/test.mjs"), script);
  for (const file of files) writeFileSync(join(cwd, file), "");
  const author = "-c user.name=Test -c user.email=test@example.org -c commit.gpgsign=false";
  for (const line of ["init --quiet", "add .", `${author} commit --no-verify --message=Start`])
    linesOf("git", line.split(" "), cwd);
  return cwd;
}

test.skipIf(lacksTimeout).each([
  [30, 2],
  [56, 1],
])("after %i minutes of CI, the rotation runs %i of two files", (minutes, expected) => {
  const cwd = repositoryWith("", ["first.long.test.ts", "second.long.test.ts"]);
  const env = { ...process.env, OVNHA_CI_ELAPSED_SECONDS: String(minutes * 60) };
  execFileSync(process.execPath, [SAMPLE, cwd], { cwd, env });
  expect(readdirSync(cwd).filter((name) => name.endsWith(".status"))).toHaveLength(expected);
});

test.skipIf(lacksTimeout)("a long test that hangs counts as failed", () => {
  const cwd = repositoryWith("setInterval(() => {}, 1000);", ["hangs.long.test.ts"]);
  linesOf(process.execPath, [SAMPLE, cwd, "0.2"], cwd);
  const { status, stdout } = spawnSync(process.execPath, [join(top, ".ci/summary.mjs"), cwd], { encoding: "utf8" });
  expect(stdout).toContain('The run "hangs.long.test.ts" was stopped before its end');
  expect(status).toBe(1);
});
