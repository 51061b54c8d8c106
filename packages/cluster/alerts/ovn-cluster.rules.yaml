# Alerts for the metrics of `ovnha metrics`. Load this file with `rule_files:` in prometheus.yml.
# The label `command` is the next command. With `scrape_interval: 10s`, a rule with `for: 10s` fires within 30 s.
groups:
  - name: ovn-cluster
    interval: 5s
    rules:
      - alert: OvnClusterNoQuorum
        expr: ovn_cluster_quorum == 0 and on (database) ovn_cluster_health < 3
        for: 15s
        labels:
          severity: critical
          command: ovnha recover
        annotations:
          summary: "{{ $labels.database }} has no quorum"
          description: "No write is committed. Start a member that is down, with the file that it has. `ovnha runbook` prints the steps."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#no-quorum"
      - alert: OvnClusterCannotTell
        expr: ovn_cluster_health == 3
        for: 2m
        labels:
          severity: warning
          command: ovnha status
        annotations:
          summary: "The state of {{ $labels.database }} is unknown"
          description: "Too few members answer the exporter. Perhaps the exporter itself is disconnected: check from another machine first."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#no-answer"
      - alert: OvnClusterNoLeader
        expr: ovn_cluster_leaders == 0 and on (database) ovn_cluster_health < 3
        for: 1m
        labels:
          severity: critical
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.database }} has no leader"
          description: "No member that answers reports that it leads."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#no-leader"
      - alert: OvnClusterTwoLeaders
        expr: ovn_cluster_leaders > 1 and on (database) ovn_cluster_health < 4
        for: 1m
        labels:
          severity: critical
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.database }} has {{ $value }} leaders"
          description: "This has lasted longer than two election timers. Compare their cluster ids and terms, and restart neither."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#two-leaders"
      - alert: OvnClusterTwoClusterIds
        expr: ovn_cluster_ids > 1
        for: 10s
        labels:
          severity: critical
          command: ovnha doctor
        annotations:
          summary: "The members of {{ $labels.database }} belong to {{ $value }} clusters"
          description: "A server lost its file and created a cluster of its own. Clients are divided between the clusters."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#cluster-id-mismatch"
      - alert: OvnClusterNoFaultTolerance
        expr: ovn_cluster_fault_tolerance == 0 and on (database) ovn_cluster_voters_configured > 1 and on (database) ovn_cluster_health < 3
        for: 5m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The next failure stops {{ $labels.database }}"
          description: "Stop no member. Run `ovnha recover`, which checks the files of the missing members before it starts them."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#no-fault-tolerance"
      - alert: OvnClusterGhost
        expr: ovn_cluster_voters_ghost > 0
        for: 10s
        labels:
          severity: warning
          command: ovnha recover
        annotations:
          summary: "{{ $value }} replaced servers still count for the quorum of {{ $labels.database }}"
          description: "`ovnha kick` removes their ids while there is a leader."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#duplicate-address"
      - alert: OvnClusterMemberDown
        expr: ovn_cluster_member_up == 0
        for: 10s
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.member }} does not answer for {{ $labels.database }}"
          description: "Neither its control socket nor its port for clients answers."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#peer-down"
      - alert: OvnClusterMemberNotMember
        expr: ovn_cluster_status == 0
        for: 2m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.member }} is not a member of {{ $labels.database }}"
          description: "It has been joining, leaving or disconnected for two minutes."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#not-a-member"
      - alert: OvnClusterEvenMembers
        expr: ovn_cluster_voters_configured % 2 == 0 and on (database) ovn_cluster_voters_configured > 0
        for: 30m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.database }} has an even number of members"
          description: "{{ $value }} members tolerate no more failures than one member fewer."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#even-members"
      - alert: OvnClusterPeerSilent
        expr: ovn_cluster_peer_last_message_seconds > ignoring (peer) group_left () (ovn_cluster_election_timer / 1000)
        for: 1m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The leader of {{ $labels.database }} does not hear {{ $labels.peer }}"
          description: "This has lasted longer than an election timer. Check whether the server runs, and its network."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#peer-hung"
      - alert: OvnClusterPeerLag
        expr: ovn_cluster_peer_lag_entries > 1000
        for: 5m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.peer }} is {{ $value }} entries behind in {{ $labels.database }}"
          description: "Check its disk first. Take no backup from it."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#follower-lagging"
      - alert: OvnClusterNotCommitting
        expr: (ovn_cluster_log_not_committed > 0 and changes((ovn_cluster_log_index_next - ovn_cluster_log_not_committed)[2m:15s]) == 0) and on (database, member) ovn_cluster_leader_self == 1
        for: 2m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The leader of {{ $labels.database }} does not commit its entries"
          description: "Too few members acknowledge them."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#replication-stalled"
      - alert: OvnClusterTermsDiffer
        expr: max by (database) (ovn_cluster_term) - min by (database) (ovn_cluster_term) > 0
        for: 5m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The members of {{ $labels.database }} have different terms"
          description: "A member is disconnected. When it is connected again, it causes an election."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#term-ahead"
      - alert: OvnClusterFrequentElections
        expr: changes(ovn_cluster_term[1h]) >= 5
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The term of {{ $labels.database }} rose {{ $value }} times within the hour"
          description: "The election timer may be too short. Check disks, processors and what requests compactions."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#frequent-elections"
      - alert: OvnClusterLinksMissing
        expr: ovn_cluster_outbound_connections_error > 0
        for: 5m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.member }} has {{ $value }} broken links in {{ $labels.database }}"
          description: "It cannot connect to other members. Check network, ports and certificates."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#peer-link-down"
      - alert: OvnClusterLinkFlapping
        # ovn_cluster_disconnections also counts health checks and scanners at the Raft port.
        expr: ovn_cluster_finding{code="link-flapping"} > 0
        for: 1m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "Members of {{ $labels.database }} lose their links repeatedly"
          description: "Look for packet loss, a short probe interval, or a member that restarts. `ovnha doctor` names the member."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#link-flapping"
      - alert: OvnClusterStorage
        expr: ovn_db_status == 0
        for: 1m
        labels:
          severity: critical
          command: ovnha doctor
        annotations:
          summary: "The storage of {{ $labels.member }} is inconsistent in {{ $labels.database }}"
          description: "It could not apply an entry. Let it join again with a new file."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#storage-inconsistent"
      - alert: OvnClusterFileMissing
        expr: ovn_cluster_finding{code="file-missing"} > 0
        for: 10s
        labels:
          severity: warning
          command: ovnha recover
        annotations:
          summary: "A member of {{ $labels.database }} has lost its database file"
          description: "Do not start this member: its start script could create a second, empty cluster. Check first that its disk is mounted."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#file-missing"
      - alert: OvnClusterDiskFull
        expr: ovn_cluster_finding{code="disk-full"} > 0
        for: 10s
        labels:
          severity: "{{ $labels.severity }}"
          command: ovnha doctor
        annotations:
          summary: "The disk of a member of {{ $labels.database }} is full or nearly full"
          description: "Free space on that disk, and keep the database file. `ovnha doctor` names the member."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#disk-full"
      - alert: OvnClusterCriticalFinding
        expr: ovn_cluster_finding{severity="critical", code!~"disk-full|file-missing|link-flapping"} > 0
        for: 1m
        labels:
          severity: critical
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.code }} in {{ $labels.database }}"
          description: "`ovnha doctor` shows the evidence and the remedy."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#{{ $labels.code }}"
      - alert: OvnClusterFinding
        expr: ovn_cluster_finding{severity="warning", code!~"disk-full|file-missing|link-flapping"} > 0
        for: 10m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.code }} in {{ $labels.database }}"
          description: "`ovnha doctor` shows the evidence and the remedy."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#{{ $labels.code }}"
      - alert: OvnClusterWriteFails
        expr: ovn_cluster_probe_success == 0
        for: 1m
        labels:
          severity: critical
          command: ovnha doctor --probe
        annotations:
          summary: "A write to {{ $labels.database }} is not committed"
          description: "The test write failed, even if all members report that they are healthy."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#replication-stalled"
      - alert: OvnClusterWriteSlow
        expr: ovn_cluster_probe_seconds > 1
        # Three test writes in a row.
        for: 11m
        labels:
          severity: warning
          command: ovnha doctor --probe
        annotations:
          summary: "A write to {{ $labels.database }} takes {{ $value }} s"
          description: "A majority of the members has slow disks, or the leader is busy."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#slow-disk"
      - alert: OvnClusterNotObserved
        expr: time() - ovn_cluster_observed_timestamp_seconds > 120
        for: 1m
        labels:
          severity: warning
          command: ovnha metrics
        annotations:
          summary: "The exporter has not observed the cluster for {{ $value }} s"
          description: "The other metrics are out of date."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#the-exporter"
  - name: ovn-surroundings
    interval: 5s
    rules:
      - alert: OvnExporterDown
        expr: up{job="ovnha"} == 0
        for: 1m
        labels:
          severity: warning
          command: ovnha metrics
        annotations:
          summary: "The exporter {{ $labels.instance }} does not answer"
          description: "No other alert of this file can fire."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#the-exporter"
      - alert: OvnExporterSourceFails
        expr: ovn_exporter_source_up == 0
        for: 5m
        labels:
          severity: warning
          command: ovnha metrics
        annotations:
          summary: "The exporter cannot read the source {{ $labels.source }}"
          description: "The alerts about this source cannot fire. The exporter prints the reason."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#the-exporter"
      - alert: OvnBackupStale
        expr: time() - ovn_backup_timestamp_seconds > ovn_backup_age_limit_seconds
        for: 10s
        labels:
          severity: warning
          command: ovnha backup take
        annotations:
          summary: "{{ $labels.database }} has no recent backup"
          description: "The last good backup is too old, or there is none. Check the job that takes the backups."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#backups"
      - alert: OvnBackupShrank
        # Exporters before 0.3.0 report only the total.
        expr: >-
          (ovn_backup_durable_rows < max_over_time(ovn_backup_durable_rows[2d]) / 2 and max_over_time(ovn_backup_durable_rows[2d]) >= 100)
          or (ovn_backup_rows < max_over_time(ovn_backup_rows[2d]) / 2 and max_over_time(ovn_backup_rows[2d]) >= 100
          unless ovn_backup_durable_rows)
        labels:
          severity: warning
          command: ovnha backup list
        annotations:
          summary: "The last backup of {{ $labels.database }} has less than half of the earlier rows"
          description: "If the rows were not deleted on purpose, copy the older backups before a rotation removes them."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#backups"
      - alert: OvnBackupLagging
        expr: ovn_backup_continuous_lag_seconds > 30
        for: 1m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The continuous backup of {{ $labels.database }} is behind, or has no file"
          description: "Recent changes are not backed up. Read the log of the unit ovnha-continuous-backup or the container continuous-backup."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#the-continuous-backup"
      - alert: OvnNorthdDown
        expr: ovn_northd_up == 0
        for: 10s
        labels:
          severity: critical
          command: ovnha doctor
        annotations:
          summary: "ovn-northd works on no member"
          description: "Changes do not reach Southbound, so new ports get no network. `ovnha doctor` shows why, and what to do."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#ovn-northd"
      - alert: OvnNorthdNotActive
        expr: count without (member, state) (ovn_northd_state{state=~"standby|silent"}) unless count without (member, state) (ovn_northd_state{state=~"active|unknown"})
        for: 5m
        labels:
          severity: warning
          command: ovn-appctl -t ovn-northd status
        annotations:
          summary: "No ovn-northd reports that it is active"
          description: "It cannot reach Southbound, a dead instance still has the lock, or it hangs."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#ovn-northd"
      - alert: OvnNorthdBehind
        expr: ovn_northd_sb_cfg < ovn_northd_nb_cfg offset 1m and ovn_northd_sb_cfg < ovn_northd_nb_cfg
        for: 10s
        labels:
          severity: warning
          command: ovn-appctl -t ovn-northd status
        annotations:
          summary: "A change has not reached Southbound for more than a minute"
          description: "ovn-northd is overloaded, disconnected or stopped. Read its log."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#ovn-northd"
      - alert: OvnNotice
        # The other codes have rules of their own.
        expr: ovn_notice{severity!="info", code=~"plan-unfinished|pods-rejected|leader-checker-unsafe|webhook-fail-closed|northd-stale|northd-cut-off|northd-commit-fails|northd-reconnects|northd-crashes|northd-elsewhere|northd-loses-lock|no-listener|controller-blocked|port-contested|schema-mismatch|descriptors-low|pool-nearly-full|table-dominates|row-rewritten|content-differs"} > 0
        for: 2m
        labels:
          severity: "{{ $labels.severity }}"
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.code }}"
          description: "`ovnha doctor` shows the evidence and the remedy."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#{{ $labels.code }}"
      - alert: OvnChassisStale
        expr: ovn_chassis_stale > 0
        for: 15m
        labels:
          severity: warning
          command: ovn-sbctl show
        annotations:
          summary: "{{ $value }} chassis are stale ({{ $labels.reason }})"
          description: "Their hosts are down or gone. Delete a chassis only if its host will not come back."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#chassis"
      - alert: OvnCertificateExpires
        expr: (ovn_certificate_expiry_timestamp_seconds - time()) / 86400 < 21
        labels:
          severity: "{{ if lt $value 3.0 }}critical{{ else }}warning{{ end }}"
          command: openssl x509 -noout -subject -enddate -in FILE
        annotations:
          summary: "The certificate {{ $labels.certificate }} expires in {{ $value | printf \"%.0f\" }} days"
          description: "Renew it. After that day, members and clients cannot connect again."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#certificates"
      - alert: OvnDrillFailed
        expr: ovn_drill_outcome{outcome=~"failed|slower"} == 1
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The last drill had the outcome {{ $labels.outcome }}"
          description: "A real fail-over may go the same way. Repair the cause, and run `ovnha drill` again."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#drills"
      - alert: OvnDrillOverdue
        expr: time() - ovn_drill_timestamp_seconds > 35 * 86400
        labels:
          severity: warning
          command: ovnha drill
        annotations:
          summary: "The last drill is more than 35 days old"
          description: "Check the job that runs the drills. A drill that is refused leaves no record."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#drills"
      - alert: OvnKeeperNeedsPerson
        expr: ovn_keeper_state{state=~"stopped|needs-person"} == 1
        for: 10s
        labels:
          severity: critical
          command: ovnha recover
        annotations:
          summary: "The keeper cannot repair the cluster ({{ $labels.state }})"
          description: "Its log has the reason. `ovnha recover` shows a plan and asks before it changes anything."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#the-keeper"
      - alert: OvnKeeperWritesSetAside
        expr: ovn_keeper_set_aside_rows > 0
        for: 10s
        labels:
          severity: warning
          command: ovnha file show --help
        annotations:
          summary: "The keeper set aside acknowledged writes (rows: {{ $value }}) in {{ $labels.file }}"
          description: "Clients wrote these rows to a discarded Northbound cluster. Resynchronize Neutron or the network controller. `ovnha file show --help` explains how to list the rows."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#the-keeper"
      - alert: OvnKeeperProposes
        expr: ovn_keeper_state{state="proposing"} == 1
        for: 1m
        labels:
          severity: warning
          command: ovnha recover
        annotations:
          summary: "The keeper proposes a repair"
          description: "The site file does not allow this action. Its log has the proposal."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#the-keeper"
      - alert: OvnKeeperSilent
        expr: (time() - ovn_keeper_timestamp_seconds > 300 unless ignoring (state) ovn_keeper_state{state="acting"}) or time() - ovn_keeper_timestamp_seconds > 3600
        for: 1m
        labels:
          severity: warning
          command: ovnha status
        annotations:
          summary: "The keeper has stopped making decisions"
          description: "It has ended or it hangs. Read its log, and start it again."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#the-keeper"
