package io.nexus.server.radius.packet;

import static io.nexus.server.service.LineHashes.component;
import static io.nexus.server.service.LineHashes.hash;
import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.server.service.RequestValidator;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.LineKeys;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The BNG, line and session of a packet in the form that the Raft log stores. */
public record PacketIdentity(Bng bng, AccessLine line, String mac, Attachment attachment, String sessionId) {
    /** Throws a {@code ProblemException} for an invalid {@code gateway_id} parameter. */
    public static PacketIdentity of(RadiusPacket packet) {
        Attachment attachment = RequestValidator.attachment(packet.bngId(), packet.circuit());
        String mac = packet.mac();
        String nasPort = packet.text("NAS-Port");
        AccessLine line = new AccessLine(
                mac.isEmpty() ? 0 : HexFormat.fromHexDigitsToLong(mac.replace(":", "")),
                component(packet.agentCircuitId()),
                component(packet.agentRemoteId()),
                component(packet.callerId()),
                component(packet.portId()),
                nasPort.equals("0") ? 0 : component(nasPort), // gateways without ports send 0
                component(packet.identifier("3GPP-IMSI")),
                component(LineAttributes.bearer(packet)),
                component(LineAttributes.endpoint(packet)));
        return new PacketIdentity(
                bngOf(packet), line, mac, attachment, sessionId(packet.identifier("Acct-Session-Id")));
    }

    /** The keys of the rows that the packet may be about. */
    public LineKeys keys(long login) {
        return new LineKeys().line(line).circuit(attachment).session(bng, sessionId, login);
    }

    /** True if the entry has the packet's session id and BNG. */
    public boolean isSession(AccountingSession session) {
        return !sessionId.isEmpty() && session.id().equals(sessionId) && session.isAt(bng);
    }

    /** True if the lease lists the packet's session. */
    public boolean isListedIn(@Nullable AllocationRow lease) {
        return lease != null && any(lease.usage().sessions(), this::isSession);
    }

    public static String sessionId(String id) {
        return AttributeText.abbreviate(id, AccountingSession.ID_BYTES_MAX);
    }

    /** A hash of the parts and the BNG. The source is left out, because a retransmission may come through another proxy. */
    public long hashAtBng(String... parts) {
        return hash(bng.name(), bng.ipv4(), bng.ipv6(), String.join("\0", parts));
    }

    /** A {@code gateway_id} parameter that is not one of the packet's attributes identifies the BNG alone. */
    public static Bng bngOf(RadiusPacket packet) {
        String name = AttributeText.abbreviate(packet.nasName(), Bng.COMPONENT_BYTES_MAX);
        Bng bng = new Bng(name, packet.nasIpv4(), packet.nasIpv6(), packet.source());
        boolean isOwnLabel = packet.bngId().isEmpty()
                || bng.hasLabel(packet.bngId())
                || packet.bngId().equals(packet.text("NAS-IPv6-Address"));
        return isOwnLabel ? bng : Bng.named(packet.bngId());
    }
}
