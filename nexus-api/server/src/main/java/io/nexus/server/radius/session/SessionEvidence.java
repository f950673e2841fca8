package io.nexus.server.radius.session;

import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.packet.Subscriber;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What shows that an Access-Request is the re-authentication of a running session. RADIUS has no flag for that, and a pool
 * that has lost writes does not know every session. Pure.
 */
public enum SessionEvidence {
    /** The request looks like the first of its session. */
    NONE,
    /** The request may be a re-authentication. */
    POSSIBLE,
    /** A lease of the request's line lists an open session with its Acct-Session-Id and BNG. */
    LISTED;

    /** A BNG has these only after an Access-Accept. */
    private static final List<String> SESSION_STATE = List.of("Class", "Acct-Session-Time");

    /** Junos, SR OS and Huawei can authenticate a DHCP session again at a renewal, possibly without naming its address. */
    private static final List<String> VENDOR_MACS =
            List.of("ERX-Dhcp-Mac-Addr", "Alc-Client-Hardware-Addr", "Huawei-User-Mac");

    /** So can IOS XR, which has the MAC address in this Cisco-AVPair. */
    private static final String CISCO_MAC = "client-mac-address";

    /** The Termination-Action that asks for a new Access-Request at the Session-Timeout (RFC 2865, section 5.29). */
    private static final Set<String> RADIUS_REQUEST = Set.of("RADIUS-Request", "1");

    /** The Service-Type of a request that a CoA-Request has triggered (RFC 5176, section 3.2), by name and by number. */
    private static final Set<String> AUTHORIZE_ONLY = Set.of("Authorize-Only", "17");

    /** With these, a BNG asks for an address (RFC 2865, section 5.8). */
    private static final Set<String> NO_ADDRESS = Set.of("0.0.0.0", "255.255.255.254", "255.255.255.255", "::");

    /** Judges a request by its attributes and by the rows of its user name. */
    public static SessionEvidence of(RadiusPacket request, PacketIdentity identity, Subscriber subscriber) {
        boolean isPossible = hasSignsOfSession(request);
        for (StoredUnit unit : subscriber.units()) {
            AllocationRow lease = unit.lastLease();
            if (lease == null) {
                continue;
            }
            boolean isLeased = unit.lineLease() != null;
            LeaseUsage.Binding binding = lease.usage().binding();
            boolean isOwnLine = isLeased
                    && binding != null
                    && (binding.line().hasSameDevice(identity.line())
                            || binding.line().isSameButForRemoteId(identity.line()));
            for (AccountingSession session : lease.usage().sessions()) {
                if (isOwnLine
                        && identity.isSession(session)
                        && session.isReporting()
                        && !session.reportsFromOtherLine()) {
                    return LISTED;
                }
                // Without an id, a redial and a re-authentication look alike.
                isPossible |= session.isUser()
                        && (identity.sessionId().isEmpty()
                                ? isLeased
                                : session.id().equals(identity.sessionId()));
            }
        }
        return isPossible ? POSSIBLE : NONE;
    }

    /**
     * Returns whether only its lease shows that a request is a re-authentication. The session must have sent an Interim-Update,
     * because a retransmission of its first login can arrive after its Start.
     */
    public static boolean isUnmarkedReauthentication(
            RadiusPacket request, PacketIdentity identity, Subscriber subscriber) {
        for (StoredUnit unit : subscriber.units()) {
            AllocationRow lease = unit.lastLease();
            if (lease != null
                    && lease.usage().sessions().stream()
                            .anyMatch(session -> identity.isSession(session)
                                    && session.timing().hasUpdated())) {
                return !hasSignsOfSession(request) && of(request, identity, subscriber) == LISTED;
            }
        }
        return false;
    }

    private static boolean hasSignsOfSession(RadiusPacket request) {
        Predicate<String> isSent = name -> !request.text(name).isEmpty();
        return request.addresses().stream().anyMatch(address -> !NO_ADDRESS.contains(address.address()))
                || SESSION_STATE.stream().anyMatch(isSent)
                || AUTHORIZE_ONLY.contains(request.text("Service-Type"))
                || RADIUS_REQUEST.contains(request.text("reply:Termination-Action"))
                || (!isSent.test("Framed-Protocol")
                        && (VENDOR_MACS.stream().anyMatch(isSent)
                                || !request.ciscoPair(CISCO_MAC).isEmpty()));
    }
}
