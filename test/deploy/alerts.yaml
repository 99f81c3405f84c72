# For `promtool test rules`: checks that each alert fires when it should, and not earlier or for other series.
rule_files: [../../deploy/monitoring/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: two workers report the same approval request, and one alert fires after 15 minutes
    interval: 1m
    input_series:
      # The approval request opened 10 minutes after the epoch.
      - series: 'cpr_gate_opened_timestamp_seconds{cluster="prod", instance="a"}'
        values: '_x10 600x30'
      - series: 'cpr_gate_opened_timestamp_seconds{cluster="prod", instance="b"}'
        values: '_x10 600x30'
    alert_rule_test:
      - { eval_time: 24m, alertname: CprGateWaits }
      - eval_time: 26m
        alertname: CprGateWaits
        exp_alerts:
          - exp_labels: { cluster: prod, severity: critical }
            exp_annotations:
              summary: 'prod: a plan has been waiting for approval for 16m 0s'
              description: 'The control plane stays broken until the plan is approved or rejected. Run: cpr status prod'

  - name: a run is blocked
    interval: 1m
    input_series:
      - { series: 'cpr_run_blocked_timestamp_seconds{cluster="prod"}', values: '60x30' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="CprRunBlocked"}', eval_time: 5m }
      - expr: ALERTS{alertname="CprRunBlocked"}
        eval_time: 7m
        exp_samples:
          - labels: 'ALERTS{alertname="CprRunBlocked", alertstate="firing", cluster="prod", severity="critical"}'
            value: 1

  - name: the only worker disappears, then another serves only one of the two clusters
    interval: 1m
    input_series:
      - { series: 'cpr_worker_ready{job="cpr", instance="a"}', values: '1x10 _x60' }
      - { series: 'cpr_cluster_served{job="cpr", instance="a", cluster="east"}', values: '1x10 _x60' }
      - { series: 'cpr_cluster_served{job="cpr", instance="a", cluster="west"}', values: '1x10 _x60' }
      - { series: 'cpr_worker_ready{job="cpr", instance="b"}', values: '_x29 1x30' }
      - { series: 'cpr_cluster_served{job="cpr", instance="b", cluster="east"}', values: '_x29 1x30' }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 10m }
      - expr: ALERTS{alertstate="firing"}
        eval_time: 25m
        exp_samples:
          - { labels: 'ALERTS{alertname="CprNoWorker", alertstate="firing", severity="critical"}', value: 1 }
      - expr: ALERTS{alertstate="firing"}
        eval_time: 40m
        exp_samples:
          - labels: 'ALERTS{alertname="CprClusterNotServed", alertstate="firing", cluster="west", severity="critical"}'
            value: 1

  - name: a worker that is waiting for Temporal does not count as ready
    interval: 1m
    input_series:
      - { series: 'cpr_worker_ready{job="cpr", instance="a"}', values: '1x10 0x60' }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - { labels: 'ALERTS{alertname="CprNoWorker", alertstate="firing", severity="critical"}', value: 1 }

  - name: health checks stop completing for one cluster, are paused for another, and a practice cluster has none
    interval: 1m
    input_series:
      - { series: 'cpr_worker_ready', values: '1x300' }
      - { series: 'cpr_health_check_interval_seconds{cluster="east"}', values: '300x300' }
      - { series: 'cpr_health_check_timestamp_seconds{cluster="east"}', values: '0+60x10 600x290' }
      - { series: 'cpr_health_check_interval_seconds{cluster="west"}', values: '0x300' }
      - { series: 'cpr_health_check_timestamp_seconds{cluster="west"}', values: '60x300' }
      - { series: 'cpr_health_check_interval_seconds{cluster="simulated-eu-1"}', values: '0x300' }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 24m }
      - expr: ALERTS{alertstate="firing"}
        eval_time: 31m
        exp_samples:
          - labels: 'ALERTS{alertname="CprHealthCheckSilent", alertstate="firing", cluster="east", severity="warning"}'
            value: 1
      - expr: ALERTS{alertstate="firing", alertname="CprHealthCheckOff"}
        eval_time: 241m
        exp_samples:
          - labels: 'ALERTS{alertname="CprHealthCheckOff", alertstate="firing", cluster="west", severity="warning"}'
            value: 1

  - name: findings, tasks and notifications
    interval: 1m
    input_series:
      - { series: 'cpr_worker_ready', values: '1x60' }
      - { series: 'cpr_findings{cluster="prod", code="OwnTokenEnding", severity="warning"}', values: '1x60' }
      - { series: 'cpr_findings{cluster="prod", code="EtcdMemberDown", severity="critical"}', values: '2x60' }
      - series: 'temporal_workflow_task_execution_failed{workflow_type="EtcdRecovery", failure_reason="NonDeterminismError"}'
        values: '1+1x60'
      - series: 'temporal_activity_execution_failed{activity_type="notify", task_queue="cluster/prod"}'
        values: '1+1x60'
      # A single failure followed by a successful retry.
      - series: 'temporal_activity_execution_failed{activity_type="notify", task_queue="cluster/west"}'
        values: '1x20 2x40'
      - series: 'temporal_activity_execution_failed{activity_type="observeEtcd", task_queue="cluster/prod"}'
        values: '1+1x60'
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 25m
        exp_samples:
          - labels: 'ALERTS{alertname="CprOwnTokenEnding", alertstate="firing", cluster="prod", severity="warning"}'
            value: 1
          - labels: 'ALERTS{alertname="CprCriticalFinding", alertstate="firing", cluster="prod", code="EtcdMemberDown", severity="critical"}'
            value: 1
          - labels: 'ALERTS{alertname="CprTasksFail", alertstate="firing", workflow_type="EtcdRecovery", severity="critical"}'
            value: 1
          - labels: 'ALERTS{alertname="CprNotificationFails", alertstate="firing", task_queue="cluster/prod", severity="critical"}'
            value: 1

  - name: backups
    interval: 1m
    input_series:
      - { series: 'cpr_worker_ready', values: '1x60' }
      - { series: 'cpr_findings{cluster="prod", code="BackupOverdue", severity="warning"}', values: '1x60' }
      # A short outage of the storage.
      - {
          series: 'cpr_findings{cluster="west", code="BackupFailed", severity="warning"}',
          values: '1x10 stale',
        }
      # A cluster without scheduled backups.
      - { series: 'cpr_findings{cluster="east", code="NoRecentSnapshot", severity="info"}', values: '1x60' }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 29m }
      - expr: ALERTS{alertstate="firing"}
        eval_time: 31m
        exp_samples:
          - labels: 'ALERTS{alertname="CprBackupMissing", alertstate="firing", cluster="prod", code="BackupOverdue", severity="warning"}'
            value: 1
