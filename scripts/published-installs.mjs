// Installs the archive with the package managers other than npm, and checks what they offer.
import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { entries, manifestOf, pnpm, root, write } from "./setup.mjs";
import { download, outputAsync } from "./steps.mjs";

const { name, version } = manifestOf(root);

/** Plug'n'Play, the default of Yarn 4, has no node_modules, and refuses every import that is not declared. */
const MANAGERS = [
  { title: "pnpm", spec: pnpm, command: "pnpm", node: ["exec", "node"], ovnha: ["exec", "ovnha"] },
  { title: "Yarn 1", spec: "yarn@1.22.22", command: "yarn", node: ["node"], ovnha: ["--silent", "ovnha"] },
  { title: "Yarn 4", spec: "@yarnpkg/cli-dist@4.19.0", command: "yarn", node: ["node"], ovnha: ["ovnha"] },
];

async function installWith({ spec, command, node, ovnha }, archive, cwd) {
  write(join(cwd, "package.json"), "{}");
  // Without a lock file, Yarn 4 would take the directory for a part of the project above it.
  write(join(cwd, "yarn.lock"), "");
  cpSync(join(root, "test", "published", "entries.mjs"), join(cwd, "entries.mjs"));
  // The caches are in the home directory, where a test build must not appear later under the name of a release.
  const env = { PATH: process.env.PATH, HOME: join(cwd, ".home"), YARN_ENABLE_TELEMETRY: "0" };
  const program = download(spec, command);
  const manager = (...args) => outputAsync(program, args, { cwd, env });
  await manager("add", `${name}@file:${archive}`);
  await manager(...node, "entries.mjs", ...entries().map(({ specifier }) => specifier));
  assert.equal(await manager(...ovnha, "--version"), version);
}

/** Returns the installs as steps. Each creates its project in `scratch`. */
export function managerSteps(archive, scratch) {
  return MANAGERS.map((manager, i) => [
    `${manager.title}: every entry and the command`,
    () => installWith(manager, archive, join(scratch, `manager-${i}`)),
  ]);
}
