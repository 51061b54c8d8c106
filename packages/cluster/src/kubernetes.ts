/** `@ovnha/cluster/kubernetes`: sites whose servers run in pods. */
export { withWorkloads, type WorkloadOptions } from "./site/kubernetes/edge/with-workloads.ts";
