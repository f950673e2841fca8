package io.nexus.cluster.membership;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** Creates a {@link PeerReport} with defaults for the values that most tests do not vary. */
public final class SamplePeerReports {
    private SamplePeerReports() {}

    public static PeerReport of(
            String nodeId,
            long receivedNanos,
            Set<Integer> hosted,
            Map<Integer, PeerReport.Leadership> leaderships,
            Map<Integer, PeerReport.Replica> replicas) {
        return new PeerReport(
                nodeId, receivedNanos, hosted, leaderships, replicas, Set.of(), false, false, false, false, List.of());
    }
}
