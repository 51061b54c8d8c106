/** The documented functions of `@ovnha/ovn`, with argument checks. */
import { checked } from "../arguments.ts";
import { fakeNorthd as uncheckedFakeNorthd } from "../edge/fake-northd.ts";
import { openNorthbound as uncheckedOpenNorthbound, openSouthbound as uncheckedOpenSouthbound } from "../edge/open.ts";
import * as signatures from "../signatures.ts";

export const fakeNorthd: typeof uncheckedFakeNorthd = /* @__PURE__ */ checked(
  uncheckedFakeNorthd,
  signatures.fakeNorthd,
);
export const openNorthbound: typeof uncheckedOpenNorthbound = /* @__PURE__ */ checked(
  uncheckedOpenNorthbound,
  signatures.openNorthbound,
);
export const openSouthbound: typeof uncheckedOpenSouthbound = /* @__PURE__ */ checked(
  uncheckedOpenSouthbound,
  signatures.openSouthbound,
);
