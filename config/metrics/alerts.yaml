# Prometheus alert rules for Mainstay, as printed by `mainstay metrics alerts`. For the setup, see docs/monitoring.md.
# Use one Prometheus job for each cluster, with a job name that starts with "mainstay".
# The annotation `runbook` names the section of the manual that explains how to respond to the alert.
# Add new alerts at the end of the first group, because scripts may rely on the order.
# Ranges such as [1m] catch conditions that come and go between two evaluations.
groups:
  - name: mainstay
    rules:
      # Cluster
      - alert: MainstayDown
        expr: sum by (job) (up{job=~"mainstay.*"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            Prometheus cannot reach any node of cluster {{ $labels.job }}. Run `mainstay status` to check whether the cluster is down.
          runbook: docs/troubleshooting.md#no-node-responds
      - alert: MainstayNoLeader
        expr: max by (job) (mainstay_consensus_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} has no leader and cannot accept writes. Too few nodes are running, or they cannot reach each other.
            Run `mainstay status` to see which nodes respond.
          runbook: docs/troubleshooting.md#the-cluster-has-no-leader
      - alert: MainstayNodeUnreachable
        expr: min by (job, peer) (min_over_time(mainstay_link_up[1m])) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.peer }} of cluster {{ $labels.job }} is down, or another node cannot reach it. One more failure may stop the
            cluster. Run `mainstay doctor` to find the cause.
          runbook: docs/troubleshooting.md#a-node-is-down
      - alert: MainstayReplicaDiffers
        expr: sum by (job) (increase(mainstay_replicas_differed_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            A node of cluster {{ $labels.job }} held different data from the other nodes, and is being rebuilt automatically. Its disk or
            memory may be faulty. Run `mainstay doctor` to check the cluster.
          runbook: docs/troubleshooting.md#a-node-has-diverged
      - alert: MainstayNoHashMajority
        expr: max by (job) (mainstay_state_hash_no_majority) == 1
        labels: {severity: critical}
        annotations:
          summary: >-
            The nodes of cluster {{ $labels.job }} hold different data, and no majority agrees. Stop all writes and keep every data
            directory. Run `mainstay debug bundle --config /etc/mainstay/mainstayd.toml` on each host.
          runbook: docs/troubleshooting.md#no-majority-has-the-same-data
      - alert: MainstayWritesUnknown
        expr: sum by (job) (increase(mainstay_writes_unknown_total[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            Writes to cluster {{ $labels.job }} timed out before their outcome was known. The cluster may have lost its quorum, or a disk
            may have stalled. Run `mainstay doctor` to find the cause.
          runbook: docs/troubleshooting.md#the-outcome-of-a-write-is-unknown

      # Upgrades
      - alert: MainstayUpgradeWaits
        expr: max by (job) (mainstay_upgrade_waits) == 1
        labels: {severity: warning}
        annotations:
          summary: >-
            An upgrade of cluster {{ $labels.job }} was rolled back or needs a decision from an operator. Run `mainstay upgrade status` to
            see the reason.
          runbook: docs/troubleshooting.md#an-upgrade-does-not-finish
      - alert: MainstayReleasesMixed
        expr: count by (job) (count by (job, version) (mainstay_build_info)) > 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: >-
            The nodes of cluster {{ $labels.job }} have been running different releases for an hour. Run `mainstay upgrade status`, and then
            finish or roll back the upgrade.
          runbook: docs/troubleshooting.md#an-upgrade-does-not-finish

      # Backups
      - alert: MainstayBackupOld
        expr: time() - max by (job, service) (mainstay_service_backup_restorable_until_timestamp_seconds) > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            The backup service {{ $labels.service }} has not saved the writes to cluster {{ $labels.job }}
            {{ if gt $value 1e9 }}at all{{ else }}for {{ $value | humanizeDuration }}{{ end }}. Run `mainstay backup status` to see the
            reason.
          runbook: docs/troubleshooting.md#backups-fail
      - alert: MainstayDrillFailed
        expr: >-
          max by (job, service) (mainstay_service_drill_failed_timestamp_seconds)
          unless max by (job, service) (mainstay_service_drill_failed_timestamp_seconds)
          <= max by (job, service) (mainstay_service_drill_passed_timestamp_seconds)
        labels: {severity: critical}
        annotations:
          summary: >-
            The drill service {{ $labels.service }} could not restore cluster {{ $labels.job }} from its backup. The backup may be unusable.
            Run `mainstay backup status` to see the reason.
          runbook: docs/troubleshooting.md#restore-drills-fail

      # Hosts
      - alert: MainstayDiskLow
        expr: mainstay_disk_low == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            The data disk of node {{ $labels.instance }} is almost full. If a majority of the nodes run out of space, the cluster rejects
            writes. Run `df -h /var/lib/mainstay` on that host and free some space.
          runbook: docs/troubleshooting.md#the-disk-is-full
      - alert: MainstayDiskSlow
        expr: rate(mainstay_log_write_seconds_sum[5m]) / rate(mainstay_log_write_seconds_count[5m]) > 0.1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: >-
            Disk flushes on node {{ $labels.instance }} take {{ $value | humanizeDuration }} on average, which can delay every write. Run
            `iostat -x 1` on that host to check the disk load.
          runbook: docs/troubleshooting.md#requests-are-slow
      - alert: MainstayDiskStalls
        expr: max_over_time(mainstay_log_write_slowest_seconds[5m]) > 0.3
        labels: {severity: warning}
        annotations:
          summary: >-
            A disk flush on node {{ $labels.instance }} took {{ $value | humanizeDuration }}. The disk may be failing or overloaded. Run
            `journalctl -k` on that host to look for disk errors.
          runbook: docs/troubleshooting.md#requests-are-slow
      - alert: MainstayStorageDamaged
        expr: mainstay_storage_damaged == 1
        labels: {severity: critical}
        annotations:
          summary: >-
            Node {{ $labels.instance }} found corrupted data on its disk. If the other nodes are healthy, it rebuilds its data
            automatically. Run `mainstay status` to check, and then test the disk.
          runbook: docs/troubleshooting.md#a-data-directory-is-corrupted
      - alert: MainstayHostStarved
        expr: rate(mainstay_ticks_late_total[5m]) / rate(mainstay_tick_lateness_seconds_count[5m]) > 0.25
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.instance }} is not getting enough CPU time, which can cause unnecessary leader elections. Run `top` on that host
            to see what uses the CPU.
          runbook: docs/troubleshooting.md#requests-are-slow
      - alert: MainstayActorRestarts
        expr: increase(mainstay_actor_restarts_total[15m]) > 2
        labels: {severity: warning}
        annotations:
          summary: >-
            The component {{ $labels.actor }} on node {{ $labels.instance }} keeps failing and restarting. Run `journalctl -u mainstayd` on
            that host to see the error.
          runbook: docs/troubleshooting.md#a-node-or-a-component-keeps-restarting
      - alert: MainstayCertificateExpires
        expr: >-
          (mainstay_certificate_expires_timestamp_seconds > 0) - time() < 30 * 86400
          unless mainstay_certificate_expires_timestamp_seconds == mainstay_ca_certificate_expires_timestamp_seconds
        labels: {severity: warning}
        annotations:
          summary: >-
            The node certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}. Run
            `mainstay certs rotate NODE --directory DIR` to renew it, and copy the new files to the node.
          runbook: docs/security.md#renew-a-node-certificate
      - alert: MainstayApiCertificateExpires
        expr: (mainstay_api_certificate_expires_timestamp_seconds > 0) - time() < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: >-
            The API certificate of node {{ $labels.instance }} expires in {{ $value | humanizeDuration }}. Run
            `mainstay certs api NAME --directory DIR --renew` to renew it, and copy the new files to every node.
          runbook: docs/security.md#renew-the-api-certificate

      # Clients
      - alert: MainstayClientsSlow
        expr: increase(mainstay_http_timeouts_total[10m]) > 10
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.instance }} is disconnecting clients that send requests or read responses too slowly. Run
            `ss -tn 'sport = :7400'` on that host to list the clients.
          runbook: docs/troubleshooting.md#clients-exhaust-a-node
      - alert: MainstayHandshakesFail
        expr: increase(mainstay_http_handshakes_failed_total[10m]) > 10
        labels: {severity: warning}
        annotations:
          summary: >-
            TLS handshakes with node {{ $labels.instance }} are failing. Clients may be using plain HTTP, or may not trust the certificate.
            Run `openssl s_client -connect {{ $labels.instance }}` to inspect the certificate.
          runbook: docs/troubleshooting.md#a-client-cannot-connect
      - alert: MainstayConnectionsRefused
        expr: increase(mainstay_http_connections_refused_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.instance }} has reached its connection limit and is rejecting new clients. Run `ss -tn 'sport = :7400'` on that
            host to list the clients.
          runbook: docs/troubleshooting.md#clients-exhaust-a-node

      # Services and adapters
      - alert: MainstayServiceDown
        expr: max by (job, service) (max_over_time(mainstay_service_down[1m])) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: >-
            The service {{ $labels.service }} in cluster {{ $labels.job }} is failing, cannot start or is not responding. Run
            `mainstay service list` to see the reason.
          runbook: docs/troubleshooting.md#a-service-fails
      - alert: MainstayCounterpartDown
        expr: min by (job, adapter) (mainstay_adapter_source_up) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The adapter {{ $labels.adapter }} in cluster {{ $labels.job }} cannot read from its external system, so no new data is arriving.
            Run `mainstay flow status {{ $labels.adapter }}` to see the reason.
          runbook: docs/troubleshooting.md#an-adapter-exchanges-no-data
      - alert: MainstayEffectsWait
        expr: max by (job, adapter) (mainstay_adapter_effects_oldest_seconds) > 600
        labels: {severity: warning}
        annotations:
          summary: >-
            The adapter {{ $labels.adapter }} in cluster {{ $labels.job }} has been unable to deliver an outbound operation for
            {{ $value | humanizeDuration }}. Run `mainstay flow status {{ $labels.adapter }}` to see the reason.
          runbook: docs/troubleshooting.md#an-adapter-exchanges-no-data
      - alert: MainstayDeadLetters
        expr: max by (job, adapter) (mainstay_adapter_dead_letters) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            The adapter {{ $labels.adapter }} in cluster {{ $labels.job }} could not process some messages and moved them to the dead-letter
            queue. Run `mainstay flow dead-letters {{ $labels.adapter }}` to list them.
          runbook: docs/troubleshooting.md#an-adapter-exchanges-no-data

      # Missing data. The other rules are silent if their series are missing, so these rules require them.
      - alert: MainstayNotMonitored
        expr: |-
          max by (job) (max_over_time(up{job=~"mainstay.*"}[1d])) unless max by (job) (up)
          or absent_over_time(up{job=~"mainstay.*"}[1d])
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: >-
            Prometheus has no scrape target for {{ or $labels.job "any Mainstay cluster" }}, so no other alert can fire. Run
            `mainstay status` to check the cluster, and correct the scrape configuration.
          runbook: docs/troubleshooting.md#prometheus-has-no-data
      - alert: MainstayNodeNotMonitored
        expr: max by (job) (mainstay_voters) > count by (job) (up)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} has {{ $value }} voters, but Prometheus has fewer scrape targets. Run `mainstay status` to list the
            nodes, and add the missing ones to the scrape configuration.
          runbook: docs/troubleshooting.md#prometheus-has-no-data
      - alert: MainstayScrapeFails
        expr: up{job=~"mainstay.*"} == 0 and on (job) max by (job) (up) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Prometheus cannot scrape node {{ $labels.instance }}, so alerts about this node cannot fire. Run `mainstay status` to check
            whether the node is down.
          runbook: docs/troubleshooting.md#prometheus-has-no-data
      - alert: MainstayMetricsMissing
        expr: |-
          up{job=~"mainstay.*"} == 1 unless on (job, instance) (
            mainstay_consensus_leader and mainstay_consensus_role and mainstay_consensus_commit_index and mainstay_applied_index
            and mainstay_leader_changes_total and mainstay_replicas_differed_total and mainstay_state_hash_no_majority
            and mainstay_writes_unknown_total and mainstay_upgrade_waits and mainstay_uptime_seconds and mainstay_disk_low
            and mainstay_disk_free_bytes and mainstay_storage_damaged and mainstay_certificate_expires_timestamp_seconds
            and mainstay_api_certificate_expires_timestamp_seconds
            and on (job, instance) (
              mainstay_build_info{version=~"0[.]5[.].*"}
              or (
                mainstay_ready and mainstay_voters and mainstay_voter_failures_tolerated and mainstay_lost_writes and mainstay_log_conflict
                and mainstay_clock_jump_seconds and mainstay_stored_time_ahead_seconds and mainstay_ca_certificate_expires_timestamp_seconds
              )
            )
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Prometheus can scrape {{ $labels.instance }}, but does not receive all the metrics that the alerts need. Run `mainstay status`
            to check that this address is a node, and check the relabeling rules.
          runbook: docs/troubleshooting.md#prometheus-has-no-data

      # Redundancy
      - alert: MainstayLostWrites
        expr: mainstay_lost_writes == 1
        labels: {severity: critical}
        annotations:
          summary: >-
            Node {{ $labels.instance }} holds acknowledged writes that the rest of cluster {{ $labels.job }} has lost, and has stopped
            serving. Keep its data directory. Run `mainstay doctor` for the recovery steps.
          runbook: docs/troubleshooting.md#acknowledged-writes-were-lost
      - alert: MainstayLogConflict
        expr: mainstay_log_conflict == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            The log of node {{ $labels.instance }} contradicts the leader's log, so acknowledged writes may be lost. Start all nodes and
            keep every data directory. Run `mainstay doctor` to check the cluster.
          runbook: docs/troubleshooting.md#acknowledged-writes-were-lost
      - alert: MainstayNoFaultTolerance
        expr: min by (job) (mainstay_voter_failures_tolerated and mainstay_voters > 1) < 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} will stop accepting writes if one more voter fails. Do not restart any node. Run `mainstay status` to
            see which voters do not take part.
          runbook: docs/troubleshooting.md#a-node-is-down
      - alert: MainstayNodeNotReady
        expr: mainstay_ready == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.instance }} is running but is not ready, so it does not serve clients. Run `mainstay doctor` to find the cause.
          runbook: docs/troubleshooting.md#a-node-is-not-ready
      # A follower's own commit index lags with it, so the comparison uses the leader's.
      - alert: MainstayFollowerLags
        expr: |-
          mainstay_applied_index + 10
          < on (job) group_left max by (job) (mainstay_consensus_commit_index offset 1m and mainstay_consensus_role offset 1m == 3)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.instance }} is more than a minute behind the leader. Its disk or network may be too slow. Run `mainstay status`
            to see whether it is catching up.
          runbook: docs/troubleshooting.md#requests-are-slow
      # An election usually counts twice. Each restart of a node explains three changes.
      - alert: MainstayLeaderChangesOften
        expr: |-
          max by (job) (increase(mainstay_leader_changes_total[30m])) > 6
          unless max by (job) (increase(mainstay_leader_changes_total[30m])) <= 6 + 3 * sum by (job) (resets(mainstay_uptime_seconds[30m]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} keeps electing new leaders, and each election delays requests. Run `mainstay doctor` to look for a
            slow disk, a CPU shortage or network problems.
          runbook: docs/troubleshooting.md#the-leader-changes-often
      - alert: MainstayNodeRestarts
        expr: resets(mainstay_uptime_seconds[30m]) > 3
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.instance }} has restarted {{ $value }} times in 30 minutes. Run `journalctl -u mainstayd` on that host to see
            why it exits.
          runbook: docs/troubleshooting.md#a-node-or-a-component-keeps-restarting

      # Clocks
      - alert: MainstayStoredTimeAhead
        expr: max by (job) (mainstay_stored_time_ahead_seconds) > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} has stored timestamps that are {{ $value | humanizeDuration }} in the future, so new writes get wrong
            times. Run `mainstay time status` to compare the clocks.
          runbook: docs/troubleshooting.md#timestamps-are-wrong
      - alert: MainstayClocksJumped
        expr: max by (job) (abs(mainstay_clock_jump_seconds)) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            Most clocks in cluster {{ $labels.job }} jumped by {{ $value | humanizeDuration }}, so writes may have wrong times. Run
            `mainstay time status` to compare the clocks.
          runbook: docs/troubleshooting.md#timestamps-are-wrong
      - alert: MainstayTimeDiffers
        expr: |-
          max by (job) (
            abs(mainstay_cluster_time_seconds - timestamp(mainstay_cluster_time_seconds)) and changes(mainstay_cluster_time_seconds[5m]) > 0
          ) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The time of cluster {{ $labels.job }} differs from the time of Prometheus by {{ $value | humanizeDuration }}. Run
            `mainstay time status` to see which is wrong.
          runbook: docs/troubleshooting.md#timestamps-are-wrong
      - alert: MainstayTimeUnconfirmed
        expr: |-
          max by (job) (mainstay_clock_confirmed) == 0
          and max by (job) (mainstay_consensus_leader) > 0 unless on (job) mainstay_build_info{version=~"0[.]5[.].*"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            No majority of the clocks in cluster {{ $labels.job }} agrees on the time. Run `mainstay time status` to compare the clocks.
          runbook: docs/troubleshooting.md#timestamps-are-wrong
      - alert: MainstayClockSkew
        expr: abs(mainstay_clock_difference_seconds) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The clock of node {{ $labels.instance }} differs from the cluster time by {{ $value | humanizeDuration }}. Run
            `mainstay time status`, and repair time synchronization on that host.
          runbook: docs/troubleshooting.md#timestamps-are-wrong

      # Backups that are missing or untested
      - alert: MainstayBackupMissing
        expr: |-
          max by (job) (up{job=~"mainstay.*"}) == 1
          unless on (job) mainstay_service_backup_restorable_until_timestamp_seconds
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: >-
            No backup service is running in cluster {{ $labels.job }}, so new writes are not backed up. Run `mainstay service list` to see
            whether the service is defined.
          runbook: docs/troubleshooting.md#backups-fail
      - alert: MainstayBackupProblem
        expr: max by (job, service) (mainstay_service_backup_problem) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The backup service {{ $labels.service }} in cluster {{ $labels.job }} reports a problem. Run `mainstay backup status` to read
            it.
          runbook: docs/troubleshooting.md#backups-fail
      - alert: MainstayDrillMissing
        expr: |-
          max by (job) (mainstay_service_backup_restorable_until_timestamp_seconds)
          unless on (job) mainstay_service_drill_passed_timestamp_seconds
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: >-
            No drill service tests the backup of cluster {{ $labels.job }}, so the backup is not known to be restorable. Run
            `mainstay service list` to see whether the service is defined.
          runbook: docs/troubleshooting.md#restore-drills-fail
      - alert: MainstayDrillOld
        expr: |-
          time() - max by (job, service) (mainstay_service_drill_passed_timestamp_seconds) > 8 * 86400
          or max by (job, service) (mainstay_service_drill_passed_timestamp_seconds) == 0
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: >-
            The drill service {{ $labels.service }} has not restored the backup of cluster {{ $labels.job }} successfully in the last 8
            days. Run `mainstay backup status` to see the reason.
          runbook: docs/troubleshooting.md#restore-drills-fail

      # Forecasts. The short range ignores a single drop in free space, such as a snapshot transfer, because it is shorter than `for`.
      - alert: MainstayDiskFullSoon
        expr: predict_linear(mainstay_disk_free_bytes[1h], 4 * 3600) < 0 and predict_linear(mainstay_disk_free_bytes[10m], 4 * 3600) < 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: >-
            At the current rate, the data disk of node {{ $labels.instance }} will be full within 4 hours. Run `df -h /var/lib/mainstay` on
            that host and free some space.
          runbook: docs/troubleshooting.md#the-disk-is-full
      - alert: MainstayDiskFillingUp
        expr: predict_linear(mainstay_disk_free_bytes[6h], 24 * 3600) < 0 and predict_linear(mainstay_disk_free_bytes[1h], 24 * 3600) < 0
        for: 70m
        labels: {severity: warning}
        annotations:
          summary: >-
            At the current rate, the data disk of node {{ $labels.instance }} will be full within 24 hours. Run `df -h /var/lib/mainstay` on
            that host and free some space.
          runbook: docs/troubleshooting.md#the-disk-is-full
      - alert: MainstayDiskAlmostFull
        expr: mainstay_disk_free_bytes / (mainstay_disk_size_bytes > 0) < 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Only {{ $value | humanizePercentage }} of the data disk of node {{ $labels.instance }} is free. Run `df -h /var/lib/mainstay` on
            that host and free some space.
          runbook: docs/troubleshooting.md#the-disk-is-full
      - alert: MainstayStoreNearLimit
        expr: |-
          mainstay_records_used_bytes / (mainstay_records_map_bytes > 0) > 0.6
          or mainstay_log_used_bytes / (mainstay_log_map_bytes > 0) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            The record store or the log of node {{ $labels.instance }} has reached {{ $value | humanizePercentage }} of its maximum size.
            Run `mainstay doctor`, and raise storage.record_map_max or storage.log_map_max.
          runbook: docs/troubleshooting.md#the-disk-is-full
      - alert: MainstayFileDescriptorsLow
        expr: mainstay_process_open_fds / (mainstay_process_max_fds > 0) > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors. Run `ss -tn 'sport = :7400'` on that
            host to list the clients.
          runbook: docs/troubleshooting.md#clients-exhaust-a-node
      - alert: MainstayBuffersFull
        expr: increase(mainstay_http_buffer_refusals_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.instance }} is rejecting large requests or responses, because slow clients use up its transfer memory. Run
            `ss -tn 'sport = :7400'` on that host to list the clients.
          runbook: docs/troubleshooting.md#clients-exhaust-a-node
      - alert: MainstayCaCertificateExpires
        expr: (min by (job) (mainstay_ca_certificate_expires_timestamp_seconds > 0)) - time() < 90 * 86400
        labels: {severity: warning}
        annotations:
          summary: >-
            The certificate authority (CA) of cluster {{ $labels.job }} expires in {{ $value | humanizeDuration }}. After that, the nodes
            cannot connect to each other. Run `mainstay certs init-ca` to start replacing it.
          runbook: docs/security.md#replace-the-certificate-authority

      # Error budget for the availability target of 99.99%. The limits are 14.4 and 6 times the budget of 0.01%.
      - alert: MainstayErrorBudgetBurnsFast
        expr: |-
          max by (job) (
            sum_over_time(job_cause:mainstay_requests_failed:rate5m[1h]) / sum_over_time(job_cause:mainstay_requests:rate5m[1h]) > 0.00144
            and job_cause:mainstay_requests_failed:rate5m / job_cause:mainstay_requests:rate5m > 0.00144
            and avg_over_time(job_cause:mainstay_requests_failed:rate5m[1h]) * 3600 > 10
          )
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: >-
            In the last hour, {{ $value | humanizePercentage }} of the requests to cluster {{ $labels.job }} failed or took more than a
            second. At this rate, a month's error budget lasts two days or less. Run `mainstay doctor` to find the cause.
          runbook: docs/troubleshooting.md#requests-are-slow
      - alert: MainstayErrorBudgetBurnsSlowly
        expr: |-
          max by (job) (
            sum_over_time(job_cause:mainstay_requests_failed:rate5m[6h]) / sum_over_time(job_cause:mainstay_requests:rate5m[6h]) > 0.0006
            and sum_over_time(job_cause:mainstay_requests_failed:rate5m[30m])
              / sum_over_time(job_cause:mainstay_requests:rate5m[30m]) > 0.0006
            and avg_over_time(job_cause:mainstay_requests_failed:rate5m[6h]) * 6 * 3600 > 10
          )
        for: 45m
        labels: {severity: warning}
        annotations:
          summary: >-
            In the last 6 hours, {{ $value | humanizePercentage }} of the requests to cluster {{ $labels.job }} failed or took more than a
            second. At this rate, a month's error budget lasts five days or less. Run `mainstay doctor` to find the cause.
          runbook: docs/troubleshooting.md#requests-are-slow
      # The baseline is the hour around this time last week (167h30m ago). Without data for that hour, it is the previous day.
      - alert: MainstayWriteLatencyUnusual
        expr: |-
          (histogram_quantile(0.95, sum by (job, le) (rate(mainstay_write_seconds_bucket[10m]))) > 0.005)
          > 3 * (
            histogram_quantile(0.95, sum by (job, le) (rate(mainstay_write_seconds_bucket[1h] offset 167h30m))) > 0
            or histogram_quantile(0.95, sum by (job, le) (rate(mainstay_write_seconds_bucket[1d] offset 1h)))
          )
          and sum by (job) (increase(mainstay_write_seconds_count[10m])) > 100
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            Writes to cluster {{ $labels.job }} take more than three times as long as usual. The 95th percentile is
            {{ $value | humanizeDuration }}. Run `mainstay doctor` to find the cause.
          runbook: docs/troubleshooting.md#requests-are-slow
      - alert: MainstayReadLatencyUnusual
        expr: |-
          (histogram_quantile(0.95, sum by (job, le) (rate(mainstay_read_barrier_seconds_bucket[10m]))) > 0.005)
          > 3 * (
            histogram_quantile(0.95, sum by (job, le) (rate(mainstay_read_barrier_seconds_bucket[1h] offset 167h30m))) > 0
            or histogram_quantile(0.95, sum by (job, le) (rate(mainstay_read_barrier_seconds_bucket[1d] offset 1h)))
          )
          and sum by (job) (increase(mainstay_read_barrier_seconds_count[10m])) > 100
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            Reads from cluster {{ $labels.job }} wait more than three times as long as usual. The 95th percentile is
            {{ $value | humanizeDuration }}. Run `mainstay doctor` to find the cause.
          runbook: docs/troubleshooting.md#requests-are-slow
      - alert: MainstayFlushTimeUnusual
        expr: |-
          (histogram_quantile(0.95, sum by (job, instance, le) (rate(mainstay_log_write_seconds_bucket[10m]))) > 0.005)
          > 3 * (
            histogram_quantile(0.95, sum by (job, instance, le) (rate(mainstay_log_write_seconds_bucket[1h] offset 167h30m))) > 0
            or histogram_quantile(0.95, sum by (job, instance, le) (rate(mainstay_log_write_seconds_bucket[1d] offset 1h)))
          )
          and sum by (job, instance) (increase(mainstay_log_write_seconds_count[10m])) > 100
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            Disk flushes on node {{ $labels.instance }} take more than three times as long as usual. The 95th percentile is
            {{ $value | humanizeDuration }}. Run `iostat -x 1` on that host to check the disk load.
          runbook: docs/troubleshooting.md#requests-are-slow

      # Faulty services and adapters
      - alert: MainstayServiceQuarantined
        expr: max by (job, service) (mainstay_service_quarantined) == 1
        labels: {severity: critical}
        annotations:
          summary: >-
            The service {{ $labels.service }} crashed a node of cluster {{ $labels.job }}, and is now stopped on all nodes. Run
            `mainstay service list` to see the reason.
          runbook: docs/troubleshooting.md#a-service-fails
      - alert: MainstayAdapterQuarantined
        expr: max by (job, adapter) (mainstay_adapter_quarantined) == 1
        labels: {severity: critical}
        annotations:
          summary: >-
            The adapter {{ $labels.adapter }} crashed a node of cluster {{ $labels.job }}, and is now stopped on all nodes. Run
            `mainstay doctor` to see the reason.
          runbook: docs/troubleshooting.md#an-adapter-exchanges-no-data
      - alert: MainstayServiceDeadLetters
        expr: max by (job, service) (mainstay_service_dead_letters) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            The service {{ $labels.service }} in cluster {{ $labels.job }} could not process some changes and has skipped them. Run
            `mainstay service dead-letters {{ $labels.service }}` to list them.
          runbook: docs/troubleshooting.md#a-service-fails
      - alert: MainstayServiceWritesRejected
        expr: sum by (job, service) (increase(mainstay_service_rejected_writes_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} has rejected writes of the service {{ $labels.service }}. Run `mainstay service list` to see the
            reason.
          runbook: docs/troubleshooting.md#a-service-fails
      - alert: MainstayServiceStuck
        expr: max by (job, service) (mainstay_service_stuck) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The service {{ $labels.service }} in cluster {{ $labels.job }} is running but makes no progress. Run `mainstay service list` to
            see the reason.
          runbook: docs/troubleshooting.md#a-service-fails
      - alert: MainstayServiceLags
        expr: max by (job, service) (mainstay_service_lag_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The service {{ $labels.service }} in cluster {{ $labels.job }} is {{ $value | humanizeDuration }} behind the change feed. Run
            `mainstay service list` to see the reason.
          runbook: docs/troubleshooting.md#a-service-fails

      # Zones and regions. Every node reports the state of its region, and the leader's report is the most recent one.
      - alert: MainstayZoneDown
        expr: |-
          quantile by (job, zone) (0.5, mainstay_zone_voters_connected) == 0
          and max by (job, zone) (mainstay_zone_voters) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: >-
            Most nodes of cluster {{ $labels.job }} cannot reach the zone {{ $labels.zone }}. One more failure may stop the cluster. Run
            `mainstay status` to see which nodes respond.
          runbook: docs/site-incidents.md#a-zone-is-lost
      - alert: MainstayZoneLayoutUnsafe
        expr: |-
          min by (job, zone) (mainstay_zone_loss_tolerated) == 0
          and on (job) count by (job) (max by (job, zone) (mainstay_zone_voters) > 0) > 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} would lose its quorum with the zone {{ $labels.zone }}. Run `mainstay doctor` to see how the voters
            are distributed.
          runbook: docs/sites.md#set-up-zones
      - alert: MainstayZoneLinkSlow
        expr: |-
          max by (job) (
            (mainstay_link_rtt_seconds > on (job, instance) group_left mainstay_election_timeout_seconds / 5)
            and on (job, instance) mainstay_zone_info
          )
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            A round trip between two nodes of cluster {{ $labels.job }} takes {{ $value | humanizeDuration }}, which is too long for its
            election timeout. Run `mainstay doctor` to see which zones are affected.
          runbook: docs/site-incidents.md#a-link-between-zones-is-slow-or-down
      - alert: MainstayRegionLinkStopped
        expr: max by (job) (mainstay_region_link_stopped == 1 and on (job, instance) mainstay_consensus_role == 3)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} has stopped receiving changes from the other region, and will not recover by itself. Run
            `mainstay region status` to see the cause.
          runbook: docs/site-incidents.md#the-link-has-stopped
      - alert: MainstayRegionLags
        expr: |-
          max by (job) (
            (mainstay_region_lag_seconds > 60 or mainstay_region_unacknowledged_seconds > 60)
            and on (job, instance) mainstay_region_peer_joined == 1
            and on (job, instance) mainstay_consensus_role == 3
          )
        labels: {severity: critical}
        annotations:
          summary: >-
            Replication between cluster {{ $labels.job }} and the other region is {{ $value | humanizeDuration }} behind. The link may be
            cut, or the other region may be lost. Run `mainstay region status` to see the reason.
          runbook: docs/site-incidents.md#the-link-is-cut
      - alert: MainstayRegionLeaseExpired
        expr: |-
          max by (job) (
            mainstay_region_lease_valid == 0
            and on (job, instance) mainstay_region_homes_held > 0
            and on (job, instance) mainstay_consensus_role == 3
          )
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            The lease of cluster {{ $labels.job }} has expired, so it rejects writes to its homes and runs no adapters. Run
            `mainstay region status` to see why the peer does not renew the lease.
          runbook: docs/site-incidents.md#the-lease-has-expired
      - alert: MainstayRegionHoldLow
        expr: |-
          max by (job) (
            (mainstay_region_hold_remaining_seconds < mainstay_region_unacknowledged_seconds)
            and on (job, instance) mainstay_consensus_role == 3
          )
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} keeps its unsent changes for only {{ $value | humanizeDuration }} more. After that, one region must
            join again from a backup. Run `mainstay region status` to see why the link is down.
          runbook: docs/site-incidents.md#the-link-is-cut
      - alert: MainstayRegionNotJoined
        expr: max by (job) (mainstay_region_peer_joined == 0 and on (job, instance) mainstay_consensus_role == 3)
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} is still waiting for its second region to join. Run `mainstay region status` to see what is missing.
          runbook: docs/site-incidents.md#the-peer-has-not-joined
      - alert: MainstayRegionConflicts
        expr: max by (job) (mainstay_region_conflicts_undecided > 0 and on (job, instance) mainstay_consensus_role == 3)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} has {{ $value }} conflicts between regions that need a decision. Run `mainstay conflict list` to list
            them.
          runbook: docs/site-incidents.md#settle-conflicts
      - alert: MainstayRegionClockOffset
        expr: max by (job) (abs(mainstay_region_clock_offset_seconds) > 0.5 and on (job, instance) mainstay_consensus_role == 3)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            The clocks of cluster {{ $labels.job }} and the other region differ by {{ $value | humanizeDuration }}. Run
            `mainstay time status` in both regions to find the wrong clocks.
          runbook: docs/troubleshooting.md#timestamps-are-wrong
      - alert: MainstayRegionArbiterDown
        expr: |-
          max by (job) (
            mainstay_region_arbiter_ready == 0
            and on (job, instance) mainstay_region_peer_joined == 1
            and on (job, instance) mainstay_consensus_role == 3
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} cannot use its arbiter, so take-over is not automatic. Run `mainstay region status` to see the reason.
          runbook: docs/site-incidents.md#the-arbiter-is-down
      # Every finding of the doctor. A drain and a mix of releases are normal for an hour.
      - alert: MainstayFinding
        expr: |-
          max by (job, code, severity, subject) (
            mainstay_finding{severity=~"critical|warning", code!~"version-mix|forgotten-drain"}
            or mainstay_finding{code=~"version-mix|forgotten-drain"} and mainstay_finding offset 1h
          )
        for: 5m
        labels: {severity: "{{ $labels.severity }}"}
        annotations:
          summary: >-
            Cluster {{ $labels.job }} reports {{ $labels.code }} for {{ $labels.subject }}. Run `mainstay doctor --strict` to see the
            evidence and the fix.
          runbook: docs/troubleshooting.md#first-steps

  # The requests that count toward the error budget, and those of them that failed (cause "error") or took more than a second ("slow").
  # Clients move away from a node that is draining or restarting, so the failures on such a node do not count.
  - name: mainstay-error-budget
    rules:
      - record: job_cause:mainstay_requests:rate5m
        labels: {cause: error}
        expr: sum by (job) (rate(mainstay_http_requests_total{route=~"/v1/(collections|transactions|batch).*"}[5m]))
      - record: job_cause:mainstay_requests_failed:rate5m
        labels: {cause: error}
        expr: |-
          sum by (job) (
            rate(mainstay_http_requests_total{route=~"/v1/(collections|transactions|batch).*", status=~"5.."}[5m])
            unless on (job, instance) (resets(mainstay_uptime_seconds[5m]) == 1 or max_over_time(mainstay_draining[5m]) == 1)
          )
          or 0 * sum by (job) (rate(mainstay_http_requests_total[5m]))
      - record: job_cause:mainstay_requests:rate5m
        labels: {cause: slow}
        expr: sum by (job) (rate(mainstay_write_seconds_count[5m]) + rate(mainstay_read_barrier_seconds_count[5m]))
      - record: job_cause:mainstay_requests_failed:rate5m
        labels: {cause: slow}
        expr: |-
          sum by (job) (
            rate(mainstay_write_seconds_count[5m]) + rate(mainstay_read_barrier_seconds_count[5m])
            - ignoring (le) (
              rate(mainstay_write_seconds_bucket{le=~"1|1.0"}[5m]) + rate(mainstay_read_barrier_seconds_bucket{le=~"1|1.0"}[5m])
            )
            unless on (job, instance) (resets(mainstay_uptime_seconds[5m]) == 1 or max_over_time(mainstay_draining[5m]) == 1)
          )
          or 0 * sum by (job) (rate(mainstay_write_seconds_count[5m]))
