/**
 * Observes an OVSDB cluster and diagnoses its problems. Start with `parseClusterStatus` for status text, or with `observe`
 * and `assess` for running servers.
 * @module
 */
export * from "./core.ts";
export type { Control } from "./control/control.ts";
export { unixctl, type UnixctlOptions } from "./control/edge/socket.ts";
export { type ThroughRunnerOptions, unixctlThrough } from "./control/edge/through-runner.ts";
export type { ObservedChange } from "./observe/changes.ts";
export { observe, type ObserveOptions } from "./observe/edge/observe.ts";
export { watch, type Watch, type WatchOptions, type WatchUpdate } from "./observe/edge/watch.ts";
export { readPastes } from "./paste/edge/read-pastes.ts";
export { siteAround } from "./reach/edge/around.ts";
export type { DiscoverOptions, SiteStart } from "./reach/edge/discover.ts";
export { siteHere } from "./reach/edge/here.ts";
export { findKubeOvn } from "./reach/kubernetes/edge/find-kube-ovn.ts";
export { withWorkloads, type WorkloadOptions } from "./reach/kubernetes/edge/with-workloads.ts";
export type { KubernetesPlace } from "./site/aim.ts";
export { findSite, readSite } from "./site/edge/load.ts";
export type { LayoutProfile } from "./site/profile.ts";
export { siteOfRemotes } from "./site/remotes.ts";
export type { Site, SiteMember } from "./site/site.ts";
export type { DatabaseAccess, MemberAccess } from "./site/targets.ts";
