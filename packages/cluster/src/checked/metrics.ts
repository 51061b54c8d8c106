/** The documented functions of `@ovnha/cluster/metrics`, with argument checks. */
import { checked } from "../arguments.ts";
import { expose as uncheckedExpose } from "../metrics/exposition.ts";
import * as signatures from "../signatures.ts";

export const expose: typeof uncheckedExpose = /* @__PURE__ */ checked(uncheckedExpose, signatures.expose);
