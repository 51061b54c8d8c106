/** The profiles of the distributions of OVN. A site file can change every path and every command. */
import { ClusterError } from "../error.ts";
import { DEBIAN, KOLLA, MICROOVN, RPM, RPM_NORTHD, UPSTREAM } from "./layouts/hosts.ts";
import {
  KUBE_OVN,
  KUBE_OVN_HCP,
  OPENSTACK_HELM,
  OPENSTACK_K8S_OPERATORS,
  OVN_KUBERNETES,
} from "./layouts/kubernetes.ts";
import type { LayoutProfile } from "./profile.ts";

/** All profiles. */
export const PROFILES: readonly LayoutProfile[] = [
  DEBIAN,
  RPM,
  RPM_NORTHD,
  UPSTREAM,
  KUBE_OVN,
  KUBE_OVN_HCP,
  OVN_KUBERNETES,
  OPENSTACK_K8S_OPERATORS,
  OPENSTACK_HELM,
  MICROOVN,
  KOLLA,
];

/** Returns a profile by its name. @throws ClusterError `INVALID_CONFIG` with the known names. */
export function findProfile(name: string): LayoutProfile {
  const found = PROFILES.find((profile) => profile.name === name);
  if (found !== undefined) return found;
  throw new ClusterError(
    "INVALID_CONFIG",
    `there is no layout profile ${JSON.stringify(name)}; choose one of ${PROFILES.map((profile) => profile.name).join(", ")}`,
  );
}
