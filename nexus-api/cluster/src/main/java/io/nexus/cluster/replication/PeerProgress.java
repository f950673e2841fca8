package io.nexus.cluster.replication;

import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.PeerReports;
import io.nexus.crdt.Digest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replica positions that the other nodes last reported in their heartbeats. The values may be stale. Thread-safe
 * and non-blocking.
 */
@FunctionalInterface
public interface PeerProgress {
    /** Returns one entry for each node that has reported the segment since this node started. */
    List<Progress> of(int segment);

    /** Returns a view of the heartbeat reports. */
    static PeerProgress from(PeerReports heartbeats) {
        return segment -> {
            List<Progress> reported = new ArrayList<>();
            for (PeerReport report : heartbeats.reports()) {
                PeerReport.Replica replica = report.replicas().get(segment);
                if (replica != null) {
                    reported.add(new Progress(
                            report.nodeId(),
                            replica.incarnation(),
                            replica.seq(),
                            replica.intact(),
                            replica.digest(),
                            replica.logIndex()));
                }
            }
            return reported;
        };
    }

    /**
     * The reported position of one node's replica.
     *
     * @param live false while the replica is suspect or being replaced
     * @param digest the digest at {@code seq}, or null if the node reported none
     * @param logIndex the last log entry that a voting replica has applied, or 0 if the node reported none
     */
    record Progress(
            String nodeId,
            int incarnation,
            long seq,
            boolean live,
            @Nullable Digest digest,
            long logIndex) {
        public Progress(String nodeId, int incarnation, long seq, boolean live) {
            this(nodeId, incarnation, seq, live, null, 0);
        }
    }
}
