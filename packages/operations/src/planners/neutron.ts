/** Neutron compares only its own SQL tables, so it does not notice that Northbound has gone back to earlier rows. */
import type { PlanFinding } from "../plan/plan.ts";
import type { SourceFacts } from "../survey/facts.ts";

const SYNC_COMMAND =
  "neutron-ovn-db-sync-util --config-file /etc/neutron/neutron.conf " +
  "--config-file /etc/neutron/plugins/ml2/ml2_conf.ini --ovn-neutron_sync_mode log";

const REMEDY =
  `on a Neutron server, list the differences with \`${SYNC_COMMAND}\`, ` +
  "then run that command again with `repair` in place of `log`";

/** Returns the warning for a plan that restores these sources, if Neutron manages one of them. */
export function neutronWarnings(sources: readonly SourceFacts[]): PlanFinding[] {
  if (!sources.some(({ isNeutron }) => isNeutron)) return [];
  const text =
    "Neutron does not resynchronize a restored Northbound automatically. " +
    "Newer ports stay offline, and revoked security rules stay in force";
  return [{ code: "NEUTRON_SYNC", text, remedy: REMEDY }];
}

export const NEUTRON_UNDELETE: PlanFinding = {
  code: "NEUTRON_SYNC",
  text:
    "Neutron does not know about undeleted rows. If the object was deleted through Neutron, " +
    "its addresses can be assigned to another tenant, and a Neutron database repair deletes the rows again",
  remedy: REMEDY,
};
