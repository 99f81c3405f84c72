# Prometheus alerting rules. For how to respond to an alert, see docs/operation.md or run `cpr explain <alert name>`.
groups:
  - name: control-plane-recovery
    rules:
      - alert: CprGateWaits
        expr: time() - max by (cluster) (cpr_gate_opened_timestamp_seconds) > 15 * 60
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.cluster }}: a plan has been waiting for approval for {{ $value | humanizeDuration }}'
          description: 'The control plane stays broken until the plan is approved or rejected. Run: cpr status {{ $labels.cluster }}'

      - alert: CprRunBlocked
        expr: time() - max by (cluster) (cpr_run_blocked_timestamp_seconds) > 5 * 60
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.cluster }}: a recovery has been blocked for {{ $value | humanizeDuration }}'
          description: 'A step failed, and the recovery is waiting for a decision. Run: cpr status {{ $labels.cluster }}'

      - alert: CprCriticalFinding
        expr: max by (cluster, code) (cpr_findings{severity="critical"}) > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.code }}'
          description: 'For the cause and the fix, run: cpr diagnose {{ $labels.cluster }}'

      # The other alerts depend on a ready worker.
      - alert: CprNoWorker
        expr: absent(cpr_worker_ready == 1)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: No cpr worker is ready
          description: 'No cluster is being checked, and open recoveries are stalled. Run: cpr doctor'

      # Clusters that had a worker within the last day but have none now.
      - alert: CprClusterNotServed
        expr: >-
          (group by (cluster) (last_over_time(cpr_cluster_served[1d]))
          unless group by (cluster) (cpr_cluster_served and on (job, instance) cpr_worker_ready == 1))
          and on () (cpr_worker_ready == 1)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'No cpr worker serves {{ $labels.cluster }}'
          description: 'The cluster is not being checked and cannot be recovered. Run: cpr doctor {{ $labels.cluster }}'

      # Three consecutive health checks were missed.
      - alert: CprHealthCheckSilent
        expr: >-
          time() - max by (cluster) (cpr_health_check_timestamp_seconds)
          > 3 * max by (cluster) (cpr_health_check_interval_seconds > 0)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.cluster }} is no longer being checked'
          description: 'Health checks are scheduled but do not complete. Run: cpr schedule show {{ $labels.cluster }}'

      - alert: CprHealthCheckOff
        expr: max by (cluster) (cpr_health_check_interval_seconds{cluster!~"simulated-.*"}) == 0
        for: 4h
        labels: { severity: warning }
        annotations:
          summary: 'Health checks for {{ $labels.cluster }} are paused or not scheduled'
          description: 'Faults in this cluster go undetected. Run: cpr schedule show {{ $labels.cluster }}'

      - alert: CprTasksFail
        expr: sum by (workflow_type) (increase(temporal_workflow_task_execution_failed[10m])) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'The cpr worker cannot continue a workflow of type {{ $labels.workflow_type }}'
          description: 'The run is stalled until a worker can continue it, often a worker of another version. See the worker log for the cause.'

      # A single failure is tolerated. Retries follow within seconds, then every five minutes.
      - alert: CprNotificationFails
        expr: sum by (task_queue) (increase(temporal_activity_execution_failed{activity_type="notify"}[15m])) > 1
        labels: { severity: critical }
        annotations:
          summary: 'Notifications are not being delivered ({{ $labels.task_queue }})'
          description: 'Recoveries may be waiting unnoticed. To find the failing target and the cause, run: cpr doctor'

      - alert: CprOwnTokenEnding
        expr: max by (cluster) (cpr_findings{code="OwnTokenEnding"}) > 0
        labels: { severity: warning }
        annotations:
          summary: "cpr's token for {{ $labels.cluster }} is not being renewed"
          description: 'The cluster cannot be recovered without this token. To create a new token, run: cpr setup {{ $labels.cluster }}'

      # The findings account for the backup interval. The delay tolerates a short outage of the storage.
      - alert: CprBackupMissing
        expr: max by (cluster, code) (cpr_findings{code=~"Backup(Failed|Overdue|Untested|Unusable)"}) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.code }}'
          description: 'A restore might lose more data than planned. For the cause, run: cpr diagnose {{ $labels.cluster }}'
