# All Nexus configuration keys with their defaults. See docs/reference/configuration.md.

cluster:
  # Node name in status, metrics and logs. Empty: the advertised address. (letters, digits and . _ :
  # -, at most 128; NEXUS_PEER_ID)
  peer_id: ""
  # Peer addresses of the nodes that bootstrap the cluster, at most nine. List the same nodes on
  # each, in any order; a node may omit itself. Empty: a single-node cluster. (list of host:port or
  # host; NEXUS_PEERS)
  peers: []
  # Admit new nodes without a join token, for nodes that share one configuration. peers must then
  # list every bootstrap node. With TLS, the new node's certificate must also identify a member.
  # (choice of false, true; NEXUS_AUTO_JOIN)
  auto_join: false
  # Whether a node without data may bootstrap a new cluster. Set it to false once the cluster
  # exists, so that nodes that lost their disks only ever rejoin it. (choice of false, true;
  # NEXUS_BOOTSTRAP)
  bootstrap: true
  # Listen address for cluster and CLSet traffic. (host:port or :port, port from 1; NEXUS_PEER_ADDR)
  peer_addr: :9002
  # Listen address for Raft traffic. (host:port or :port, port from 1; NEXUS_RAFT_ADDR)
  raft_addr: :9003
  # Host at which other nodes reach this node. Empty: the host of peer_addr, else the entry of peers
  # that matches peer_id, else the machine's host name (127.0.0.1 without peers). (host name or IP
  # address; NEXUS_ADVERTISE_HOST)
  advertise_host: ""
  # Number of segments, each a Raft group. auto: at least 3, and one per node as the cluster grows.
  # A number must match the cluster's, and stops the ring from growing while any node has it. More
  # segments than nodes cost throughput. (whole number from 1 to 64, or auto; NEXUS_SEGMENTS)
  segments: auto
  # Raft election timeout. A follower waits between this time and twice as long for a silent leader,
  # and a leader steps down after twice this time without replies from a majority. A higher value
  # suits links that lose packets, and makes a failover slower. (duration from 1s to 5s;
  # NEXUS_ELECTION_TIMEOUT)
  election_timeout: 1s

clset:
  # Nodes with different namespaces refuse to bootstrap or join together, also after a disk loss. A
  # node that is already a member starts with any value. (letters, digits and . _ : -, at most 128;
  # NEXUS_NAMESPACE)
  namespace: nexus
  # Interval for comparing records between nodes and dropping tombstones that all nodes have.
  # Changes are pushed immediately. (duration from 100ms to 1h; NEXUS_SYNC_INTERVAL)
  sync_interval: 5s
  # Tolerated clock skew between nodes. A record with a timestamp further ahead is deferred.
  # (duration from 10ms to 1m; NEXUS_MAX_CLOCK_OFFSET)
  max_clock_offset: 500ms
  # Time without contact before a node is shown as DOWN. Does not affect leader election. (duration
  # from 1s to 1h; NEXUS_PEER_TTL)
  peer_ttl: 30s
  # Maximum read replicas that stream one segment from this node. Others are redirected to those
  # replicas. (whole number from 1 to 64; NEXUS_FAN_OUT)
  fan_out: 8
  # Period of the background audit, which cross-checks each segment's rows, digest, index, counters,
  # history and allocator. Corrupt data is repaired from another node. (duration from 1s to 720h;
  # NEXUS_SCRUB_INTERVAL)
  scrub_interval: 1h

hashring:
  # Hash ring points per node. Fixed at bootstrap. (whole number from 1 to 1000;
  # NEXUS_VIRTUAL_NODES)
  virtual_nodes: 150
  # Voting replicas per segment, capped at the number of nodes. 0 means 3, or 5 in a cluster that
  # was bootstrapped with five or more nodes. (whole number from 0 to 7; NEXUS_REPLICATION)
  replication: 0
  # Time before an unreachable node's voting replicas move to other nodes, if there are enough.
  # (duration from 1s to 720h; NEXUS_REBALANCE_DELAY)
  rebalance_delay: 5m

