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
          description: "The database cannot commit writes. Start a stopped member only with its existing database file. `ovnha runbook` prints the recovery steps."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#no-quorum"
      - alert: OvnClusterCannotTell
        expr: ovn_cluster_health == 3
        for: 2m
        labels:
          severity: warning
          command: ovnha status
        annotations:
          summary: "The state of {{ $labels.database }} is unknown"
          description: "Too few members are responding to the exporter. The exporter itself may be disconnected, so run `ovnha status` from another machine first."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#no-answer"
      - alert: OvnClusterNoLeader
        expr: ovn_cluster_leaders == 0 and on (database) ovn_cluster_health < 3
        for: 1m
        labels:
          severity: critical
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.database }} has no leader"
          description: "None of the responding members is the leader. Run `ovnha doctor` to find the cause."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#no-leader"
      - alert: OvnClusterTwoLeaders
        expr: ovn_cluster_leaders > 1 and on (database) ovn_cluster_health < 4
        for: 1m
        labels:
          severity: critical
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.database }} has {{ $value }} leaders"
          description: "Several members have claimed leadership for longer than two election timeouts. Do not restart them. Compare their cluster IDs and terms, and run `ovnha doctor`."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#two-leaders"
      - alert: OvnClusterTwoClusterIds
        expr: ovn_cluster_ids > 1
        for: 10s
        labels:
          severity: critical
          command: ovnha doctor
        annotations:
          summary: "The members of {{ $labels.database }} belong to {{ $value }} clusters"
          description: "Split brain: a server lost its database file and bootstrapped a new cluster. Clients are divided between the clusters. Run `ovnha doctor`."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#cluster-id-mismatch"
      - alert: OvnClusterNoFaultTolerance
        expr: ovn_cluster_fault_tolerance == 0 and on (database) ovn_cluster_voters_configured > 1 and on (database) ovn_cluster_health < 3
        for: 5m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.database }} cannot tolerate another failure"
          description: "Do not stop any member. Run `ovnha recover`, which checks the database files of the missing members before it starts them."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#no-fault-tolerance"
      - alert: OvnClusterGhost
        expr: ovn_cluster_voters_ghost > 0
        for: 10s
        labels:
          severity: warning
          command: ovnha recover
        annotations:
          summary: "Stale server IDs count toward the quorum of {{ $labels.database }} (count: {{ $value }})"
          description: "The old ID of a replaced server can never vote, which reduces fault tolerance. Run `ovnha recover`, or remove the ID with `ovnha kick` while there is a leader."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#duplicate-address"
      - alert: OvnClusterMemberDown
        expr: ovn_cluster_member_up == 0
        for: 10s
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The {{ $labels.database }} server on {{ $labels.member }} is not responding"
          description: "The server responds on neither its control socket nor its client port. Run `ovnha doctor` to find the cause."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#peer-down"
      - alert: OvnClusterMemberNotMember
        expr: ovn_cluster_status == 0
        for: 2m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.member }} is not an active member of the {{ $labels.database }} cluster"
          description: "The server has been joining, leaving or disconnected for two minutes. Run `ovnha doctor` to find the cause."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#not-a-member"
      - alert: OvnClusterEvenMembers
        expr: ovn_cluster_voters_configured % 2 == 0 and on (database) ovn_cluster_voters_configured > 0
        for: 30m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.database }} has an even number of members"
          description: "The cluster tolerates no more failures than it would with one member fewer. Run `ovnha doctor` for advice."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#even-members"
      - alert: OvnClusterPeerSilent
        expr: ovn_cluster_peer_last_message_seconds > ignoring (peer) group_left () (ovn_cluster_election_timer / 1000)
        for: 1m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The {{ $labels.database }} leader is receiving no messages from server {{ $labels.peer }}"
          description: "The server's last message is older than the election timer. Check that the server is running and reachable."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#peer-hung"
      - alert: OvnClusterPeerLag
        expr: ovn_cluster_peer_lag_entries > 1000
        for: 5m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "Server {{ $labels.peer }} is {{ $value }} Raft log entries behind in {{ $labels.database }}"
          description: "Check the lagging server's disk first. Do not take backups from this server."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#follower-lagging"
      - alert: OvnClusterNotCommitting
        expr: (ovn_cluster_log_not_committed > 0 and changes((ovn_cluster_log_index_next - ovn_cluster_log_not_committed)[2m:15s]) == 0) and on (database, member) ovn_cluster_leader_self == 1
        for: 2m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The {{ $labels.database }} leader is not committing writes"
          description: "Too few members are acknowledging the leader's Raft log entries. Run `ovnha doctor` to find the cause."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#replication-stalled"
      - alert: OvnClusterTermsDiffer
        expr: max by (database) (ovn_cluster_term) - min by (database) (ovn_cluster_term) > 0
        for: 5m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The members of {{ $labels.database }} have different Raft terms"
          description: "A member is disconnected, and will cause an election when it reconnects. Run `ovnha doctor` to find the member."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#term-ahead"
      - alert: OvnClusterFrequentElections
        expr: changes(ovn_cluster_term[1h]) >= 5
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The Raft term of {{ $labels.database }} changed {{ $value }} times in the last hour"
          description: "Elections are frequent, so the election timer may be too short. Check disk latency, CPU load and any job that requests compactions."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#frequent-elections"
      - alert: OvnClusterLinksMissing
        expr: ovn_cluster_outbound_connections_error > 0
        for: 5m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.member }} has failed Raft connections in {{ $labels.database }} (count: {{ $value }})"
          description: "The member cannot connect to one or more other members. Check the network, ports and certificates."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#peer-link-down"
      - alert: OvnClusterLinkFlapping
        # ovn_cluster_disconnections also counts health checks and scanners at the Raft port.
        expr: ovn_cluster_finding{code="link-flapping"} > 0
        for: 1m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "Members of {{ $labels.database }} keep losing their Raft connections"
          description: "Look for packet loss, a short probe interval, or a member that restarts. `ovnha doctor` names the member."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#link-flapping"
      - alert: OvnClusterStorage
        expr: ovn_db_status == 0
        for: 1m
        labels:
          severity: critical
          command: ovnha doctor
        annotations:
          summary: "The {{ $labels.database }} storage on {{ $labels.member }} is inconsistent"
          description: "The server could not apply a Raft log entry, and must rejoin with a new database file. Run `ovnha doctor` for the steps."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#storage-inconsistent"
      - alert: OvnClusterFileMissing
        expr: ovn_cluster_finding{code="file-missing"} > 0
        for: 10s
        labels:
          severity: warning
          command: ovnha recover
        annotations:
          summary: "A member of {{ $labels.database }} has lost its database file"
          description: "Do not start this member: its start script could create a second, empty cluster. Check that its disk is mounted. If the data is really gone, run `ovnha recover`."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#file-missing"
      - alert: OvnClusterDiskFull
        expr: ovn_cluster_finding{code="disk-full"} > 0
        for: 10s
        labels:
          severity: "{{ $labels.severity }}"
          command: ovnha doctor
        annotations:
          summary: "A member of {{ $labels.database }} has a full or nearly full disk"
          description: "Free up disk space, but do not delete the database file. `ovnha doctor` names the member."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#disk-full"
      - alert: OvnClusterCriticalFinding
        expr: ovn_cluster_finding{severity="critical", code!~"disk-full|file-missing|link-flapping"} > 0
        for: 1m
        labels:
          severity: critical
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.database }} has the critical problem {{ $labels.code }}"
          description: "Run `ovnha doctor` to see the details and how to fix the problem."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#{{ $labels.code }}"
      - alert: OvnClusterFinding
        expr: ovn_cluster_finding{severity="warning", code!~"disk-full|file-missing|link-flapping"} > 0
        for: 10m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "{{ $labels.database }} has the warning {{ $labels.code }}"
          description: "Run `ovnha doctor` to see the details and how to fix the problem."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#{{ $labels.code }}"
      - alert: OvnClusterWriteFails
        expr: ovn_cluster_probe_success == 0
        for: 1m
        labels:
          severity: critical
          command: ovnha doctor --probe
        annotations:
          summary: "A test write to {{ $labels.database }} was not committed"
          description: "Writes can fail even if all members report that they are healthy. Run `ovnha doctor --probe`, and check the leader's log."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#replication-stalled"
      - alert: OvnClusterWriteSlow
        expr: ovn_cluster_probe_seconds > 1
        # Three test writes in a row.
        for: 11m
        labels:
          severity: warning
          command: ovnha doctor --probe
        annotations:
          summary: "A test write to {{ $labels.database }} took {{ $value | printf \"%.1f\" }} s"
          description: "Check disk latency on the members and the load on the leader."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#slow-disk"
      - alert: OvnClusterNotObserved
        expr: time() - ovn_cluster_observed_timestamp_seconds > 120
        for: 1m
        labels:
          severity: warning
          command: ovnha metrics
        annotations:
          summary: "The exporter has not queried the cluster for more than 2 minutes"
          description: "The cluster metrics are out of date. Check the log of the exporter (`ovnha metrics`)."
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
          summary: "The ovnha exporter {{ $labels.instance }} is not responding"
          description: "No other ovnha alert can fire. Check that the exporter (`ovnha metrics`) is running and that Prometheus can reach it."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#the-exporter"
      - alert: OvnExporterSourceFails
        expr: ovn_exporter_source_up == 0
        for: 5m
        labels:
          severity: warning
          command: ovnha metrics
        annotations:
          summary: "The exporter cannot read the data source {{ $labels.source }}"
          description: "Alerts that depend on this data cannot fire. Check the exporter's log for the reason."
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
          summary: "The last backup of {{ $labels.database }} has fewer than half as many rows as an earlier one"
          description: "If the rows were not deleted on purpose, copy the older backups to a safe place before rotation deletes them."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#backups"
      - alert: OvnBackupLagging
        expr: ovn_backup_continuous_lag_seconds > 30
        for: 1m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The continuous backup of {{ $labels.database }} is behind, or has no file"
          description: "Recent changes are not backed up. Check the log of the ovnha-continuous-backup unit or the continuous-backup container."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#the-continuous-backup"
      - alert: OvnOffsiteBackupLagging
        expr: ovn_backup_offsite_lag_seconds > 300
        for: 1m
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The off-site copy of the {{ $labels.kind }} backup of {{ $labels.database }} is behind"
          description: "Recent backups exist only in the backup directory. Run the command on the backup host to see the last upload error."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#the-off-site-copy"
      - alert: OvnNorthdDown
        expr: ovn_northd_up == 0
        for: 10s
        labels:
          severity: critical
          command: ovnha doctor
        annotations:
          summary: "ovn-northd is not working on any member"
          description: "Changes do not reach Southbound, so new ports get no connectivity. Run `ovnha doctor` to find the cause."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#ovn-northd"
      - alert: OvnNorthdNotActive
        expr: count without (member, state) (ovn_northd_state{state=~"standby|silent"}) unless count without (member, state) (ovn_northd_state{state=~"active|unknown"})
        for: 5m
        labels:
          severity: warning
          command: ovn-appctl -t ovn-northd status
        annotations:
          summary: "No ovn-northd reports that it is active"
          description: "ovn-northd is hung or cannot reach Southbound, or a dead instance still holds the Southbound lock. Check the status of each instance."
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
        expr: ovn_notice{severity!="info", code=~"plan-unfinished|data-replaced|data-missing|identity-unknown|pods-rejected|leader-checker-unsafe|self-managed|webhook-fail-closed|storage-volatile|directory-unfit|restart-unsafe|backup-blocked|backup-failed|master-replacement|client-addresses-stale|southbound-erased|northd-stale|northd-cut-off|northd-commit-fails|northd-reconnects|northd-crashes|northd-elsewhere|northd-loses-lock|northd-overloaded|northd-cannot-take-over|northd-memory-high|no-listener|controller-blocked|port-contested|schema-mismatch|descriptors-low|pool-nearly-full|table-dominates|row-rewritten|mass-deletion|chassis-deleted|settings-changed|content-differs"} > 0
        for: 2m
        labels:
          severity: "{{ $labels.severity }}"
          command: ovnha doctor
        annotations:
          summary: "ovnha found the problem {{ $labels.code }}"
          description: "Run `ovnha doctor` to see the details and how to fix the problem."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/reference/findings.md#{{ $labels.code }}"
      - alert: OvnChassisStale
        expr: ovn_chassis_stale > 0
        for: 15m
        labels:
          severity: warning
          command: ovn-sbctl show
        annotations:
          summary: "Southbound has stale chassis (count: {{ $value }}, reason: {{ $labels.reason }})"
          description: "The chassis hosts are down or were removed. Check the hosts, and delete a chassis only if its host is permanently gone."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#chassis"
      - alert: OvnCertificateExpires
        expr: (ovn_certificate_expiry_timestamp_seconds - time()) / 86400 < 21
        labels:
          severity: "{{ if lt $value 3.0 }}critical{{ else }}warning{{ end }}"
          command: openssl x509 -noout -subject -enddate -in FILE
        annotations:
          summary: "The certificate {{ $labels.certificate }} needs renewal (days left: {{ $value | printf \"%.0f\" }})"
          description: "Renew the certificate. Once it expires, members and clients cannot reconnect."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#certificates"
      - alert: OvnDrillFailed
        expr: ovn_drill_outcome{outcome=~"failed|slower"} == 1
        labels:
          severity: warning
          command: ovnha doctor
        annotations:
          summary: "The last failover drill did not pass (outcome: {{ $labels.outcome }})"
          description: "A real failover may have the same problem. Find the cause in the drill's output, fix it, and run `ovnha drill` again."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#drills"
      - alert: OvnDrillOverdue
        expr: time() - ovn_drill_timestamp_seconds > 35 * 86400
        labels:
          severity: warning
          command: ovnha drill
        annotations:
          summary: "The last failover drill was more than 35 days ago"
          description: "Check the scheduled job that runs `ovnha drill`. A drill that refuses to start is not recorded."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#drills"
      - alert: OvnKeeperNeedsPerson
        expr: ovn_keeper_state{state=~"stopped|needs-person"} == 1
        for: 10s
        labels:
          severity: critical
          command: ovnha recover
        annotations:
          summary: "The keeper cannot repair the cluster ({{ $labels.state }})"
          description: "Check the log of the keeper (`ovnha keep`) for the reason. Then run `ovnha recover`, which shows a repair plan and asks for confirmation."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#the-keeper"
      - alert: OvnKeeperWritesSetAside
        expr: ovn_keeper_set_aside_rows > 0
        for: 10s
        labels:
          severity: warning
          command: ovnha file show --help
        annotations:
          summary: "The keeper discarded a cluster with acknowledged writes (rows: {{ $value }}), saved in {{ $labels.file }}"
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
          description: "The site file does not allow the keeper (`ovnha keep`) to make this repair. Review the proposal in the keeper's log, and run `ovnha recover` to repair the cluster."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#the-keeper"
      - alert: OvnKeeperSilent
        expr: (time() - ovn_keeper_timestamp_seconds > 300 unless ignoring (state) ovn_keeper_state{state="acting"}) or time() - ovn_keeper_timestamp_seconds > 3600
        for: 1m
        labels:
          severity: warning
          command: ovnha status
        annotations:
          summary: "The keeper has stopped checking the cluster"
          description: "The keeper (`ovnha keep`) has exited or is hung. Check its log, and start it again."
          runbook_url: "https://github.com/ovnha/ovnha/blob/main/docs/operate/monitoring.md#the-keeper"
