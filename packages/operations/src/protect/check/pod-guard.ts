/** Whether the ovn-central pods have a disk guard: that of the chart, or the init container of check-dirs.patch.yaml. */
import { plural } from "@ovnha/client/util/plural";
import { DISK_GUARD, type DiskGuardState } from "@ovnha/cluster/internal";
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

/** Returns undefined if no guard is set up. `chart` is the state of the chart's guard, or why its ConfigMaps could not be read. */
export function podGuardStatus(
  pods: readonly Pod[],
  chart: DiskGuardState | Error | undefined,
  members: number,
): Status | undefined {
  const central = pods.filter(({ app }) => app === "ovn-central");
  return chartGuardStatus(central, chart) ?? initContainerStatus(central, members);
}

function chartGuardStatus(pods: readonly Pod[], state: DiskGuardState | Error | undefined): Status | undefined {
  if (state === undefined) return undefined;
  if (state instanceof Error)
    return pods.some(({ volumes }) => volumes.includes(DISK_GUARD)) ? unknown(state.message) : undefined;
  if (state.kind !== "proven")
    return state.kind === "unguarded"
      ? failing(`Unguarded: ${state.reason}. ${REINSTALL}`)
      : unknown(`Unverified: ${state.reason}.`);
  if (state.silent.length > 0) return unknown(`Unverified in ${state.silent.join(", ")}, which did not answer.`);
  return working(`in ${plural(state.proven, "pod")}`);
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
