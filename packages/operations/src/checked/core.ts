/** The documented functions of `@ovnha/operations/core`, with argument checks. */
import { checked } from "../arguments.ts";
import { decideKeeper as uncheckedDecideKeeper } from "../keeper/policy.ts";
import * as signatures from "../signatures.ts";

export const decideKeeper: typeof uncheckedDecideKeeper = /* @__PURE__ */ checked(
  uncheckedDecideKeeper,
  signatures.decideKeeper,
);
