/** The documented functions of `@ovnha/cluster`, with argument checks. */
import { checked } from "../arguments.ts";
import { unixctl as uncheckedUnixctl } from "../control/edge/socket.ts";
import { unixctlThrough as uncheckedUnixctlThrough } from "../control/edge/through-runner.ts";
import { observe as uncheckedObserve } from "../observe/edge/observe.ts";
import { watch as uncheckedWatch } from "../observe/edge/watch.ts";
import { siteAround as uncheckedSiteAround } from "../reach/edge/around.ts";
import { discoverSite as uncheckedDiscoverSite } from "../reach/edge/discover.ts";
import { siteHere as uncheckedSiteHere } from "../reach/edge/here.ts";
import { findSite as uncheckedFindSite, readSite as uncheckedReadSite } from "../site/edge/load.ts";
import { parseSite as uncheckedParseSite } from "../site/parse.ts";
import { siteOfRemotes as uncheckedSiteOfRemotes } from "../site/remotes.ts";
import * as signatures from "../signatures.ts";

export const discoverSite: typeof uncheckedDiscoverSite = /* @__PURE__ */ checked(
  uncheckedDiscoverSite,
  signatures.discoverSite,
);
export const findSite: typeof uncheckedFindSite = /* @__PURE__ */ checked(uncheckedFindSite, signatures.findSite);
export const observe: typeof uncheckedObserve = /* @__PURE__ */ checked(uncheckedObserve, signatures.observe);
export const parseSite: typeof uncheckedParseSite = /* @__PURE__ */ checked(uncheckedParseSite, signatures.parseSite);
export const readSite: typeof uncheckedReadSite = /* @__PURE__ */ checked(uncheckedReadSite, signatures.readSite);
export const siteAround: typeof uncheckedSiteAround = /* @__PURE__ */ checked(
  uncheckedSiteAround,
  signatures.siteAround,
);
export const siteHere: typeof uncheckedSiteHere = /* @__PURE__ */ checked(uncheckedSiteHere, signatures.siteHere);
export const siteOfRemotes: typeof uncheckedSiteOfRemotes = /* @__PURE__ */ checked(
  uncheckedSiteOfRemotes,
  signatures.siteOfRemotes,
);
export const unixctl: typeof uncheckedUnixctl = /* @__PURE__ */ checked(uncheckedUnixctl, signatures.unixctl);
export const unixctlThrough: typeof uncheckedUnixctlThrough = /* @__PURE__ */ checked(
  uncheckedUnixctlThrough,
  signatures.unixctlThrough,
);
export const watch: typeof uncheckedWatch = /* @__PURE__ */ checked(uncheckedWatch, signatures.watch);
