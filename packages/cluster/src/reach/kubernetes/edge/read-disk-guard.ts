/** Reads the state of the chart's disk guard from Kubernetes. */
import { localRunner } from "@ovnha/runner";
import type { PlatformState } from "../../../site/site.ts";
import { admittedIn, DISK_GUARD, DISK_GUARD_OBJECTS } from "../disk-guard.ts";
import {
  type DiskGuardState,
  type GuardedPod,
  isGuardedSpec,
  judgeDiskGuard,
  PROOF_FILES,
  parseGuardedPods,
} from "../guard-proof.ts";
import { type Cluster, kubectl } from "../own-pods.ts";
import type { Workload } from "../workloads.ts";
import { kubectlGet, skipUnreadable } from "./kubectl-get.ts";

/** A node that is switched off never answers. */
const PROOF_MS = 10_000;

/** Asks each ovn-central pod among `objects` for its proof. Returns undefined if `configMaps` lack the guard. */
export async function readDiskGuard(
  at: Cluster,
  configMaps: readonly unknown[],
  objects: readonly unknown[],
  signal?: AbortSignal,
): Promise<DiskGuardState | undefined> {
  const pods = parseGuardedPods(objects);
  const withoutProofs = judgeDiskGuard(configMaps, pods, new Map());
  if (withoutProofs?.kind !== "unverified") return withoutProofs;
  const answers = await Promise.all(pods.map((pod) => readProof(at, pod, signal)));
  return judgeDiskGuard(configMaps, pods, new Map(answers.flat()));
}

/** Returns what plans and the keeper need to know about the guard. */
export async function readGuardOfPlatform(
  at: Cluster,
  central: Workload,
  pods: readonly unknown[],
  signal: AbortSignal | undefined,
): Promise<Pick<PlatformState, "hasDiskGuard" | "admitted">> {
  if (!hasGuardVolume(central)) return {};
  const configMaps = await kubectlGet(at, [...DISK_GUARD_OBJECTS, "--ignore-not-found"], signal).catch(skipUnreadable);
  if (configMaps === undefined) return {};
  const state = isGuardedSpec(central.podSpec) ? await readDiskGuard(at, configMaps, pods, signal) : undefined;
  // After a power cut, no pod has started yet. Holding them would keep the guard from proving the wipe.
  const hasDiskGuard = state !== undefined && (state.kind === "proven" || state.isPending === true);
  return { hasDiskGuard, admitted: admittedIn(configMaps, Date.now()) };
}

/** Returns whether the guard was ever installed in this workload. */
export function hasGuardVolume({ podSpec }: Workload): boolean {
  return podSpec.volumes?.some(({ name }) => name === DISK_GUARD) === true;
}

async function readProof(
  at: Cluster,
  { name }: GuardedPod,
  signal: AbortSignal | undefined,
): Promise<[pod: string, hasProof: boolean][]> {
  const read = ["sh", "-c", `cat ${PROOF_FILES.join(" ")} || true`];
  const [program, ...args] = kubectl(at, "exec", name, "--container=ovn-central", "--", ...read);
  const answer = await localRunner().run(program, args, { timeoutMs: PROOF_MS, signal }).catch(skipUnreadable);
  return answer?.exitCode === 0 ? [[name, answer.stdout === `${name}\n`.repeat(PROOF_FILES.length)]] : [];
}
