package io.nexus.server.radius.plan;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.LeaseMatch;
import java.util.List;

/** Derives the number of a login, which its Class attribute carries. */
public final class LoginNumbers {
    private LoginNumbers() {}

    /** Equal for retransmissions on every node, so that the BNG may use the Class of any of their answers. */
    public static long of(RadiusPacket packet, PacketIdentity identity, String subscriber) {
        String request =
                identity.sessionId().isEmpty() ? packet.text("Packet-Authentication-Vector") : identity.sessionId();
        return request.isEmpty() ? 0 : identity.hashAtBng(subscriber, request, hashedText(identity.line()));
    }

    /** Returns the number that a request with a session id would have had with the remote id of another line. */
    static long withRemoteIdOf(AccessLine line, PacketIdentity request, String subscriber) {
        return request.hashAtBng(
                subscriber, request.sessionId(), hashedText(request.line().withRemoteIdOf(line)));
    }

    /** True if the matched login had the report's session id. The login may have shown other line attributes than the report. */
    public static boolean hadSessionId(LeaseMatch match, PacketIdentity report) {
        return !report.sessionId().isEmpty()
                && any(
                        List.of(report.line(), match.binding().line()),
                        line -> match.login()
                                == report.hashAtBng(match.subscriber(), report.sessionId(), hashedText(line)));
    }

    /**
     * This text never changes, because rows and Class attributes store the login numbers that earlier releases have derived
     * from it. A line that has only the components of feature level 1 therefore keeps the shorter text of that level.
     */
    private static String hashedText(AccessLine line) {
        String ofLevel2 = line.requiredFeatureLevel() < FeatureLevel.LEVEL_2 ? "" : line.imsi() + " " + line.endpoint();
        return ofLevel2 + "AccessLine[mac=" + line.mac() + ", agentCircuit=" + line.agentCircuit() + ", agentRemote="
                + line.agentRemote() + ", caller=" + line.caller() + ", portId=" + line.portId() + ", nasPort="
                + line.nasPort() + "]";
    }
}
