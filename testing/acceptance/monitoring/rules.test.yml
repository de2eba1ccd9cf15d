# Unit tests for promtool. Each injects one fault into a healthy broker; only the matching rule must fire, after its
# hold time.
rule_files: [alerts.yml]
evaluation_interval: 10s
tests:
  - name: healthy cluster
    interval: 10s
    input_series:
      - {series: 'up{job="dure", instance="a"}', values: '1x80'}
      - {series: 'dure_ready{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="b"}', values: '0x80'}
      - {series: 'dure_partitions_offline{instance="a"}', values: '0x80'}
      - {series: 'dure_partitions_under_replicated{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_low{instance="a"}', values: '0x80'}
      - {series: 'dure_replicas_failed{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_free_bytes{instance="a"}', values: '50x80'}
      - {series: 'dure_disk_total_bytes{instance="a"}', values: '100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="0.1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="+Inf"}', values: '0+100x80'}
      - {series: 'dure_appends_refused_total{instance="a"}', values: '0x80'}
      - {series: 'dure_group_lag_seconds{instance="a", group="readers"}', values: '2x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
  - name: an offline partition from minute 2
    interval: 10s
    input_series:
      - {series: 'up{job="dure", instance="a"}', values: '1x80'}
      - {series: 'dure_ready{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="b"}', values: '0x80'}
      - {series: 'dure_partitions_offline{instance="a"}', values: '0x11 3x68'}
      - {series: 'dure_partitions_under_replicated{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_low{instance="a"}', values: '0x80'}
      - {series: 'dure_replicas_failed{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_free_bytes{instance="a"}', values: '50x80'}
      - {series: 'dure_disk_total_bytes{instance="a"}', values: '100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="0.1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="+Inf"}', values: '0+100x80'}
      - {series: 'dure_appends_refused_total{instance="a"}', values: '0x80'}
      - {series: 'dure_group_lag_seconds{instance="a", group="readers"}', values: '2x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m20s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m40s
        exp_samples:
          - {labels: '{alertname="DurePartitionsOffline"}', value: 1}
  - name: no controller from minute 2
    interval: 10s
    input_series:
      - {series: 'up{job="dure", instance="a"}', values: '1x80'}
      - {series: 'dure_ready{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="a"}', values: '1x11 0x68'}
      - {series: 'dure_controller{instance="b"}', values: '0x80'}
      - {series: 'dure_partitions_offline{instance="a"}', values: '0x80'}
      - {series: 'dure_partitions_under_replicated{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_low{instance="a"}', values: '0x80'}
      - {series: 'dure_replicas_failed{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_free_bytes{instance="a"}', values: '50x80'}
      - {series: 'dure_disk_total_bytes{instance="a"}', values: '100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="0.1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="+Inf"}', values: '0+100x80'}
      - {series: 'dure_appends_refused_total{instance="a"}', values: '0x80'}
      - {series: 'dure_group_lag_seconds{instance="a", group="readers"}', values: '2x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m20s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m40s
        exp_samples:
          - {labels: '{alertname="DureNoController"}', value: 1}
  - name: a second controller from minute 2
    interval: 10s
    input_series:
      - {series: 'up{job="dure", instance="a"}', values: '1x80'}
      - {series: 'dure_ready{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="b"}', values: '0x11 1x68'}
      - {series: 'dure_partitions_offline{instance="a"}', values: '0x80'}
      - {series: 'dure_partitions_under_replicated{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_low{instance="a"}', values: '0x80'}
      - {series: 'dure_replicas_failed{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_free_bytes{instance="a"}', values: '50x80'}
      - {series: 'dure_disk_total_bytes{instance="a"}', values: '100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="0.1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="+Inf"}', values: '0+100x80'}
      - {series: 'dure_appends_refused_total{instance="a"}', values: '0x80'}
      - {series: 'dure_group_lag_seconds{instance="a", group="readers"}', values: '2x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m20s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m40s
        exp_samples:
          - {labels: '{alertname="DureNoController"}', value: 1}
  - name: a broker is down from minute 2
    interval: 10s
    input_series:
      - {series: 'up{job="dure", instance="a"}', values: '1x11 0x68'}
      - {series: 'dure_ready{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="b"}', values: '0x80'}
      - {series: 'dure_partitions_offline{instance="a"}', values: '0x80'}
      - {series: 'dure_partitions_under_replicated{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_low{instance="a"}', values: '0x80'}
      - {series: 'dure_replicas_failed{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_free_bytes{instance="a"}', values: '50x80'}
      - {series: 'dure_disk_total_bytes{instance="a"}', values: '100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="0.1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="+Inf"}', values: '0+100x80'}
      - {series: 'dure_appends_refused_total{instance="a"}', values: '0x80'}
      - {series: 'dure_group_lag_seconds{instance="a", group="readers"}', values: '2x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m10s
        exp_samples:
          - {labels: '{alertname="DureBrokerDown"}', value: 1}
  - name: a broker is not ready from minute 2
    interval: 10s
    input_series:
      - {series: 'up{job="dure", instance="a"}', values: '1x80'}
      - {series: 'dure_ready{instance="a"}', values: '1x11 0x68'}
      - {series: 'dure_controller{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="b"}', values: '0x80'}
      - {series: 'dure_partitions_offline{instance="a"}', values: '0x80'}
      - {series: 'dure_partitions_under_replicated{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_low{instance="a"}', values: '0x80'}
      - {series: 'dure_replicas_failed{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_free_bytes{instance="a"}', values: '50x80'}
      - {series: 'dure_disk_total_bytes{instance="a"}', values: '100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="0.1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="+Inf"}', values: '0+100x80'}
      - {series: 'dure_appends_refused_total{instance="a"}', values: '0x80'}
      - {series: 'dure_group_lag_seconds{instance="a", group="readers"}', values: '2x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m10s
        exp_samples:
          - {labels: '{alertname="DureBrokerDown"}', value: 1}
  - name: a replica is out of sync from minute 2
    interval: 10s
    input_series:
      - {series: 'up{job="dure", instance="a"}', values: '1x80'}
      - {series: 'dure_ready{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="b"}', values: '0x80'}
      - {series: 'dure_partitions_offline{instance="a"}', values: '0x80'}
      - {series: 'dure_partitions_under_replicated{instance="a"}', values: '0x11 1x68'}
      - {series: 'dure_disk_low{instance="a"}', values: '0x80'}
      - {series: 'dure_replicas_failed{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_free_bytes{instance="a"}', values: '50x80'}
      - {series: 'dure_disk_total_bytes{instance="a"}', values: '100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="0.1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="+Inf"}', values: '0+100x80'}
      - {series: 'dure_appends_refused_total{instance="a"}', values: '0x80'}
      - {series: 'dure_group_lag_seconds{instance="a", group="readers"}', values: '2x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m10s
        exp_samples:
          - {labels: '{alertname="DureUnderReplicated"}', value: 1}
  - name: low disk space blocks writes from minute 2
    interval: 10s
    input_series:
      - {series: 'up{job="dure", instance="a"}', values: '1x80'}
      - {series: 'dure_ready{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="b"}', values: '0x80'}
      - {series: 'dure_partitions_offline{instance="a"}', values: '0x80'}
      - {series: 'dure_partitions_under_replicated{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_low{instance="a"}', values: '0x11 1x68'}
      - {series: 'dure_replicas_failed{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_free_bytes{instance="a"}', values: '50x80'}
      - {series: 'dure_disk_total_bytes{instance="a"}', values: '100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="0.1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="+Inf"}', values: '0+100x80'}
      - {series: 'dure_appends_refused_total{instance="a"}', values: '0x80'}
      - {series: 'dure_group_lag_seconds{instance="a", group="readers"}', values: '2x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m20s
        exp_samples:
          - {labels: '{alertname="DureDiskLow"}', value: 1}
  - name: a disk error fails replicas in minute 2
    interval: 10s
    input_series:
      - {series: 'up{job="dure", instance="a"}', values: '1x80'}
      - {series: 'dure_ready{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="b"}', values: '0x80'}
      - {series: 'dure_partitions_offline{instance="a"}', values: '0x80'}
      - {series: 'dure_partitions_under_replicated{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_low{instance="a"}', values: '0x80'}
      - {series: 'dure_replicas_failed{instance="a"}', values: '0x11 2x68'}
      - {series: 'dure_disk_free_bytes{instance="a"}', values: '50x80'}
      - {series: 'dure_disk_total_bytes{instance="a"}', values: '100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="0.1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="+Inf"}', values: '0+100x80'}
      - {series: 'dure_appends_refused_total{instance="a"}', values: '0x80'}
      - {series: 'dure_group_lag_seconds{instance="a", group="readers"}', values: '2x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="DureReplicaFailed"}', value: 1}
  - name: a degraded journal from minute 2
    interval: 10s
    input_series:
      - {series: 'dure_degraded{instance="a", component="journal"}', values: '0x11 1x68'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname="DureBrokerDegraded"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="DureBrokerDegraded"}', value: 1}
  - name: less than 10% free disk space from minute 2
    interval: 10s
    input_series:
      - {series: 'up{job="dure", instance="a"}', values: '1x80'}
      - {series: 'dure_ready{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="b"}', values: '0x80'}
      - {series: 'dure_partitions_offline{instance="a"}', values: '0x80'}
      - {series: 'dure_partitions_under_replicated{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_low{instance="a"}', values: '0x80'}
      - {series: 'dure_replicas_failed{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_free_bytes{instance="a"}', values: '50x11 9x68'}
      - {series: 'dure_disk_total_bytes{instance="a"}', values: '100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="0.1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="+Inf"}', values: '0+100x80'}
      - {series: 'dure_appends_refused_total{instance="a"}', values: '0x80'}
      - {series: 'dure_group_lag_seconds{instance="a", group="readers"}', values: '2x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m10s
        exp_samples:
          - {labels: '{alertname="DureDiskNearlyFull"}', value: 1}
  - name: commits take up to a second
    interval: 10s
    input_series:
      - {series: 'up{job="dure", instance="a"}', values: '1x80'}
      - {series: 'dure_ready{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="b"}', values: '0x80'}
      - {series: 'dure_partitions_offline{instance="a"}', values: '0x80'}
      - {series: 'dure_partitions_under_replicated{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_low{instance="a"}', values: '0x80'}
      - {series: 'dure_replicas_failed{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_free_bytes{instance="a"}', values: '50x80'}
      - {series: 'dure_disk_total_bytes{instance="a"}', values: '100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="0.1"}', values: '0x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="+Inf"}', values: '0+100x80'}
      - {series: 'dure_appends_refused_total{instance="a"}', values: '0x80'}
      - {series: 'dure_group_lag_seconds{instance="a", group="readers"}', values: '2x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="DureCommitSlow"}', value: 1}
  - name: batches are rejected
    interval: 10s
    input_series:
      - {series: 'up{job="dure", instance="a"}', values: '1x80'}
      - {series: 'dure_ready{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="b"}', values: '0x80'}
      - {series: 'dure_partitions_offline{instance="a"}', values: '0x80'}
      - {series: 'dure_partitions_under_replicated{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_low{instance="a"}', values: '0x80'}
      - {series: 'dure_replicas_failed{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_free_bytes{instance="a"}', values: '50x80'}
      - {series: 'dure_disk_total_bytes{instance="a"}', values: '100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="0.1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="+Inf"}', values: '0+100x80'}
      - {series: 'dure_appends_refused_total{instance="a"}', values: '0+100x80'}
      - {series: 'dure_group_lag_seconds{instance="a", group="readers"}', values: '2x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="DureAppendsRefused"}', value: 1}
  - name: a group stops consuming
    interval: 10s
    input_series:
      - {series: 'up{job="dure", instance="a"}', values: '1x80'}
      - {series: 'dure_ready{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="a"}', values: '1x80'}
      - {series: 'dure_controller{instance="b"}', values: '0x80'}
      - {series: 'dure_partitions_offline{instance="a"}', values: '0x80'}
      - {series: 'dure_partitions_under_replicated{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_low{instance="a"}', values: '0x80'}
      - {series: 'dure_replicas_failed{instance="a"}', values: '0x80'}
      - {series: 'dure_disk_free_bytes{instance="a"}', values: '50x80'}
      - {series: 'dure_disk_total_bytes{instance="a"}', values: '100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="0.1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="1"}', values: '0+100x80'}
      - {series: 'dure_commit_seconds_bucket{instance="a", le="+Inf"}', values: '0+100x80'}
      - {series: 'dure_appends_refused_total{instance="a"}', values: '0x80'}
      - {series: 'dure_group_lag_seconds{instance="a", group="readers"}', values: '0+10x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m30s
        exp_samples:
          - {labels: '{alertname="DureGroupStuck"}', value: 1}
  - name: dead letters cannot be written
    interval: 1m
    input_series:
      - {series: 'dure_queue_archiving_records{instance="a", group="stuck"}', values: '2x20'}
      - {series: 'dure_queue_archiving_records{instance="a", group="brief"}', values: '2x4 0x15'}
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="DureDeadLettersStuck", group="stuck"}', value: 1}
  - name: records of a share group are deleted after its coordinator has moved
    interval: 1m
    input_series:
      - {series: 'dure_queue_deleted_records_total{instance="a", group="workers"}', values: '3x19 stale'}
      - {series: 'dure_queue_deleted_records_total{instance="b", group="workers"}', values: '_x20 3x9 8x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 28m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 32m
        exp_samples:
          - {labels: '{alertname="DureQueueRecordsDeleted"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples: []
  - name: mirrors are stopped, cut off, paused, behind and overtaken
    interval: 1m
    input_series:
      - {series: 'dure_mirror_partitions_stopped{instance="a", mirror="stopped"}', values: '1x10'}
      - {series: 'dure_mirror_source_unreachable{instance="a", mirror="cut"}', values: '1x10'}
      - {series: 'dure_mirror_partitions_waiting{instance="a", mirror="cut"}', values: '0x10'}
      - {series: 'dure_mirror_paused{instance="a", mirror="cut"}', values: '0x10'}
      - {series: 'dure_mirror_source_unreachable{instance="a", mirror="paused"}', values: '1x10'}
      - {series: 'dure_mirror_partitions_waiting{instance="a", mirror="paused"}', values: '0x10'}
      - {series: 'dure_mirror_paused{instance="a", mirror="paused"}', values: '1x10'}
      - {series: 'dure_mirror_lag_seconds{instance="a", mirror="behind"}', values: '400+60x10'}
      - {series: 'dure_mirror_lag_seconds{instance="a", mirror="healthy"}', values: '1x10'}
      - {series: 'dure_mirror_group_offsets_age_seconds{instance="a", mirror="healthy"}', values: '4x10'}
      - {series: 'dure_mirror_source_ahead_records{instance="a", mirror="healthy"}', values: '0x10'}
      - {series: 'dure_mirror_source_ahead_records{instance="a", mirror="overtaken"}', values: '3x10'}
    promql_expr_test:
      - expr: count by (alertname, mirror) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="DureMirrorStopped", mirror="stopped"}', value: 1}
          - {labels: '{alertname="DureMirrorWaiting", mirror="cut"}', value: 1}
          - {labels: '{alertname="DureMirrorBehind", mirror="behind"}', value: 1}
          - {labels: '{alertname="DureMirrorSourceAhead", mirror="overtaken"}', value: 1}
  - name: a backup is recent
    interval: 1m
    input_series:
      - {series: 'dure_backup_interval_seconds{instance="a"}', values: '300x20'}
      - {series: 'dure_backup_point_age_seconds{instance="a"}', values: '200x20'}
      - {series: 'dure_backup_failing{instance="a"}', values: '0x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples: []
  - name: a backup is old
    interval: 1m
    input_series:
      - {series: 'dure_backup_interval_seconds{instance="a"}', values: '300x20'}
      - {series: 'dure_backup_point_age_seconds{instance="a"}', values: '600+60x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="DureBackupOld"}', value: 1}
  - name: a backup has never succeeded
    interval: 1m
    input_series:
      - {series: 'dure_backup_interval_seconds{instance="a"}', values: '300x20'}
      - {series: 'dure_backup_failing{instance="a"}', values: '1x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="DureBackupOld"}', value: 1}
          - {labels: '{alertname="DureBackupFailing"}', value: 1}
  - name: an old restore point, a failing backup and a failing tiered partition
    interval: 10s
    input_series:
      - {series: 'up{job="dure", instance="a"}', values: '1x100'}
      - {series: 'dure_controller{instance="a"}', values: '1x100'}
      - {series: 'dure_backup_interval_seconds{instance="a"}', values: '300x100'}
      - {series: 'dure_backup_point_age_seconds{instance="a"}', values: '901+10x100'}
      - {series: 'dure_backup_failing{instance="a"}', values: '1x100'}
      - {series: 'dure_tiered_failing_partitions{instance="a"}', values: '2x100'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="DureBackupOld"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="DureBackupOld"}', value: 1}
          - {labels: '{alertname="DureBackupFailing"}', value: 1}
          - {labels: '{alertname="DureTieredStorageFailing"}', value: 1}
  - name: a checked backup that still needs another location
    interval: 1m
    input_series:
      - {series: 'dure_backup_interval_seconds{instance="a"}', values: '300x70'}
      - {series: 'dure_backup_point_age_seconds{instance="a"}', values: '200x70'}
      - {series: 'dure_backup_check_age_seconds{instance="a"}', values: '3600x70'}
      - {series: 'dure_backup_check_failing{instance="a"}', values: '0x70'}
      - {series: 'dure_backup_damaged_ranges{instance="a"}', values: '0x70'}
      - {series: 'dure_backup_unreadable_ranges{instance="a"}', values: '0x70'}
      - {series: 'dure_backup_other_location_bytes{instance="a"}', values: '1000x70'}
      - {series: 'dure_backup_pending_purges{instance="a"}', values: '0x70'}
      - {series: 'dure_restore_failing{instance="a"}', values: '0x70'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples: []
  - name: a backup has never been checked
    interval: 1m
    input_series:
      - {series: 'dure_backup_interval_seconds{instance="a"}', values: '300x70'}
      - {series: 'dure_backup_point_age_seconds{instance="a"}', values: '200x70'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="DureBackupUnchecked"}', value: 1}
  - name: the last check of a backup is old
    interval: 1m
    input_series:
      - {series: 'dure_backup_interval_seconds{instance="a"}', values: '300x70'}
      - {series: 'dure_backup_point_age_seconds{instance="a"}', values: '200x70'}
      - {series: 'dure_backup_check_age_seconds{instance="a"}', values: '30000+60x70'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="DureBackupUnchecked"}', value: 1}
  - name: tiered records are lost, and from minute 6 also objects of restore points
    interval: 1m
    input_series:
      - {series: 'dure_backup_damaged_ranges{instance="a"}', values: '1x5 2x5'}
      - {series: 'dure_backup_unreadable_ranges{instance="a"}', values: '1x11'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="DureRecordsUnreadable"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="DureRecordsUnreadable"}', value: 1}
          - {labels: '{alertname="DureBackupDamaged"}', value: 1}
  - name: a point that omits a topic
    interval: 1m
    input_series:
      - {series: 'dure_backup_missing_points{instance="a"}', values: '0x20'}
      - {series: 'dure_backup_unavailable_topics{instance="a"}', values: '1x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="DureBackupIncomplete"}', value: 1}
  - name: a failing restore, a failing check and a pending purge
    interval: 1m
    input_series:
      - {series: 'dure_restore_failing{instance="a"}', values: '1x70'}
      - {series: 'dure_backup_check_failing{instance="a"}', values: '1x70'}
      - {series: 'dure_backup_pending_purges{instance="a"}', values: '1x70'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="DureRestoreFailing"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="DureRestoreFailing"}', value: 1}
          - {labels: '{alertname="DureBackupUnchecked"}', value: 1}
          - {labels: '{alertname="DureBackupPurgePending"}', value: 1}
  - name: a link that is broken in one direction from minute 2, and an offline broker
    interval: 10s
    input_series:
      - {series: 'dure_brokers{instance="a"}', values: '3x80'}
      - {series: 'dure_brokers_live{instance="a"}', values: '1x80'}
      - {series: 'dure_peer_connected{instance="a", peer="2", direction="out"}', values: '1x11 0x68'}
      - {series: 'dure_peer_connected{instance="a", peer="2", direction="in"}', values: '1x80'}
      - {series: 'dure_peer_connected{instance="a", peer="3", direction="out"}', values: '0x80'}
      - {series: 'dure_peer_connected{instance="a", peer="3", direction="in"}', values: '0x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m10s
        exp_samples:
          - {labels: '{alertname="DureLinkBroken"}', value: 1}
  - name: a link between live brokers that is broken in both directions
    interval: 10s
    input_series:
      - {series: 'dure_brokers{instance="a"}', values: '3x80'}
      - {series: 'dure_brokers_live{instance="a"}', values: '3x80'}
      - {series: 'dure_peer_connected{instance="a", peer="2", direction="out"}', values: '0x80'}
      - {series: 'dure_peer_connected{instance="a", peer="2", direction="in"}', values: '0x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m10s
        exp_samples:
          - {labels: '{alertname="DureLinkBroken"}', value: 2}
  - name: one topic grows fast enough to fill the disk
    interval: 1m
    input_series:
      - {series: 'dure_disk_free_bytes{job="dure", instance="a"}', values: '1000x60'}
      - {series: 'dure_topic_size_bytes{job="dure", instance="a", topic="fast"}', values: '0+5x60'}
      - {series: 'dure_topic_size_bytes{job="dure", instance="a", topic="slow"}', values: '0+2x60'}
      - {series: 'dure_topic_size_bytes{job="dure", instance="a", topic="large"}', values: '90000x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname, topic) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="DureTopicFillsDisk", topic="fast"}', value: 1}]
  - name: one group falls behind, one catches up, and one has stopped
    interval: 1m
    input_series:
      - {series: 'dure_topic_lag_records{instance="a", group="slow", topic="t"}', values: '100+50x60'}
      - {series: 'dure_topic_lag_seconds{instance="a", group="slow", topic="t"}', values: '700+20x60'}
      - {series: 'dure_topic_lag_records{instance="a", group="recovering", topic="t"}', values: '9000-50x60'}
      - {series: 'dure_topic_lag_seconds{instance="a", group="recovering", topic="t"}', values: '3000-20x60'}
      - {series: 'dure_topic_lag_records{instance="a", group="stopped", topic="t"}', values: '100+90x60'}
      - {series: 'dure_topic_lag_seconds{instance="a", group="stopped", topic="t"}', values: '700+60x60'}
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="DureGroupFallingBehind", group="slow"}', value: 1}]
  - name: the disks lack space for a repair, and one is filling
    interval: 1m
    input_series:
      - {series: 'dure_replicas_waiting_for_space{instance="a"}', values: '3x60'}
      - {series: 'dure_repair_shortfall_bytes{instance="a", loss="broker"}', values: '0x60'}
      - {series: 'dure_repair_shortfall_bytes{instance="a", loss="rack"}', values: '5000x60'}
      - {series: 'dure_disk_full_seconds{instance="a", broker="1"}', values: '50000-60x60'}
      - {series: 'dure_disk_full_seconds{instance="a", broker="2"}', values: '500000-60x60'}
    promql_expr_test:
      - expr: count by (alertname, loss, broker) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="DureReplicasWaitForSpace"}', value: 1}
          - {labels: '{alertname="DureLossCannotBeRepaired", loss="rack"}', value: 1}
          - {labels: '{alertname="DureDiskFilling", broker="1"}', value: 1}
  - name: one team is near its limits, one is full, and one has room
    interval: 1m
    input_series:
      - {series: 'dure_team_stored_bytes{instance="a", team="near"}', values: '85x60'}
      - {series: 'dure_team_stored_bytes{instance="a", team="full"}', values: '101x60'}
      - {series: 'dure_team_stored_bytes{instance="a", team="roomy"}', values: '79x60'}
      - {series: 'dure_team_stored_bytes{instance="a", team="unlimited"}', values: '900x60'}
      - {series: 'dure_team_storage_limit_bytes{instance="a", team="near"}', values: '100x60'}
      - {series: 'dure_team_storage_limit_bytes{instance="a", team="full"}', values: '100x60'}
      - {series: 'dure_team_storage_limit_bytes{instance="a", team="roomy"}', values: '100x60'}
      - {series: 'dure_team_partitions{instance="a", team="near"}', values: '9x60'}
      - {series: 'dure_team_partitions{instance="a", team="roomy"}', values: '8x60'}
      - {series: 'dure_team_partition_limit{instance="a", team="near"}', values: '10x60'}
      - {series: 'dure_team_partition_limit{instance="a", team="roomy"}', values: '10x60'}
    promql_expr_test:
      - expr: count by (alertname, team) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="DureTeamStorageNearlyFull", team="near"}', value: 1}
          - {labels: '{alertname="DureTeamPartitionsNearLimit", team="near"}', value: 1}
          - {labels: '{alertname="DureTeamStorageFull", team="full"}', value: 1}
  - name: one user keeps failing to log in, one has mistyped, and a certificate expires
    interval: 1m
    input_series:
      - {series: 'dure_user_failed_logins_total{instance="a", user="stale"}', values: '0+6x90'}
      - {series: 'dure_user_failed_logins_total{instance="a", user="ann"}', values: '0x60 8x30'}
      - {series: 'dure_certificate_expires_seconds{instance="a"}', values: '600000-60x90'}
      - {series: 'dure_certificate_expires_seconds{instance="b"}', values: '9000000-60x90'}
    promql_expr_test:
      - expr: count by (alertname, user, instance) (ALERTS{alertstate="firing"})
        eval_time: 64m
        exp_samples:
          - {labels: '{alertname="DureLoginsFailing", user="stale"}', value: 1}
          - {labels: '{alertname="DureCertificateExpiring", instance="a"}', value: 1}
