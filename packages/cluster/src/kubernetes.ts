/** `@ovnha/cluster/kubernetes`: sites whose servers run in pods. */
export { withWorkloads, type WorkloadOptions } from "./site/kubernetes/edge/with-workloads.ts";
export type { KubernetesPlace } from "./site/aim.ts";
export { dialerOf } from "./site/edge/dialer.ts";
export { findKubeOvn } from "./site/kubernetes/edge/find-kube-ovn.ts";
