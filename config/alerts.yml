# Alerts for cells of lockservice, for Prometheus 2.42 or newer. prometheus.yml shows how to use this file. Severity `critical`: the
# cell does not serve, or the next failure stops it. `warning`: act within the day.
#
# Give each cell its own name, or its own job whose name starts with `lockservice`. Cells that share both get their alerts too, but
# an alert then cannot say which of them it means.
#
# `runbook_url` is the section of the manual that says what to do. Put the address of your copy of the manual before it.

groups:
  - name: lockservice
    rules:
      - alert: LockserviceNoLeader
        # There are fewer leaders than cells: each cell has an id only once. A cell of which no replica answers has only `up`.
        expr: |
          sum by (job, cell) (lockservice_replica_leader)
              < max by (job, cell) (count by (job, cell, replica) (lockservice_replica_leader))
            or max by (job, cell) (up{job=~"lockservice.*"}) < 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: 'Cell {{ $labels.cell }} has no leader, or no replica answers, so nothing can be written'
          runbook_url: docs/running/troubleshooting.md#the-majority-is-lost

      - alert: LockserviceNoSpare
        expr: min by (job, cell) (lockservice_fault_tolerance < 1 and lockservice_cell_voters > 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The next replica that fails can stop cell {{ $labels.cell }}; lockctl status says why'
          runbook_url: docs/running/troubleshooting.md#no-replica-may-fail

      - alert: LockserviceReplicaDown
        # A replica that is down cannot tell its role, so this takes the last one. A voter may have the address of a former observer.
        expr: >-
          up{job=~"lockservice.*"} < 1
            unless on (job, instance) min by (job, instance) (last_over_time(lockservice_replica_observer[7d])) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The replica at {{ $labels.instance }} does not answer'
          runbook_url: docs/running/troubleshooting.md#a-replica-or-the-leader-dies

      - alert: LockserviceStranger
        expr: max by (job, cell, peer, peer_cell_id, address) (lockservice_bus_stranger_heard) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            A stranger at {{ $labels.address }} with the cell id {{ $labels.peer_cell_id }} calls itself replica {{ $labels.peer }} of
            cell {{ $labels.cell }}
          runbook_url: docs/running/cell-id.md#a-stranger

      - alert: LockserviceCutOff
        # The leader does not hear from a replica that Prometheus can reach.
        expr: |
          lockservice_replica_ready
            and on (job, cell, replica) label_replace(lockservice_peer_reachable < 1, "replica", "$1", "peer", "(.+)")
            unless lockservice_replica_observer == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: 'Replica {{ $labels.replica }} of cell {{ $labels.cell }} runs, but the leader does not hear from it'
          runbook_url: docs/running/troubleshooting.md#the-network-splits

      - alert: LockserviceNotReady
        expr: lockservice_replica_ready < 1 unless lockservice_replica_observer == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'Replica {{ $labels.replica }} of cell {{ $labels.cell }} cannot serve'
          runbook_url: docs/running/troubleshooting.md#faults

      - alert: LockserviceObserverBehind
        # The observer says so itself, or Prometheus does not reach it, or the leader does not.
        expr: |
          max by (job, cell, replica) (
            (lockservice_replica_observer == 1 unless (lockservice_state_age_seconds < 10 and lockservice_replica_ready == 1))
              or (last_over_time(lockservice_replica_observer[7d]) == 1 and on (job, instance) up < 1)
              or label_replace(lockservice_peer_observer == 1 and lockservice_peer_reachable < 1, "replica", "$1", "peer", "(.+)")
          )
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'Observer {{ $labels.replica }} of cell {{ $labels.cell }} is behind, is cut off or has stopped'
          runbook_url: docs/running/observers.md#an-observer-is-behind

      - alert: LockserviceLeaderChanges
        expr: max by (job, cell) (changes(lockservice_epoch[1h])) > 3
        labels: {severity: warning}
        annotations:
          summary: 'Cell {{ $labels.cell }} has changed its leader {{ $value }} times in an hour'
          runbook_url: docs/running/troubleshooting.md#the-leader-changes-often

      - alert: LockserviceDiskFull
        # A small disk never has 1 GB to spare, so a free fifth is enough.
        expr: |
          lockservice_disk_low == 1 or (
            disk_free_bytes - ignoring (path) 3 * lockservice_checkpoint_size_bytes < 1e9
              unless ignoring (path) disk_free_bytes > disk_total_bytes / 5
          )
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The disk of replica {{ $labels.replica }} of cell {{ $labels.cell }} is nearly full'
          runbook_url: docs/running/troubleshooting.md#disk-full

      # Here and in LockserviceSlow the window is shorter than `for`. One burst would otherwise fire the alert five minutes later.
      - alert: LockserviceDiskSlow
        expr: |
          histogram_quantile(0.99, sum by (job, instance, cell, replica, le) (rate(lockservice_journal_append_seconds_bucket[2m]))) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The disk of replica {{ $labels.replica }} of cell {{ $labels.cell }} needs {{ $value | humanizeDuration }} for a write'
          runbook_url: docs/running/troubleshooting.md#the-disk-slows-down

      # A sync that never ends is missing from the histogram above.
      - alert: LockserviceDiskHung
        expr: lockservice_journal_queued_bytes > 0 and rate(lockservice_journal_append_seconds_count[1m]) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The disk of replica {{ $labels.replica }} of cell {{ $labels.cell }} completes no write'
          runbook_url: docs/running/troubleshooting.md#the-disk-slows-down

      - alert: LockserviceHeapFull
        expr: lockservice_state_heap_bytes / lockservice_state_heap_limit_bytes > 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The state of cell {{ $labels.cell }} takes {{ $value | humanizePercentage }} of the limit of replica {{ $labels.replica }}'
          runbook_url: docs/running/troubleshooting.md#heap-full

      - alert: LockserviceBackupOld
        # Only a replica that has led knows of backups. The age also shows a disk that hangs.
        expr: |
          time() - max by (job, cell) (lockservice_backup_last_success_seconds)
            > 1.5 * max by (job, cell) (lockservice_backup_period_seconds)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The scheduled backup of cell {{ $labels.cell }} is overdue'
          runbook_url: docs/running/backup.md#schedule-backups

      - alert: LockserviceRequestsFail
        # An observer that is cut off has its own alert.
        expr: |
          sum by (job, cell) (
            rate(lockservice_http_requests_seconds_count{status="5xx"}[2m])
              unless on (job, cell, replica) (lockservice_replica_observer == 1 and min_over_time(lockservice_replica_ready[3m]) < 1)
          ) / sum by (job, cell) (rate(lockservice_http_requests_seconds_count[2m])) > 0.01
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'Cell {{ $labels.cell }} refuses {{ $value | humanizePercentage }} of the requests'
          runbook_url: docs/running/troubleshooting.md#clients-stampede

      - alert: LockserviceSlow
        # The answers of a far observer are always slow.
        expr: |
          histogram_quantile(0.99, sum by (job, cell, le) (
            rate(lockservice_answers_seconds_bucket[2m]) unless on (job, cell, replica) lockservice_replica_observer == 1
          )) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'One in a hundred answers of cell {{ $labels.cell }} takes {{ $value | humanizeDuration }} or more'
          runbook_url: docs/running/troubleshooting.md#clients-stampede

      - alert: LockserviceQuota
        expr: sum by (job, cell, quota) (increase(lockservice_quota_refusals_total[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: 'Cell {{ $labels.cell }} refuses requests because {{ $labels.quota }} is used up'
          runbook_url: docs/running/troubleshooting.md#clients-stampede

      - alert: LockserviceLockStuck
        # The leader of an election holds its lock for ever, and the other candidates wait for ever. But they ask only once, so this
        # needs new requests for half an hour.
        expr: max by (job, cell) (lockservice_lock_oldest_blocking_seconds) > 1800
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: 'A lock in cell {{ $labels.cell }} is held for {{ $value | humanizeDuration }}, and others keep asking for it'
          runbook_url: docs/running/troubleshooting.md#a-lock-is-stuck

      - alert: LockserviceLongQueue
        # Raise this number if an election has more candidates.
        expr: max by (job, cell) (lockservice_lock_longest_queue unless lockservice_replica_observer == 1) > 100
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} sessions wait for one lock in cell {{ $labels.cell }}'
          runbook_url: docs/running/troubleshooting.md#a-lock-is-stuck

      - alert: LockserviceClock
        # If this fires for all replicas, the clock of Prometheus is wrong.
        expr: abs(lockservice_time_seconds - timestamp(lockservice_time_seconds)) > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The clock of replica {{ $labels.replica }} of cell {{ $labels.cell }} is wrong by {{ $value | humanizeDuration }}'
          runbook_url: docs/running/troubleshooting.md#a-clock-is-wrong

      - alert: LockserviceCertificate
        # Like the replica's own warning: short-lived certificates are renewed late, so only their last fifth counts.
        expr: |
          lockservice_certificate_end_seconds - time() < 14 * 86400
            unless lockservice_certificate_end_seconds - time()
              > (lockservice_certificate_end_seconds - lockservice_certificate_start_seconds) / 5
        labels: {severity: warning}
        annotations:
          summary: 'The certificate of replica {{ $labels.replica }} of cell {{ $labels.cell }} expires in {{ $value | humanizeDuration }}'
          runbook_url: docs/running/troubleshooting.md#a-certificate-expires

      - alert: LockserviceIssuerKeys
        expr: lockservice_jwt_failing_issuers > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Replica {{ $labels.replica }} of cell {{ $labels.cell }} cannot fetch the keys of an issuer of JWTs'
          runbook_url: docs/running/troubleshooting.md#keys-cannot-be-fetched

      - alert: LockserviceServiceDown
        # A replica that is not ready may still count instances that are gone.
        expr: |
          max by (job, cell, service) (
            lockservice_service_instances{status="up"} and on (job, cell, replica) lockservice_replica_ready == 1
          ) < 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The service {{ $labels.service }} in cell {{ $labels.cell }} has no instance that is up'
          runbook_url: docs/using/health.md#see-what-is-wrong

      - alert: LockserviceChecksSkipped
        expr: |
          max by (job, cell) (
            lockservice_checks_skipped_instances and on (job, cell, replica) lockservice_replica_ready == 1
          ) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'No replica of cell {{ $labels.cell }} can check {{ $value }} instances, so their status may be wrong'
          runbook_url: docs/using/health.md#when-checks-cannot-run

      - alert: LockserviceChecksLate
        expr: max by (job, cell) (lockservice_checks_late_seconds) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Health checks in cell {{ $labels.cell }} start {{ $value | humanizeDuration }} late'
          runbook_url: docs/using/health.md#when-checks-cannot-run
