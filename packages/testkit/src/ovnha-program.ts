/** The command `ovnha` of this working tree, as one file. */
import { bundle } from "./bundle.ts";

/** Returns the path of `ovnha`. The sources are bundled once, so that each run starts as fast as the published program. */
export function ovnhaProgram(): Promise<string> {
  return bundle(new URL("../../cli/src/ovnha.ts", import.meta.url));
}
