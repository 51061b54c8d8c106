/** Where tests find `ovsdb-server` if a member must be a process: behind a service manager, or in a network namespace. */
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { realOvs } from "./environment.ts";
import { temporaryFolder } from "./processes.ts";

let path: Promise<string> | undefined;

/** Returns a value for PATH. Without Open vSwitch, its `ovsdb-server` runs an embedded member. */
export function serverPath(): Promise<string> {
  path ??= makePath(process.env["PATH"] ?? "");
  return path;
}

async function makePath(usual: string): Promise<string> {
  if (realOvs() === "present") return usual;
  const folder = temporaryFolder();
  // The bundler takes long to load, and few tests need it.
  const { bundle } = await import("./bundle.ts");
  const command = `'${process.execPath}' '${await bundle(new URL("embedded-main.ts", import.meta.url), folder)}' "$@"`;
  const script = `#!/bin/sh
case " $* " in
*" --detach "*) (setsid ${command} &) | grep -qx ready ;;
*) exec ${command} ;;
esac
`;
  writeFileSync(join(folder, "ovsdb-server"), script, { mode: 0o755 });
  return `${folder}${delimiter}${usual}`;
}