api:
  # Listen address for gRPC. (host:port or :port; NEXUS_GRPC_ADDR)
  grpc_addr: :9000
  # Listen address for REST, health checks and metrics. (host:port or :port; NEXUS_HTTP_ADDR)
  http_addr: :9001

node:
  # Data directory. It holds the node's identity, so never run both a copy and its original. Under
  # systemd, the default is the unit's state directory. (path of a directory; NEXUS_DATA_DIR)
  data_dir: ./nexus-data

limits:
  # Maximum queued commands per segment. Further commands fail with OVERLOADED. Commands of up to 8
  # KiB may also take at most 8 MiB together, and so may larger ones. (whole number from 16 to
  # 1000000; NEXUS_QUEUE_COMMANDS)
  queue_commands: 8192
  # Timeout for requests without a deadline, and the time in which a gRPC request or a page of a
  # session table must arrive. (duration from 100ms to 10m; NEXUS_REQUEST_TIMEOUT)
  request_timeout: 5s
  # Upper limit on a client's deadline. (duration from 1s to 1h; NEXUS_REQUEST_TIMEOUT_MAX)
  request_timeout_max: 60s
  # Maximum concurrent calls per gRPC connection. Further calls queue in the client. (whole number
  # from 1 to 100000; NEXUS_GRPC_CALLS)
  grpc_calls: 1000
  # Maximum HTTP server threads. (whole number from 8 to 256; NEXUS_HTTP_THREADS)
  http_threads: 32
  # Maximum open HTTP connections. Further connections wait to be accepted. (whole number from 16 to
  # 100000; NEXUS_HTTP_CONNECTIONS)
  http_connections: 4096
  # Offset from the cluster's median clock above which the node's status shows a warning. (duration
  # from 10ms to 1h; NEXUS_CLOCK_OFFSET_WARN)
  clock_offset_warn: 500ms
  # Offset from the cluster's median clock above which a wall clock counts as wrong. (duration from
  # 10ms to 1h; NEXUS_CLOCK_OFFSET_MAX)
  clock_offset_max: 2s
  # Maximum concurrent watches, gRPC and HTTP combined. Further watchers must use another node.
  # (whole number from 0 to 100000; NEXUS_WATCHERS)
  watchers: 1000
  # Heap for recent changes of all segments. A watcher that falls further behind must resynchronize.
  # (size from 1MiB to 1GiB; NEXUS_WATCH_WINDOW)
  watch_window: 32MiB

leases:
  # With auto, a silent BNG keeps its leases until it returns or you release them, and an address
  # stays suspect for a week after its lease has ended without proof. A duration replaces that week,
  # and also lets other subscribers get the addresses of a BNG that has been silent for that long.
  # (duration from 0s to 8760h, or auto; NEXUS_SILENT_BNG_MAX)
  silent_bng_max: auto
  # How long after an outage of the cluster an API lease that ran out meanwhile can still be
  # renewed. (duration from 0s to 24h; NEXUS_OUTAGE_GRACE)
  outage_grace: 5m

snapshots:
  # Raft log growth that triggers a segment snapshot and allows log compaction. (size from 1MiB to
  # 10GiB; NEXUS_SNAPSHOT_LOG_BYTES)
  snapshot_log_bytes: 32MiB
  # Maximum time between snapshots of a segment that has changed. (duration from 10s to 24h;
  # NEXUS_SNAPSHOT_INTERVAL)
  snapshot_interval: 10m

store:
  # Off-heap memory for the store's cache and write buffers; each allocation takes three more bytes.
  # auto: 1/24 of machine or container memory, from 128MiB to 1GiB, but at most 1/8 of the node's
  # share of that memory. 512MiB serves lookups of a million subscribers without disk reads. (size
  # from 16MiB to 64GiB, or auto; NEXUS_STORE_MEMORY)
  store_memory: auto

