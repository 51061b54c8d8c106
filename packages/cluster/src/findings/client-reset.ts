/**
 * The advice to reset the clients of a rebuilt database, with its precondition. A chassis keeps its flows only as long as it,
 * or its relay, rejects an empty Southbound, so all advice that offers a reset comes from here.
 */
import type { DatapathCounts } from "../observe/surroundings/types.ts";

const NEUTRON_GUIDE = "run neutron-ovn-db-sync-util as described in docs/operate/rows.md";

/** Returns the way forward for an operator without a backup. `neutronSteps` says how to run Neutron's synchronization. */
export function refillAdvice(neutronSteps: string = NEUTRON_GUIDE): string {
  return `If Northbound is lost and has no backup, refill it from Kube-OVN or Neutron first. For Kube-OVN, restart kube-ovn-controller. For Neutron, ${neutronSteps}. Reset the chassis, or restart a relay, only after Southbound has all your ports again.`;
}

export const RESET_PRECONDITION =
  "Check first that the database has all your switches and ports, because a client that accepts an empty database removes the network's flows. If they are missing, restore a backup, or refill Northbound from Kube-OVN or Neutron.";

/** Returns an instruction to reset clients, such as "reset …", preceded by its precondition. */
export function resetAdvice(instruction: string): string {
  return `${RESET_PRECONDITION} Only then ${instruction}`;
}

/** The instruction for {@link resetAdvice} if the kind of client is unknown. */
export const RESET_ANY_CLIENT =
  "reset each chassis with `ovn-appctl -t ovn-controller sb-cluster-state-reset`, and ovn-northd with its sb-cluster-state-reset or nb-cluster-state-reset command.";

/** Returns what to do instead of a reset if the counts rule one out. ovn-northd may accept an empty Southbound, which it fills. */
export function insteadOfReset(
  client: "ovn-northd" | "chassis",
  counts: DatapathCounts | undefined,
): string | undefined {
  if (counts?.north === 0)
    return `Northbound has no switches or routers. Do not reset or restart ovn-northd or any ovn-controller or relay, because the chassis would lose their flows. Restore Northbound from a backup. ${refillAdvice()}`;
  if (counts === undefined || client === "ovn-northd" || !lacksMostDatapaths(counts)) return undefined;
  return `Southbound has only ${counts.south} of Northbound's ${counts.north} switches and routers. Do not reset or restart any ovn-controller or relay until ovn-northd has recreated them. Check that ovn-northd is active. If it rejects Southbound as stale, reset only ovn-northd.`;
}

/** Returns whether more than half of Northbound's switches and routers are missing from Southbound. */
export function lacksMostDatapaths({ north, south }: DatapathCounts): boolean {
  return south * 2 < north;
}
