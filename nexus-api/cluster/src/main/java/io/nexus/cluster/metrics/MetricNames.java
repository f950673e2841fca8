package io.nexus.cluster.metrics;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Declares each metric's name, type, labels and help text. A test checks {@code docs/reference/metrics.md} against
 * {@link #base()}. Components with many metrics of their own add them through {@link #with}. Immutable.
 */
public final class MetricNames {
    public static final String ALLOCATIONS = "nexus_allocations_total";
    public static final String ADDRESS_CONFLICTS = "nexus_address_conflicts_total";
    public static final String SESSION_RULES = "nexus_session_rules_total";
    public static final String SUSPECT_ADDRESSES = "nexus_suspect_addresses_total";
    public static final String ALLOCATION_LATENCY = "nexus_allocation_latency_seconds";
    public static final String ALLOCATION_DURATION = "nexus_allocation_duration_seconds";
    public static final String LOOKUP_DURATION = "nexus_lookup_duration_seconds";
    public static final String RADIUS_DURATION = "nexus_radius_duration_seconds";
    public static final String RADIUS_REFUSALS = "nexus_radius_refusals_total";
    public static final String RADIUS_PACKETS = "nexus_radius_packets_total";
    public static final String RADIUS_RESPONSES = "nexus_radius_responses_total";
    public static final String RADIUS_DROPS = "nexus_radius_drops_total";
    public static final String RADIUS_PENDING = "nexus_radius_pending";
    public static final String RADIUS_SILENT_UPSTREAMS = "nexus_radius_silent_upstreams";
    public static final String COMMIT_DURATION = "nexus_raft_commit_duration_seconds";
    public static final String FSYNC_DURATION = "nexus_raft_fsync_duration_seconds";
    public static final String BATCH_LATENCY = "nexus_consensus_batch_seconds";
    public static final String STAGE_LATENCY = "nexus_consensus_stage_seconds";
    public static final String RECORD_WRITE_LATENCY = "nexus_records_write_seconds";
    public static final String CAPACITY_UTILIZATION = "nexus_capacity_utilization";

    public static final String CAPACITY_USED = "nexus_capacity_used";
    public static final String RADIUS_WITHOUT_ADDRESS = "nexus_radius_logins_without_address_total";
    public static final String POOL_TWO_ALLOCATORS = "nexus_pool_two_allocators";
    public static final String CAPACITY_RESERVED = "nexus_capacity_reserved";
    public static final String ADDRESS_COLLISIONS = "nexus_address_collisions";
    public static final String POOL_LEASED = "nexus_pool_leased_addresses";
    public static final String POOL_RESERVED = "nexus_pool_reserved_addresses";
    public static final String POOL_WITHHELD = "nexus_pool_withheld_addresses";
    public static final String POOL_FREE = "nexus_pool_free_addresses";
    public static final String POOL_UTILIZATION = "nexus_pool_utilization";
    public static final String POOL_THRESHOLD = "nexus_pool_threshold";
    public static final String POOL_CROSSINGS = "nexus_pool_threshold_crossings_total";
    public static final String POOL_BOUND_BLOCKS = "nexus_pool_bound_blocks";
    public static final String POOL_LEARNING_END = "nexus_pool_learning_end_timestamp_seconds";
    public static final String POOL_TABLE_WAIT = "nexus_pool_table_wait_seconds";
    public static final String POOL_OUTSIDE_BLOCKS = "nexus_pool_leases_outside_blocks";
    public static final String POOL_FULL = "nexus_pool_full_seconds";
    public static final String BNGS = "nexus_bngs";
    public static final String BNG_SILENT = "nexus_bng_silent";
    public static final String BNG_SILENT_PATHS = "nexus_bng_silent_paths";
    public static final String BNG_UNMEASURED = "nexus_bng_unmeasured_sessions";
    public static final String BNG_DISPROVED = "nexus_bng_inference_disproved";
    public static final String BNG_DUPLICATE_ID = "nexus_bng_duplicate_id";
    public static final String BNG_TABLE_OVERDUE = "nexus_bng_table_overdue";
    public static final String BNG_UNPLACED = "nexus_bng_unplaced_served_sessions";
    public static final String BNG_POOLS_WITHOUT_CALLS = "nexus_bng_pools_without_calls";
    public static final String BNG_KEPT = "nexus_bng_kept_addresses";
    public static final String EXPIRY_SUSPENDED = "nexus_session_expiry_suspended";
    public static final String BNG_LEASES = "nexus_bng_leases";
    public static final String BNG_LAST_REPORT = "nexus_bng_last_report_timestamp_seconds";
    public static final String CLUSTER_PEERS = "nexus_cluster_peers_total";
    public static final String CLUSTER_PEER_STATUS = "nexus_cluster_peer_status";
    public static final String HASHRING_POOLS = "nexus_hashring_pools";
    public static final String CLSET_SYNC_LATENCY = "nexus_clset_sync_latency_seconds";
    public static final String CLSET_ENTRIES = "nexus_clset_entries_total";
    public static final String CLSET_CONFLICTS = "nexus_clset_conflicts_total";
    public static final String READY = "nexus_ready";
    public static final String LINK_BROKEN = "nexus_link_broken";
    public static final String WRITABLE = "nexus_writable";
    public static final String BUILD_INFO = "nexus_build_info";
    public static final String FEATURE_LEVEL = "nexus_feature_level";
    public static final String FEATURE_LEVEL_SUPPORTED = "nexus_feature_level_supported";
    public static final String SEGMENTS_LED = "nexus_segments_led";
    public static final String SEGMENT_SEQ = "nexus_segment_seq";
    public static final String SEGMENT_STALENESS = "nexus_segment_staleness_seconds";
    public static final String SEGMENT_HAS_LEADER = "nexus_segment_has_leader";
    public static final String CLOCK_OFFSET = "nexus_clock_offset_seconds";
    public static final String CLOCK_CORRECTED = "nexus_clock_corrected";
    public static final String LEASE_CLOCK_LAG = "nexus_lease_clock_lag_seconds";
    public static final String LOG_AHEAD = "nexus_log_ahead_seconds";
    public static final String DISK_FREE = "nexus_disk_free_bytes";
    public static final String DISK_SIZE = "nexus_disk_size_bytes";
    public static final String STORE_SIZE = "nexus_store_size_bytes";
    public static final String STORE_UNFLUSHED = "nexus_store_unflushed_bytes";
    public static final String STORE_MERGES = "nexus_store_merges";
    public static final String STORE_SLOWED = "nexus_store_writes_slowed";
    public static final String STORE_SUBSCRIBERS = "nexus_store_subscribers_in_memory";
    public static final String REJECTIONS = "nexus_rejections_total";
    public static final String GRPC_REQUESTS = "nexus_grpc_requests_total";
    public static final String GRPC_LATENCY = "nexus_grpc_latency_seconds";
    public static final String DEADLINE_DEFAULTED = "nexus_requests_without_deadline_total";
    public static final String STREAMS = "nexus_streams";
    public static final String STREAM_CALLS = "nexus_stream_calls_total";
    public static final String STREAM_CALLS_OPEN = "nexus_stream_calls_open";
    public static final String HTTP_REQUESTS = "nexus_http_requests_total";
    public static final String HTTP_LATENCY = "nexus_http_latency_seconds";
    public static final String ANONYMOUS_REQUESTS = "nexus_anonymous_requests_total";
    public static final String AUDIT_LOG_DROPPED = "nexus_audit_log_dropped_total";
    public static final String WATCHERS = "nexus_watchers";
    public static final String WATCH_EVENTS = "nexus_watch_events_total";
    public static final String WATCH_RESYNCS = "nexus_watch_resyncs_total";
    public static final String WATCH_REFUSED = "nexus_watch_refused_total";
    public static final String WATCH_LAG = "nexus_watch_lag_steps";
    public static final String TLS_EXPIRY = "nexus_tls_certificate_expiry_timestamp_seconds";
    public static final String LAST_BACKUP = "nexus_last_backup_timestamp_seconds";
    public static final String BACKUP_ALERT_AFTER = "nexus_backup_alert_after_seconds";
    public static final String CREDENTIAL_EXPIRY = "nexus_credential_expiry_timestamp_seconds";
    public static final String TLS_HANDSHAKE_FAILURES = "nexus_tls_handshake_failures_total";
    public static final String PEER_REFUSALS = "nexus_peer_refusals_total";
    public static final String METRICS_CAPPED = "nexus_metrics_capped_total";
    public static final String JVM_MEMORY_USED = "jvm_memory_used_bytes";
    public static final String JVM_MEMORY_COMMITTED = "jvm_memory_committed_bytes";
    public static final String JVM_MEMORY_MAX = "jvm_memory_max_bytes";
    public static final String JVM_DIRECT_MEMORY = "jvm_buffer_pool_used_bytes";
    public static final String JVM_THREADS = "jvm_threads_current";
    public static final String JVM_GC_COLLECTIONS = "jvm_gc_collections_total";
    public static final String JVM_GC_SECONDS = "jvm_gc_collection_seconds_total";
    public static final String PROCESS_CPU = "process_cpu_seconds_total";
    public static final String PROCESS_RSS = "process_resident_memory_bytes";
    public static final String PROCESS_OPEN_FDS = "process_open_fds";
    public static final String PROCESS_MAX_FDS = "process_max_fds";
    public static final String PROCESS_START = "process_start_time_seconds";

    private static final List<Metric> BASE = List.of(
            counter(ALLOCATIONS, "Allocate requests by result: created, existing or an error reason", "pool", "result"),
            counter(
                    ADDRESS_CONFLICTS,
                    "Accounting packets and refused reclaims that show two sessions on one address",
                    "pool"),
            counter(
                    SESSION_RULES,
                    "Decisions of the rules for RADIUS sessions and for claims; every voting replica counts each",
                    "kind",
                    "rule"),
            summary(ALLOCATION_LATENCY, "Allocate request latency", "pool"),
            histogram(ALLOCATION_DURATION, "Allocate request latency, for all pools and transports"),
            histogram(LOOKUP_DURATION, "Latency of lookups by subscriber or address, for all transports"),
            histogram(RADIUS_DURATION, "Latency of RADIUS decisions: access or accounting", "request"),
            counter(RADIUS_PACKETS, "Admitted UDP requests: access, accounting or duplicate", "type"),
            counter(
                    RADIUS_RESPONSES,
                    "UDP responses: accept, reject, challenge, accounting, or uncommitted for accounting before its commit",
                    "type"),
            counter(RADIUS_DROPS, "UDP packets that were dropped or left unanswered", "cause"),
            gauge(RADIUS_PENDING, "UDP requests in flight"),
            gauge(RADIUS_SILENT_UPSTREAMS, "Ports of AAA servers that do not respond to this node"),
            counter(
                    RADIUS_REFUSALS,
                    "RADIUS requests refused as UNAUTHENTICATED, PERMISSION_DENIED or RATE_LIMITED",
                    "request",
                    "reason"),
            counter(RADIUS_WITHOUT_ADDRESS, "Logins that Nexus passed without an address, because no pool applies"),
            gauge(
                    POOL_TWO_ALLOCATORS,
                    "1 while Nexus and a shadowed BNG's allocator draw from the same addresses; otherwise absent",
                    "pool"),
            histogram(COMMIT_DURATION, "Time on the leader from proposing a batch until it is committed and applied"),
            histogram(FSYNC_DURATION, "Raft log fsync latency, for all segments"),
            summary(BATCH_LATENCY, "Batch latency from proposal to response"),
            summary(
                    STAGE_LATENCY,
                    "Batch latency by stage: queue, log (append, fsync and quorum), apply, answer",
                    "stage"),
            summary(RECORD_WRITE_LATENCY, "Record write latency, including the disk write"),
            gauge(
                    CAPACITY_UTILIZATION,
                    "Allocated fraction of each pool group, and of each pool outside groups, without draining pools",
                    "pool"),
            gauge(
                    CAPACITY_USED,
                    "Leased and withheld fraction of each pool group, and of each pool outside groups, without reserved addresses and draining pools; 1 when it is full",
                    "pool"),
            gauge(
                    CAPACITY_RESERVED,
                    "1 while a pool group, or a pool outside groups, has only reserved or declined addresses left; otherwise absent",
                    "pool"),
            gauge(
                    ADDRESS_COLLISIONS,
                    "Collisions found after a recovery and not dismissed; absent if there are none",
                    "pool"),
            gauge(
                    POOL_LEASED,
                    "Addresses with a lease or an offer; the four counts of addresses add up to the pool's size",
                    "pool"),
            gauge(
                    POOL_RESERVED,
                    "Addresses without a lease that are reserved, on request, or in the range of another allocator",
                    "pool"),
            gauge(
                    POOL_WITHHELD,
                    "Addresses that are neither leased nor reserved, but that no new subscriber can get now",
                    "pool"),
            gauge(POOL_FREE, "Addresses that a new subscriber can get", "pool"),
            gauge(POOL_UTILIZATION, "Allocated fraction of the pool, 0 to 1", "pool"),
            gauge(POOL_THRESHOLD, "Highest utilization threshold crossed, 0 to 1; 0 if none", "pool"),
            counter(POOL_CROSSINGS, "Utilization threshold crossings seen by this node", "pool", "direction"),
            gauge(POOL_BOUND_BLOCKS, "Blocks bound to BNGs", "pool"),
            gauge(
                    POOL_LEARNING_END,
                    "When a pool that is learning after lost writes expects to resume; absent for other pools",
                    "pool"),
            gauge(
                    POOL_TABLE_WAIT,
                    "How long the new addresses of a pool have waited for a BNG's session table; absent for other pools",
                    "pool"),
            gauge(POOL_OUTSIDE_BLOCKS, "Leases outside their BNG's blocks, which need host routes", "pool"),
            gauge(POOL_FULL, "Projected time to exhaustion, for the 100 pools that fill first", "pool"),
            counter(
                    SUSPECT_ADDRESSES,
                    "Addresses freed by inference, by event: inferred, reused or disproved; every voting replica counts each",
                    "event",
                    "cause"),
            gauge(
                    EXPIRY_SUSPENDED,
                    "1 while silence ends no RADIUS session, because a node is down or drops accounting packets"),
            gauge(
                    BNG_SILENT_PATHS,
                    "Nodes or RADIUS servers through which an otherwise active BNG no longer sends accounting",
                    "bng",
                    "address",
                    "source"),
            gauge(
                    BNG_UNMEASURED,
                    "Sessions of the BNG of which no Interim-Update has come on time yet",
                    "bng",
                    "address",
                    "source"),
            gauge(
                    BNG_DISPROVED,
                    "1 for an hour after the BNG has sent accounting for a session that Nexus took for ended",
                    "bng",
                    "address",
                    "source"),
            gauge(
                    BNG_DUPLICATE_ID,
                    "1 while two processes, or two scopes that reach one pool, use the gateway id of the BNG",
                    "bng",
                    "address",
                    "source"),
            gauge(
                    BNG_TABLE_OVERDUE,
                    "1 while a BNG on the API calls, but has completed no table in the two minutes since Nexus asked for one,"
                            + " or while a RADIUS BNG has missed three tables, is not opted in because they fail, or sends none for an IPv4"
                            + " pool with its sessions",
                    "bng",
                    "address",
                    "source"),
            gauge(
                    BNG_UNPLACED,
                    "Sessions in the BNG's last table that no pool has taken, although Nexus has served their addresses",
                    "bng",
                    "address",
                    "source"),
            gauge(
                    BNG_POOLS_WITHOUT_CALLS,
                    "Pools in which a calling BNG has addresses, but which its SyncGateway calls no longer reach",
                    "bng",
                    "address",
                    "source"),
            gauge(
                    BNG_KEPT,
                    "Addresses that the BNG keeps from other subscribers without a lease",
                    "bng",
                    "address",
                    "source"),
            gauge(BNGS, "BNGs with sessions by state: reporting, silent or no_interim_updates", "state"),
            gauge(
                    BNG_SILENT,
                    "1 if the BNG has sent no accounting packet or API call for two intervals",
                    "bng",
                    "address",
                    "source"),
            gauge(BNG_LEASES, "Leases of the BNG's sessions, in all pools", "bng", "address", "source"),
            gauge(
                    BNG_LAST_REPORT,
                    "Time of the BNG's latest accounting packet; 0 if none has arrived",
                    "bng",
                    "address",
                    "source"),
            gauge(CLUSTER_PEERS, "Cluster members, including this node"),
            gauge(CLUSTER_PEER_STATUS, "Peer state seen by this node: 1 up, 0.5 suspect, 0 down", "peer"),
            gauge(
                    LINK_BROKEN,
                    "1 for each port of a running node that another running node cannot reach; otherwise absent",
                    "from",
                    "to",
                    "port"),
            gauge(HASHRING_POOLS, "Pools per segment leader, as known to this node", "owner"),
            summary(
                    CLSET_SYNC_LATENCY,
                    "Time until a read replica acknowledges a change, sampled at most every 50 ms; empty without"
                            + " read replicas"),
            gauge(CLSET_ENTRIES, "Allocations stored on this node"),
            counter(CLSET_CONFLICTS, "Records written concurrently on two nodes"),
            gauge(READY, "1 while /ready returns 200"),
            gauge(WRITABLE, "1 while /writable returns 200"),
            gauge(BUILD_INFO, "Always 1", "version"),
            gauge(FEATURE_LEVEL, "Cluster feature level"),
            gauge(FEATURE_LEVEL_SUPPORTED, "Highest feature level this node supports"),
            gauge(SEGMENTS_LED, "Raft groups this node leads, including the meta group"),
            gauge(SEGMENT_SEQ, "Sequence number of the local replica", "segment"),
            gauge(SEGMENT_STALENESS, "Upper bound on the local replica's staleness; NaN if unknown", "segment"),
            gauge(
                    SEGMENT_HAS_LEADER,
                    "1 if a leader with a quorum confirmed the local replica in the last 5 seconds; absent for an unused segment",
                    "segment"),
            gauge(CLOCK_OFFSET, "Local wall clock minus the cluster median"),
            gauge(CLOCK_CORRECTED, "1 while the wall clock is beyond the maximum offset from the cluster median"),
            gauge(LEASE_CLOCK_LAG, "Cluster wall time minus the lease clock; far from 0 after a clock step"),
            gauge(LOG_AHEAD, "How far the latest log entry is ahead of the cluster wall time"),
            gauge(DISK_FREE, "Space available to the node on the file system of its data directory"),
            gauge(DISK_SIZE, "Size of the file system of the data directory"),
            gauge(STORE_SIZE, "Store size on disk"),
            gauge(STORE_UNFLUSHED, "Unflushed memtable size"),
            gauge(STORE_MERGES, "Running store compactions"),
            gauge(STORE_SLOWED, "1 while compaction backlog stalls writes"),
            gauge(STORE_SUBSCRIBERS, "Fraction of the subscriber index in memory, 0 to 1"),
            counter(REJECTIONS, "Rejected gRPC, stream and HTTP requests", "reason"),
            counter(GRPC_REQUESTS, "Completed gRPC calls", "method", "code"),
            summary(GRPC_LATENCY, "gRPC call latency", "method"),
            counter(DEADLINE_DEFAULTED, "gRPC calls that used the default timeout"),
            gauge(STREAMS, "Open call streams"),
            counter(STREAM_CALLS, "Completed calls on call streams", "code"),
            gauge(STREAM_CALLS_OPEN, "Calls in flight on call streams"),
            counter(HTTP_REQUESTS, "Completed HTTP requests", "route", "status"),
            summary(HTTP_LATENCY, "HTTP request latency", "route"),
            counter(
                    ANONYMOUS_REQUESTS,
                    "Requests without credentials that were permitted because security.auth is optional"),
            counter(AUDIT_LOG_DROPPED, "Events missing from the audit log because of a flood or a write error"),
            gauge(WATCHERS, "Open watches", "transport"),
            counter(WATCH_EVENTS, "Entries, changes and heartbeats sent to watchers"),
            counter(WATCH_RESYNCS, "Watches that had to resynchronize", "reason"),
            counter(WATCH_REFUSED, "Watches rejected by limits.watchers"),
            gauge(WATCH_LAG, "Change sets not yet delivered to the slowest watcher"),
            gauge(LAST_BACKUP, "End of the cluster's last complete backup, as Unix time; 0 before the first"),
            gauge(BACKUP_ALERT_AFTER, "Age at which the last backup raises an alert; 0 if it raises none"),
            gauge(
                    TLS_EXPIRY,
                    "Earliest expiry as Unix time: node, api, ca, client_ca, or client while one in use expires soon",
                    "certificate"),
            gauge(
                    CREDENTIAL_EXPIRY,
                    "Expiry as Unix time, until the credential is revoked or has been expired for 7 days",
                    "credential",
                    "role"),
            counter(TLS_HANDSHAKE_FAILURES, "Failed or timed-out TLS handshakes of incoming connections", "port"),
            counter(
                    PEER_REFUSALS,
                    "Calls refused because the certificate or address identifies no member, or another one",
                    "port"),
            counter(
                    METRICS_CAPPED,
                    "Updates counted under _other, and series omitted from a scrape, because of the series limit"),
            gauge(JVM_MEMORY_USED, "Used JVM memory", "area"),
            gauge(JVM_MEMORY_COMMITTED, "Committed JVM memory", "area"),
            gauge(JVM_MEMORY_MAX, "JVM memory limit; -1 if unlimited", "area"),
            gauge(JVM_DIRECT_MEMORY, "NIO buffer memory", "pool"),
            gauge(JVM_THREADS, "Live threads"),
            counter(JVM_GC_COLLECTIONS, "Garbage collections", "gc"),
            counter(JVM_GC_SECONDS, "Garbage collection time", "gc"),
            counter(PROCESS_CPU, "User and system CPU time"),
            gauge(PROCESS_RSS, "Resident memory, where the OS reports it"),
            gauge(PROCESS_OPEN_FDS, "Open file descriptors"),
            gauge(PROCESS_MAX_FDS, "File descriptor limit"),
            gauge(PROCESS_START, "Process start as Unix time"));

    private static final Pattern LABELS_IN_HELP = Pattern.compile("(?<=, by )\\w+( and \\w+)*");

    private final SortedMap<String, Metric> byName;

    private MetricNames(SortedMap<String, Metric> byName) {
        this.byName = byName;
    }

    /** Returns the metrics that this class declares. */
    public static MetricNames base() {
        SortedMap<String, Metric> names = new TreeMap<>();
        BASE.forEach(metric -> names.put(metric.name(), metric));
        return new MetricNames(names);
    }

    /**
     * Returns a copy with additional metrics: counters if the name ends in {@code _total}, and otherwise gauges. A name
     * that is already declared keeps its description. The help text names the labels: "Match index, by segment and peer"
     * declares {@code segment} and {@code peer}.
     */
    public MetricNames with(Map<String, String> helpByName) {
        SortedMap<String, Metric> names = new TreeMap<>(byName);
        helpByName.forEach((name, help) -> names.putIfAbsent(
                name,
                name.endsWith("_total") ? counter(name, help, labelsIn(help)) : gauge(name, help, labelsIn(help))));
        return new MetricNames(names);
    }

    private static String[] labelsIn(String help) {
        Matcher labels = LABELS_IN_HELP.matcher(help);
        return labels.find() ? labels.group().split(" and ", -1) : new String[0];
    }

    public @Nullable Metric find(String name) {
        return byName.get(name);
    }

    /** Returns all metrics, sorted by name. */
    public Collection<Metric> all() {
        return List.copyOf(byName.values());
    }

    /**
     * The description of one metric.
     *
     * @param labels the label keys
     */
    public record Metric(String name, Type type, List<String> labels, String help) {}

    public enum Type {
        COUNTER,
        GAUGE,
        SUMMARY,
        HISTOGRAM;

        /** Returns the type's name in the Prometheus text format. */
        public String text() {
            return switch (this) {
                case COUNTER -> "counter";
                case GAUGE -> "gauge";
                case SUMMARY -> "summary";
                case HISTOGRAM -> "histogram";
            };
        }
    }

    private static Metric counter(String name, String help, String... labels) {
        return new Metric(name, Type.COUNTER, List.of(labels), help);
    }

    private static Metric gauge(String name, String help, String... labels) {
        return new Metric(name, Type.GAUGE, List.of(labels), help);
    }

    private static Metric histogram(String name, String help, String... labels) {
        return new Metric(name, Type.HISTOGRAM, List.of(labels), help);
    }

    private static Metric summary(String name, String help, String... labels) {
        return new Metric(name, Type.SUMMARY, List.of(labels), help);
    }
}
