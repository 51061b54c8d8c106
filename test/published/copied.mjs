// node copied.mjs NAME,… ENDING COMMAND ARGS…: copies each of these examples alone into an empty directory of this project, with
// a file ending such as `mts`. It runs the example there with the command, and checks its output.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { START_STORY, STORIES } from "./examples/stories.mts";

const [names, ending, command, ...args] = process.argv.slice(2);
const stories = { ...STORIES, start: START_STORY };

for (const name of names.split(",")) {
  const file = `${name}.${ending}`;
  // The type check of the manual runs in the same project, and skips directories whose name starts with a dot.
  const cwd = join(".copied", name);
  cpSync(join("examples", `${name}.mts`), join(cwd, file));
  try {
    assert.match(execFileSync(command, [...args, file], { cwd, encoding: "utf8", timeout: 200_000 }), stories[name]);
  } catch (error) {
    console.error(`${file} failed:`, error);
    process.exitCode = 1;
  }
}
