/** The objects of the chart's disk guard. */

/** The name of the ConfigMap with the guard's script, and of the volume that the patch adds to ovn-central. */
export const DISK_GUARD = "ovnha-disk-guard";
/** The ConfigMap which records that this installation has had databases. Without it, the guard blocks nothing. */
export const DISK_GUARD_RECORD = "ovnha-disk-guard-record";

/** What `kubectl get` is asked for. The guard works if both exist, and the pods have the volume. */
export const DISK_GUARD_OBJECTS: readonly string[] = [`configmap/${DISK_GUARD}`, `configmap/${DISK_GUARD_RECORD}`];
