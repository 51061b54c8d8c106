/** `@ovnha/cluster/kubernetes`: sites whose servers run in pods. */
export { withWorkloads, type WorkloadOptions } from "./reach/kubernetes/edge/with-workloads.ts";
export type { KubernetesPlace } from "./site/aim.ts";
export { dialerOf } from "./reach/edge/dialer.ts";
export { findKubeOvn } from "./reach/kubernetes/edge/find-kube-ovn.ts";
export { checkRights } from "./reach/kubernetes/edge/missing-rights.ts";