security:
  # This node's certificate and any intermediates, in PEM. Setting it turns on TLS and
  # authentication. The node reloads all PEM files when they change. (path of a file, relative to
  # this file; NEXUS_TLS_CERT)
  tls_cert: ""
  # Private key of tls_cert: RSA or EC, in unencrypted PEM. (path of a file, relative to this file;
  # NEXUS_TLS_KEY)
  tls_key: ""
  # Certificate authorities that sign the nodes' certificates, in PEM. (path of a file, relative to
  # this file; NEXUS_TLS_CA)
  tls_ca: ""
  # Certificate revocation lists, in PEM. Empty: none. (path of a file, relative to this file;
  # NEXUS_TLS_CRL)
  tls_crl: ""
  # Certificate for the gRPC and HTTP ports. Empty: tls_cert. (path of a file, relative to this
  # file; NEXUS_API_TLS_CERT)
  api_tls_cert: ""
  # Private key of api_tls_cert. (path of a file, relative to this file; NEXUS_API_TLS_KEY)
  api_tls_key: ""
  # Certificate authorities that sign client certificates. Empty: tls_ca. (path of a file, relative
  # to this file; NEXUS_CLIENT_CA)
  client_ca: ""
  # TLS between nodes. accept and dial also accept plaintext, for moving a running cluster to TLS;
  # accept still dials plaintext. auto: require if tls_cert is set. (choice of auto, accept, dial,
  # require; NEXUS_PEER_TLS)
  peer_tls: auto
  # TLS on the gRPC and HTTP ports. optional also accepts plaintext. auto: require if tls_cert is
  # set. (choice of auto, optional, require; NEXUS_CLIENT_TLS)
  client_tls: auto
  # Client authentication. off permits every call, and optional every call that has no credentials.
  # auto: require if tls_cert or admin_key_hashes is set; otherwise only callers on loopback need no
  # credential. (choice of auto, off, optional, require; NEXUS_AUTH)
  auth: auto
  # SHA-256 hashes of admin API keys that this node accepts besides those stored in the cluster.
  # (list of SHA-256 hashes in hex; NEXUS_ADMIN_KEY_HASHES)
  admin_key_hashes: []
  # Names accepted in the HTTP Host header, against DNS rebinding. IP addresses and localhost are
  # always accepted. Empty: any name, except for callers on loopback of a node without security
  # settings. (list of host names; NEXUS_ALLOWED_HOSTS)
  allowed_hosts: []
  # Requests per second on this node for each identity that has no limit of its own. 0: unlimited.
  # (whole number from 0 to 10000000; NEXUS_RATE_LIMIT)
  rate_limit: 0
  # How long a node that is cut off from the meta group still allocates for callers with
  # credentials, which may have been revoked meanwhile. (duration from 5s to 720h;
  # NEXUS_REVOCATION_WINDOW)
  revocation_window: 1h
  # File of the audit log. Empty: audit/audit.log in the data directory if auth is optional or
  # require, otherwise none. (path of a file, relative to this file; NEXUS_AUDIT_LOG)
  audit_log: ""
  # Size at which the audit log is rotated. (size from 64KiB to 10GiB; NEXUS_AUDIT_LOG_BYTES)
  audit_log_bytes: 64MiB
  # Number of rotated audit log files to keep. (whole number from 1 to 1000; NEXUS_AUDIT_LOG_FILES)
  audit_log_files: 10

radius:
  # UDP listen address for Access-Requests. Shadow mode needs none. (host:port, or host for port
  # 1812; NEXUS_RADIUS_AUTH_ADDR)
  auth_addr: ""
  # UDP listen address for accounting. Empty: RADIUS is off. (host:port, or host for port 1813;
  # NEXUS_RADIUS_ACCT_ADDR)
  acct_addr: ""
  # Source of packets to AAA servers of its address family. Empty: the route selects it. (IP
  # address; NEXUS_RADIUS_SOURCE_ADDR)
  source_addr: ""
  # The RADIUS clients file. (path of a file, relative to this file; NEXUS_RADIUS_CLIENTS_FILE)
  clients_file: ""
