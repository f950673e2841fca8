package io.nexus.server.simulation;

import io.nexus.statemachine.model.Reason;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link Packet}.
 *
 * @param attributes of an Access-Accept; empty otherwise
 * @param refusal why Nexus refused the packet, or null
 * @param isFinal a UDP endpoint has sent this refusal to the BNG
 */
record Answer(Map<String, String> attributes, @Nullable Reason refusal, boolean isFinal) {
    static final String IPV4 = "Framed-IP-Address";
    static final String PREFIX = "Delegated-IPv6-Prefix";

    private static final Set<Reason> TRANSIENT = Set.of(
            Reason.NO_LEADER,
            Reason.OUTCOME_UNKNOWN,
            Reason.OWNER_UNREACHABLE,
            Reason.STALE_READ,
            Reason.OVERLOADED,
            Reason.SEGMENT_RECOVERING);

    /** The report is acknowledged but not committed, as when FreeRADIUS has written it to a detail file. */
    static final Answer BUFFERED = new Answer(Map.of("Reply-Message", "buffered"), null);

    Answer(Map<String, String> attributes, @Nullable Reason refusal) {
        this(attributes, refusal, false);
    }

    /** The attribute that carries an address or a prefix. */
    static String attributeOf(String address) {
        return address.contains(":") ? PREFIX : IPV4;
    }

    /** True if the node has left the request to the next one. */
    boolean isSilence() {
        return isTransient() && !isFinal;
    }

    /** True if the refusal ends by itself. */
    boolean isTransient() {
        return refusal != null && TRANSIENT.contains(refusal);
    }

    /** True if Nexus has refused the address that the request names. */
    boolean refusesAddress() {
        return refusal == Reason.ADDRESS_TAKEN
                || refusal == Reason.ADDRESS_DECLINED
                || refusal == Reason.ADDRESS_RESERVED
                || isForHold();
    }

    /** True if the requested address is held or quarantined after another subscriber's lease. */
    boolean isForHold() {
        return refusal == Reason.ADDRESS_HELD || refusal == Reason.ADDRESS_QUARANTINED;
    }

    @Override
    public String toString() {
        return refusal == null ? addresses().values().toString() : refusal.name();
    }

    /** The assigned address and prefix, by attribute. */
    Map<String, String> addresses() {
        Map<String, String> addresses = new TreeMap<>(attributes);
        addresses.keySet().retainAll(Set.of(IPV4, PREFIX));
        return addresses;
    }
}
