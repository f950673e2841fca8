package io.nexus.cli.doctor;

import io.nexus.api.v1.NodeReport;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.PortProbe;
import io.nexus.api.v1.StatusResponse;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Everything that this machine learned by calling one node.
 *
 * @param member the node's name and advertised addresses; for an unknown node, only the dialed address as both
 * @param ports the probes of the gRPC and HTTP ports from this machine
 * @param status null if the node did not respond
 * @param report null if the node did not respond or failed the call
 * @param error the failure of a call that reached the node; null if there was none
 */
record NodeSurvey(
        NodeStatus member,
        List<PortProbe> ports,
        @Nullable StatusResponse status,
        @Nullable NodeReport report,
        @Nullable ClockOffset clock,
        @Nullable CallError error) {

    /** A call that the node refused or failed. */
    record CallError(boolean denied, String message) {}

    /** The node's wall clock minus this machine's. The true offset is at most {@code errorMillis} away. */
    record ClockOffset(long millis, long errorMillis) {
        /** Computes the offset from the four timestamps of a call, as NTP does. */
        static ClockOffset of(long calledMillis, NodeReport report, long returnedMillis) {
            long upper = report.getReceivedAtMs() - calledMillis;
            long lower = report.getSentAtMs() - returnedMillis;
            return new ClockOffset((upper + lower) / 2, Math.abs(upper - lower) / 2 + 1);
        }
    }

    String name() {
        return member.getName();
    }

    String id() {
        return member.getNodeId();
    }

    boolean responded() {
        return status != null;
    }

    /** Returns whether the node responded and has bootstrapped or joined a cluster. */
    boolean isInCluster() {
        return status != null && !status.getClusterId().isEmpty();
    }

    StatusResponse requireStatus() {
        return Objects.requireNonNull(status);
    }

    NodeReport requireReport() {
        return Objects.requireNonNull(report);
    }
}
