# Alert rules for Nexus. Each job whose name starts with "nexus" is one cluster.
# Every node reports every pool and segment, so rules about those aggregate by job and fire once.
# After a change, run: promtool test rules nexus-alerts.test.yml
groups:
  - name: nexus-availability
    rules:
      - alert: NexusNodeDown
        expr: up{job=~"nexus.*"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Prometheus cannot scrape node {{ $labels.instance }}.
          runbook_url: docs/operations/runbook.md#nexusnodedown

      - alert: NexusClusterDown
        expr: max by (job) (up{job=~"nexus.*"}) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Prometheus cannot scrape any node of {{ $labels.job }}.
          runbook_url: docs/operations/runbook.md#nexusclusterdown

      - alert: NexusNotMonitored
        expr: absent(up{job=~"nexus.*"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus has no Nexus target.
          runbook_url: docs/operations/runbook.md#nexusnotmonitored

      # A link that flaps keeps the alert firing.
      - alert: NexusLinkBroken
        expr: max by (job, from, to) (max_over_time(nexus_link_broken[1m]))
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.from }} of {{ $labels.job }} cannot reach node {{ $labels.to }}, although both are running.
          runbook_url: docs/operations/runbook.md#nexuslinkbroken

      # NexusNodeDown already covers a cluster with a failed target, and NexusLinkBroken a peer that another node reaches.
      - alert: NexusPeerUnreachable
        expr: |
          min by (job, peer) (nexus_cluster_peer_status) == 0
          unless on (job) up == 0
          unless on (job, peer) label_replace(nexus_link_broken, "peer", "$1", "to", "(.+)")
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.peer }} of {{ $labels.job }} does not answer the heartbeats of another node.
          runbook_url: docs/operations/runbook.md#nexuspeerunreachable

      - alert: NexusNodeNotReady
        expr: nexus_ready == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.instance }} is running but not ready.
          runbook_url: docs/operations/runbook.md#nexusnodenotready

      # A disk that stalls again and again keeps the alert firing.
      - alert: NexusDiskStalled
        expr: max_over_time(nexus_disk_stalled[2m]) == 1
        labels:
          severity: critical
        annotations:
          summary: The disk of node {{ $labels.instance }} has stopped completing syncs.
          runbook_url: docs/operations/runbook.md#nexusdiskstalled

      - alert: NexusNodeCannotWrite
        expr: nexus_writable == 0 and nexus_ready == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.instance }} serves lookups but cannot write.
          runbook_url: docs/operations/runbook.md#nexusnodecannotwrite

      - alert: NexusNoLeader
        expr: count by (job) (max by (job, segment) (nexus_segment_has_leader) == 0)
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: 'Segments of {{ $labels.job }} without a leader: {{ $value }}.'
          runbook_url: docs/operations/runbook.md#nexusnoleader

      - alert: NexusUnderReplicated
        expr: max by (job) (nexus_segments_under_replicated) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Segments of {{ $labels.job }} with a missing replica: {{ $value }}.'
          runbook_url: docs/operations/runbook.md#nexusunderreplicated

      - alert: NexusRaftGroupStopped
        expr: nexus_consensus_groups_stopped > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A Raft group has stopped on node {{ $labels.instance }}.
          runbook_url: docs/operations/runbook.md#nexusraftgroupstopped

      - alert: NexusReplicaMoveStuck
        expr: |
          max by (job) (nexus_moves_in_progress) > 0
          unless sum by (job) (increase(nexus_moves_total{result="done"}[10m])) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Replica moves in {{ $labels.job }} make no progress.
          runbook_url: docs/operations/runbook.md#nexusreplicamovestuck

      - alert: NexusPlacementRefused
        expr: sum by (job) (increase(nexus_placement_refused_total[5m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The meta group of {{ $labels.job }} keeps rejecting replica moves.
          runbook_url: docs/operations/runbook.md#nexusplacementrefused

      - alert: NexusRecoveryUnsettled
        expr: max by (job) (nexus_segments_unsettled) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A recovered segment of {{ $labels.job }} still blocks new allocations.
          runbook_url: docs/operations/runbook.md#nexusrecoveryunsettled

      - alert: NexusPoolLearning
        expr: max by (job, pool) (nexus_pool_learning_end_timestamp_seconds) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Pool {{ $labels.pool }} may have lost writes, and refuses new sessions until about {{ $value | humanizeTimestamp }}.
          runbook_url: docs/operations/runbook.md#nexuspoollearning

      - alert: NexusPoolAwaitsTable
        expr: max by (job, pool) (nexus_pool_table_wait_seconds) > 60
        labels:
          severity: warning
        annotations:
          summary: The new addresses of pool {{ $labels.pool }} wait for the session table of a BNG.
          runbook_url: docs/operations/runbook.md#nexuspoolawaitstable

      # NexusNoLeader covers a segment that is stale on every node.
      - alert: NexusReplicaStale
        expr: |
          max by (job, instance) (
            nexus_segment_staleness_seconds > 30
            and on (job, segment) nexus_segment_has_leader == 1
          )
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.instance }} answers lookups from outdated data.
          runbook_url: docs/operations/runbook.md#nexusreplicastale

      - alert: NexusUpgradeNotFinalized
        expr: |
          min by (job) (nexus_feature_level_supported) > max by (job) (nexus_feature_level)
          unless on (job) up == 0
        for: 1h
        labels:
          severity: info
        annotations:
          summary: All nodes of {{ $labels.job }} support a higher feature level than the cluster uses.
          runbook_url: docs/operations/runbook.md#nexusupgradenotfinalized

  - name: nexus-pools
    rules:
      # A node of version 0.5.0 reports only the utilization, which leaves out the withheld addresses.
      - alert: NexusPoolNearlyFull
        expr: max by (job, pool) (nexus_capacity_used or nexus_capacity_utilization) > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Pool {{ $labels.pool }} is {{ $value | humanizePercentage }} full.
          runbook_url: docs/operations/runbook.md#nexuspoolnearlyfull

      # The counter appears with the first refusal, which increase() alone would miss.
      - alert: NexusPoolExhausted
        expr: |
          count by (job, pool) (
            increase(nexus_allocations_total{result="POOL_EXHAUSTED"}[5m]) > 0
            or (
              nexus_allocations_total{result="POOL_EXHAUSTED"}
              unless nexus_allocations_total{result="POOL_EXHAUSTED"} offset 5m
              and on (job, instance) up offset 5m == 1
            )
          )
        labels:
          severity: critical
        annotations:
          summary: Pool {{ $labels.pool }} refuses allocations because it has no free address.
          runbook_url: docs/operations/runbook.md#nexuspoolexhausted

      - alert: NexusPoolReserved
        expr: max by (job, pool) (nexus_capacity_reserved) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Pool {{ $labels.pool }} has only reserved or declined addresses left.
          runbook_url: docs/operations/runbook.md#nexuspoolreserved

      - alert: NexusAddressCollision
        expr: max by (job, pool) (nexus_address_collisions) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Addresses of pool {{ $labels.pool }} were given out twice around a recovery.
          runbook_url: docs/operations/runbook.md#nexusaddresscollision

      # The counter appears with the first conflict, which increase() alone would miss. It is new if the scrape of 30 minutes
      # ago lacked it. If that scrape failed, or the node is younger, the day before it decides.
      - alert: NexusAddressConflict
        expr: |
          count by (job, pool) (
            increase(nexus_address_conflicts_total[30m]) > 0
            or (
              nexus_address_conflicts_total
              unless nexus_address_conflicts_total offset 30m
              and on (job, instance) up offset 30m == 1
            )
            or (
              nexus_address_conflicts_total
              unless last_over_time(nexus_address_conflicts_total[1d] offset 30m)
            )
          )
        labels:
          severity: critical
        annotations:
          summary: Two sessions use one address of pool {{ $labels.pool }}.
          runbook_url: docs/operations/runbook.md#nexusaddressconflict

      - alert: NexusTwoAllocators
        expr: max by (job, pool) (nexus_pool_two_allocators) > 0
        labels:
          severity: critical
        annotations:
          summary: Two allocators draw from the same addresses of pool {{ $labels.pool }}.
          runbook_url: docs/operations/runbook.md#nexustwoallocators

      - alert: NexusBngSilent
        expr: max by (job, bng, address, source) (nexus_bng_silent) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: BNG {{ $labels.bng }} ({{ or $labels.address $labels.source }}) sends no accounting or API calls.
          runbook_url: docs/operations/runbook.md#nexusbngsilent

      - alert: NexusBngPathSilent
        expr: max by (job, bng, address, source) (nexus_bng_silent_paths) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: BNG {{ $labels.bng }} ({{ or $labels.address $labels.source }}) no longer sends accounting through one of its nodes or RADIUS servers.
          runbook_url: docs/operations/runbook.md#nexusbngpathsilent

      - alert: NexusBngInferenceDisproved
        expr: max by (job, bng, address, source) (nexus_bng_inference_disproved) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: BNG {{ $labels.bng }} ({{ or $labels.address $labels.source }}) sent accounting for a session that Nexus took for ended.
          runbook_url: docs/operations/runbook.md#nexusbnginferencedisproved

      - alert: NexusBngDuplicateId
        expr: max by (job, bng) (nexus_bng_duplicate_id) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Two processes or scopes use the id of BNG {{ $labels.bng }}.
          runbook_url: docs/operations/runbook.md#nexusbngduplicateid

      - alert: NexusBngSessionsUnprotected
        expr: max by (job, bng) (nexus_bng_unplaced_served_sessions + nexus_bng_pools_without_calls) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: BNG {{ $labels.bng }} has sessions whose addresses Nexus does not protect.
          runbook_url: docs/operations/runbook.md#nexusbngsessionsunprotected

      - alert: NexusBngTableOverdue
        expr: max by (job, bng) (nexus_bng_table_overdue) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The session table of BNG {{ $labels.bng }} is overdue.
          runbook_url: docs/operations/runbook.md#nexusbngtableoverdue

      - alert: NexusSessionExpirySuspended
        expr: max by (job) (nexus_session_expiry_suspended) > 0
        for: 60m
        labels:
          severity: warning
        annotations:
          summary: Silence ends no RADIUS session, because a node is down or drops accounting packets.
          runbook_url: docs/operations/runbook.md#nexussessionexpirysuspended

      - alert: NexusBngNoInterimUpdates
        expr: max by (job) (nexus_bngs{state="no_interim_updates"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A BNG sends no Interim-Updates, so its leases cannot expire.
          runbook_url: docs/operations/runbook.md#nexusbngnointerimupdates

  - name: nexus-requests
    rules:
      - alert: NexusRequestErrors
        expr: |
          sum by (job) (rate(nexus_rejections_total{
            reason=~"NO_LEADER|OVERLOADED|OWNER_UNREACHABLE|OUTCOME_UNKNOWN|STALE_READ|WRITE_LOST|INVARIANT_BROKEN"
          }[5m]))
          /
          sum by (job) (
            rate(nexus_grpc_requests_total[5m]) or rate(nexus_stream_calls_total[5m]) or rate(nexus_http_requests_total[5m])
          ) > 0.01
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests to {{ $labels.job }} fail for a reason on the server.'
          runbook_url: docs/operations/runbook.md#nexusrequesterrors

      - alert: NexusAllocationsSlow
        expr: histogram_quantile(0.99, sum by (job, le) (rate(nexus_allocation_duration_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: More than 1% of the allocations in {{ $labels.job }} take over 250 ms.
          runbook_url: docs/operations/runbook.md#nexusallocationsslow

      - alert: NexusLookupsSlow
        expr: histogram_quantile(0.99, sum by (job, le) (rate(nexus_lookup_duration_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: More than 1% of the lookups in {{ $labels.job }} take over 100 ms.
          runbook_url: docs/operations/runbook.md#nexuslookupsslow

      - alert: NexusRadiusSlow
        expr: histogram_quantile(0.99, sum by (job, request, le) (rate(nexus_radius_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: More than 1% of the RADIUS {{ $labels.request }} requests in {{ $labels.job }} take over 500 ms.
          runbook_url: docs/operations/runbook.md#nexusradiusslow

      # The window is shorter than the wait, so a single refusal does not fire the alert.
      - alert: NexusRadiusRefused
        expr: sum by (job, reason) (increase(nexus_radius_refusals_total[3m])) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }} keeps refusing RADIUS requests as {{ $labels.reason }}.'
          runbook_url: docs/operations/runbook.md#nexusradiusrefused

      # As above, a single drop does not fire the alert.
      - alert: NexusRadiusDropping
        expr: sum by (job, cause) (increase(nexus_radius_drops_total[3m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }} keeps dropping RADIUS packets as {{ $labels.cause }}.'
          runbook_url: docs/operations/runbook.md#nexusradiusdropping

      # The gauge drops to 0 for a moment if a failing server answers a single request.
      - alert: NexusRadiusUpstreamSilent
        expr: max by (job, instance) (max_over_time(nexus_radius_silent_upstreams[1m])) > 0
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: An AAA server does not respond to node {{ $labels.instance }}.
          runbook_url: docs/operations/runbook.md#nexusradiusupstreamsilent

  - name: nexus-resources
    rules:
      - alert: NexusFsyncSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(nexus_raft_fsync_duration_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: More than 1% of the log fsyncs on node {{ $labels.instance }} take over 100 ms.
          runbook_url: docs/operations/runbook.md#nexusfsyncslow

      - alert: NexusDiskLow
        expr: |
          nexus_disk_free_bytes < 0.1 * nexus_disk_size_bytes
          or nexus_disk_free_bytes < 2 * nexus_store_size_bytes
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.instance }} has only {{ $value | humanize1024 }}B of free disk space.
          runbook_url: docs/operations/runbook.md#nexusdisklow

      - alert: NexusDiskAlmostFull
        expr: nexus_disk_free_bytes < 512 * 1024 * 1024
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Node {{ $labels.instance }} is about to stop because its disk is full.
          runbook_url: docs/operations/runbook.md#nexusdiskalmostfull

      # The minimum approximates the heap that survives a collection.
      - alert: NexusHeapPressure
        expr: min_over_time(jvm_memory_used_bytes{job=~"nexus.*", area="heap"}[5m]) / (jvm_memory_max_bytes > 0) > 0.85
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The heap of node {{ $labels.instance }} stays nearly full after garbage collection.
          runbook_url: docs/operations/runbook.md#nexusheappressure

      - alert: NexusSubscriberIndexOnDisk
        expr: nexus_store_subscribers_in_memory < 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: The subscriber index of node {{ $labels.instance }} does not fit in its heap.
          runbook_url: docs/operations/runbook.md#nexussubscriberindexondisk

      - alert: NexusClockSkew
        expr: abs(nexus_clock_offset_seconds) > 0.5
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The clock of node {{ $labels.instance }} is {{ $value | humanizeDuration }} from the cluster median.
          runbook_url: docs/operations/runbook.md#nexusclockskew

      - alert: NexusLeaseClockOffset
        expr: max by (job) (abs(nexus_lease_clock_lag_seconds)) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The lease clock of {{ $labels.job }} is {{ $value | humanizeDuration }} from the wall time.
          runbook_url: docs/operations/runbook.md#nexusleaseclockoffset

      - alert: NexusLogAhead
        expr: max by (job) (nexus_log_ahead_seconds) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The log of {{ $labels.job }} is {{ $value | humanizeDuration }} ahead of the wall time.
          runbook_url: docs/operations/runbook.md#nexuslogahead

  - name: nexus-security
    rules:
      - alert: NexusCertificateExpiring
        expr: min by (job, certificate) (nexus_tls_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A {{ $labels.certificate }} certificate of {{ $labels.job }} expires within 14 days.
          runbook_url: docs/operations/runbook.md#nexuscertificateexpiring

      - alert: NexusCertificateExpiryImminent
        expr: min by (job, certificate) (nexus_tls_certificate_expiry_timestamp_seconds) - time() < 2 * 86400
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: A {{ $labels.certificate }} certificate of {{ $labels.job }} expires within 2 days, or has expired.
          runbook_url: docs/operations/runbook.md#nexuscertificateexpiryimminent

      - alert: NexusCredentialExpiring
        expr: min by (job, credential) (nexus_credential_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Credential {{ $labels.credential }} of {{ $labels.job }} expires within 14 days, or has expired.
          runbook_url: docs/operations/runbook.md#nexuscredentialexpiring

      - alert: NexusCredentialExpiryImminent
        expr: min by (job, credential) (nexus_credential_expiry_timestamp_seconds{role="bng"}) - time() < 2 * 86400
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: BNG credential {{ $labels.credential }} of {{ $labels.job }} expires within 2 days, or has expired.
          runbook_url: docs/operations/runbook.md#nexuscredentialexpiryimminent

      - alert: NexusTlsHandshakesFailing
        expr: sum by (job, port) (increase(nexus_tls_handshake_failures_total[5m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: TLS handshakes keep failing on the {{ $labels.port }} port of {{ $labels.job }}.
          runbook_url: docs/operations/runbook.md#nexustlshandshakesfailing

  - name: nexus-integrity
    rules:
      - alert: NexusInvariantViolation
        expr: sum by (job, instance) (nexus_invariant_violations_total) > 0
        labels:
          severity: critical
        annotations:
          summary: An audit found inconsistent data on node {{ $labels.instance }}.
          runbook_url: docs/operations/runbook.md#nexusinvariantviolation

      - alert: NexusBackupMissing
        expr: max by (job) (nexus_last_backup_timestamp_seconds) == 0 and max by (job) (nexus_pool_utilization) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The cluster {{ $labels.job }} has allocations, but has never been backed up.
          runbook_url: docs/operations/runbook.md#nexusbackupmissing

      - alert: NexusBackupOverdue
        expr: time() - max by (job) (nexus_last_backup_timestamp_seconds) > (max by (job) (nexus_backup_alert_after_seconds) > 0)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The backups of {{ $labels.job }} have stopped.
          runbook_url: docs/operations/runbook.md#nexusbackupoverdue

      - alert: NexusReplicaDiverged
        expr: increase(nexus_clset_divergence_total[1h]) > 0 or increase(nexus_records_divergence_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: A replica on node {{ $labels.instance }} differed from the other replicas.
          runbook_url: docs/operations/runbook.md#nexusreplicadiverged
