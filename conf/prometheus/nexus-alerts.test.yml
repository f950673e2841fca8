# Run with: promtool test rules nexus-alerts.test.yml
# Each test lists all alerts that fire. Node n2 and the cluster nexus-ok are the cases that must stay silent, except
# that n2 repeats n1's series where a rule must fire once per cluster. Series have one sample per minute.
rule_files:
  - nexus-alerts.yml

tests:
  - name: NexusNodeDown
    interval: 1m
    input_series:
      - series: up{job="nexus", instance="n1"}
        values: 0x10
      - series: up{job="nexus", instance="n2"}
        values: 1x10
      - series: up{job="other", instance="db"}
        values: 0x10
    alert_rule_test:
      - {alertname: NexusNodeDown, eval_time: 0m, exp_alerts: []}
      - alertname: NexusNodeDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: warning}
            exp_annotations:
              summary: Prometheus cannot scrape node n1.
              runbook_url: docs/operations/runbook.md#nexusnodedown

  - name: NexusClusterDown
    interval: 1m
    input_series:
      - series: up{job="nexus", instance="n1"}
        values: 0x10
      - series: up{job="nexus", instance="n2"}
        values: 0x10
      - series: up{job="nexus-ok", instance="n1"}
        values: 0x10
      - series: up{job="nexus-ok", instance="n2"}
        values: 1x10
    alert_rule_test:
      - {alertname: NexusClusterDown, eval_time: 0m, exp_alerts: []}
      - alertname: NexusClusterDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: nexus, severity: critical}
            exp_annotations:
              summary: Prometheus cannot scrape any node of nexus.
              runbook_url: docs/operations/runbook.md#nexusclusterdown

  - name: NexusNotMonitored
    interval: 1m
    input_series:
      - series: up{job="nexus", instance="n1"}
        values: 1x10 stale
    alert_rule_test:
      - {alertname: NexusNotMonitored, eval_time: 10m, exp_alerts: []}
      - alertname: NexusNotMonitored
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Prometheus has no Nexus target.
              runbook_url: docs/operations/runbook.md#nexusnotmonitored

  - name: NexusLinkBroken
    interval: 30s
    input_series:
      - series: nexus_link_broken{job="nexus", instance="n1", from="n1", to="n2", port="peer"}
        values: 1x20
      - series: nexus_link_broken{job="nexus", instance="n3", from="n1", to="n2", port="raft"}
        values: 1x20
      - series: nexus_link_broken{job="nexus", instance="n3", from="n2", to="n3", port="raft"}
        values: 1 stale
      - series: nexus_cluster_peer_status{job="nexus", instance="n1", peer="n2"}
        values: 0x20
    alert_rule_test:
      - {alertname: NexusPeerUnreachable, eval_time: 3m, exp_alerts: []}
      - {alertname: NexusLinkBroken, eval_time: 1m, exp_alerts: []}
      - alertname: NexusLinkBroken
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: nexus, from: n1, to: n2, severity: warning}
            exp_annotations:
              summary: Node n1 of nexus cannot reach node n2, although both are running.
              runbook_url: docs/operations/runbook.md#nexuslinkbroken

  - name: NexusPeerUnreachable
    interval: 1m
    input_series:
      - series: nexus_cluster_peer_status{job="nexus", instance="n1", peer="n3"}
        values: 0x10
      - series: nexus_cluster_peer_status{job="nexus", instance="n2", peer="n3"}
        values: 0x10
      - series: nexus_cluster_peer_status{job="nexus-ok", instance="n1", peer="n3"}
        values: 0x10
      - series: nexus_cluster_peer_status{job="nexus", instance="n1", peer="n2"}
        values: 0.5x10
      - series: up{job="nexus-ok", instance="n3"}
        values: 0x10
    alert_rule_test:
      - {alertname: NexusPeerUnreachable, eval_time: 0m, exp_alerts: []}
      - alertname: NexusPeerUnreachable
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: nexus, peer: n3, severity: warning}
            exp_annotations:
              summary: Node n3 of nexus does not answer the heartbeats of another node.
              runbook_url: docs/operations/runbook.md#nexuspeerunreachable

  - name: NexusNodeNotReady
    interval: 1m
    input_series:
      - series: nexus_ready{job="nexus", instance="n1"}
        values: 0x10
      - series: nexus_ready{job="nexus", instance="n2"}
        values: 0 0 1x8
    alert_rule_test:
      - {alertname: NexusNodeNotReady, eval_time: 4m, exp_alerts: []}
      - alertname: NexusNodeNotReady
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: warning}
            exp_annotations:
              summary: Node n1 is running but not ready.
              runbook_url: docs/operations/runbook.md#nexusnodenotready

  - name: NexusDiskStalled
    interval: 1m
    input_series:
      - series: nexus_disk_stalled{job="nexus", instance="n1"}
        values: 0 0 1 0x7
      - series: nexus_disk_stalled{job="nexus", instance="n2"}
        values: 0x10
    alert_rule_test:
      - {alertname: NexusDiskStalled, eval_time: 1m, exp_alerts: []}
      - alertname: NexusDiskStalled
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: critical}
            exp_annotations:
              summary: The disk of node n1 has stopped completing syncs.
              runbook_url: docs/operations/runbook.md#nexusdiskstalled
      - {alertname: NexusDiskStalled, eval_time: 6m, exp_alerts: []}

  - name: NexusNodeCannotWrite
    interval: 1m
    input_series:
      - series: nexus_writable{job="nexus", instance="n1"}
        values: 1 0x9
      - series: nexus_ready{job="nexus", instance="n1"}
        values: 1x10
      - series: nexus_writable{job="nexus", instance="n2"}
        values: 0x10
      - series: nexus_ready{job="nexus", instance="n2"}
        values: 0x10
    alert_rule_test:
      - {alertname: NexusNodeCannotWrite, eval_time: 1m, exp_alerts: []}
      - alertname: NexusNodeCannotWrite
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: warning}
            exp_annotations:
              summary: Node n1 serves lookups but cannot write.
              runbook_url: docs/operations/runbook.md#nexusnodecannotwrite

  - name: NexusNoLeader
    interval: 1m
    input_series:
      - series: nexus_segment_has_leader{job="nexus", instance="n1", segment="1"}
        values: 0x10
      - series: nexus_segment_has_leader{job="nexus", instance="n2", segment="1"}
        values: 0x10
      - series: nexus_segment_has_leader{job="nexus-ok", instance="n1", segment="1"}
        values: 0x10
      - series: nexus_segment_has_leader{job="nexus", instance="n1", segment="2"}
        values: 0x10
      - series: nexus_segment_has_leader{job="nexus", instance="n2", segment="2"}
        values: 0x10
      - series: nexus_segment_has_leader{job="nexus-ok", instance="n1", segment="2"}
        values: 1x10
      - series: nexus_segment_has_leader{job="nexus-ok", instance="n2", segment="1"}
        values: 1x10
    alert_rule_test:
      - {alertname: NexusNoLeader, eval_time: 0m, exp_alerts: []}
      - alertname: NexusNoLeader
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: nexus, severity: critical}
            exp_annotations:
              summary: 'Segments of nexus without a leader: 2.'
              runbook_url: docs/operations/runbook.md#nexusnoleader

  - name: NexusUnderReplicated
    interval: 1m
    input_series:
      - series: nexus_segments_under_replicated{job="nexus", instance="n1"}
        values: 4x10
      - series: nexus_segments_under_replicated{job="nexus", instance="n2"}
        values: 4x10
      - series: nexus_segments_under_replicated{job="nexus-ok", instance="n1"}
        values: 4 4 0x8
    alert_rule_test:
      - {alertname: NexusUnderReplicated, eval_time: 4m, exp_alerts: []}
      - alertname: NexusUnderReplicated
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: nexus, severity: warning}
            exp_annotations:
              summary: 'Segments of nexus with a missing replica: 4.'
              runbook_url: docs/operations/runbook.md#nexusunderreplicated

  - name: NexusRaftGroupStopped
    interval: 1m
    input_series:
      - series: nexus_consensus_groups_stopped{job="nexus", instance="n1"}
        values: 1x10
      - series: nexus_consensus_groups_stopped{job="nexus", instance="n2"}
        values: 0x10
    alert_rule_test:
      - {alertname: NexusRaftGroupStopped, eval_time: 0m, exp_alerts: []}
      - alertname: NexusRaftGroupStopped
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: critical}
            exp_annotations:
              summary: A Raft group has stopped on node n1.
              runbook_url: docs/operations/runbook.md#nexusraftgroupstopped

  - name: NexusReplicaMoveStuck
    interval: 1m
    input_series:
      - series: nexus_moves_in_progress{job="nexus", instance="n1"}
        values: 1x40
      - series: nexus_moves_in_progress{job="nexus", instance="n2"}
        values: 1x40
      - series: nexus_moves_in_progress{job="nexus-ok", instance="n1"}
        values: 2x40
      - series: nexus_moves_total{job="nexus", instance="n1", result="done"}
        values: 3x40
      - series: nexus_moves_total{job="nexus", instance="n2", result="done"}
        values: 3x40
      - series: nexus_moves_total{job="nexus-ok", instance="n1", result="done"}
        values: 0+1x40
    alert_rule_test:
      - {alertname: NexusReplicaMoveStuck, eval_time: 25m, exp_alerts: []}
      - alertname: NexusReplicaMoveStuck
        eval_time: 35m
        exp_alerts:
          - exp_labels: {job: nexus, severity: warning}
            exp_annotations:
              summary: Replica moves in nexus make no progress.
              runbook_url: docs/operations/runbook.md#nexusreplicamovestuck

  - name: NexusPlacementRefused
    interval: 1m
    input_series:
      - series: nexus_placement_refused_total{job="nexus", instance="n1"}
        values: 0+2x30
      - series: nexus_placement_refused_total{job="nexus", instance="n2"}
        values: 0+2x30
      - series: nexus_placement_refused_total{job="nexus-ok", instance="n1"}
        values: 0 2x29
    alert_rule_test:
      - {alertname: NexusPlacementRefused, eval_time: 10m, exp_alerts: []}
      - alertname: NexusPlacementRefused
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: nexus, severity: warning}
            exp_annotations:
              summary: The meta group of nexus keeps rejecting replica moves.
              runbook_url: docs/operations/runbook.md#nexusplacementrefused

  - name: NexusRecoveryUnsettled
    interval: 1m
    input_series:
      - series: nexus_segments_unsettled{job="nexus", instance="n1"}
        values: 1x20
      - series: nexus_segments_unsettled{job="nexus", instance="n2"}
        values: 1x20
      - series: nexus_segments_unsettled{job="nexus-ok", instance="n1"}
        values: 1x5 0x14
    alert_rule_test:
      - {alertname: NexusRecoveryUnsettled, eval_time: 14m, exp_alerts: []}
      - alertname: NexusRecoveryUnsettled
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: nexus, severity: warning}
            exp_annotations:
              summary: A recovered segment of nexus still blocks new allocations.
              runbook_url: docs/operations/runbook.md#nexusrecoveryunsettled

  - name: NexusReplicaStale
    interval: 1m
    input_series:
      - series: nexus_segment_staleness_seconds{job="nexus", instance="n1", segment="1"}
        values: 40+60x10
      - series: nexus_segment_staleness_seconds{job="nexus", instance="n2", segment="1"}
        values: 0.3x10
      - series: nexus_segment_staleness_seconds{job="nexus", instance="n1", segment="2"}
        values: 40+60x10
      - series: nexus_segment_staleness_seconds{job="nexus", instance="n2", segment="2"}
        values: 40+60x10
      - series: nexus_segment_has_leader{job="nexus", instance="n1", segment="1"}
        values: 0x10
      - series: nexus_segment_has_leader{job="nexus", instance="n2", segment="1"}
        values: 1x10
      - series: nexus_segment_has_leader{job="nexus", instance="n1", segment="2"}
        values: 0x10
      - series: nexus_segment_has_leader{job="nexus", instance="n2", segment="2"}
        values: 0x10
    alert_rule_test:
      - {alertname: NexusReplicaStale, eval_time: 1m, exp_alerts: []}
      - alertname: NexusReplicaStale
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: warning}
            exp_annotations:
              summary: Node n1 answers lookups from outdated data.
              runbook_url: docs/operations/runbook.md#nexusreplicastale

  - name: NexusUpgradeNotFinalized
    interval: 1m
    input_series:
      - series: nexus_feature_level{job="nexus", instance="n1"}
        values: 0x70
      - series: nexus_feature_level{job="nexus", instance="n2"}
        values: 0x70
      - series: nexus_feature_level{job="nexus-ok", instance="n1"}
        values: 0x70
      - series: nexus_feature_level_supported{job="nexus", instance="n1"}
        values: 1x70
      - series: nexus_feature_level_supported{job="nexus", instance="n2"}
        values: 1x70
      - series: nexus_feature_level_supported{job="nexus-ok", instance="n1"}
        values: 1x70
      - series: nexus_feature_level_supported{job="nexus-ok", instance="n2"}
        values: 0x70
    alert_rule_test:
      - {alertname: NexusUpgradeNotFinalized, eval_time: 59m, exp_alerts: []}
      - alertname: NexusUpgradeNotFinalized
        eval_time: 61m
        exp_alerts:
          - exp_labels: {job: nexus, severity: info}
            exp_annotations:
              summary: All nodes of nexus support a higher feature level than the cluster uses.
              runbook_url: docs/operations/runbook.md#nexusupgradenotfinalized

  - name: NexusPoolNearlyFull
    interval: 1m
    input_series:
      - series: nexus_capacity_utilization{job="nexus", instance="n1", pool="homes"}
        values: 0.31x10
      - series: nexus_capacity_used{job="nexus", instance="n1", pool="homes"}
        values: 0.95x10
      - series: nexus_capacity_utilization{job="nexus", instance="n2", pool="homes"}
        values: 0.31x10
      - series: nexus_capacity_utilization{job="nexus-ok", instance="n1", pool="homes"}
        values: 0.89x10
    alert_rule_test:
      - {alertname: NexusPoolNearlyFull, eval_time: 4m, exp_alerts: []}
      - alertname: NexusPoolNearlyFull
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: nexus, pool: homes, severity: warning}
            exp_annotations:
              summary: Pool homes is 95% full.
              runbook_url: docs/operations/runbook.md#nexuspoolnearlyfull

  - name: NexusPoolExhausted
    interval: 1m
    input_series:
      - series: up{job="nexus", instance="n1"}
        values: 1x30
      - series: up{job="nexus", instance="n2"}
        values: 1x30
      - series: nexus_allocations_total{job="nexus", instance="n1", pool="homes", result="POOL_EXHAUSTED"}
        values: _x10 1x20
      - series: nexus_allocations_total{job="nexus", instance="n2", pool="homes", result="POOL_EXHAUSTED"}
        values: 7x17 9x12
      - series: nexus_allocations_total{job="nexus", instance="n1", pool="shops", result="created"}
        values: 0+9x30
    alert_rule_test:
      - {alertname: NexusPoolExhausted, eval_time: 2m, exp_alerts: []}
      - {alertname: NexusPoolExhausted, eval_time: 16m, exp_alerts: []}
      - {alertname: NexusPoolExhausted, eval_time: 29m, exp_alerts: []}
      - alertname: NexusPoolExhausted
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: nexus, pool: homes, severity: critical}
            exp_annotations:
              summary: Pool homes refuses allocations because it has no free address.
              runbook_url: docs/operations/runbook.md#nexuspoolexhausted
      - alertname: NexusPoolExhausted
        eval_time: 19m
        exp_alerts:
          - exp_labels: {job: nexus, pool: homes, severity: critical}
            exp_annotations:
              summary: Pool homes refuses allocations because it has no free address.
              runbook_url: docs/operations/runbook.md#nexuspoolexhausted

  - name: NexusPoolReserved
    interval: 1m
    input_series:
      - series: nexus_capacity_reserved{job="nexus", instance="n1", pool="homes"}
        values: 1x5 stale
      - series: nexus_capacity_reserved{job="nexus", instance="n2", pool="homes"}
        values: 1x5 stale
    alert_rule_test:
      - alertname: NexusPoolReserved
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: nexus, pool: homes, severity: critical}
            exp_annotations:
              summary: Pool homes has only reserved or declined addresses left.
              runbook_url: docs/operations/runbook.md#nexuspoolreserved
      - {alertname: NexusPoolReserved, eval_time: 7m, exp_alerts: []}

  - name: NexusAddressCollision
    interval: 1m
    input_series:
      - series: nexus_address_collisions{job="nexus", instance="n1", pool="homes"}
        values: 1x5 stale
      - series: nexus_address_collisions{job="nexus", instance="n2", pool="homes"}
        values: 1x5 stale
    alert_rule_test:
      - alertname: NexusAddressCollision
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: nexus, pool: homes, severity: critical}
            exp_annotations:
              summary: Addresses of pool homes were given out twice around a recovery.
              runbook_url: docs/operations/runbook.md#nexusaddresscollision
      - {alertname: NexusAddressCollision, eval_time: 7m, exp_alerts: []}

  - name: NexusAddressConflict
    interval: 1m
    input_series:
      - series: nexus_address_conflicts_total{job="nexus", instance="n1", pool="homes"}
        values: _x5 1x40 2x50
      - series: nexus_address_conflicts_total{job="nexus", instance="n2", pool="homes"}
        values: _x6 1x90
    alert_rule_test:
      - {alertname: NexusAddressConflict, eval_time: 4m, exp_alerts: []}
      - {alertname: NexusAddressConflict, eval_time: 40m, exp_alerts: []}
      - {alertname: NexusAddressConflict, eval_time: 90m, exp_alerts: []}
      - alertname: NexusAddressConflict
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: nexus, pool: homes, severity: critical}
            exp_annotations:
              summary: Two sessions use one address of pool homes.
              runbook_url: docs/operations/runbook.md#nexusaddressconflict
      - alertname: NexusAddressConflict
        eval_time: 50m
        exp_alerts:
          - exp_labels: {job: nexus, pool: homes, severity: critical}
            exp_annotations:
              summary: Two sessions use one address of pool homes.
              runbook_url: docs/operations/runbook.md#nexusaddressconflict

  - name: NexusAddressConflict ignores a failed scrape, but not a new counter after a restart
    interval: 1m
    input_series:
      - series: nexus_address_conflicts_total{job="nexus", instance="n1", pool="homes"}
        values: 1x59 stale 1x38 stale _x39 1x20
      - series: up{job="nexus", instance="n1"}
        values: 1x59 0 1x100
    alert_rule_test:
      - {alertname: NexusAddressConflict, eval_time: 90m, exp_alerts: []}
      - alertname: NexusAddressConflict
        eval_time: 145m
        exp_alerts:
          - exp_labels: {job: nexus, pool: homes, severity: critical}
            exp_annotations:
              summary: Two sessions use one address of pool homes.
              runbook_url: docs/operations/runbook.md#nexusaddressconflict

  - name: NexusPoolLearning
    interval: 1m
    input_series:
      - series: nexus_pool_learning_end_timestamp_seconds{job="nexus", instance="n1", pool="homes"}
        values: 600x9 stale
    alert_rule_test:
      - {alertname: NexusPoolLearning, eval_time: 12m, exp_alerts: []}
      - alertname: NexusPoolLearning
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: nexus, pool: homes, severity: critical}
            exp_annotations:
              summary: Pool homes may have lost writes, and refuses new sessions until about 1970-01-01 00:10:00 +0000 UTC.
              runbook_url: docs/operations/runbook.md#nexuspoollearning

  - name: NexusBngSilent
    interval: 1m
    input_series:
      - series: nexus_bng_silent{job="nexus", instance="n1", bng="edge", address="192.0.2.1", source="192.0.2.9"}
        values: 0x4 1x10 0x10
      - series: nexus_bng_silent{job="nexus", instance="n2", bng="edge", address="192.0.2.1", source="192.0.2.9"}
        values: 0x4 1x10 0x10
      - series: nexus_bng_silent{job="nexus", instance="n1", bng="edge", address="192.0.2.2", source="192.0.2.9"}
        values: 0x7 1x3 0x15
    alert_rule_test:
      - {alertname: NexusBngSilent, eval_time: 9m, exp_alerts: []}
      - {alertname: NexusBngSilent, eval_time: 17m, exp_alerts: []}
      - alertname: NexusBngSilent
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: nexus, bng: edge, address: 192.0.2.1, source: 192.0.2.9, severity: warning}
            exp_annotations:
              summary: BNG edge (192.0.2.1) sends no accounting or API calls.
              runbook_url: docs/operations/runbook.md#nexusbngsilent

  - name: NexusBngPathSilent
    interval: 1m
    input_series:
      - series: nexus_bng_silent_paths{job="nexus", instance="n1", bng="edge", address="192.0.2.1", source="192.0.2.9"}
        values: 0x4 1x10 0x10
    alert_rule_test:
      - {alertname: NexusBngPathSilent, eval_time: 9m, exp_alerts: []}
      - {alertname: NexusBngPathSilent, eval_time: 17m, exp_alerts: []}
      - alertname: NexusBngPathSilent
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: nexus, bng: edge, address: 192.0.2.1, source: 192.0.2.9, severity: warning}
            exp_annotations:
              summary: BNG edge (192.0.2.1) no longer sends accounting through one of its nodes or RADIUS servers.
              runbook_url: docs/operations/runbook.md#nexusbngpathsilent

  - name: NexusTwoAllocators
    interval: 1m
    input_series:
      - series: nexus_pool_two_allocators{job="nexus", instance="n1", pool="homes"}
        values: _ _ 1x3 stale
    alert_rule_test:
      - {alertname: NexusTwoAllocators, eval_time: 1m, exp_alerts: []}
      - {alertname: NexusTwoAllocators, eval_time: 7m, exp_alerts: []}
      - alertname: NexusTwoAllocators
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: nexus, pool: homes, severity: critical}
            exp_annotations:
              summary: Two allocators draw from the same addresses of pool homes.
              runbook_url: docs/operations/runbook.md#nexustwoallocators

  - name: NexusBngInferenceDisproved
    interval: 1m
    input_series:
      - series: nexus_bng_inference_disproved{job="nexus", instance="n1", bng="edge", address="192.0.2.1", source="192.0.2.9"}
        values: 0x4 1x6 0x10
    alert_rule_test:
      - {alertname: NexusBngInferenceDisproved, eval_time: 5m, exp_alerts: []}
      - {alertname: NexusBngInferenceDisproved, eval_time: 13m, exp_alerts: []}
      - alertname: NexusBngInferenceDisproved
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: nexus, bng: edge, address: 192.0.2.1, source: 192.0.2.9, severity: warning}
            exp_annotations:
              summary: BNG edge (192.0.2.1) sent accounting for a session that Nexus took for ended.
              runbook_url: docs/operations/runbook.md#nexusbnginferencedisproved

  - name: NexusBngDuplicateId
    interval: 1m
    input_series:
      - series: nexus_bng_duplicate_id{job="nexus", instance="n1", bng="edge", source="API"}
        values: 0x4 1x6 0x10
    alert_rule_test:
      - {alertname: NexusBngDuplicateId, eval_time: 5m, exp_alerts: []}
      - {alertname: NexusBngDuplicateId, eval_time: 13m, exp_alerts: []}
      - alertname: NexusBngDuplicateId
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: nexus, bng: edge, severity: warning}
            exp_annotations:
              summary: Two processes or scopes use the id of BNG edge.
              runbook_url: docs/operations/runbook.md#nexusbngduplicateid

  - name: NexusBngSessionsUnprotected
    interval: 1m
    input_series:
      - series: nexus_bng_unplaced_served_sessions{job="nexus", instance="n1", bng="edge", source="API"}
        values: 0x4 1x6 0x10
      - series: nexus_bng_pools_without_calls{job="nexus", instance="n1", bng="edge", source="API"}
        values: 0x22
      - series: nexus_bng_unplaced_served_sessions{job="nexus", instance="n1", bng="core", source="API"}
        values: 0x22
      - series: nexus_bng_pools_without_calls{job="nexus", instance="n1", bng="core", source="API"}
        values: 0x14 1x6
    alert_rule_test:
      - {alertname: NexusBngSessionsUnprotected, eval_time: 4m, exp_alerts: []}
      - {alertname: NexusBngSessionsUnprotected, eval_time: 13m, exp_alerts: []}
      - alertname: NexusBngSessionsUnprotected
        eval_time: 17m
        exp_alerts:
          - exp_labels: {job: nexus, bng: core, severity: warning}
            exp_annotations:
              summary: BNG core has sessions whose addresses Nexus does not protect.
              runbook_url: docs/operations/runbook.md#nexusbngsessionsunprotected
      - alertname: NexusBngSessionsUnprotected
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: nexus, bng: edge, severity: warning}
            exp_annotations:
              summary: BNG edge has sessions whose addresses Nexus does not protect.
              runbook_url: docs/operations/runbook.md#nexusbngsessionsunprotected

  - name: NexusBngTableOverdue
    interval: 1m
    input_series:
      - series: nexus_bng_table_overdue{job="nexus", instance="n1", bng="edge", source="API"}
        values: 0x4 1x6 0x10
    alert_rule_test:
      - {alertname: NexusBngTableOverdue, eval_time: 4m, exp_alerts: []}
      - {alertname: NexusBngTableOverdue, eval_time: 13m, exp_alerts: []}
      - alertname: NexusBngTableOverdue
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: nexus, bng: edge, severity: warning}
            exp_annotations:
              summary: The session table of BNG edge is overdue.
              runbook_url: docs/operations/runbook.md#nexusbngtableoverdue

  - name: NexusBngTableOverdue for a RADIUS BNG
    interval: 1m
    input_series:
      - series: nexus_bng_table_overdue{job="nexus", instance="n1", bng="opted-in", source="192.0.2.1"}
        values: 0x22
      - series: nexus_bng_table_overdue{job="nexus", instance="n1", bng="opted-in"}
        values: _x5 1x6 stale
    alert_rule_test:
      - alertname: NexusBngTableOverdue
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: nexus, bng: opted-in, severity: warning}
            exp_annotations:
              summary: The session table of BNG opted-in is overdue.
              runbook_url: docs/operations/runbook.md#nexusbngtableoverdue

  - name: NexusPoolAwaitsTable
    interval: 1m
    input_series:
      - series: nexus_pool_table_wait_seconds{job="nexus", instance="n1", pool="homes"}
        values: _x4 30+60x6 stale
    alert_rule_test:
      - {alertname: NexusPoolAwaitsTable, eval_time: 4m, exp_alerts: []}
      - {alertname: NexusPoolAwaitsTable, eval_time: 13m, exp_alerts: []}
      - alertname: NexusPoolAwaitsTable
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: nexus, pool: homes, severity: warning}
            exp_annotations:
              summary: The new addresses of pool homes wait for the session table of a BNG.
              runbook_url: docs/operations/runbook.md#nexuspoolawaitstable

  - name: NexusSessionExpirySuspended
    interval: 1m
    input_series:
      - series: nexus_session_expiry_suspended{job="nexus", instance="n1"}
        values: 0x4 1x65 0x10
    alert_rule_test:
      - {alertname: NexusSessionExpirySuspended, eval_time: 64m, exp_alerts: []}
      - {alertname: NexusSessionExpirySuspended, eval_time: 72m, exp_alerts: []}
      - alertname: NexusSessionExpirySuspended
        eval_time: 66m
        exp_alerts:
          - exp_labels: {job: nexus, severity: warning}
            exp_annotations:
              summary: Silence ends no RADIUS session, because a node is down or drops accounting packets.
              runbook_url: docs/operations/runbook.md#nexussessionexpirysuspended

  - name: NexusBngNoInterimUpdates
    interval: 1m
    input_series:
      - series: nexus_bngs{job="nexus", instance="n1", state="no_interim_updates"}
        values: 0x4 2x20 0x10
      - series: nexus_bngs{job="nexus", instance="n1", state="reporting"}
        values: 5x36
    alert_rule_test:
      - {alertname: NexusBngNoInterimUpdates, eval_time: 19m, exp_alerts: []}
      - {alertname: NexusBngNoInterimUpdates, eval_time: 27m, exp_alerts: []}
      - alertname: NexusBngNoInterimUpdates
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: nexus, severity: warning}
            exp_annotations:
              summary: A BNG sends no Interim-Updates, so its leases cannot expire.
              runbook_url: docs/operations/runbook.md#nexusbngnointerimupdates

  - name: NexusRequestErrors
    interval: 1m
    input_series:
      - series: nexus_rejections_total{job="nexus", instance="n1", reason="OVERLOADED"}
        values: 0+30x20
      - series: nexus_rejections_total{job="nexus", instance="n2", reason="OVERLOADED"}
        values: 0+30x20
      - series: nexus_rejections_total{job="nexus-ok", instance="n1", reason="OVERLOADED"}
        values: 0+3x20
      - series: nexus_rejections_total{job="nexus-ok", instance="n1", reason="NO_SUCH_ALLOCATION"}
        values: 0+300x20
      - series: nexus_grpc_requests_total{job="nexus", instance="n1", method="Allocate", code="OK"}
        values: 0+200x20
      - series: nexus_grpc_requests_total{job="nexus", instance="n2", method="Allocate", code="OK"}
        values: 0+200x20
      - series: nexus_grpc_requests_total{job="nexus-ok", instance="n1", method="Allocate", code="OK"}
        values: 0+200x20
      - series: nexus_stream_calls_total{job="nexus", instance="n1", code="OK"}
        values: 0+200x20
      - series: nexus_stream_calls_total{job="nexus", instance="n2", code="OK"}
        values: 0+200x20
      - series: nexus_stream_calls_total{job="nexus-ok", instance="n1", code="OK"}
        values: 0+200x20
      - series: nexus_http_requests_total{job="nexus", instance="n1", route="/allocate", status="200"}
        values: 0+200x20
      - series: nexus_http_requests_total{job="nexus", instance="n2", route="/allocate", status="200"}
        values: 0+200x20
      - series: nexus_http_requests_total{job="nexus-ok", instance="n1", route="/allocate", status="200"}
        values: 0+200x20
    alert_rule_test:
      - {alertname: NexusRequestErrors, eval_time: 4m, exp_alerts: []}
      - alertname: NexusRequestErrors
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: nexus, severity: critical}
            exp_annotations:
              summary: '5% of the requests to nexus fail for a reason on the server.'
              runbook_url: docs/operations/runbook.md#nexusrequesterrors

  - name: NexusAllocationsSlow
    interval: 1m
    input_series:
      - series: nexus_allocation_duration_seconds_bucket{job="nexus", instance="n1", le="0.25"}
        values: 0+500x30
      - series: nexus_allocation_duration_seconds_bucket{job="nexus", instance="n2", le="0.25"}
        values: 0+500x30
      - series: nexus_allocation_duration_seconds_bucket{job="nexus-ok", instance="n1", le="0.25"}
        values: 0+1000x30
      - series: nexus_allocation_duration_seconds_bucket{job="nexus", instance="n1", le="0.5"}
        values: 0+1000x30
      - series: nexus_allocation_duration_seconds_bucket{job="nexus", instance="n2", le="0.5"}
        values: 0+1000x30
      - series: nexus_allocation_duration_seconds_bucket{job="nexus-ok", instance="n1", le="0.5"}
        values: 0+1000x30
      - series: nexus_allocation_duration_seconds_bucket{job="nexus", instance="n1", le="+Inf"}
        values: 0+1000x30
      - series: nexus_allocation_duration_seconds_bucket{job="nexus", instance="n2", le="+Inf"}
        values: 0+1000x30
      - series: nexus_allocation_duration_seconds_bucket{job="nexus-ok", instance="n1", le="+Inf"}
        values: 0+1000x30
    alert_rule_test:
      - {alertname: NexusAllocationsSlow, eval_time: 9m, exp_alerts: []}
      - alertname: NexusAllocationsSlow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: nexus, severity: warning}
            exp_annotations:
              summary: More than 1% of the allocations in nexus take over 250 ms.
              runbook_url: docs/operations/runbook.md#nexusallocationsslow

  - name: NexusLookupsSlow
    interval: 1m
    input_series:
      - series: nexus_lookup_duration_seconds_bucket{job="nexus", instance="n1", le="0.1"}
        values: 0+500x30
      - series: nexus_lookup_duration_seconds_bucket{job="nexus", instance="n2", le="0.1"}
        values: 0+500x30
      - series: nexus_lookup_duration_seconds_bucket{job="nexus-ok", instance="n1", le="0.1"}
        values: 0+1000x30
      - series: nexus_lookup_duration_seconds_bucket{job="nexus", instance="n1", le="0.25"}
        values: 0+1000x30
      - series: nexus_lookup_duration_seconds_bucket{job="nexus", instance="n2", le="0.25"}
        values: 0+1000x30
      - series: nexus_lookup_duration_seconds_bucket{job="nexus-ok", instance="n1", le="0.25"}
        values: 0+1000x30
      - series: nexus_lookup_duration_seconds_bucket{job="nexus", instance="n1", le="+Inf"}
        values: 0+1000x30
      - series: nexus_lookup_duration_seconds_bucket{job="nexus", instance="n2", le="+Inf"}
        values: 0+1000x30
      - series: nexus_lookup_duration_seconds_bucket{job="nexus-ok", instance="n1", le="+Inf"}
        values: 0+1000x30
    alert_rule_test:
      - {alertname: NexusLookupsSlow, eval_time: 9m, exp_alerts: []}
      - alertname: NexusLookupsSlow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: nexus, severity: warning}
            exp_annotations:
              summary: More than 1% of the lookups in nexus take over 100 ms.
              runbook_url: docs/operations/runbook.md#nexuslookupsslow

  - name: NexusRadiusSlow
    interval: 1m
    input_series:
      - series: nexus_radius_duration_seconds_bucket{job="nexus", instance="n1", request="access", le="0.5"}
        values: 0+500x30
      - series: nexus_radius_duration_seconds_bucket{job="nexus", instance="n2", request="access", le="0.5"}
        values: 0+500x30
      - series: nexus_radius_duration_seconds_bucket{job="nexus-ok", instance="n1", request="access", le="0.5"}
        values: 0+1000x30
      - series: nexus_radius_duration_seconds_bucket{job="nexus", instance="n1", request="access", le="1"}
        values: 0+1000x30
      - series: nexus_radius_duration_seconds_bucket{job="nexus", instance="n2", request="access", le="1"}
        values: 0+1000x30
      - series: nexus_radius_duration_seconds_bucket{job="nexus-ok", instance="n1", request="access", le="1"}
        values: 0+1000x30
      - series: nexus_radius_duration_seconds_bucket{job="nexus", instance="n1", request="access", le="+Inf"}
        values: 0+1000x30
      - series: nexus_radius_duration_seconds_bucket{job="nexus", instance="n2", request="access", le="+Inf"}
        values: 0+1000x30
      - series: nexus_radius_duration_seconds_bucket{job="nexus-ok", instance="n1", request="access", le="+Inf"}
        values: 0+1000x30
    alert_rule_test:
      - {alertname: NexusRadiusSlow, eval_time: 9m, exp_alerts: []}
      - alertname: NexusRadiusSlow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: nexus, request: access, severity: warning}
            exp_annotations:
              summary: More than 1% of the RADIUS access requests in nexus take over 500 ms.
              runbook_url: docs/operations/runbook.md#nexusradiusslow

  - name: NexusRadiusRefused
    interval: 1m
    input_series:
      - series: nexus_radius_refusals_total{job="nexus", instance="n1", request="access", reason="UNAUTHENTICATED"}
        values: 0+1x10
      - series: nexus_radius_refusals_total{job="nexus", instance="n2", request="accounting", reason="UNAUTHENTICATED"}
        values: 0+5x10
      - series: nexus_radius_refusals_total{job="nexus", instance="n2", request="access", reason="RATE_LIMITED"}
        values: 0x10
      - series: nexus_radius_refusals_total{job="nexus-ok", instance="n1", request="access", reason="PERMISSION_DENIED"}
        values: 0 1x9
    alert_rule_test:
      - {alertname: NexusRadiusRefused, eval_time: 5m, exp_alerts: []}
      - alertname: NexusRadiusRefused
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: nexus, reason: UNAUTHENTICATED, severity: critical}
            exp_annotations:
              summary: nexus keeps refusing RADIUS requests as UNAUTHENTICATED.
              runbook_url: docs/operations/runbook.md#nexusradiusrefused

  - name: NexusRadiusDropping
    interval: 1m
    input_series:
      - series: nexus_radius_drops_total{job="nexus", instance="n1", cause="wrong_secret"}
        values: 0+1x10
      - series: nexus_radius_drops_total{job="nexus", instance="n2", cause="wrong_secret"}
        values: 0+5x10
      - series: nexus_radius_drops_total{job="nexus", instance="n2", cause="overloaded"}
        values: 0x10
      - series: nexus_radius_drops_total{job="nexus-ok", instance="n1", cause="unavailable"}
        values: 0 40x9
    alert_rule_test:
      - {alertname: NexusRadiusDropping, eval_time: 5m, exp_alerts: []}
      - alertname: NexusRadiusDropping
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: nexus, cause: wrong_secret, severity: warning}
            exp_annotations:
              summary: nexus keeps dropping RADIUS packets as wrong_secret.
              runbook_url: docs/operations/runbook.md#nexusradiusdropping

  - name: NexusRadiusUpstreamSilent
    interval: 15s
    input_series:
      - series: nexus_radius_silent_upstreams{job="nexus", instance="n1"}
        values: 1 1 0 1 0 1 1 0 1 1 0 1 0 1 1 0 1
      - series: nexus_radius_silent_upstreams{job="nexus", instance="n2"}
        values: 1 1 0x14
    alert_rule_test:
      - {alertname: NexusRadiusUpstreamSilent, eval_time: 2m, exp_alerts: []}
      - alertname: NexusRadiusUpstreamSilent
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: critical}
            exp_annotations:
              summary: An AAA server does not respond to node n1.
              runbook_url: docs/operations/runbook.md#nexusradiusupstreamsilent

  - name: NexusFsyncSlow
    interval: 1m
    input_series:
      - series: nexus_raft_fsync_duration_seconds_bucket{job="nexus", instance="n1", le="0.1"}
        values: 0+500x30
      - series: nexus_raft_fsync_duration_seconds_bucket{job="nexus", instance="n2", le="0.1"}
        values: 0+1000x30
      - series: nexus_raft_fsync_duration_seconds_bucket{job="nexus", instance="n1", le="0.25"}
        values: 0+1000x30
      - series: nexus_raft_fsync_duration_seconds_bucket{job="nexus", instance="n2", le="0.25"}
        values: 0+1000x30
      - series: nexus_raft_fsync_duration_seconds_bucket{job="nexus", instance="n1", le="+Inf"}
        values: 0+1000x30
      - series: nexus_raft_fsync_duration_seconds_bucket{job="nexus", instance="n2", le="+Inf"}
        values: 0+1000x30
    alert_rule_test:
      - {alertname: NexusFsyncSlow, eval_time: 9m, exp_alerts: []}
      - alertname: NexusFsyncSlow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: warning}
            exp_annotations:
              summary: More than 1% of the log fsyncs on node n1 take over 100 ms.
              runbook_url: docs/operations/runbook.md#nexusfsyncslow

  - name: NexusDiskLow
    interval: 1m
    input_series:
      - series: nexus_disk_free_bytes{job="nexus", instance="n1"}
        values: 2147483648x30
      - series: nexus_disk_free_bytes{job="nexus", instance="n2"}
        values: 3e9x30
      - series: nexus_disk_size_bytes{job="nexus", instance="n1"}
        values: 3e10x10 1e10x20
      - series: nexus_disk_size_bytes{job="nexus", instance="n2"}
        values: 2e10x30
      - series: nexus_store_size_bytes{job="nexus", instance="n1"}
        values: 1e8x10 2e9x20
      - series: nexus_store_size_bytes{job="nexus", instance="n2"}
        values: 1e9x30
    alert_rule_test:
      - {alertname: NexusDiskLow, eval_time: 4m, exp_alerts: []}
      - alertname: NexusDiskLow
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: warning}
            exp_annotations:
              summary: Node n1 has only 2GiB of free disk space.
              runbook_url: docs/operations/runbook.md#nexusdisklow
      - alertname: NexusDiskLow
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: warning}
            exp_annotations:
              summary: Node n1 has only 2GiB of free disk space.
              runbook_url: docs/operations/runbook.md#nexusdisklow

  - name: NexusDiskAlmostFull
    interval: 1m
    input_series:
      - series: nexus_disk_free_bytes{job="nexus", instance="n1"}
        values: 5e8x10
      - series: nexus_disk_free_bytes{job="nexus", instance="n2"}
        values: 6e8x10
    alert_rule_test:
      - {alertname: NexusDiskAlmostFull, eval_time: 0m, exp_alerts: []}
      - alertname: NexusDiskAlmostFull
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: critical}
            exp_annotations:
              summary: Node n1 is about to stop because its disk is full.
              runbook_url: docs/operations/runbook.md#nexusdiskalmostfull

  - name: NexusHeapPressure
    interval: 1m
    input_series:
      - series: jvm_memory_used_bytes{job="nexus", instance="n1", area="heap"}
        values: 900x20
      - series: jvm_memory_used_bytes{job="nexus", instance="n2", area="heap"}
        values: 950 950 400 950 950 400 950 950 400 950 950 400 950 950 400 950 950 400 950 950 400
      - series: jvm_memory_max_bytes{job="nexus", instance="n1", area="heap"}
        values: 1000x20
      - series: jvm_memory_max_bytes{job="nexus", instance="n2", area="heap"}
        values: 1000x20
    alert_rule_test:
      - {alertname: NexusHeapPressure, eval_time: 9m, exp_alerts: []}
      - alertname: NexusHeapPressure
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, area: heap, severity: warning}
            exp_annotations:
              summary: The heap of node n1 stays nearly full after garbage collection.
              runbook_url: docs/operations/runbook.md#nexusheappressure

  - name: NexusSubscriberIndexOnDisk
    interval: 1m
    input_series:
      - series: nexus_store_subscribers_in_memory{job="nexus", instance="n1"}
        values: 0.8x40
      - series: nexus_store_subscribers_in_memory{job="nexus", instance="n2"}
        values: 0.5x5 1x34
    alert_rule_test:
      - {alertname: NexusSubscriberIndexOnDisk, eval_time: 29m, exp_alerts: []}
      - alertname: NexusSubscriberIndexOnDisk
        eval_time: 31m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: warning}
            exp_annotations:
              summary: The subscriber index of node n1 does not fit in its heap.
              runbook_url: docs/operations/runbook.md#nexussubscriberindexondisk

  - name: NexusClockSkew
    interval: 1m
    input_series:
      - series: nexus_clock_offset_seconds{job="nexus", instance="n1"}
        values: -3x10
      - series: nexus_clock_offset_seconds{job="nexus", instance="n2"}
        values: 0.4x10
    alert_rule_test:
      - {alertname: NexusClockSkew, eval_time: 1m, exp_alerts: []}
      - alertname: NexusClockSkew
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: warning}
            exp_annotations:
              summary: The clock of node n1 is 3s from the cluster median.
              runbook_url: docs/operations/runbook.md#nexusclockskew

  - name: NexusLeaseClockOffset
    interval: 1m
    input_series:
      - series: nexus_lease_clock_lag_seconds{job="nexus", instance="n1"}
        values: -40x10
      - series: nexus_lease_clock_lag_seconds{job="nexus", instance="n2"}
        values: -40x10
      - series: nexus_lease_clock_lag_seconds{job="nexus-ok", instance="n1"}
        values: 2x10
    alert_rule_test:
      - {alertname: NexusLeaseClockOffset, eval_time: 4m, exp_alerts: []}
      - alertname: NexusLeaseClockOffset
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: nexus, severity: warning}
            exp_annotations:
              summary: The lease clock of nexus is 40s from the wall time.
              runbook_url: docs/operations/runbook.md#nexusleaseclockoffset

  - name: NexusLogAhead
    interval: 1m
    input_series:
      - series: nexus_log_ahead_seconds{job="nexus", instance="n1"}
        values: 40x10
      - series: nexus_log_ahead_seconds{job="nexus-ok", instance="n1"}
        values: 0x10
    alert_rule_test:
      - {alertname: NexusLogAhead, eval_time: 4m, exp_alerts: []}
      - alertname: NexusLogAhead
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: nexus, severity: warning}
            exp_annotations:
              summary: The log of nexus is 40s ahead of the wall time.
              runbook_url: docs/operations/runbook.md#nexuslogahead

  - name: NexusCertificateExpiring
    interval: 1m
    input_series:
      - series: nexus_tls_certificate_expiry_timestamp_seconds{job="nexus", instance="n1", certificate="ca"}
        values: 1123200x10
      - series: nexus_tls_certificate_expiry_timestamp_seconds{job="nexus", instance="n2", certificate="ca"}
        values: 1123200x10
      - series: nexus_tls_certificate_expiry_timestamp_seconds{job="nexus-ok", instance="n1", certificate="ca"}
        values: 1296000x10
    alert_rule_test:
      - {alertname: NexusCertificateExpiring, eval_time: 4m, exp_alerts: []}
      - alertname: NexusCertificateExpiring
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: nexus, certificate: ca, severity: warning}
            exp_annotations:
              summary: A ca certificate of nexus expires within 14 days.
              runbook_url: docs/operations/runbook.md#nexuscertificateexpiring

  - name: NexusCertificateExpiryImminent
    interval: 1m
    input_series:
      - series: nexus_tls_certificate_expiry_timestamp_seconds{job="nexus", instance="n1", certificate="ca"}
        values: 86400x10
      - series: nexus_tls_certificate_expiry_timestamp_seconds{job="nexus", instance="n2", certificate="ca"}
        values: 86400x10
      - series: nexus_tls_certificate_expiry_timestamp_seconds{job="nexus-ok", instance="n1", certificate="ca"}
        values: 259200x10
    alert_rule_test:
      - {alertname: NexusCertificateExpiryImminent, eval_time: 4m, exp_alerts: []}
      - alertname: NexusCertificateExpiryImminent
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: nexus, certificate: ca, severity: critical}
            exp_annotations:
              summary: A ca certificate of nexus expires within 2 days, or has expired.
              runbook_url: docs/operations/runbook.md#nexuscertificateexpiryimminent

  - name: NexusCredentialExpiring
    interval: 1m
    input_series:
      - series: nexus_credential_expiry_timestamp_seconds{job="nexus", instance="n1", credential="noc", role="reader"}
        values: 1123200x10
      - series: nexus_credential_expiry_timestamp_seconds{job="nexus", instance="n2", credential="noc", role="reader"}
        values: 1123200x10
      - series: nexus_credential_expiry_timestamp_seconds{job="nexus-ok", instance="n1", credential="noc", role="reader"}
        values: 1296000x10
    alert_rule_test:
      - {alertname: NexusCredentialExpiring, eval_time: 4m, exp_alerts: []}
      - alertname: NexusCredentialExpiring
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: nexus, credential: noc, severity: warning}
            exp_annotations:
              summary: Credential noc of nexus expires within 14 days, or has expired.
              runbook_url: docs/operations/runbook.md#nexuscredentialexpiring

  - name: NexusCredentialExpiryImminent
    interval: 1m
    input_series:
      - series: nexus_credential_expiry_timestamp_seconds{job="nexus", instance="n1", credential="radius", role="bng"}
        values: 86400x10
      - series: nexus_credential_expiry_timestamp_seconds{job="nexus", instance="n2", credential="radius", role="bng"}
        values: 86400x10
      - series: nexus_credential_expiry_timestamp_seconds{job="nexus-ok", instance="n1", credential="radius", role="bng"}
        values: 259200x10
      - series: nexus_credential_expiry_timestamp_seconds{job="nexus-ok", instance="n1", credential="noc", role="reader"}
        values: 86400x10
    alert_rule_test:
      - {alertname: NexusCredentialExpiryImminent, eval_time: 4m, exp_alerts: []}
      - alertname: NexusCredentialExpiryImminent
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: nexus, credential: radius, severity: critical}
            exp_annotations:
              summary: BNG credential radius of nexus expires within 2 days, or has expired.
              runbook_url: docs/operations/runbook.md#nexuscredentialexpiryimminent

  - name: NexusTlsHandshakesFailing
    interval: 1m
    input_series:
      - series: nexus_tls_handshake_failures_total{job="nexus", instance="n1", port="grpc"}
        values: 0+2x30
      - series: nexus_tls_handshake_failures_total{job="nexus", instance="n2", port="grpc"}
        values: 0+2x30
      - series: nexus_tls_handshake_failures_total{job="nexus-ok", instance="n1", port="grpc"}
        values: 0 2x29
    alert_rule_test:
      - {alertname: NexusTlsHandshakesFailing, eval_time: 10m, exp_alerts: []}
      - alertname: NexusTlsHandshakesFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: nexus, port: grpc, severity: warning}
            exp_annotations:
              summary: TLS handshakes keep failing on the grpc port of nexus.
              runbook_url: docs/operations/runbook.md#nexustlshandshakesfailing

  - name: NexusInvariantViolation
    interval: 1m
    input_series:
      - series: nexus_invariant_violations_total{job="nexus", instance="n1", kind="a"}
        values: 0 0 1x8
      - series: nexus_invariant_violations_total{job="nexus", instance="n2", kind="a"}
        values: 0x10
      - series: nexus_invariant_violations_total{job="nexus", instance="n1", kind="b"}
        values: 0 0 2x8
      - series: nexus_invariant_violations_total{job="nexus", instance="n2", kind="b"}
        values: 0x10
    alert_rule_test:
      - {alertname: NexusInvariantViolation, eval_time: 1m, exp_alerts: []}
      - alertname: NexusInvariantViolation
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: critical}
            exp_annotations:
              summary: An audit found inconsistent data on node n1.
              runbook_url: docs/operations/runbook.md#nexusinvariantviolation

  - name: NexusBackupMissing
    interval: 1m
    input_series:
      - series: nexus_last_backup_timestamp_seconds{job="nexus", instance="n1"}
        values: 0x20
      - series: nexus_pool_utilization{job="nexus", instance="n1", pool="homes"}
        values: 0.1x20
      - series: nexus_last_backup_timestamp_seconds{job="nexus-ok", instance="n1"}
        values: 60x20
      - series: nexus_pool_utilization{job="nexus-ok", instance="n1", pool="homes"}
        values: 0.1x20
      - series: nexus_last_backup_timestamp_seconds{job="nexus-empty", instance="n1"}
        values: 0x20
      - series: nexus_pool_utilization{job="nexus-empty", instance="n1", pool="homes"}
        values: 0x20
    alert_rule_test:
      - {alertname: NexusBackupMissing, eval_time: 14m, exp_alerts: []}
      - alertname: NexusBackupMissing
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: nexus, severity: warning}
            exp_annotations:
              summary: The cluster nexus has allocations, but has never been backed up.
              runbook_url: docs/operations/runbook.md#nexusbackupmissing

  - name: NexusBackupOverdue
    interval: 1m
    input_series:
      - series: nexus_last_backup_timestamp_seconds{job="nexus", instance="n1"}
        values: 60x20
      - series: nexus_backup_alert_after_seconds{job="nexus", instance="n1"}
        values: 600x20
      - series: nexus_last_backup_timestamp_seconds{job="nexus-ok", instance="n1"}
        values: 0+60x20
      - series: nexus_backup_alert_after_seconds{job="nexus-ok", instance="n1"}
        values: 600x20
      - series: nexus_last_backup_timestamp_seconds{job="nexus-off", instance="n1"}
        values: 60x20
      - series: nexus_backup_alert_after_seconds{job="nexus-off", instance="n1"}
        values: 0x20
    alert_rule_test:
      - {alertname: NexusBackupOverdue, eval_time: 15m, exp_alerts: []}
      - alertname: NexusBackupOverdue
        eval_time: 18m
        exp_alerts:
          - exp_labels: {job: nexus, severity: warning}
            exp_annotations:
              summary: The backups of nexus have stopped.
              runbook_url: docs/operations/runbook.md#nexusbackupoverdue

  - name: NexusReplicaDiverged
    interval: 1m
    input_series:
      - series: nexus_clset_divergence_total{job="nexus", instance="n1"}
        values: 0 0 1x150
      - series: nexus_clset_divergence_total{job="nexus", instance="n2"}
        values: 0x150
      - series: nexus_records_divergence_total{job="nexus", instance="n1"}
        values: 0x80 1x70
      - series: nexus_records_divergence_total{job="nexus", instance="n2"}
        values: 0x150
    alert_rule_test:
      - {alertname: NexusReplicaDiverged, eval_time: 1m, exp_alerts: []}
      - {alertname: NexusReplicaDiverged, eval_time: 70m, exp_alerts: []}
      - alertname: NexusReplicaDiverged
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: warning}
            exp_annotations:
              summary: A replica on node n1 differed from the other replicas.
              runbook_url: docs/operations/runbook.md#nexusreplicadiverged
      - alertname: NexusReplicaDiverged
        eval_time: 85m
        exp_alerts:
          - exp_labels: {job: nexus, instance: n1, severity: warning}
            exp_annotations:
              summary: A replica on node n1 differed from the other replicas.
              runbook_url: docs/operations/runbook.md#nexusreplicadiverged
