/** Series, and all alerts that fire at a time. A number is a constant; a text has promtool's notation, one value a minute. */
export type Case = {
  readonly name: string;
  readonly series: Readonly<Record<string, number | string>>;
  readonly at: `${number}${"s" | "m"}`;
  readonly firing: readonly string[];
};

const DAY = 86_400;
const sb = (name: string): string => `ovn_cluster_${name}{database="sb"}`;
const member = (name: string, member = "a"): string => `ovn_cluster_${name}{database="sb",member="${member}"}`;
const peer = (name: string): string => `ovn_cluster_peer_${name}{database="sb",member="a",peer="9c20"}`;
const finding = (code: string, severity: string): string =>
  `ovn_cluster_finding{database="sb",code="${code}",severity="${severity}"}`;
const northd = (name: string, state: string): string => `ovn_northd_state{member="${name}",state="${state}"}`;
const keeper = (state: string): string => `ovn_keeper_state{state="${state}"}`;
const when = (name: string, at: Case["at"], series: Case["series"], ...firing: readonly string[]): Case => ({
  name,
  at,
  series,
  firing,
});

/** The time of the cases starts at 0, so a backup from before then has a negative time. */
const FIVE_FAULTS = {
  [member("member_up")]: 0,
  [finding("file-missing", "warning")]: 1,
  [finding("disk-full", "critical")]: 1,
  ovn_backup_timestamp_seconds: -2 * DAY,
  ovn_backup_age_limit_seconds: DAY,
  ovn_northd_up: 0,
};
const FIVE_ALERTS = [
  "OvnClusterMemberDown",
  "OvnClusterFileMissing",
  "OvnClusterDiskFull",
  "OvnBackupStale",
  "OvnNorthdDown",
];
const LEADER = { [member("leader_self")]: 1, [member("log_not_committed")]: 2 };

