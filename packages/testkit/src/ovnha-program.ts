/** The command `ovnha` of this working tree, as one file. */
import type { InputOptions } from "rolldown";
import { bundle } from "./bundle.ts";

/** Returns the path of `ovnha`. The sources are bundled once, so that each run starts as fast as the published program. */
export function ovnhaProgram(): Promise<string> {
  return bundle(new URL("../../cli/src/ovnha.ts", import.meta.url), "esm", async () => {
    const source = new URL("../../cli/quick-start.ts", import.meta.url);
    return ((await import(source.href)) as { readonly quickStart: () => InputOptions }).quickStart();
  });
}
