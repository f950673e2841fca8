package io.nexus.cluster.raft.group;

import io.nexus.cluster.raft.transport.RaftRpcType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;

/**
 * The Ratis configuration, with the reason for each value. The values were measured with up to thirteen Raft groups per
 * node on two cores. With the Ratis defaults, the same groups had no stable leaders and a hundredth of the write
 * throughput.
 */
public final class RatisSettings {
    /** Fails over in 1 to 2.5 s, and outlasts the pauses of a busy machine. */
    public static final Duration DEFAULT_ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private static final long STEP_DOWN_WAIT_MILLIS_MIN = 3_000;

    /**
     * One Ratis property.
     *
     * @param reason the reason for the value
     */
    record Setting(String key, String value, String reason) {}

    private static final List<Setting> ALL = List.of(
            // elections; see also forElectionTimeout
            set("raft.server.rpc.first-election.timeout.min", "300ms", "a cold start need not wait for a dead leader"),
            set("raft.server.rpc.first-election.timeout.max", "1s", "as above"),
            set("raft.server.rpc.request.timeout", "3s", "an append without a response is sent again after this time"),
            set(
                    "raft.server.sleep.deviation.threshold",
                    "1s",
                    "a follower that was paused for longer skips one election check"),
            set(
                    "raft.server.close.threshold",
                    "120s",
                    "a node survives a pause of a minute, and exits after a much longer one"),
            set("raft.server.notification.no-leader.timeout", "15s", "logs a group without a leader promptly"),
            // log
            set("raft.server.log.log-metadata.enabled", "false", "would double entries and syncs at low load"),
            set("raft.server.log.append-entries.compose.enabled", "false", "fewer thread hops on followers"),
            set(
                    "raft.server.log.write.buffer.size",
                    "1100KB",
                    "direct memory per group; must exceed the entry limit below by 8 bytes"),
            set(
                    "raft.server.log.appender.buffer.byte-limit",
                    "1MB",
                    "the largest entry; must never be lowered for existing logs"),
            set(
                    "raft.server.log.appender.retry.policy",
                    "1ms,10, 500ms,100000000",
                    "contacts a returning follower within half a second"),
            set("raft.server.log.appender.wait-time.min", "0ms", "no artificial gap between appends"),
            set("raft.server.log.segment.size.max", "2MB", "bounds the heap per group, which holds the open log file"),
            set(
                    "raft.server.log.segment.cache.num.max",
                    "64",
                    "evict by size only: eviction on each entry can deadlock with a close"),
            set(
                    "raft.server.log.segment.cache.size.max",
                    "3MB",
                    "bounds the heap per group; evicts entries that all replicas have"),
            set("raft.server.log.preallocated.size", "1MB", "disk space per group"),
            set("raft.server.log.queue.element-limit", "1024", "a full queue blocks while holding the group's lock"),
            set("raft.server.log.queue.byte-limit", "8MB", "as above"),
            set("raft.server.write.element-limit", "256", "entries are batches, and commands queue in the batcher"),
            set("raft.server.write.byte-limit", "16MB", "as above"),
            set("raft.server.retrycache.expirytime", "10s", "every replica keeps each entry of this period in memory"),
            set(
                    "raft.server.log.corruption.policy",
                    "EXCEPTION",
                    "an unreadable log must stop the start, not be truncated"),
            set("raft.server.log.unsafe-flush.enabled", "false", "would acknowledge before the data is on disk"),
            set("raft.server.log.async-flush.enabled", "false", "would hide the failure of a sync"),
            // snapshots and purge
            set("raft.server.snapshot.auto.trigger.enabled", "true", "also enables the snapshot at shutdown"),
            set(
                    "raft.server.snapshot.auto.trigger.threshold",
                    "400000",
                    "counts entries, which are batches; see SnapshotScheduler"),
            set("raft.server.snapshot.creation.gap", "1", "a requested snapshot is always taken"),
            set("raft.server.snapshot.retention.file.num", "2", "the older one may still be in transfer to a follower"),
            set("raft.server.log.purge.gap", "1", "snapshots are rare, so each one may purge"),
            set(
                    "raft.server.log.purge.upto.snapshot.index",
                    "true",
                    "a dead replica must not fill the disks of the others"),
            set("raft.server.log.purge.preservation.log.num", "1000", "a replica that restarts needs no snapshot"),
            set(
                    "raft.server.log.appender.install.snapshot.enabled",
                    "true",
                    "notification mode can get stuck; must be the same on all nodes"),
            set(
                    "raft.server.log.appender.snapshot.chunk.size.max",
                    "1MB",
                    "a chunk is written while the follower's lock is held"),
            set(
                    "raft.grpc.server.install_snapshot.request.timeout",
                    "10s",
                    "a slow follower must not fail the transfer"),
            // membership
            set("raft.server.staging.timeout", "30s", "a new replica may have to install the segment first"),
            set("raft.server.staging.catchup.gap", "200", "entries are batches"),
            // transport
            set(
                    "raft.grpc.server.leader.outstanding.appends.max",
                    "128",
                    "Ratis sends empty appends when the window is full"),
            set("raft.grpc.message.size.max", "8MB", "at least the entry limit plus 1 MB"),
            set("raft.grpc.flow.control.window", "4MB", "per connection"),
            set("raft.grpc.server.boss-group.size", "1", "bounds the event loops; server and client do not share them"),
            set("raft.grpc.server.worker-group.size", EventLoops.SIZE, "as above"),
            set("raft.grpc.client.worker-group.size", EventLoops.SIZE, "as above"));

    private RatisSettings() {}

    /**
     * Builds the properties of a Ratis server.
     *
     * @param directory holds one subdirectory for each Raft group and nothing else
     * @param port the port on which this node listens for other replicas
     * @param overrides properties that replace the defaults, such as those of {@link #forElectionTimeout}
     */
    public static RaftProperties properties(Path directory, String host, int port, Map<String, String> overrides) {
        RaftProperties properties = new RaftProperties();
        ALL.forEach(setting -> properties.set(setting.key(), setting.value()));
        forElectionTimeout(DEFAULT_ELECTION_TIMEOUT).forEach(properties::set);
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        properties.set("raft.rpc.type", RaftRpcType.class.getName());
        properties.set("raft.grpc.server.host", host);
        properties.set("raft.grpc.server.port", Integer.toString(port));
        overrides.forEach(properties::set);
        return properties;
    }

    /**
     * Returns the properties that follow from an election timeout.
     *
     * <p>A follower waits for a random time between the minimum and the maximum, and a leader steps down after the maximum
     * without replies from a majority. A leader also steps down after a pause of its JVM that exceeds the step-down wait time,
     * so that time must not be shorter than the timeout. It is no longer than necessary, because a deposed leader starts no
     * election for as long, and it may have the only complete log.
     */
    public static Map<String, String> forElectionTimeout(Duration timeout) {
        long millis = timeout.toMillis();
        return Map.of(
                "raft.server.rpc.timeout.min", millis + "ms",
                "raft.server.rpc.timeout.max", 2 * millis + "ms",
                "raft.server.leaderelection.leader.step-down.wait-time",
                        Math.max(STEP_DOWN_WAIT_MILLIS_MIN, millis) + "ms");
    }

    private static Setting set(String key, String value, String reason) {
        return new Setting(key, value, reason);
    }

    /** The number of event loops: two with at least four cores, otherwise one. */
    private static final class EventLoops {
        static final String SIZE = Runtime.getRuntime().availableProcessors() >= 4 ? "2" : "1";
    }
}
