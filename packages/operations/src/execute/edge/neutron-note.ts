/** Warns after a rebuild on Kube-OVN if Neutron shares the databases. The planner cannot tell, because it reads no member's rows. */
import type { Site } from "@ovnha/cluster/internal/core";
import { openDbFile } from "@ovnha/dbfile";
import type { Plan } from "../../plan/plan.ts";
import { KUBE_OVN_NOTE } from "../../planners/neutron.ts";
import { hasNeutronKeys } from "../../survey/edge/neutron-keys.ts";

/** Searches the plan's converted files. Southbound counts too, because ovn-northd copies Neutron's keys to its port bindings. */
export async function neutronNotes(
  { steps, warnings }: Plan,
  { profile }: Site,
  signal?: AbortSignal,
): Promise<string[]> {
  if (!profile.name.startsWith("kube-ovn") || warnings.some(({ code }) => code === "NEUTRON_SYNC")) return [];
  for (const { to } of steps.flatMap((step) => step.do).filter((action) => action.kind === "convert")) {
    try {
      using file = await openDbFile(to, { signal });
      if (await hasNeutronKeys(file, signal)) return [KUBE_OVN_NOTE];
    } catch {
      // The operation has succeeded, so a missing work file must not fail it.
    }
  }
  return [];
}
