package io.nexus.server.radius.transport;

import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** The state of a client's request from its admission to its response. Only the endpoint's thread uses it. */
final class PendingRequest {
    final Key key;
    final ClientPacket packet;
    final Signers signers;
    final long admittedNanos;

    /** Set while the AAA server has the request. */
    UpstreamPort.@Nullable Slot slot;

    /** The AAA server's response. A retransmission then repeats only the decision, because a password may be valid once. */
    @Nullable
    RadiusMessage upstreamResponse;

    /** True while the request waits for the cluster, or for its turn to ask it. */
    boolean isDeciding;

    long queuedNanos;
    /** The time until which the commit may wait; see {@link ReportDeferral}. */
    long dueNanos;
    /** True once a quorum has the accounting report. */
    boolean isCommitted;

    /** True once the report's commit has been late, has failed or was skipped. */
    boolean isOverdue;

    /** The dispatcher has asked whether it may acknowledge the report without a commit. */
    boolean isReplicaChecked;

    /** True once the local replica has shown that the report may be acknowledged without its commit. */
    boolean isDispensable;
    /** True once the request has been answered, replaced or given up. */
    boolean isEnded;

    /** What RFC 5080, section 2.2.2, compares to find a duplicate, besides the authenticator. */
    record Key(Network.Socket socket, InetSocketAddress source, int identifier) {}

    PendingRequest(Key key, ClientPacket packet, Signers signers, long admittedNanos) {
        this.key = key;
        this.packet = packet;
        this.signers = signers;
        this.admittedNanos = admittedNanos;
        this.dueNanos = admittedNanos;
    }

    boolean isDeferred() {
        return dueNanos != admittedNanos;
    }
}
