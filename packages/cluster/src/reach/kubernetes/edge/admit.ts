/** Lets the chart's disk guard admit one deliberate bootstrap. */
import { localRunner, RunnerError } from "@ovnha/runner";
import { ClusterError } from "../../../error.ts";
import type { DatabaseKey } from "../../../site/profile.ts";
import type { Site } from "../../../site/site.ts";
import { ADMISSION_MS, admissionPatch, DISK_GUARD_RECORD } from "../disk-guard.ts";
import { kubectl } from "../own-pods.ts";
import { kubectlGet } from "./kubectl-get.ts";
import { kubeOvnClusterOf } from "./obstacles.ts";

const PATCH_MS = 15_000;

/**
 * Admits one bootstrap of each of `databases` on a Kube-OVN site. It deletes nothing, and a master with a file ignores it.
 * Returns when the admission expires, in ms since 1970, or undefined if the site has no disk guard.
 *
 * @throws ClusterError `INVALID_CONFIG` if the site is not Kube-OVN; RunnerError if kubectl fails.
 */
export async function admitOnKubernetes(
  site: Site,
  databases: readonly DatabaseKey[],
  signal?: AbortSignal,
): Promise<number | undefined> {
  const at = kubeOvnClusterOf(site);
  if (at === undefined) throw new ClusterError("INVALID_CONFIG", "on Kubernetes, only Kube-OVN has a disk guard");
  const record = `configmap/${DISK_GUARD_RECORD}`;
  if ((await kubectlGet(at, [record, "--ignore-not-found"], signal)).length === 0) return undefined;
  const nowMs = Date.now();
  const [program, ...args] = kubectl(
    at,
    "patch",
    record,
    "--type=merge",
    `--patch=${admissionPatch(databases, nowMs)}`,
  );
  const { exitCode, stderr } = await localRunner().run(program, args, { timeoutMs: PATCH_MS, signal });
  if (exitCode !== 0) throw new RunnerError("UNREACHABLE", `cannot change ${record}: ${stderr.trim().slice(0, 500)}`);
  return nowMs + ADMISSION_MS;
}
