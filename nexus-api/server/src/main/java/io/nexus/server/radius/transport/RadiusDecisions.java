package io.nexus.server.radius.transport;

import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.util.concurrent.CompletableFuture;

/**
 * What the endpoint asks of the cluster. A future fails, with a {@code ProblemException}, if a retry may succeed or an
 * Access-Reject might end a running session. The endpoint then stays silent, and asks again when the client retransmits.
 * Calls come from the endpoint's only thread, so they must not block.
 */
public interface RadiusDecisions {
    /**
     * Returns the response to a login that the AAA server has accepted: its Access-Accept with or without additions, or an
     * Access-Reject. The endpoint sets the identifier and signs the response.
     *
     * @param accept the AAA server's response, which has the client's Proxy-State attributes; the result must have them too
     */
    CompletableFuture<RadiusMessage> login(ClientPacket request, RadiusMessage accept);

    /** Reports a login that the AAA server has rejected. */
    default void onUpstreamReject(ClientPacket request, RadiusMessage reject) {}

    /** Reports a login that stays unanswered for another cause than a failure of {@link #login}. */
    default void onLoginDropped(ClientPacket request, DropCause cause) {}

    /** Completes when a quorum has the report, or has refused it for good. */
    CompletableFuture<?> account(ClientPacket request);

    /** Like {@link #account(ClientPacket)}, but the report may wait this long to share a log entry with other commands. */
    default CompletableFuture<?> account(ClientPacket request, long deferralNanos) {
        return account(request);
    }

    /** Yields whether the cluster can miss a report whose commit is late or has failed. It needs no quorum, and never fails. */
    CompletableFuture<Boolean> mayAcknowledgeUncommitted(ClientPacket request);

    /** Reports that the endpoint will not commit a Start or Interim-Update, so that the cluster may miss its session. */
    void onReportDropped();
}
