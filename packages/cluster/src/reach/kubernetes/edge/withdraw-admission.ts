/** Ends an admission of the chart's disk guard before it expires. */
import { localRunner, RunnerError } from "@ovnha/runner";
import type { DatabaseKey } from "../../../site/profile.ts";
import { DISK_GUARD_RECORD } from "../disk-guard.ts";
import { type Cluster, kubectl } from "../own-pods.ts";
import { kubectlGet } from "./kubectl-get.ts";

const PATCH_MS = 15_000;

/** Removes the admissions of `databases`, if there are any. @throws RunnerError if kubectl fails. */
export async function withdrawOnKubernetes(
  at: Cluster,
  databases: readonly DatabaseKey[],
  signal?: AbortSignal,
): Promise<void> {
  const record = `configmap/${DISK_GUARD_RECORD}`;
  if ((await kubectlGet(at, [record, "--ignore-not-found"], signal)).length === 0) return;
  const patch = JSON.stringify({ data: Object.fromEntries(databases.map((key) => [`admit-${key}`, null])) });
  const [program, ...args] = kubectl(at, "patch", record, "--type=merge", `--patch=${patch}`);
  const { exitCode, stderr } = await localRunner().run(program, args, { timeoutMs: PATCH_MS, signal });
  if (exitCode !== 0) throw new RunnerError("UNREACHABLE", `cannot change ${record}: ${stderr.trim().slice(0, 500)}`);
}
