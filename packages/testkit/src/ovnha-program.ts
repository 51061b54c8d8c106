/** The command `ovnha` of this working tree, as one file. */
import { execFile } from "node:child_process";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import type { InputOptions } from "rolldown";
import { bundle } from "./bundle.ts";
import { temporaryFolder } from "./processes.ts";

/** Returns the `ovnha.mjs` that OVNHA_LAB_PROGRAM names, which the labs then run instead. */
export function otherProgram(): string | undefined {
  const named = process.env["OVNHA_LAB_PROGRAM"];
  return named === undefined || named === "" ? undefined : resolve(process.env["INIT_CWD"] ?? ".", named);
}

/** Returns the path of `ovnha`. The sources are bundled once, so that each run starts as fast as the published program. */
export function ovnhaProgram(): Promise<string> {
  const other = otherProgram();
  if (other !== undefined) return Promise.resolve(other);
  return bundle(new URL("../../cli/src/ovnha.ts", import.meta.url), "esm", async () => {
    const source = new URL("../../cli/quick-start.ts", import.meta.url);
    return ((await import(source.href)) as { readonly quickStart: () => InputOptions }).quickStart();
  });
}

/** Returns the path of the single executable: the one that OVNHA_BINARY names, or else a new build of this working tree. */
export async function ovnhaBinary(): Promise<string> {
  const named = process.env["OVNHA_BINARY"];
  if (named) return resolve(process.env["INIT_CWD"] ?? ".", named);
  const directory = temporaryFolder();
  await promisify(execFile)("npm", ["run", "build:binary", "--", directory], {
    cwd: new URL("../../..", import.meta.url),
  });
  return join(directory, `ovnha-linux-${process.arch}`);
}
