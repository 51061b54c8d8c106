/** The npm command caches its compiled code only where no other user can change it. */
import { execFileSync } from "node:child_process";
import { chmodSync, chownSync, mkdirSync, readdirSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { beforeEach, expect, test } from "vitest";

const PROGRAM = `
  import { getCompileCacheDir } from "node:module";
  import { enablePrivateCompileCache } from "${new URL("../compile-cache.mjs", import.meta.url)}";
  enablePrivateCompileCache(process.env);
  process.stdout.write(getCompileCacheDir() ?? "none");`;
const NOBODY = 65_534;

let home: string;
beforeEach(() => {
  home = temporaryFolder();
});

function cacheWith(env: Readonly<Record<string, string>>): string {
  return execFileSync(process.execPath, ["--input-type=module", "-e", PROGRAM], { cwd: home, env, encoding: "utf8" });
}

test("the cache is in a private directory under the home directory, or under XDG_CACHE_HOME", () => {
  expect(cacheWith({ HOME: home })).toContain(join(home, ".cache/ovnha/"));
  expect(statSync(join(home, ".cache/ovnha")).mode & 0o777).toBe(0o700);
  expect(cacheWith({ HOME: home, XDG_CACHE_HOME: join(home, "other") })).toContain(join(home, "other/ovnha/"));
});

test("without a usable home directory, or if the cache is disabled, nothing is created", () => {
  writeFileSync(join(home, "file"), "");
  for (const env of [{}, { HOME: "." }, { HOME: join(home, "missing") }, { HOME: join(home, "file") }])
    expect(cacheWith(env)).toBe("none");
  expect(cacheWith({ HOME: home, NODE_DISABLE_COMPILE_CACHE: "1" })).toBe("none");
  expect(readdirSync(home)).toEqual(["file"]);
});

test.each([".", ".cache", ".cache/ovnha"])("there is no cache if other users can write to %s", (directory) => {
  mkdirSync(join(home, ".cache/ovnha"), { recursive: true, mode: 0o700 });
  chmodSync(join(home, directory), 0o770);
  expect(cacheWith({ HOME: home })).toBe("none");
});

test("there is no cache behind a link into a shared directory", () => {
  mkdirSync(join(home, "shared/private"), { recursive: true, mode: 0o700 });
  chmodSync(join(home, "shared"), 0o777);
  symlinkSync("shared/private", join(home, ".cache"));
  expect(cacheWith({ HOME: home })).toBe("none");
});

test.runIf(process.geteuid?.() === 0)("root creates nothing in the home directory of another user", () => {
  chownSync(home, NOBODY, NOBODY);
  expect(cacheWith({ HOME: home })).toBe("none");
  expect(readdirSync(home)).toEqual([]);
});
