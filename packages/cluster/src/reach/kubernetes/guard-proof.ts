/** Decides whether the chart's disk guard works, from the pods of ovn-central and the proof that the guard leaves in them. */
import { z } from "zod";
import { DATABASE_KEYS } from "../../site/profile.ts";
import { configMapData, DISK_GUARD, DISK_GUARD_RECORD } from "./disk-guard.ts";
import { versionOfImage } from "./leader-checker.ts";

/** The release lines of Kube-OVN with whose start scripts the guard was tested. docs/operate/kubernetes.md states them too. */
export const GUARDED_VERSIONS: readonly string[] = ["1.13", "1.14", "1.15", "1.16", "1.17", "1.18"];

/** Before it lets a server start, the guard writes the pod's name to that database's file. A reboot removes these files. */
export const PROOF_FILES: readonly string[] = DATABASE_KEYS.map((key) => `/var/run/ovn/.ovnha-guarded-${key}`);

const HOOK = "/opt/ovnha-disk-guard/disk-guard.sh";

export type GuardedPod = {
  readonly name: string;
  /** Pods with the same value have the same spec. */
  readonly template: string | undefined;
  /** The containers that start a database. Empty if the layout is unknown. */
  readonly starters: readonly { readonly image: string; readonly isPatched: boolean; readonly isWaiting: boolean }[];
};

export type DiskGuardState =
  /** `silent` pods could not be asked, but have the spec of a pod with proof. */
  | { readonly kind: "proven"; readonly proven: number; readonly silent: readonly string[] }
  /** `unguarded`: installing it again would help. `unverified`: it may or may not work. `isPending`: its pods have yet to start. */
  | { readonly kind: "unguarded" | "unverified"; readonly reason: string; readonly isPending?: boolean };

/** Whether a pod has the proof, by the pod's name. A pod that did not answer is missing. */
export type Proofs = ReadonlyMap<string, boolean>;

const containerSchema = z.object({
  name: z.string(),
  image: z.string().default(""),
  command: z.array(z.string()).default([]),
  args: z.array(z.string()).default([]),
  env: z.array(z.object({ name: z.string(), value: z.string().optional() })).default([]),
});
const statusSchema = z.object({ name: z.string(), state: z.object({ waiting: z.unknown().optional() }).optional() });
const podSchema = z.object({
  metadata: z.object({
    name: z.string(),
    labels: z.object({ app: z.literal("ovn-central"), "pod-template-hash": z.string().optional() }),
    deletionTimestamp: z.never().optional(),
  }),
  spec: z.object({ containers: z.array(containerSchema) }),
  status: z
    .object({
      phase: z.enum(["Pending", "Running", "Unknown"]),
      containerStatuses: z.array(statusSchema).optional(),
    })
    .optional(),
});
type Container = z.infer<typeof containerSchema>;

/** Parses the pods of ovn-central among `objects`, and leaves out those that have ended or are being deleted. */
export function parseGuardedPods(objects: readonly unknown[]): GuardedPod[] {
  return objects
    .flatMap((each) => podSchema.safeParse(each).data ?? [])
    .map(({ metadata, spec, status }) => ({
      name: metadata.name,
      template: metadata.labels["pod-template-hash"],
      starters: spec.containers.filter(startsDatabase).map((container) => ({
        image: container.image,
        isPatched: variableOf(container, "BASH_ENV") === HOOK,
        isWaiting: status?.containerStatuses?.find(({ name }) => name === container.name)?.state?.waiting !== undefined,
      })),
    }));
}

/** Returns whether the pods that Kubernetes creates from this spec would run the guard. */
export function isGuardedSpec(spec: unknown): boolean {
  const pods = parseGuardedPods([{ metadata: { name: "", labels: { app: "ovn-central" } }, spec }]);
  return pods.some(({ starters }) => starters.length > 0 && starters.every(({ isPatched }) => isPatched));
}

/** Returns undefined if the guard is not installed. Its patch stays after it is turned off, and does nothing then. */
export function judgeDiskGuard(
  configMaps: readonly unknown[],
  pods: readonly GuardedPod[],
  proofs: Proofs,
): DiskGuardState | undefined {
  if (configMapData(configMaps, DISK_GUARD) === undefined) return undefined;
  const unguarded = (reason: string): DiskGuardState => ({ kind: "unguarded", reason });
  const unverified = (reason: string): DiskGuardState => ({ kind: "unverified", reason });

  if (pods.some(({ starters }) => starters.length === 0))
    return unverified("ovn-central starts its databases in a way that the disk guard does not know");
  const patched = pods.filter(({ starters }) => starters.every(({ isPatched }) => isPatched));
  if (patched.length < pods.length)
    return unguarded(`the databases of only ${patched.length} of ${pods.length} ovn-central pods have the disk guard`);
  if (configMapData(configMaps, DISK_GUARD_RECORD) === undefined)
    return unguarded(`the ConfigMap ${DISK_GUARD_RECORD} is missing, so the disk guard blocks nothing`);

  // A container that has not started yet cannot have left its proof.
  const failed = pods.find(
    ({ name, starters }) => proofs.get(name) === false && !starters.some((one) => one.isWaiting),
  );
  if (failed !== undefined) return unguarded(`the pod ${failed.name} has no proof that the disk guard has run in it`);
  const untested = pods.flatMap(({ starters }) => starters).find(({ image }) => !isTested(image));
  if (untested !== undefined) {
    const range = `v${GUARDED_VERSIONS[0]} to v${GUARDED_VERSIONS.at(-1)}`;
    return unverified(`the disk guard was tested with Kube-OVN ${range}, but the image is ${untested.image}`);
  }

  const proven = pods.filter(({ name }) => proofs.get(name) === true);
  const silent = pods.filter((pod) => !proven.includes(pod));
  const isLikeProven = ({ template }: GuardedPod): boolean =>
    template !== undefined && proven.some((pod) => pod.template === template);
  if (proven.length === 0 || !silent.every(isLikeProven)) {
    const reason = "the ovn-central pods could not be asked whether the disk guard has run in them";
    return { kind: "unverified", reason, isPending: true };
  }
  return { kind: "proven", proven: proven.length, silent: silent.map(({ name }) => name) };
}

function isTested(image: string): boolean {
  return GUARDED_VERSIONS.some((line) => versionOfImage(image)?.startsWith(`${line}.`));
}

/** Up to v1.17, one container starts both databases. In the split layout, all containers have the same script. */
function startsDatabase(container: Container): boolean {
  const runs = (script: string): boolean =>
    [...container.command, ...container.args].some((word) => word.endsWith(script));
  const component = variableOf(container, "OVN_CENTRAL_COMPONENT");
  return runs("/start-db.sh") || (runs("/start-ovn-component.sh") && DATABASE_KEYS.some((key) => key === component));
}

function variableOf({ env }: Container, name: string): string | undefined {
  return env.findLast((variable) => variable.name === name)?.value;
}
