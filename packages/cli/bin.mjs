#!/usr/bin/env node
// What npm puts on the PATH. npm can link to a clone without running its build, so the first run then builds it.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

// An older Node.js cannot parse the program, lacks functions that a plan calls, or overlooks that a zstd file is truncated.
if (process.versions.node.localeCompare("26.15", "en", { numeric: true }) < 0) {
  console.error(`ovnha: Node.js 26.15 or newer is required, but this is ${process.version}.`);
  console.error("Upgrade Node.js, or use the single executable of ovnha, which contains it.");
  process.exit(1);
}

const program = new URL("dist/ovnha.mjs", import.meta.url);
if (!existsSync(program)) {
  const build = fileURLToPath(new URL("../../scripts/build.mjs", import.meta.url));
  if (!existsSync(build)) {
    console.error(`ovnha: ${fileURLToPath(program)} is missing. Install ovnha again, without --ignore-scripts.`);
    process.exit(1);
  }
  console.error("ovnha: building this clone for the first time. This takes about a minute.");
  // Standard output is for the results of the command.
  if (spawnSync(process.execPath, [build], { stdio: ["ignore", 2, 2] }).status !== 0) process.exit(1);
}
// Imported after the version check, because an older Node.js lacks what this module imports.
const { enablePrivateCompileCache } = await import("./compile-cache.mjs");
enablePrivateCompileCache(process.env);
await import(program.href);
