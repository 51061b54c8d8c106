/** Neutron compares only its own SQL tables, so it does not notice that Northbound has gone back to earlier rows. */
import { vlanTagWarnings } from "../survey/vlan-tags.ts";
import type { Advice } from "@ovnha/cluster/core";
import type { DatabaseKey, Site } from "@ovnha/cluster/internal/core";
import { ovnha, partsOf, refillAdvice } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../plan/plan.ts";
import type { SourceFacts } from "../survey/facts.ts";

const SYNC_OPTIONS =
  "--config-file /etc/neutron/neutron.conf " +
  "--config-file /etc/neutron/plugins/ml2/ml2_conf.ini --ovn-neutron_sync_mode log";

/** `CleanNoParentKeyAcls` does this in v1.12.35, v1.13.15 and v1.14.0 to v1.14.41. */
const KUBE_OVN_DELETES_ACLS =
  "Before Kube-OVN 1.15, kube-ovn-controller can delete Neutron's ACLs whenever it starts, as it does after a rebuild or restore. " +
  "With those versions, run Neutron's repair after each start";

function syncSteps(program: string): string {
  return `list the differences with \`${program} ${SYNC_OPTIONS}\`, then run that command again with \`repair\` in place of \`log\``;
}

/** Returns how to synchronize. The remedy contains its own warning, because the keeper reports nothing else. */
function syncRemedy(foreignRows: SourceFacts["foreignRows"]): string {
  const counts = foreignRows && Object.entries(foreignRows).map(([table, count]) => `${table}: ${count}`);
  if (counts?.length === 0) return `on a Neutron server, ${syncSteps("neutron-ovn-db-sync-util")}`;
  const detail = counts === undefined ? "" : ` (${counts.sort().join(", ")})`;
  return (
    `do not run Neutron's repair directly, because it can delete the rows of other clients${detail}. ` +
    'Take a backup, and copy the script from "A Northbound that Neutron shares" in docs/operate/rows.md to a Neutron server. ' +
    `There, ${syncSteps("python3 sync-shared.py")}`
  );
}

const PROTECT_CHASSIS =
  "If Southbound has survived, keep every ovn-northd stopped until the refill is complete, or it will erase Southbound. " +
  "Otherwise keep every relay stopped, because its chassis would accept the empty Southbound.";

/**
 * Returns the last sentences of a refusal that asks for a backup. `servers` says what keeps an empty database from serving.
 * ovn-northd refills Southbound, so that needs advice only behind a disk guard.
 */
export function withoutBackup(key: DatabaseKey, servers: "running" | "stopped" | "guarded"): Advice[] {
  const admit = ovnha("admit", "--db", key);
  if (key !== "nb") {
    const text =
      "If Southbound has no backup, let ovn-northd refill an empty one. The disk guard allows that after {command}";
    return servers === "guarded" ? [{ text, command: admit, needs: "no-backup" }] : [];
  }
  const shared = "if other clients share Northbound, follow docs/operate/rows.md instead";
  const refill = refillAdvice(`${syncSteps("neutron-ovn-db-sync-util")} (${shared})`);
  const keep = {
    text: "To keep the refilled databases, run {command}",
    command: ovnha("accept"),
  };
  const steps = {
    running: keep,
    stopped: [`For the refill, let your platform create an empty Northbound. ${PROTECT_CHASSIS}`, keep],
    guarded: [
      { text: "The disk guard blocks the empty Northbound for the refill until you run {command}.", command: admit },
      PROTECT_CHASSIS,
    ],
  };
  return partsOf([refill, steps[servers]]).map((part) => ({ ...part, needs: "no-backup" }));
}

/** For a Kube-OVN database that Neutron shares, if no Northbound backup was restored. */
export const KUBE_OVN_NOTE: string = `${KUBE_OVN_DELETES_ACLS}. Use the script from "A Northbound that Neutron shares" in docs/operate/rows.md, which keeps Kube-OVN's rows`;

/** Returns the warnings for a plan that restores these sources, if Neutron manages one of them. */
export function neutronWarnings(site: Site, sources: readonly SourceFacts[]): PlanFinding[] {
  const source = sources.find(({ isNeutron }) => isNeutron);
  if (source === undefined) return [];
  const text =
    "Neutron does not resynchronize a restored Northbound automatically. " +
    "Newer ports stay offline, and revoked security rules stay in force";
  const kubeOvn = site.profile.name.startsWith("kube-ovn") ? `. ${KUBE_OVN_DELETES_ACLS}` : "";
  return [
    { code: "NEUTRON_SYNC", text, remedy: syncRemedy(source.foreignRows) + kubeOvn },
    ...vlanTagWarnings(source.unrequestedTags),
  ];
}

/** Returns the warning for undeleting rows in a database that Neutron manages. */
export function neutronUndeleteWarning(foreignRows: SourceFacts["foreignRows"]): PlanFinding {
  const text =
    "Neutron does not know about undeleted rows. If the object was deleted through Neutron, " +
    "its addresses can be assigned to another tenant, and a Neutron database repair deletes the rows again";
  return { code: "NEUTRON_SYNC", text, remedy: syncRemedy(foreignRows) };
}
