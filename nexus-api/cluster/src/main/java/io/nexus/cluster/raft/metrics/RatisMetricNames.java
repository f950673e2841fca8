package io.nexus.cluster.raft.metrics;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Lists the Ratis metrics that Nexus exports, and their exported names. The others cost more than they reveal. */
final class RatisMetricNames {
    /** The placeholder for a peer id in a Ratis metric name. */
    private static final String PEER = "%s";

    private static final String TIME_SUFFIX = "_seconds_total";
    private static final String COUNT_SUFFIX = "_count_total";

    private static final List<Row> ROWS = List.of(
            row("leader_election", "electionCount", "elections_total", 1, "Elections started"),
            row("leader_election", "timeoutCount", "election_timeouts_total", 1, "Election timeouts"),
            row("leader_election", "transferLeadershipCount", "transfers_total", 1, "Leadership transfers"),
            row("leader_election", "lastLeaderElapsedTime", "leader_age_seconds", 1e-3, "Time since leader contact"),
            row("log_worker", "syncTime", "log_sync", 1, "Log fsync"),
            row("log_worker", "enqueuedTime", "log_queue", 1, "Log task wait"),
            row("log_worker", "dataQueueSize", "log_queue_length", 1, "Queued log tasks"),
            row("log_worker", "appendEntryCount", "log_entries_total", 1, "Log entries appended"),
            row("log_worker", "purgeLog", "log_purge", 1, "Log purge"),
            row("log_worker", "closedSegmentsSizeInBytes", "log_closed_bytes", 1, "Size of closed log files"),
            row("log_worker", "openSegmentSizeInBytes", "log_open_bytes", 1, "Size of the open log file"),
            row("server", "%s_lastHeartbeatElapsedTime", "follower_age_seconds", 1e-9, "Time since follower contact"),
            row("server", "%s_peerCommitIndex", "peer_commit_index", 1, "Commit index"),
            row("server", "clientWriteRequest", "write", 1, "Raft write"),
            row("server", "numPendingRequestInQueue", "pending_entries", 1, "Entries in flight"),
            row("server", "numResourceLimitHits", "resource_limit_hits_total", 1, "Entries rejected by Ratis limits"),
            row("server", "numFailedClientWriteOnServer", "failed_writes_total", 1, "Failed Raft writes"),
            row("server", "numInstallSnapshot", "installs_total", 1, "Snapshots received"),
            row("server", "retryCacheEntryCount", "retry_cache_entries", 1, "Retry cache size"),
            row("log_appender", "follower_%s_match_index", "follower_match_index", 1, "Match index"),
            row("log_appender", "follower_%s_next_index", "follower_next_index", 1, "Next index"),
            row("state_machine", "appliedIndex", "applied_index", 1, "Last index passed to the state machine"),
            row("state_machine", "applyCompletedIndex", "apply_completed_index", 1, "Last applied index"),
            row("state_machine", "takeSnapshot", "snapshot", 1, "Snapshot"));

    static final Map<String, String> HELP = help();

    private RatisMetricNames() {}

    /**
     * One exported metric.
     *
     * @param component the Ratis component name
     * @param name the Ratis metric name, with {@code %s} for a peer id
     * @param exportedName the exported name without its prefix and, for a timer, without its suffix
     * @param scale the factor from the Ratis unit to the exported unit
     */
    record Row(String component, String name, String exportedName, double scale, String help) {
        String gaugeName() {
            return "nexus_ratis_" + exportedName;
        }

        String timeName() {
            return gaugeName() + TIME_SUFFIX;
        }

        String countName() {
            return gaugeName() + COUNT_SUFFIX;
        }

        boolean isFsync() {
            return exportedName.equals("log_sync");
        }

        private boolean isTimer() {
            return List.of("log_sync", "log_queue", "log_purge", "write", "snapshot")
                    .contains(exportedName);
        }
    }

    /** A matching row, and the peer id in the metric name if there is one. */
    record Match(Row row, @Nullable String peer) {}

    /** Returns the row for a Ratis metric, or null if the metric is not exported. */
    static @Nullable Match find(String component, String name) {
        for (Row row : ROWS) {
            if (row.component.equals(component)) {
                int placeholderIndex = row.name.indexOf(PEER);
                if (placeholderIndex < 0 ? row.name.equals(name) : matches(row.name, placeholderIndex, name)) {
                    return new Match(row, placeholderIndex < 0 ? null : peer(row.name, placeholderIndex, name));
                }
            }
        }
        return null;
    }

    private static boolean matches(String pattern, int placeholderIndex, String name) {
        return name.length() > pattern.length() - PEER.length()
                && name.startsWith(pattern.substring(0, placeholderIndex))
                && name.endsWith(pattern.substring(placeholderIndex + PEER.length()));
    }

    private static String peer(String pattern, int placeholderIndex, String name) {
        return name.substring(placeholderIndex, name.length() - (pattern.length() - placeholderIndex - PEER.length()));
    }

    private static Map<String, String> help() {
        Map<String, String> help = new TreeMap<>();
        for (Row row : ROWS) {
            if (row.isTimer()) {
                help.put(row.timeName(), row.help + " time, by segment");
                help.put(row.countName(), row.help + " count, by segment");
            } else {
                help.put(
                        row.gaugeName(),
                        row.help + (row.name.contains(PEER) ? ", by segment and peer" : ", by segment"));
            }
        }
        return Map.copyOf(help);
    }

    private static Row row(String component, String name, String exportedName, double scale, String help) {
        return new Row(component, name, exportedName, scale, help);
    }
}
