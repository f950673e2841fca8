package io.nexus.server.radius.disconnect;

import io.nexus.server.config.SharedSecret;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.model.Bng;
import java.net.InetSocketAddress;

/** How Nexus tells a BNG to end one session, or the reason why it cannot. */
public sealed interface DisconnectPlan {
    /**
     * The destination and the identification attributes of a request (RFC 5176, section 3). Empty ones are omitted.
     *
     * @param sessionId not empty; like {@code userName}, it has one character for each octet
     * @param framedIpAddress not empty if {@code userName} is
     * @param nas its source is not sent
     */
    record Request(
            InetSocketAddress destination,
            SharedSecret secret,
            String sessionId,
            String userName,
            String framedIpAddress,
            Bng nas)
            implements DisconnectPlan {}

    /** Nexus refuses the next renewal of a BNG on the API, or tells one that synchronizes at its next call. The BNG need not renew a permanent allocation. */
    record RefuseRenewal(ClaimCommand.Disconnect command, boolean isPermanent, boolean synchronizes)
            implements DisconnectPlan {}

    /** Nexus sends nothing, for the reason that the sentence gives. */
    record Obstacle(String reason) implements DisconnectPlan {}
}
