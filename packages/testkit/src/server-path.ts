/** Where tests find `ovsdb-server` if a member must be a process: behind a service manager, or in a network namespace. */
import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { bundle } from "./bundle.ts";
import { realOvs } from "./environment.ts";
import { temporaryFolder } from "./processes.ts";

let path: Promise<string> | undefined;

/** Returns a value for PATH. Without Open vSwitch, its `ovsdb-server` runs an embedded server, and its `ovsdb-tool` creates a member's file. */
export function serverPath(): Promise<string> {
  path ??= makePath(process.env["PATH"] ?? "");
  return path;
}

async function makePath(usual: string): Promise<string> {
  if (realOvs() === "present") return usual;
  const folder = temporaryFolder();
  // Tools know the process of a server by the program in its command line.
  const node = join(folder, "as", "ovsdb-server");
  mkdirSync(dirname(node));
  symlinkSync(process.execPath, node);
  const main = await bundle(new URL("embedded-main.ts", import.meta.url), "cjs");
  // The path of this project may have characters that the shell would read.
  const cached = join(folder, "run-cached.cjs");
  copyFileSync(new URL("run-cached.cjs", import.meta.url), cached);
  // Tools take its first argument that is a path for its database.
  const command = `'${node}' '--require=${cached}' --eval=0 embedded "$@"`;
  const head = `#!/bin/sh\nexport OVNHA_MAIN='${main}'`;
  const script = `${head}
case " $* " in
*" --detach "*) (setsid ${command} &) | grep -qx ready ;;
*) exec ${command} ;;
esac
`;
  writeFileSync(join(folder, "ovsdb-server"), script, { mode: 0o755 });
  writeFileSync(join(folder, "ovsdb-tool"), `${head}\nexec ${command}\n`, { mode: 0o755 });
  return `${folder}${delimiter}${usual}`;
}
