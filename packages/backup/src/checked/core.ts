/** The documented functions of `@ovnha/backup/core`, with argument checks. */
import { checked } from "../arguments.ts";
import { mayBeOld as uncheckedMayBeOld } from "../store/manifest.ts";
import * as signatures from "../signatures.ts";

export const mayBeOld: typeof uncheckedMayBeOld = /* @__PURE__ */ checked(uncheckedMayBeOld, signatures.mayBeOld);
