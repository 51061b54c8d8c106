/** The command `ovnha` of this working tree, as one file. */
import { resolve } from "node:path";
import type { InputOptions } from "rolldown";
import { bundle } from "./bundle.ts";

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
