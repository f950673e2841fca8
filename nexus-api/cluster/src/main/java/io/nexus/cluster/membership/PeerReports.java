package io.nexus.cluster.membership;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Provides the latest report of each peer that has replied to a heartbeat since this node started. Thread-safe and
 * non-blocking.
 */
public interface PeerReports {
    @Nullable
    PeerReport report(String nodeId);

    List<PeerReport> reports();
}
