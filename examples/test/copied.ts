/**
 * tsx copied.ts PROJECT [NAME]: copies each example alone into an empty directory of a project that has installed the package, runs it
 * there, and checks its output. `npm run check:published` runs this script.
 */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { FOLDER, START_STORY, STORIES } from "./support.ts";

const [project = "", only] = process.argv.slice(2);

for (const [name, story] of Object.entries({ ...STORIES, start: START_STORY })) {
  if (only !== undefined && name !== only) continue;
  const file = `${name}.ts`;
  // The type check of the manual runs in the same project, and skips directories whose name starts with a dot.
  const cwd = join(project, ".copied", name);
  cpSync(join(FOLDER, file), join(cwd, file));
  try {
    const { stdout } = await promisify(execFile)(process.execPath, ["--import=tsx", file], { cwd, timeout: 200_000 });
    assert.match(stdout, story);
  } catch (error) {
    console.error(`${file} failed:`, error);
    process.exitCode = 1;
  }
}
