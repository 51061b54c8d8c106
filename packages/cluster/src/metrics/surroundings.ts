/** Metrics of what a cluster needs besides its members. The caller reads these sources; `ovnha metrics` reads all of them. */
import type { SiteSamples } from "../observe/surroundings/types.ts";
import type { MetricDefinition, Put } from "./definition.ts";

const metric = (name: string, help: string, ...labels: readonly string[]): MetricDefinition => ({ name, help, labels });

export const SURROUNDING_METRICS: readonly MetricDefinition[] = [
  metric(
    "ovn_backup_timestamp_seconds",
    "When the last good backup was taken (Unix time); 0 if there is none",
    "database",
  ),
  metric("ovn_backup_age_limit_seconds", "Maximum backup age that the site file allows", "database"),
  metric("ovn_backup_size_bytes", "Size of the last undamaged backup", "database"),
  metric("ovn_backup_rows", "Rows in the last undamaged backup", "database"),
  metric(
    "ovn_backup_durable_rows",
    "Rows in the last undamaged backup, without learned caches such as MAC_Binding",
    "database",
  ),
  metric(
    "ovn_backup_continuous_lag_seconds",
    "Time since the continuous backup was last up to date; +Inf if it has no file, absent if none is set up",
    "database",
  ),
  metric(
    "ovn_backup_offsite_lag_seconds",
    "Age of the oldest periodic or continuous backup data that is not uploaded yet; absent without an off-site copy",
    "database",
    "kind",
  ),
  metric(
    "ovn_northd_up",
    "1 if ovn-northd is running on a member, 0 if no instance can process changes; absent if unknown",
  ),
  metric(
    "ovn_northd_state",
    "Always 1, with the ovn-northd state as a label: active, standby, paused, stopped, silent (not responding) or unknown",
    "member",
    "state",
  ),
  metric("ovn_northd_nb_cfg", "NB_Global nb_cfg, the sequence number that clients increment to wait for a change"),
  metric("ovn_northd_sb_cfg", "NB_Global sb_cfg, the last nb_cfg that has reached Southbound"),
  metric("ovn_northd_translation_seconds", "How long ovn-northd needed for the last nb_cfg; absent while it is behind"),
  metric("ovn_chassis_rows", "Rows in the Chassis table"),
  metric("ovn_chassis_stale", "Stale chassis rows by reason: behind, duplicate or orphan", "reason"),
  metric("ovn_certificate_expiry_timestamp_seconds", "When a certificate expires (Unix time)", "certificate"),
  metric("ovn_drill_timestamp_seconds", "Time of the last failover drill (Unix time)"),
  metric(
    "ovn_drill_outcome",
    "Always 1, with the outcome of the last failover drill as a label: passed, slower or failed",
    "outcome",
  ),
  metric("ovn_drill_pause_seconds", "Longest write pause in the last failover drill", "database"),
  metric("ovn_keeper_timestamp_seconds", "Time of the keeper's last decision (Unix time)"),
  metric(
    "ovn_keeper_state",
    "Always 1, with the keeper's state as a label: idle, waiting, proposing, acting, stopped or needs-person",
    "state",
  ),
  metric("ovn_keeper_actions", "Repair actions taken by all keepers in the last 24 hours"),
  metric("ovn_keeper_actions_limit", "Keeper actions that the site file allows in 24 hours"),
  metric(
    "ovn_keeper_set_aside_rows",
    "Rows that clients wrote to a cluster that the keeper discarded in the last 24 hours",
    "file",
  ),
  metric("ovn_exporter_source_up", "1 if the exporter could read this data source, such as backups", "source"),
];

const seconds = (ms: number | undefined): number | undefined => (ms === undefined ? undefined : ms / 1_000);

/** Sets the metrics of the sources that are given. */
export function putSurroundings(put: Put, surroundings: SiteSamples): void {
  const { backups = [], northd, chassis, certificates = [], drill, keeper, sources = {} } = surroundings;
  for (const { database, ageMaxMs, last, continuous, offsite = [] } of backups) {
    put("ovn_backup_timestamp_seconds", { database }, seconds(last?.atMs ?? 0));
    put("ovn_backup_age_limit_seconds", { database }, seconds(ageMaxMs));
    put("ovn_backup_size_bytes", { database }, last?.bytes);
    put("ovn_backup_rows", { database }, last?.rows);
    put("ovn_backup_durable_rows", { database }, last?.durableRows);
    if (continuous !== undefined)
      put("ovn_backup_continuous_lag_seconds", { database }, seconds(continuous.lagMs ?? Number.POSITIVE_INFINITY));
    for (const { kind, lagMs } of offsite) put("ovn_backup_offsite_lag_seconds", { database, kind }, seconds(lagMs));
  }
  if (northd !== undefined) {
    if (northd.isUp !== undefined) put("ovn_northd_up", {}, Number(northd.isUp));
    for (const [member, state] of Object.entries(northd.states)) put("ovn_northd_state", { member, state }, 1);
    put("ovn_northd_nb_cfg", {}, northd.progress?.nbCfg);
    put("ovn_northd_sb_cfg", {}, northd.progress?.sbCfg);
    put("ovn_northd_translation_seconds", {}, seconds(northd.progress?.translationMs));
  }
  put("ovn_chassis_rows", {}, chassis?.rows);
  for (const [reason, rows] of Object.entries(chassis?.stale ?? {})) put("ovn_chassis_stale", { reason }, rows);
  for (const { certificate, expiresMs } of certificates)
    put("ovn_certificate_expiry_timestamp_seconds", { certificate }, seconds(expiresMs));
  if (drill !== undefined) {
    put("ovn_drill_timestamp_seconds", {}, seconds(drill.atMs));
    put("ovn_drill_outcome", { outcome: drill.outcome }, 1);
    for (const [database, ms] of Object.entries(drill.pausesMs))
      put("ovn_drill_pause_seconds", { database }, seconds(ms));
  }
  if (keeper !== undefined) {
    put("ovn_keeper_timestamp_seconds", {}, seconds(keeper.atMs));
    put("ovn_keeper_state", { state: keeper.state }, 1);
    put("ovn_keeper_actions", {}, keeper.actionsToday);
    put("ovn_keeper_actions_limit", {}, keeper.actionsPerDay);
    for (const { member, path, rows } of keeper.setAside ?? [])
      put("ovn_keeper_set_aside_rows", { file: `${member}:${path}` }, rows);
  }
  for (const [source, isUp] of Object.entries(sources)) put("ovn_exporter_source_up", { source }, Number(isUp));
}
