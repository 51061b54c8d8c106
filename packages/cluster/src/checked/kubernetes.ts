/** The documented functions of `@ovnha/cluster/kubernetes`, with argument checks. */
import { checked } from "../arguments.ts";
import { findKubeOvn as uncheckedFindKubeOvn } from "../reach/kubernetes/edge/find-kube-ovn.ts";
import { withWorkloads as uncheckedWithWorkloads } from "../reach/kubernetes/edge/with-workloads.ts";
import * as signatures from "../signatures.ts";

export const findKubeOvn: typeof uncheckedFindKubeOvn = /* @__PURE__ */ checked(
  uncheckedFindKubeOvn,
  signatures.findKubeOvn,
);
export const withWorkloads: typeof uncheckedWithWorkloads = /* @__PURE__ */ checked(
  uncheckedWithWorkloads,
  signatures.withWorkloads,
);
