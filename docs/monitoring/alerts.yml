# Prometheus alerting rules. Each alert has a suggested action, and the path of its procedure in the manual.
groups:
  - name: dure
    rules:
      - alert: DurePartitionsOffline
        expr: max(dure_partitions_offline) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader"
          what_to_do: "Too few replicas are online. Start the offline brokers; ./dure doctor lists them."
          procedure: "docs/operate/troubleshooting.md#writes-time-out"
      - alert: DureNoController
        expr: sum(dure_controller) != 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} active controllers; expected 1"
          what_to_do: "If there is no controller, make sure that a majority of the metadata voters are running and can reach each other. If there is persistently more than one, brokers of several clusters are being scraped as one job."
          procedure: "docs/operate/troubleshooting.md#writes-time-out"
      - alert: DureBrokerDown
        expr: up{job="dure"} == 0 or dure_ready == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "broker {{ $labels.instance }} is down or not ready"
          what_to_do: "Start the broker with its data directory. If it is running, check /health/ready and its log for the reason."
          procedure: "docs/operate/troubleshooting.md#a-broker-is-offline-or-behind"
      - alert: DureLinkBroken
        expr: dure_peer_connected == 0 and on (instance) (dure_brokers_live == dure_brokers) or dure_peer_connected == 0 and on (instance, peer) dure_peer_connected == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the link between {{ $labels.instance }} and broker {{ $labels.peer }} is broken ({{ $labels.direction }})"
          what_to_do: "Both brokers are running. Check the firewalls, routes and MTU between them, and their advertised addresses; ./dure doctor names the direction."
          procedure: "docs/operate/failures.md#network-failures-between-brokers"
      - alert: DureUnderReplicated
        expr: sum(dure_partitions_under_replicated) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions are under-replicated"
          what_to_do: "No data is lost while a majority of replicas is available. If all brokers are running, check the disk and network of the lagging brokers."
          procedure: "docs/operate/troubleshooting.md#a-broker-is-offline-or-behind"
      - alert: DureDiskLow
        expr: dure_disk_low == 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is rejecting writes because its disk is nearly full"
          what_to_do: "Producers are blocked. Reduce the retention of the largest topics, delete unused topics, or add disk space. Writes resume automatically."
          procedure: "docs/operate/troubleshooting.md#a-disk-fills"
      - alert: DureReplicaFailed
        expr: dure_replicas_failed > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} are offline after a disk error"
          what_to_do: "The other replicas continue to serve clients. Check the disk (dmesg, smartctl), then restart the broker if the disk is healthy, or remove it with ./dure broker decommission."
          procedure: "docs/operate/failures.md#disk-errors"
      - alert: DureBrokerDegraded
        expr: dure_degraded == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The component {{ $labels.component }} of {{ $labels.instance }} does not work"
          what_to_do: "The broker continues without it. ./dure doctor shows the effect, the cause and the remedy."
          procedure: "docs/operate/failures.md#degraded-broker"
      - alert: DureDiskNearlyFull
        expr: dure_disk_free_bytes / dure_disk_total_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has less than 10% free disk space"
          what_to_do: "Reduce the retention of the largest topics, delete unused topics, or add disk space."
          procedure: "docs/operate/troubleshooting.md#a-disk-fills"
      - alert: DureDiskFilling
        expr: min by (job, broker) (dure_disk_full_seconds) < 24 * 3600
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the disk of broker {{ $labels.broker }} will be full within a day, before retention limits it"
          what_to_do: "Reduce the retention of the topics that grow fastest, or add disk space."
          procedure: "docs/operate/troubleshooting.md#a-disk-fills"
      - alert: DureLossCannotBeRepaired
        expr: max by (job, loss) (dure_repair_shortfall_bytes) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "after the loss of a {{ $labels.loss }}, its replicas would not fit on the other disks"
          what_to_do: "Add a broker or disk space, or reduce the retention of the largest topics. ./dure doctor shows how much is lacking."
          procedure: "docs/operate/balancing.md#warnings"
      - alert: DureReplicasWaitForSpace
        expr: max by (job) (dure_replicas_waiting_for_space) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replicas cannot be restored or moved, because no disk has room for them"
          what_to_do: "Restart an offline broker, add a broker or disk space, or reduce the retention of the largest topics."
          procedure: "docs/operate/balancing.md#warnings"
      - alert: DureTopicFillsDisk
        expr: deriv(dure_topic_size_bytes[1h]) * 6 * 3600 > on (job, instance) group_left dure_disk_free_bytes
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "topic {{ $labels.topic }} will fill the disk of {{ $labels.instance }} within six hours if it keeps growing"
          what_to_do: "Unless its retention applies before then, limit it with ./dure config set topic {{ $labels.topic }} retention.bytes=SIZE, or add disk space. ./dure topic producers {{ $labels.topic }} shows its clients."
          procedure: "docs/operate/troubleshooting.md#a-disk-fills"
      - alert: DureCommitSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(dure_commit_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "p99 commit latency is {{ $value }} s"
          what_to_do: "A majority of the disks are slow. Check dure_flush_seconds on each broker."
          procedure: "docs/operate/troubleshooting.md#writes-are-slow"
      - alert: DureAppendsRefused
        expr: sum(rate(dure_appends_refused_total[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} batches per second are rejected"
          what_to_do: "Producers retry most rejected batches. If this persists, run ./dure doctor to check for partitions without a majority of replicas."
          procedure: "docs/operate/troubleshooting.md#writes-time-out"
      - alert: DureGroupStuck
        expr: dure_group_lag_seconds > 300 and delta(dure_group_lag_seconds[5m]) >= 290
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "group {{ $labels.group }} is not making progress: its oldest unconsumed record is {{ $value }} s old"
          what_to_do: "The group has no active members, or a member is stuck on a record. ./dure group describe {{ $labels.group }} shows the assignments."
          procedure: "docs/operate/troubleshooting.md#a-group-is-stuck"
      - alert: DureGroupFallingBehind
        expr: dure_topic_lag_seconds > 600 and delta(dure_topic_lag_records[10m]) > 0 and delta(dure_topic_lag_seconds[10m]) > 0 < 540
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "group {{ $labels.group }} reads topic {{ $labels.topic }} more slowly than it is written, and is {{ $value }} s behind"
          what_to_do: "Add members to the group, or make their processing faster. A consumer group uses at most one member for each partition."
          procedure: "docs/operate/troubleshooting.md#a-group-is-stuck"
      - alert: DureDeadLettersStuck
        expr: max by (group) (dure_queue_archiving_records) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} dead letters of share group {{ $labels.group }} have not been written"
          what_to_do: "The records are kept until their dead letters are committed. Check that the dead-letter topic exists and has leaders; ./dure doctor shows the cause."
          procedure: "docs/operate/troubleshooting.md#a-queue-is-stuck"
      - alert: DureQueueRecordsDeleted
        expr: max by (group) (dure_queue_deleted_records_total) - max by (group) (max_over_time(dure_queue_deleted_records_total[15m] offset 15m)) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} records were deleted before share group {{ $labels.group }} completed them"
          what_to_do: "Increase the retention of the group's topics, or add consumers so that the group keeps up."
          procedure: "docs/develop/queues.md#retention"
      - alert: DureMirrorStopped
        expr: max by (mirror) (dure_mirror_partitions_stopped) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions of mirror {{ $labels.mirror }} have stopped"
          what_to_do: "They do not resume by themselves. ./dure mirror status {{ $labels.mirror }} shows the cause and the options."
          procedure: "docs/reference/mirror.md#stopped-partitions"
      - alert: DureMirrorWaiting
        expr: max by (mirror) (dure_mirror_source_unreachable + dure_mirror_partitions_waiting) > 0 unless on (mirror) dure_mirror_paused == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "mirror {{ $labels.mirror }} cannot copy from its source, and its lag is unknown"
          what_to_do: "./dure mirror status {{ $labels.mirror }} shows the cause. If the source is lost, run ./dure mirror failover {{ $labels.mirror }}."
          procedure: "docs/operate/troubleshooting.md#a-mirror-is-behind"
      - alert: DureMirrorBehind
        expr: max by (mirror) (dure_mirror_lag_seconds) > 300 or max by (mirror) (dure_mirror_group_offsets_age_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the records or group offsets of mirror {{ $labels.mirror }} are {{ $value }} s behind the source"
          what_to_do: "A failover would lose this much. This is expected during the initial copy; otherwise, see ./dure mirror status {{ $labels.mirror }}."
          procedure: "docs/operate/troubleshooting.md#a-mirror-is-behind"
      - alert: DureMirrorSourceAhead
        expr: max by (mirror) (dure_mirror_source_ahead_records) > 0
        labels: {severity: critical}
        annotations:
          summary: "the source of mirror {{ $labels.mirror }} has {{ $value }} offsets that are missing from topics that were switched"
          what_to_do: "A producer still writes to the source, or the records were not copied before a failover. ./dure mirror status {{ $labels.mirror }} lists the partitions."
          procedure: "docs/reference/mirror.md#after-the-switch"
      - alert: DureBackupOld
        expr: max(dure_backup_interval_seconds) unless max(dure_backup_point_age_seconds) <= 3 * max(dure_backup_interval_seconds)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "the backup has no recent restore point"
          what_to_do: "This is expected during the first upload; otherwise, ./dure backup status shows the cause."
          procedure: "docs/data/backup.md#problems"
      - alert: DureBackupFailing
        expr: max(dure_backup_failing) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "restore points cannot be taken or expired"
          what_to_do: "./dure backup status shows the cause."
          procedure: "docs/data/backup.md#problems"
      - alert: DureRecordsUnreadable
        expr: max(dure_backup_unreadable_ranges) > 0
        labels: {severity: critical}
        annotations:
          summary: "consumers cannot read {{ $value }} ranges of tiered records, because objects are missing or damaged"
          what_to_do: "./dure backup status names the objects. Put them back, or give up their records with ./dure backup accept-damage."
          procedure: "docs/data/backup.md#repairing-or-accepting-damage"
      - alert: DureBackupDamaged
        expr: max(dure_backup_damaged_ranges) > 0 unless max(dure_backup_unreadable_ranges) == max(dure_backup_damaged_ranges)
        labels: {severity: warning}
        annotations:
          summary: "restore points lack {{ $value }} ranges of offsets, because objects are missing or damaged"
          what_to_do: "./dure backup status names the objects. Put them back, or run ./dure backup accept-damage."
          procedure: "docs/data/backup.md#repairing-or-accepting-damage"
      - alert: DureBackupIncomplete
        expr: max(dure_backup_missing_points) > 0 or max(dure_backup_unavailable_topics) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "restore points have disappeared, or the newest one omits an unavailable topic"
          what_to_do: "./dure backup status shows which. Check the store's lifecycle rules, or recover the topic's partitions."
          procedure: "docs/data/backup.md#problems"
      - alert: DureBackupUnchecked
        expr: >-
          max(dure_backup_check_failing) > 0 or (max(dure_backup_point_age_seconds)
          unless max(dure_backup_check_age_seconds) <= 6 * 3600 + 3 * max(dure_backup_interval_seconds))
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the backup is not being checked for missing objects, so damage is unknown"
          what_to_do: "./dure backup status shows the cause."
          procedure: "docs/data/backup.md#checking-the-backup"
      - alert: DureBackupPurgePending
        expr: max(dure_backup_pending_purges) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the backup still has the records of {{ $value }} purged topics"
          what_to_do: "./dure backup status shows why they are not deleted."
          procedure: "docs/data/backup.md#expiry"
      - alert: DureRestoreFailing
        expr: max(dure_restore_failing) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "a restore is failing, and its topics are unavailable"
          what_to_do: "./dure backup status shows the cause. ./dure backup restore --cancel ends the restore."
          procedure: "docs/data/restore-backup.md#watching-or-canceling-a-restore"
      - alert: DureTieredStorageFailing
        expr: max(dure_tiered_failing_partitions) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "records in tiered storage cannot be verified, expired or read"
          what_to_do: "./dure topic describe shows the cause. The disks may fill, and consumers may wait."
          procedure: "docs/data/tiered-storage.md#when-the-object-store-fails"
      - alert: DureTeamStorageNearlyFull
        expr: max by (team) (dure_team_stored_bytes / dure_team_storage_limit_bytes) >= 0.8 < 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "team {{ $labels.team }} uses more than four fifths of its storage limit"
          what_to_do: "Shorten the retention of its topics, or raise the limit. ./dure team show lists its largest topics."
          procedure: "docs/secure/teams.md#storage"
      - alert: DureTeamStorageFull
        expr: max by (team) (dure_team_stored_bytes / dure_team_storage_limit_bytes) >= 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "team {{ $labels.team }} has reached its storage limit, so its writes are rejected"
          what_to_do: "Shorten the retention of its topics, truncate or delete one, or raise the limit. Writes resume automatically."
          procedure: "docs/secure/teams.md#storage"
      - alert: DureTeamPartitionsNearLimit
        expr: max by (team) (dure_team_partitions / dure_team_partition_limit) >= 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "team {{ $labels.team }} uses nine tenths of its partitions or more"
          what_to_do: "At the limit, it cannot create topics or add partitions. Delete unused topics, or raise the limit."
          procedure: "docs/secure/teams.md#limits"
      - alert: DureLoginsFailing
        expr: sum by (user) (increase(dure_user_failed_logins_total[5m])) > 5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "logins of user {{ $labels.user }} keep failing"
          what_to_do: "./dure client list shows the addresses. Give these clients the current password, or block them if they are not yours."
          procedure: "docs/operate/troubleshooting.md#a-login-or-a-permission-fails"
      - alert: DureCertificateExpiring
        expr: dure_certificate_expires_seconds < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.instance }} expires within two weeks"
          what_to_do: "Replace it, because clients and brokers reject an expired certificate. A generated one should have been renewed; check the log of the broker."
          procedure: "docs/secure/tls.md#replacing-certificates"
