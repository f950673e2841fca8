package io.nexus.server.config;

import java.util.Locale;

/**
 * Defines every configuration key. The part of a key before the dot is its section in the file. Its environment
 * variable is {@code NEXUS_} followed by the part after the dot in upper case; the {@code radius} section keeps its
 * name, as in {@code NEXUS_RADIUS_AUTH_ADDR}. A test checks {@code conf/nexus.yaml} and
 * {@code docs/reference/configuration.md} against this list.
 */
@SuppressWarnings("ImmutableEnumChecker") // the functions in a ValueKind are stateless
public enum ConfigKey {
    PEER_ID(
            "cluster.peer_id",
            ValueKind.name(),
            "",
            "Node name in status, metrics and logs. Empty: the advertised address."),
    PEERS(
            "cluster.peers",
            ValueKind.peers(),
            "",
            "Peer addresses of the nodes that bootstrap the cluster, at most nine. List the same nodes on"
                    + " each, in any order; a node may omit itself. Empty: a single-node cluster."),
    AUTO_JOIN(
            "cluster.auto_join",
            ValueKind.choice("false", "true"),
            "false",
            "Admit new nodes without a join token, for nodes that share one configuration. peers must then list"
                    + " every bootstrap node. With TLS, the new node's certificate must also identify a member."),
    BOOTSTRAP(
            "cluster.bootstrap",
            ValueKind.choice("false", "true"),
            "true",
            "Whether a node without data may bootstrap a new cluster. Set it to false once the cluster exists, so that"
                    + " nodes that lost their disks only ever rejoin it."),
    PEER_ADDR("cluster.peer_addr", ValueKind.fixedBind(), ":9002", "Listen address for cluster and CLSet traffic."),
    RAFT_ADDR("cluster.raft_addr", ValueKind.fixedBind(), ":9003", "Listen address for Raft traffic."),
    ADVERTISE_HOST(
            "cluster.advertise_host",
            ValueKind.host(),
            "",
            "Host at which other nodes reach this node. Empty: the host of peer_addr, else the entry of"
                    + " peers that matches peer_id, else the machine's host name (127.0.0.1 without peers)."),
    SEGMENTS(
            "cluster.segments",
            ValueKind.countOrAuto(1, 64),
            "auto",
            "Number of segments, each a Raft group. auto: at least 3, and one per node as the cluster grows. A number must match the"
                    + " cluster's, and stops the ring from growing while any node has it. More segments than nodes cost throughput."),
    ELECTION_TIMEOUT(
            "cluster.election_timeout",
            ValueKind.duration("1s", "5s"),
            "1s",
            "Raft election timeout. A follower waits between this time and twice as long for a silent leader, and a"
                    + " leader steps down after twice this time without replies from a majority. A higher value suits"
                    + " links that lose packets, and makes a failover slower."),
    NAMESPACE(
            "clset.namespace",
            ValueKind.name(),
            "nexus",
            "Nodes with different namespaces refuse to bootstrap or join together, also after a disk loss."
                    + " A node that is already a member starts with any value."),
    SYNC_INTERVAL(
            "clset.sync_interval",
            ValueKind.duration("100ms", "1h"),
            "5s",
            "Interval for comparing records between nodes and dropping tombstones that all nodes have."
                    + " Changes are pushed immediately."),
    MAX_CLOCK_OFFSET(
            "clset.max_clock_offset",
            ValueKind.duration("10ms", "1m"),
            "500ms",
            "Tolerated clock skew between nodes. A record with a timestamp further ahead is deferred."),
    PEER_TTL(
            "clset.peer_ttl",
            ValueKind.duration("1s", "1h"),
            "30s",
            "Time without contact before a node is shown as DOWN. Does not affect leader election."),
    FAN_OUT(
            "clset.fan_out",
            ValueKind.count(1, 64),
            "8",
            "Maximum read replicas that stream one segment from this node. Others are redirected to those"
                    + " replicas."),
    SCRUB_INTERVAL(
            "clset.scrub_interval",
            ValueKind.duration("1s", "720h"),
            "1h",
            "Period of the background audit, which cross-checks each segment's rows, digest, index,"
                    + " counters, history and allocator. Corrupt data is repaired from another node."),
    VIRTUAL_NODES(
            "hashring.virtual_nodes",
            ValueKind.count(1, 1_000),
            "150",
            "Hash ring points per node. Fixed at bootstrap."),
    REPLICATION(
            "hashring.replication",
            ValueKind.count(0, 7),
            "0",
            "Voting replicas per segment, capped at the number of nodes. 0 means 3, or 5 in a cluster that was"
                    + " bootstrapped with five or more nodes."),
    REBALANCE_DELAY(
            "hashring.rebalance_delay",
            ValueKind.duration("1s", "720h"),
            "5m",
            "Time before an unreachable node's voting replicas move to other nodes, if there are enough."),
    GRPC_ADDR("api.grpc_addr", ValueKind.bind(), ":9000", "Listen address for gRPC."),
    HTTP_ADDR("api.http_addr", ValueKind.bind(), ":9001", "Listen address for REST, health checks and metrics."),
    DATA_DIR(
            "node.data_dir",
            ValueKind.path(),
            "./nexus-data",
            "Data directory. It holds the node's identity, so never run both a copy and its original. Under systemd,"
                    + " the default is the unit's state directory."),
    QUEUE_COMMANDS(
            "limits.queue_commands",
            ValueKind.count(16, 1_000_000),
            "8192",
            "Maximum queued commands per segment. Further commands fail with OVERLOADED. Commands of up to 8 KiB"
                    + " may also take at most 8 MiB together, and so may larger ones."),
    REQUEST_TIMEOUT(
            "limits.request_timeout",
            ValueKind.duration("100ms", "10m"),
            "5s",
            "Timeout for requests without a deadline, and the time in which a gRPC request or a page of a session table"
                    + " must arrive."),
    REQUEST_TIMEOUT_MAX(
            "limits.request_timeout_max", ValueKind.duration("1s", "1h"), "60s", "Upper limit on a client's deadline."),
    GRPC_CALLS(
            "limits.grpc_calls",
            ValueKind.count(1, 100_000),
            "1000",
            "Maximum concurrent calls per gRPC connection. Further calls queue in the client."),
    HTTP_THREADS("limits.http_threads", ValueKind.count(8, 256), "32", "Maximum HTTP server threads."),
    HTTP_CONNECTIONS(
            "limits.http_connections",
            ValueKind.count(16, 100_000),
            "4096",
            "Maximum open HTTP connections. Further connections wait to be accepted."),
    CLOCK_OFFSET_WARN(
            "limits.clock_offset_warn",
            ValueKind.duration("10ms", "1h"),
            "500ms",
            "Offset from the cluster's median clock above which the node's status shows a warning."),
    CLOCK_OFFSET_MAX(
            "limits.clock_offset_max",
            ValueKind.duration("10ms", "1h"),
            "2s",
            "Offset from the cluster's median clock above which a wall clock counts as wrong."),
    WATCHERS(
            "limits.watchers",
            ValueKind.count(0, 100_000),
            "1000",
            "Maximum concurrent watches, gRPC and HTTP combined. Further watchers must use another node."),
    WATCH_WINDOW(
            "limits.watch_window",
            ValueKind.bytes("1MiB", "1GiB"),
            "32MiB",
            "Heap for recent changes of all segments. A watcher that falls further behind must" + " resynchronize."),
    SILENT_BNG_MAX(
            "leases.silent_bng_max",
            ValueKind.orAuto(ValueKind.duration("0s", "8760h")),
            "auto",
            "With auto, a silent BNG keeps its leases until it returns or you release them, and an address stays"
                    + " suspect for a week after its lease has ended without proof. A duration replaces that week, and"
                    + " also lets other subscribers get the addresses of a BNG that has been silent for that long."),
    OUTAGE_GRACE(
            "leases.outage_grace",
            ValueKind.duration("0s", "24h"),
            "5m",
            "How long after an outage of the cluster an API lease that ran out meanwhile can still be renewed."),
    SNAPSHOT_LOG_BYTES(
            "snapshots.snapshot_log_bytes",
            ValueKind.bytes("1MiB", "10GiB"),
            "32MiB",
            "Raft log growth that triggers a segment snapshot and allows log compaction."),
    SNAPSHOT_INTERVAL(
            "snapshots.snapshot_interval",
            ValueKind.duration("10s", "24h"),
            "10m",
            "Maximum time between snapshots of a segment that has changed."),
    STORE_MEMORY(
            "store.store_memory",
            ValueKind.bytesOrAuto("16MiB", "64GiB"),
            "auto",
            "Off-heap memory for the store's cache and write buffers; each allocation takes three more"
                    + " bytes. auto: 1/24 of machine or container memory, from 128MiB to 1GiB, but at most 1/8 of"
                    + " the node's share of that memory. 512MiB serves lookups"
                    + " of a million subscribers without disk reads."),
    TLS_CERT(
            "security.tls_cert",
            ValueKind.file(),
            "",
            "This node's certificate and any intermediates, in PEM. Setting it turns on TLS and authentication."
                    + " The node reloads all PEM files when they change."),
    TLS_KEY("security.tls_key", ValueKind.file(), "", "Private key of tls_cert: RSA or EC, in unencrypted PEM."),
    TLS_CA(
            "security.tls_ca",
            ValueKind.file(),
            "",
            "Certificate authorities that sign the nodes' certificates, in PEM."),
    TLS_CRL("security.tls_crl", ValueKind.file(), "", "Certificate revocation lists, in PEM. Empty: none."),
    API_TLS_CERT(
            "security.api_tls_cert", ValueKind.file(), "", "Certificate for the gRPC and HTTP ports. Empty: tls_cert."),
    API_TLS_KEY("security.api_tls_key", ValueKind.file(), "", "Private key of api_tls_cert."),
    CLIENT_CA(
            "security.client_ca",
            ValueKind.file(),
            "",
            "Certificate authorities that sign client certificates. Empty: tls_ca."),
    PEER_TLS(
            "security.peer_tls",
            ValueKind.choice("auto", "accept", "dial", "require"),
            "auto",
            "TLS between nodes. accept and dial also accept plaintext, for moving a running cluster to TLS; accept"
                    + " still dials plaintext. auto: require if tls_cert is set."),
    CLIENT_TLS(
            "security.client_tls",
            ValueKind.choice("auto", "optional", "require"),
            "auto",
            "TLS on the gRPC and HTTP ports. optional also accepts plaintext. auto: require if tls_cert is set."),
    AUTH(
            "security.auth",
            ValueKind.choice("auto", "off", "optional", "require"),
            "auto",
            "Client authentication. off permits every call, and optional every call that has no credentials. auto:"
                    + " require if tls_cert or admin_key_hashes is set; otherwise only callers on loopback need no"
                    + " credential."),
    ADMIN_KEY_HASHES(
            "security.admin_key_hashes",
            ValueKind.hashes(),
            "",
            "SHA-256 hashes of admin API keys that this node accepts besides those stored in the cluster."),
    ALLOWED_HOSTS(
            "security.allowed_hosts",
            ValueKind.hosts(),
            "",
            "Names accepted in the HTTP Host header, against DNS rebinding. IP addresses and localhost are always"
                    + " accepted. Empty: any name, except for callers on loopback of a node without security settings."),
    RATE_LIMIT(
            "security.rate_limit",
            ValueKind.count(0, 10_000_000),
            "0",
            "Requests per second on this node for each identity that has no limit of its own. 0: unlimited."),
    REVOCATION_WINDOW(
            "security.revocation_window",
            ValueKind.duration("5s", "720h"),
            "1h",
            "How long a node that is cut off from the meta group still allocates for callers with credentials, which"
                    + " may have been revoked meanwhile."),
    AUDIT_LOG(
            "security.audit_log",
            ValueKind.file(),
            "",
            "File of the audit log. Empty: audit/audit.log in the data directory if auth is optional or require,"
                    + " otherwise none."),
    AUDIT_LOG_BYTES(
            "security.audit_log_bytes",
            ValueKind.bytes("64KiB", "10GiB"),
            "64MiB",
            "Size at which the audit log is rotated."),
    AUDIT_LOG_FILES(
            "security.audit_log_files", ValueKind.count(1, 1_000), "10", "Number of rotated audit log files to keep."),
    RADIUS_AUTH_ADDR(
            "radius.auth_addr",
            ValueKind.singleBind(RadiusConfig.AUTH_PORT),
            "",
            "UDP listen address for Access-Requests. Shadow mode needs none."),
    RADIUS_ACCT_ADDR(
            "radius.acct_addr",
            ValueKind.singleBind(RadiusConfig.ACCT_PORT),
            "",
            "UDP listen address for accounting. Empty: RADIUS is off."),
    RADIUS_SOURCE_ADDR(
            "radius.source_addr",
            ValueKind.localAddress(),
            "",
            "Source of packets to AAA servers of its address family. Empty: the route selects it."),
    RADIUS_CLIENTS_FILE("radius.clients_file", ValueKind.file(), "", "The RADIUS clients file.");

    private static final String ENV_PREFIX = "NEXUS_";

    private final String path;
    private final ValueKind kind;
    private final String defaultText;
    private final String help;

    ConfigKey(String path, ValueKind kind, String defaultText, String help) {
        this.path = path;
        this.kind = kind;
        this.defaultText = defaultText;
        this.help = help;
    }

    /** Returns the key as {@code section.name}. */
    public String path() {
        return path;
    }

    public String section() {
        return path.substring(0, path.indexOf('.'));
    }

    public String leaf() {
        return path.substring(path.indexOf('.') + 1);
    }

    /** Returns the name of the environment variable that overrides the file. */
    public String env() {
        String name = section().equals("radius") ? "radius_" + leaf() : leaf();
        return ENV_PREFIX + name.toUpperCase(Locale.ROOT);
    }

    public ValueKind kind() {
        return kind;
    }

    /** Returns the default in the syntax of an environment variable, where a list is comma-separated. */
    public String defaultText() {
        return defaultText;
    }

    public String help() {
        return help;
    }
}
