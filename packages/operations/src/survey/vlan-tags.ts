/**
 * Since OVN 26.03.2 (cbb71611), ovn-northd clears the `tag` of a port without a `tag_request`. Older Neutron wrote only `tag`, and
 * earlier data brings such ports back even after an upgrade has corrected them.
 */
import type { AnyRow } from "@ovnha/client/core";
import { plural } from "@ovnha/client/util/plural";
import type { PlanFinding } from "../plan/plan.ts";

export const PORT_TABLE = "Logical_Switch_Port";

export function hasUnrequestedTag(table: string, row: AnyRow): boolean {
  return table === PORT_TABLE && row["tag"] !== undefined && row["tag_request"] === undefined;
}

/** Returns the warning for bringing back this many such ports. */
export function vlanTagWarnings(count = 0): PlanFinding[] {
  if (count === 0) return [];
  const text = `OVN 26.03.2 and later clear the VLAN tag of ${plural(count, "restored port")} without a tag_request`;
  const remedy =
    "on those versions, set each such port's tag_request to its earlier tag (see docs/operate/recovery.md#vlan-tags)";
  return [{ code: "VLAN_TAGS", text, remedy }];
}
