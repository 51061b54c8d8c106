/** The documented functions of `@ovnha/ovsdb/vswitch`, with argument checks. */
import { checked } from "../arguments.ts";
import { openVSwitch as uncheckedOpenVSwitch } from "../vswitch/edge/open.ts";
import * as signatures from "../signatures.ts";

export const openVSwitch: typeof uncheckedOpenVSwitch = /* @__PURE__ */ checked(
  uncheckedOpenVSwitch,
  signatures.openVSwitch,
);
