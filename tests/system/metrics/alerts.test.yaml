# What the basic alerts of config/metrics/alerts.yaml say, and when. A healthy cluster beside the faulty one must raise none of them.
# scenarios_test.py tests the other alerts.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="mainstay",instance="10.0.0.1:7400"}', values: 0x9}
      - {series: 'up{job="mainstay-well",instance="10.1.0.1:7400"}', values: 1x9}
    alert_rule_test:
      - alertname: MainstayDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: mainstay}
            exp_annotations:
              summary: >-
                Prometheus cannot reach any node of cluster mainstay. Run `mainstay status` to check whether the cluster is down.
              runbook: docs/troubleshooting.md#no-node-responds
  - interval: 1m
    input_series:
      - {series: 'mainstay_consensus_leader{job="mainstay",instance="10.0.0.1:7400"}', values: 0x9}
      - {series: 'mainstay_consensus_leader{job="mainstay-well",instance="10.1.0.1:7400"}', values: 2x9}
    alert_rule_test:
      - alertname: MainstayNoLeader
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: mainstay}
            exp_annotations:
              summary: >-
                Cluster mainstay has no leader and cannot accept writes. Too few nodes are running, or they cannot reach each other. Run
                `mainstay status` to see which nodes respond.
              runbook: docs/troubleshooting.md#the-cluster-has-no-leader
  - interval: 1m
    input_series:
      - {series: 'mainstay_link_up{job="mainstay",instance="10.0.0.1:7400",peer="3"}', values: 1 0 1 0 1 0 1 0 1 0}
      - {series: 'mainstay_link_up{job="mainstay-well",instance="10.1.0.1:7400",peer="3"}', values: 1x9}
    alert_rule_test:
      - alertname: MainstayNodeUnreachable
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, peer: 3}
            exp_annotations:
              summary: >-
                Node 3 of cluster mainstay is down, or another node cannot reach it. One more failure may stop the cluster. Run
                `mainstay doctor` to find the cause.
              runbook: docs/troubleshooting.md#a-node-is-down
  - interval: 1m
    input_series:
      - {series: 'mainstay_replicas_differed_total{job="mainstay",instance="10.0.0.1:7400"}', values: 0 0 1x9}
      - {series: 'mainstay_replicas_differed_total{job="mainstay-well",instance="10.1.0.1:7400"}', values: 1x11}
    alert_rule_test:
      - alertname: MainstayReplicaDiffers
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay}
            exp_annotations:
              summary: >-
                A node of cluster mainstay held different data from the other nodes, and is being rebuilt automatically. Its disk or memory
                may be faulty. Run `mainstay doctor` to check the cluster.
              runbook: docs/troubleshooting.md#a-node-has-diverged
  - interval: 1m
    input_series:
      - {series: 'mainstay_state_hash_no_majority{job="mainstay",instance="10.0.0.1:7400"}', values: 1x9}
      - {series: 'mainstay_state_hash_no_majority{job="mainstay-well",instance="10.1.0.1:7400"}', values: 0x9}
    alert_rule_test:
      - alertname: MainstayNoHashMajority
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: mainstay}
            exp_annotations:
              summary: >-
                The nodes of cluster mainstay hold different data, and no majority agrees. Stop all writes and keep every data directory.
                Run `mainstay debug bundle --config /etc/mainstay/mainstayd.toml` on each host.
              runbook: docs/troubleshooting.md#no-majority-has-the-same-data
  - interval: 1m
    input_series:
      - {series: 'mainstay_writes_unknown_total{job="mainstay",instance="10.0.0.1:7400"}', values: 0 0 3x9}
      - {series: 'mainstay_writes_unknown_total{job="mainstay-well",instance="10.1.0.1:7400"}', values: 3x11}
    alert_rule_test:
      - alertname: MainstayWritesUnknown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay}
            exp_annotations:
              summary: >-
                Writes to cluster mainstay timed out before their outcome was known. The cluster may have lost its quorum, or a disk may
                have stalled. Run `mainstay doctor` to find the cause.
              runbook: docs/troubleshooting.md#the-outcome-of-a-write-is-unknown
  - interval: 1m
    input_series:
      - {series: 'mainstay_upgrade_waits{job="mainstay",instance="10.0.0.1:7400"}', values: 0 1x9}
      - {series: 'mainstay_upgrade_waits{job="mainstay-well",instance="10.1.0.1:7400"}', values: 0x10}
    alert_rule_test:
      - alertname: MainstayUpgradeWaits
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay}
            exp_annotations:
              summary: >-
                An upgrade of cluster mainstay was rolled back or needs a decision from an operator. Run `mainstay upgrade status` to see
                the reason.
              runbook: docs/troubleshooting.md#an-upgrade-does-not-finish
  - interval: 1m
    input_series:
      - {series: 'mainstay_build_info{job="mainstay",instance="10.0.0.1:7400",version="0.5.1"}', values: 1x120}
      - {series: 'mainstay_build_info{job="mainstay",instance="10.0.0.2:7400",version="0.5.2"}', values: 1x120}
      - {series: 'mainstay_build_info{job="mainstay-well",instance="10.1.0.1:7400",version="0.5.2"}', values: 1x120}
      - {series: 'mainstay_build_info{job="mainstay-well",instance="10.1.0.2:7400",version="0.5.2"}', values: 1x120}
    alert_rule_test:
      - alertname: MainstayReleasesMixed
        eval_time: 100m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay}
            exp_annotations:
              summary: >-
                The nodes of cluster mainstay have been running different releases for an hour. Run `mainstay upgrade status`, and then
                finish or roll back the upgrade.
              runbook: docs/troubleshooting.md#an-upgrade-does-not-finish
  - interval: 1m
    input_series:
      - {series: 'mainstay_service_backup_restorable_until_timestamp_seconds{job="mainstay",instance="10.0.0.1:7400",service="backup"}', values: 0+60x2 120x9}
      - {series: 'mainstay_service_backup_restorable_until_timestamp_seconds{job="mainstay-well",instance="10.1.0.1:7400",service="backup"}', values: 0+60x12}
    alert_rule_test:
      - alertname: MainstayBackupOld
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, job: mainstay, service: backup}
            exp_annotations:
              summary: >-
                The backup service backup has not saved the writes to cluster mainstay for 5m 0s. Run `mainstay backup status` to see the
                reason.
              runbook: docs/troubleshooting.md#backups-fail
  - interval: 1m
    input_series:
      - {series: 'mainstay_service_drill_failed_timestamp_seconds{job="mainstay",instance="10.0.0.1:7400",service="drill"}', values: 200x9}
      - {series: 'mainstay_service_drill_failed_timestamp_seconds{job="mainstay-well",instance="10.1.0.1:7400",service="drill"}', values: 200x9}
      - {series: 'mainstay_service_drill_passed_timestamp_seconds{job="mainstay",instance="10.0.0.1:7400",service="drill"}', values: 100x9}
      - {series: 'mainstay_service_drill_passed_timestamp_seconds{job="mainstay-well",instance="10.1.0.1:7400",service="drill"}', values: 300x9}
    alert_rule_test:
      - alertname: MainstayDrillFailed
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: mainstay, service: drill}
            exp_annotations:
              summary: >-
                The drill service drill could not restore cluster mainstay from its backup. The backup may be unusable. Run
                `mainstay backup status` to see the reason.
              runbook: docs/troubleshooting.md#restore-drills-fail
  - interval: 1m
    input_series:
      - {series: 'mainstay_disk_low{job="mainstay",instance="10.0.0.1:7400"}', values: 1x9}
      - {series: 'mainstay_disk_low{job="mainstay-well",instance="10.1.0.1:7400"}', values: 0x9}
    alert_rule_test:
      - alertname: MainstayDiskLow
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: mainstay, instance: 10.0.0.1:7400}
            exp_annotations:
              summary: >-
                The data disk of node 10.0.0.1:7400 is almost full. If a majority of the nodes run out of space, the cluster rejects writes.
                Run `df -h /var/lib/mainstay` on that host and free some space.
              runbook: docs/troubleshooting.md#the-disk-is-full
  - interval: 1m
    input_series:
      - {series: 'mainstay_log_write_seconds_sum{job="mainstay",instance="10.0.0.1:7400"}', values: 0+15x19}
      - {series: 'mainstay_log_write_seconds_sum{job="mainstay-well",instance="10.1.0.1:7400"}', values: 0+1x19}
      - {series: 'mainstay_log_write_seconds_count{job="mainstay",instance="10.0.0.1:7400"}', values: 0+100x19}
      - {series: 'mainstay_log_write_seconds_count{job="mainstay-well",instance="10.1.0.1:7400"}', values: 0+100x19}
    alert_rule_test:
      - alertname: MainstayDiskSlow
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, instance: 10.0.0.1:7400}
            exp_annotations:
              summary: >-
                Disk flushes on node 10.0.0.1:7400 take 150ms on average, which can delay every write. Run `iostat -x 1` on that host to
                check the disk load.
              runbook: docs/troubleshooting.md#requests-are-slow
  - interval: 1m
    input_series:
      - {series: 'mainstay_log_write_slowest_seconds{job="mainstay",instance="10.0.0.1:7400"}', values: 0 0.35 0x9}
      - {series: 'mainstay_log_write_slowest_seconds{job="mainstay-well",instance="10.1.0.1:7400"}', values: 0.02x11}
    alert_rule_test:
      - alertname: MainstayDiskStalls
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, instance: 10.0.0.1:7400}
            exp_annotations:
              summary: >-
                A disk flush on node 10.0.0.1:7400 took 350ms. The disk may be failing or overloaded. Run `journalctl -k` on that host to
                look for disk errors.
              runbook: docs/troubleshooting.md#requests-are-slow
  - interval: 1m
    input_series:
      - {series: 'mainstay_storage_damaged{job="mainstay",instance="10.0.0.1:7400"}', values: 1x9}
      - {series: 'mainstay_storage_damaged{job="mainstay-well",instance="10.1.0.1:7400"}', values: 0x9}
    alert_rule_test:
      - alertname: MainstayStorageDamaged
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: mainstay, instance: 10.0.0.1:7400}
            exp_annotations:
              summary: >-
                Node 10.0.0.1:7400 found corrupted data on its disk. If the other nodes are healthy, it rebuilds its data automatically. Run
                `mainstay status` to check, and then test the disk.
              runbook: docs/troubleshooting.md#a-data-directory-is-corrupted
  - interval: 1m
    input_series:
      - {series: 'mainstay_ticks_late_total{job="mainstay",instance="10.0.0.1:7400"}', values: 0+50x19}
      - {series: 'mainstay_ticks_late_total{job="mainstay-well",instance="10.1.0.1:7400"}', values: 0+1x19}
      - {series: 'mainstay_tick_lateness_seconds_count{job="mainstay",instance="10.0.0.1:7400"}', values: 0+100x19}
      - {series: 'mainstay_tick_lateness_seconds_count{job="mainstay-well",instance="10.1.0.1:7400"}', values: 0+100x19}
    alert_rule_test:
      - alertname: MainstayHostStarved
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, instance: 10.0.0.1:7400}
            exp_annotations:
              summary: >-
                Node 10.0.0.1:7400 is not getting enough CPU time, which can cause unnecessary leader elections. Run `top` on that host to
                see what uses the CPU.
              runbook: docs/troubleshooting.md#requests-are-slow
  - interval: 1m
    input_series:
      - {series: 'mainstay_actor_restarts_total{job="mainstay",instance="10.0.0.1:7400",actor="gateway"}', values: 0+1x19}
      - {series: 'mainstay_actor_restarts_total{job="mainstay-well",instance="10.1.0.1:7400",actor="gateway"}', values: 0x9 1x9}
    alert_rule_test:
      - alertname: MainstayActorRestarts
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, instance: 10.0.0.1:7400, actor: gateway}
            exp_annotations:
              summary: >-
                The component gateway on node 10.0.0.1:7400 keeps failing and restarting. Run `journalctl -u mainstayd` on that host to see
                the error.
              runbook: docs/troubleshooting.md#a-node-or-a-component-keeps-restarting
  - interval: 1m
    input_series:
      - {series: 'mainstay_certificate_expires_timestamp_seconds{job="mainstay",instance="10.0.0.1:7400"}', values: 1728000x9}
      - {series: 'mainstay_certificate_expires_timestamp_seconds{job="mainstay-well",instance="10.1.0.1:7400"}', values: 3456000x9}
    alert_rule_test:
      - alertname: MainstayCertificateExpires
        eval_time: 0m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, instance: 10.0.0.1:7400}
            exp_annotations:
              summary: >-
                The node certificate of 10.0.0.1:7400 expires in 20d 0h 0m 0s. Run `mainstay certs rotate NODE --directory DIR` to renew it,
                and copy the new files to the node.
              runbook: docs/security.md#renew-a-node-certificate
  - interval: 1m
    input_series:
      - {series: 'mainstay_api_certificate_expires_timestamp_seconds{job="mainstay",instance="10.0.0.1:7400"}', values: 1728000x9}
      - {series: 'mainstay_api_certificate_expires_timestamp_seconds{job="mainstay-well",instance="10.1.0.1:7400"}', values: 0x9}
    alert_rule_test:
      - alertname: MainstayApiCertificateExpires
        eval_time: 0m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, instance: 10.0.0.1:7400}
            exp_annotations:
              summary: >-
                The API certificate of node 10.0.0.1:7400 expires in 20d 0h 0m 0s. Run `mainstay certs api NAME --directory DIR --renew` to
                renew it, and copy the new files to every node.
              runbook: docs/security.md#renew-the-api-certificate
  - interval: 1m
    input_series:
      - {series: 'mainstay_http_timeouts_total{job="mainstay",instance="10.0.0.1:7400"}', values: 0+2x19}
      - {series: 'mainstay_http_timeouts_total{job="mainstay-well",instance="10.1.0.1:7400"}', values: 0 1x19}
    alert_rule_test:
      - alertname: MainstayClientsSlow
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, instance: 10.0.0.1:7400}
            exp_annotations:
              summary: >-
                Node 10.0.0.1:7400 is disconnecting clients that send requests or read responses too slowly. Run `ss -tn 'sport = :7400'` on
                that host to list the clients.
              runbook: docs/troubleshooting.md#clients-exhaust-a-node
  - interval: 1m
    input_series:
      - {series: 'mainstay_http_handshakes_failed_total{job="mainstay",instance="10.0.0.1:7400"}', values: 0+2x19}
      - {series: 'mainstay_http_handshakes_failed_total{job="mainstay-well",instance="10.1.0.1:7400"}', values: 0 1x19}
    alert_rule_test:
      - alertname: MainstayHandshakesFail
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, instance: 10.0.0.1:7400}
            exp_annotations:
              summary: >-
                TLS handshakes with node 10.0.0.1:7400 are failing. Clients may be using plain HTTP, or may not trust the certificate. Run
                `openssl s_client -connect 10.0.0.1:7400` to inspect the certificate.
              runbook: docs/troubleshooting.md#a-client-cannot-connect
  - interval: 1m
    input_series:
      - {series: 'mainstay_http_connections_refused_total{job="mainstay",instance="10.0.0.1:7400"}', values: 0 1x19}
      - {series: 'mainstay_http_connections_refused_total{job="mainstay-well",instance="10.1.0.1:7400"}', values: 1x20}
    alert_rule_test:
      - alertname: MainstayConnectionsRefused
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, instance: 10.0.0.1:7400}
            exp_annotations:
              summary: >-
                Node 10.0.0.1:7400 has reached its connection limit and is rejecting new clients. Run `ss -tn 'sport = :7400'` on that host
                to list the clients.
              runbook: docs/troubleshooting.md#clients-exhaust-a-node
  - interval: 1m
    input_series:
      - {series: 'mainstay_service_down{job="mainstay",instance="10.0.0.1:7400",service="reorder"}', values: 0 1 0 1 0 1 0 1 0 1}
      - {series: 'mainstay_service_down{job="mainstay-well",instance="10.1.0.1:7400",service="reorder"}', values: 0 1 0x7}
    alert_rule_test:
      - alertname: MainstayServiceDown
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, service: reorder}
            exp_annotations:
              summary: >-
                The service reorder in cluster mainstay is failing, cannot start or is not responding. Run `mainstay service list` to see
                the reason.
              runbook: docs/troubleshooting.md#a-service-fails
  - interval: 1m
    input_series:
      - {series: 'mainstay_adapter_source_up{job="mainstay",instance="10.0.0.1:7400",adapter="wms"}', values: 0x9}
      - {series: 'mainstay_adapter_source_up{job="mainstay-well",instance="10.1.0.1:7400",adapter="wms"}', values: 1x9}
    alert_rule_test:
      - alertname: MainstayCounterpartDown
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, adapter: wms}
            exp_annotations:
              summary: >-
                The adapter wms in cluster mainstay cannot read from its external system, so no new data is arriving. Run
                `mainstay flow status wms` to see the reason.
              runbook: docs/troubleshooting.md#an-adapter-exchanges-no-data
  - interval: 1m
    input_series:
      - {series: 'mainstay_adapter_effects_oldest_seconds{job="mainstay",instance="10.0.0.1:7400",adapter="wms",lane="0"}', values: 700x9}
      - {series: 'mainstay_adapter_effects_oldest_seconds{job="mainstay-well",instance="10.1.0.1:7400",adapter="wms",lane="0"}', values: 500x9}
    alert_rule_test:
      - alertname: MainstayEffectsWait
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, adapter: wms}
            exp_annotations:
              summary: >-
                The adapter wms in cluster mainstay has been unable to deliver an outbound operation for 11m 40s. Run
                `mainstay flow status wms` to see the reason.
              runbook: docs/troubleshooting.md#an-adapter-exchanges-no-data
  - interval: 1m
    input_series:
      - {series: 'mainstay_adapter_dead_letters{job="mainstay",instance="10.0.0.1:7400",adapter="erp"}', values: 1x70}
      - {series: 'mainstay_adapter_dead_letters{job="mainstay-well",instance="10.1.0.1:7400",adapter="erp"}', values: 1x60 0x9}
      - {series: 'mainstay_adapter_changes_parked_total{job="mainstay-well",instance="10.1.0.1:7400",adapter="erp"}', values: 0x50 1x19}
    alert_rule_test:
      - alertname: MainstayDeadLetters
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, adapter: erp}
            exp_annotations:
              summary: >-
                The adapter erp in cluster mainstay could not process some messages and moved them to the dead-letter queue. Run
                `mainstay flow dead-letters erp` to list them.
              runbook: docs/troubleshooting.md#an-adapter-exchanges-no-data
