/** Whether the ovn-central pods have a disk guard: that of the chart, or the init container of check-dirs.patch.yaml. */
import { DISK_GUARD, DISK_GUARD_RECORD } from "@ovnha/cluster/internal";
import { z } from "zod";
import { failing, type Status, unknown, working } from "./facts.ts";
import type { Pod } from "./kubernetes.ts";

const REINSTALL = "Run `helm upgrade` for ovnha to install it again.";

/** The time limit of the Job that installs the guard, in ms. */
const INSTALLATION_MS = 20 * 60_000;

const configMapSchema = z.object({
  metadata: z.object({ name: z.string(), creationTimestamp: z.string().optional() }),
});

/** Returns whether Helm may still be installing the guard. The keeper starts first, and must not alert about that. */
export function mayBeInstalling(configMaps: readonly unknown[] | Error, nowMs: number): boolean {
  return (configMaps instanceof Error ? [] : configMaps).some((object) => {
    const { name, creationTimestamp = "" } = configMapSchema.safeParse(object).data?.metadata ?? {};
    return name === DISK_GUARD && nowMs - Date.parse(creationTimestamp) < INSTALLATION_MS;
  });
}

/** Returns undefined if no guard is set up. `configMaps` are those of the guard's ConfigMaps that exist. */
export function podGuardStatus(
  pods: readonly Pod[],
  configMaps: readonly unknown[] | Error,
  members: number,
): Status | undefined {
  const central = pods.filter(({ app }) => app === "ovn-central");
  return chartGuardStatus(central, configMaps) ?? initContainerStatus(central, members);
}

/** The patch stays after the guard is turned off, and does nothing then. */
function chartGuardStatus(pods: readonly Pod[], configMaps: readonly unknown[] | Error): Status | undefined {
  const patched = pods.filter(({ volumes }) => volumes.includes(DISK_GUARD)).length;
  if (configMaps instanceof Error) return patched === 0 ? undefined : unknown(configMaps.message);
  const names = configMaps.map((object) => configMapSchema.safeParse(object).data?.metadata.name);
  if (!names.includes(DISK_GUARD)) return undefined;
  if (patched === 0 || patched < pods.length)
    return failing(`Only ${patched} of ${pods.length} ovn-central pods have the disk guard. ${REINSTALL}`);
  if (!names.includes(DISK_GUARD_RECORD))
    return failing(`The ConfigMap ${DISK_GUARD_RECORD} is missing, so the disk guard blocks nothing. ${REINSTALL}`);
  return working(`in ${patched} pods`);
}

function initContainerStatus(pods: readonly Pod[], members: number): Status | undefined {
  const guards = pods.flatMap(({ statuses }) => statuses.filter(({ name }) => name === "check-dirs"));
  if (guards.length === 0) return undefined;
  const passed = guards.filter(({ state }) => state.terminated?.exitCode === 0).length;
  if (passed >= members) return working(`in ${passed} pods`);
  return failing(
    `The check-dirs container has passed in only ${passed} of ${members} ovn-central pods. Read its logs.`,
  );
}
