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

export const discoverSite: typeof uncheckedDiscoverSite = checked(uncheckedDiscoverSite, signatures.discoverSite);
export const findSite: typeof uncheckedFindSite = checked(uncheckedFindSite, signatures.findSite);
export const observe: typeof uncheckedObserve = checked(uncheckedObserve, signatures.observe);
export const parseSite: typeof uncheckedParseSite = checked(uncheckedParseSite, signatures.parseSite);
export const readSite: typeof uncheckedReadSite = checked(uncheckedReadSite, signatures.readSite);
export const siteAround: typeof uncheckedSiteAround = checked(uncheckedSiteAround, signatures.siteAround);
export const siteHere: typeof uncheckedSiteHere = checked(uncheckedSiteHere, signatures.siteHere);
export const siteOfRemotes: typeof uncheckedSiteOfRemotes = checked(uncheckedSiteOfRemotes, signatures.siteOfRemotes);
export const unixctl: typeof uncheckedUnixctl = checked(uncheckedUnixctl, signatures.unixctl);
export const unixctlThrough: typeof uncheckedUnixctlThrough = checked(
  uncheckedUnixctlThrough,
  signatures.unixctlThrough,
);
export const watch: typeof uncheckedWatch = checked(uncheckedWatch, signatures.watch);
