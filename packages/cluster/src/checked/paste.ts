/** The documented functions of `@ovnha/cluster/paste`, with argument checks. */
import { checked } from "../arguments.ts";
import { readPastes as uncheckedReadPastes } from "../paste/edge/read-pastes.ts";
import * as signatures from "../signatures.ts";

export const readPastes: typeof uncheckedReadPastes = /* @__PURE__ */ checked(
  uncheckedReadPastes,
  signatures.readPastes,
);
