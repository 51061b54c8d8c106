/** Where tests find `ovs-appctl` and `ovsdb-client`, with which ovnha asks a server over ssh, in a pod, or through any runner. */
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { realOvs } from "./environment.ts";
import { temporaryFolder } from "./processes.ts";

const MAIN = fileURLToPath(new URL("client-main.mjs", import.meta.url));

let folder: string | undefined;

/** Returns a folder with stand-ins for the two programs. A test compares their answers with those of the real ones. */
export function standInFolder(): string {
  if (folder !== undefined) return folder;
  folder = temporaryFolder();
  for (const name of ["ovs-appctl", "ovsdb-client"])
    writeFileSync(join(folder, name), `#!/bin/sh\nexec '${process.execPath}' '${MAIN}' ${name} "$@"\n`, {
      mode: 0o755,
    });
  return folder;
}

/** Returns a value for PATH. Without Open vSwitch, it has the stand-ins. */
export function clientPath(usual: string = process.env["PATH"] ?? ""): string {
  return realOvs() === "present" ? usual : `${standInFolder()}${delimiter}${usual}`;
}

/** Gives this process another PATH until the result is disposed. Not for tests that run concurrently. */
export function usePath(path: string): Disposable {
  const usual = process.env["PATH"];
  process.env["PATH"] = path;
  return { [Symbol.dispose]: () => void Object.assign(process.env, { PATH: usual }) };
}