export const CASES: readonly Case[] = [
  when("one bad scrape fires nothing", "5s", FIVE_FAULTS),
  when("five faults fire after 10 s", "10s", FIVE_FAULTS, ...FIVE_ALERTS),
  when("the rules for all findings do not repeat them", "15m", FIVE_FAULTS, ...FIVE_ALERTS),
  when("a healthy, busy site", "35m", {
    ...{ [sb("health")]: 0, [sb("quorum")]: 1, [sb("leaders")]: 1, [sb("ids")]: 1, [sb("fault_tolerance")]: 1 },
    ...{ [sb("voters_configured")]: 3, [sb("voters_ghost")]: 0, [finding("disk-full", "critical")]: 0 },
    ...{ ...LEADER, [member("log_index_next")]: "100+5x40", [member("member_up")]: 1, [member("term")]: 4 },
    ...{
      ovn_backup_timestamp_seconds: -DAY / 2,
      ovn_backup_age_limit_seconds: DAY,
      ovn_backup_durable_rows: "1000-10x40",
    },
    ...{ ovn_northd_up: 1, [northd("a", "active")]: 1, [northd("b", "standby")]: 1 },
    ...{ ovn_northd_nb_cfg: "12+10x40", ovn_northd_sb_cfg: "10+10x40", ovn_chassis_stale: 0 },
    ...{ ovn_certificate_expiry_timestamp_seconds: 22 * DAY, ovn_exporter_source_up: 1, 'up{job="ovnha"}': 1 },
    ...{ 'ovn_drill_outcome{outcome="passed"}': 1, ovn_drill_timestamp_seconds: -30 * DAY },
    ...{ [keeper("idle")]: 1, ovn_keeper_timestamp_seconds: "0+60x40" },
  }),
  when(
    "an exporter that is disconnected reports only that the state is unknown",
    "6m",
    { [sb("health")]: 3, [sb("leaders")]: 0, [sb("fault_tolerance")]: 0, [sb("voters_configured")]: 3 },
    "OvnClusterCannotTell",
  ),
  when(
    "a lost quorum",
    "6m",
    { [sb("health")]: 2, [sb("quorum")]: 0, [sb("leaders")]: 0, [member("status")]: 0, [sb("probe_success")]: 0 },
    ...["OvnClusterNoQuorum", "OvnClusterNoLeader", "OvnClusterMemberNotMember", "OvnClusterWriteFails"],
  ),
  when(
    "two clusters",
    "6m",
    { [sb("health")]: 2, [sb("leaders")]: 2, [sb("ids")]: 2, [member("term")]: 1, [member("term", "b")]: 7 },
    ...["OvnClusterTwoLeaders", "OvnClusterTwoClusterIds", "OvnClusterTermsDiffer"],
  ),
  when(
    "a ghost",
    "35m",
    { [sb("health")]: 1, [sb("voters_configured")]: 4, [sb("voters_ghost")]: 1, [sb("fault_tolerance")]: 0 },
    ...["OvnClusterGhost", "OvnClusterEvenMembers", "OvnClusterNoFaultTolerance"],
  ),
  when(
    "a silent peer",
    "6m",
    { [peer("last_message_seconds")]: 9, [member("election_timer")]: 1_000, [peer("lag_entries")]: 2_000 },
    ...["OvnClusterPeerSilent", "OvnClusterPeerLag"],
  ),
  when(
    "a bad network",
    "11m",
    {
      [member("term")]: "1+1x40",
      [finding("link-flapping", "warning")]: 1,
      [member("outbound_connections_error")]: 1,
    },
    ...["OvnClusterFrequentElections", "OvnClusterLinkFlapping", "OvnClusterLinksMissing"],
  ),
  when("health checks at the Raft port", "20m", {
    [member("disconnections")]: "0+5x40",
    [finding("link-flapping", "warning")]: 0,
  }),
  when(
    "a leader that does not commit",
    "8m",
    { ...LEADER, [member("log_index_next")]: 100 },
    "OvnClusterNotCommitting",
  ),
  when(
    "bad disks",
    "11m",
    {
      ovn_db_status: 0,
      [sb("probe_seconds")]: 2,
      [finding("slow-disk", "warning")]: 1,
      [finding("write-errors", "critical")]: 1,
    },
    ...["OvnClusterStorage", "OvnClusterWriteSlow", "OvnClusterFinding", "OvnClusterCriticalFinding"],
  ),
  when(
    "exporters that fail",
    "6m",
    { 'up{job="ovnha"}': 0, ovn_exporter_source_up: 0, ovn_cluster_observed_timestamp_seconds: 0 },
    ...["OvnExporterDown", "OvnExporterSourceFails", "OvnClusterNotObserved"],
  ),
  when("a backup of an emptied database", "3m", { ovn_backup_durable_rows: "1000 1000 3x10" }, "OvnBackupShrank"),
  when("an emptied database with an older exporter", "3m", { ovn_backup_rows: "1000 1000 3x10" }, "OvnBackupShrank"),
  when("a backup of an emptied cache", "3m", { ovn_backup_rows: "9000 9000 1000x10", ovn_backup_durable_rows: 1000 }),
  when("a dead bucket", "8m", { ovn_backup_offsite_lag_seconds: "1+60x10" }, "OvnOffsiteBackupLagging"),
  when("the off-site copy of an idle database", "3m", { ovn_backup_offsite_lag_seconds: "60 60 60 60" }),
  when("a dead continuous backup", "3m", { ovn_backup_continuous_lag_seconds: "1+60x10" }, "OvnBackupLagging"),
  when(
    "a continuous backup without a file",
    "2m",
    { ovn_backup_continuous_lag_seconds: "+Inf +Inf +Inf" },
    "OvnBackupLagging",
  ),
  when("a continuous backup that starts or fails over", "3m", { ovn_backup_continuous_lag_seconds: "+Inf 1 20 40" }),
  when("only standbys", "6m", { [northd("a", "standby")]: 1, [northd("b", "stopped")]: 1 }, "OvnNorthdNotActive"),
  when("the active one may be on a host that does not answer", "6m", {
    [northd("a", "standby")]: 1,
    [northd("b", "unknown")]: 1,
  }),
  when("a change that is not translated", "3m", { ovn_northd_nb_cfg: 8, ovn_northd_sb_cfg: 7 }, "OvnNorthdBehind"),
  when("a restore lowers both numbers", "130s", { ovn_northd_nb_cfg: "90 90 7x9", ovn_northd_sb_cfg: "90 90 7x9" }),
  when(
    "a row that stops ovn-northd",
    "3m",
    { 'ovn_notice{code="northd-commit-fails",severity="critical"}': 1 },
    "OvnNotice",
  ),
  when("a chassis that is gone", "16m", { ovn_chassis_stale: 1 }, "OvnChassisStale"),
  when("a certificate", "1m", { ovn_certificate_expiry_timestamp_seconds: 20 * DAY }, "OvnCertificateExpires"),
  when(
    "a drill that failed long ago",
    "1m",
    { 'ovn_drill_outcome{outcome="failed"}': 1, ovn_drill_timestamp_seconds: -36 * DAY },
    ...["OvnDrillFailed", "OvnDrillOverdue"],
  ),
  when("a keeper that gave up", "10s", { [keeper("stopped")]: 1 }, "OvnKeeperNeedsPerson"),
  when(
    "writes that a keeper set aside",
    "10s",
    { 'ovn_keeper_set_aside_rows{file="m1:/db"}': 7 },
    "OvnKeeperWritesSetAside",
  ),
  when("a keeper that may not act", "2m", { [keeper("proposing")]: 1 }, "OvnKeeperProposes"),
  when("a keeper that has ended", "8m", { [keeper("idle")]: 1, ovn_keeper_timestamp_seconds: 0 }, "OvnKeeperSilent"),
  when("an action may take minutes", "30m", { [keeper("acting")]: 1, ovn_keeper_timestamp_seconds: 0 }),
  when(
    "an action may not take hours",
    "2m",
    { [keeper("acting")]: 1, ovn_keeper_timestamp_seconds: -7_200 },
    "OvnKeeperSilent",
  ),
];
